/// Rewrites a shard's data into a new dataset, to change its tier or encryption key.
@NullMarked
package dev.pinfold.volumes.move;

import org.jspecify.annotations.NullMarked;
