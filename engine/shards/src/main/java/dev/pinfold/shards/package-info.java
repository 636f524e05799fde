/// Documents over many nodes. Programs begin at [dev.pinfold.shards.Cluster], servers at
/// [dev.pinfold.shards.ShardNode].
@NullMarked
package dev.pinfold.shards;

import org.jspecify.annotations.NullMarked;
