/// Horizontal sharding of the document database. Applications connect with
/// [dev.pinfold.shards.Cluster]; servers run a [dev.pinfold.shards.ShardNode].
@NullMarked
package dev.pinfold.shards;

import org.jspecify.annotations.NullMarked;
