/// What the leader of a shard, or of the directory, does for as long as it leads.
@NullMarked
package dev.pinfold.shards.leader;

import org.jspecify.annotations.NullMarked;
