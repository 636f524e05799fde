/// Shards on nodes that are processes.
@NullMarked
package dev.pinfold.verify.nodes;

import org.jspecify.annotations.NullMarked;
