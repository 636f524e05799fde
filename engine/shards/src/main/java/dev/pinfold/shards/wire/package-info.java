/// What nodes and clients say to each other, and how that travels. All is JSON; the names of
/// records and of their components stay.
@NullMarked
package dev.pinfold.shards.wire;

import org.jspecify.annotations.NullMarked;
