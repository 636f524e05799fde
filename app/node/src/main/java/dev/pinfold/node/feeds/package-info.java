/// Creates the configured change feeds and runs them in a server.
@NullMarked
package dev.pinfold.node.feeds;

import org.jspecify.annotations.NullMarked;
