@NullMarked
package dev.pinfold.node.shards;

import org.jspecify.annotations.NullMarked;
