/// The leaders of shards and of the directory: request handling, two-phase commit participants,
/// slot transfers and background tasks.
@NullMarked
package dev.pinfold.shards.leader;

import org.jspecify.annotations.NullMarked;
