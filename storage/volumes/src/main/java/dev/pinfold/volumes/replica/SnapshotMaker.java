package dev.pinfold.volumes.replica;

import dev.pinfold.volumes.spec.ShardSpec;

/// Takes consistent snapshots for replication while a server has the database open.
@FunctionalInterface
public interface SnapshotMaker {

  /// Takes a snapshot of a shard, unless nothing was committed since its newest one.
  ///
  /// @param prefix the start of the name, which the time and commit number follow
  /// @return whether the shard now has a snapshot with all commits made before the call
  /// @throws dev.pinfold.base.ProblemException of a [dev.pinfold.volumes.tool.FailureType]
  boolean make(ShardSpec shard, String prefix);
}
