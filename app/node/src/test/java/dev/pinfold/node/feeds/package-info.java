@NullMarked
package dev.pinfold.node.feeds;

import org.jspecify.annotations.NullMarked;
