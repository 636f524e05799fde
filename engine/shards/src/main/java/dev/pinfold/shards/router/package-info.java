/// The client side of sharding: a [dev.pinfold.documents.Database] that routes requests to shard
/// leaders, merges query results and coordinates cross-shard transactions.
@NullMarked
package dev.pinfold.shards.router;

import org.jspecify.annotations.NullMarked;
