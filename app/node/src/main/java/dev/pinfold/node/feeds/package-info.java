/// Makes the feeds that a configuration names, and runs those of a server.
@NullMarked
package dev.pinfold.node.feeds;

import org.jspecify.annotations.NullMarked;
