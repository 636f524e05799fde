/// Tests of the shard leader.
@NullMarked
package dev.pinfold.shards.leader;

import org.jspecify.annotations.NullMarked;
