package dev.pinfold.shards.map;

import java.util.List;

/// What the directory is asked for, or told. Telling it again changes nothing.
public sealed interface Event {
  /// A node has started.
  record Join(Node node) implements Event {}

  record SetDraining(String node, boolean draining) implements Event {}

  record SetLost(String node, boolean lost) implements Event {}

  /// A node without copies is to be forgotten.
  record Forget(String node) implements Event {}

  /// The first shards are to divide all slots evenly.
  record Begin(String tier, List<Layout> shards) implements Event {}

  /// Where a new shard is to be. The first node makes its database.
  record Layout(String region, List<String> nodes) {}

  /// A shard's database is made.
  record Founded(int shard) implements Event {}

  /// A node is to get a copy.
  ///
  /// @param replaces see [Copy]
  record AddCopy(int shard, String node, long replaces) implements Event {}

  record DropCopy(int shard, long copy) implements Event {}

  /// A copy has its vote.
  record Joined(int shard, long copy) implements Event {}

  /// A copy is out of its group.
  record Left(int shard, long copy) implements Event {}

  /// A shard's copies are to belong in another region.
  record Rehome(int shard, String region) implements Event {}

  /// The slots from one on are to go to a new shard.
  record Split(int shard, int at, String tier, Layout layout) implements Event {}

  /// All slots of a shard are to go to its neighbour.
  record Merge(int source, int target) implements Event {}

  /// The target of a transfer lacks only the last changes.
  record CaughtUp(long transfer) implements Event {}

  /// It has all, behind the fence.
  record Copied(long transfer) implements Event {}

  /// Who had documents that are not its own has deleted them.
  record Cleaned(long transfer) implements Event {}

  record Undo(long transfer) implements Event {}

  record CreateCollection(String name) implements Event {}

  record DropCollection(int collection) implements Event {}

  record RenameCollection(int collection, String name) implements Event {}

  record CreateIndex(int collection, Index index) implements Event {}

  /// All shards have an index.
  record CompleteIndex(int collection, int index) implements Event {}

  record DropIndex(int collection, int index) implements Event {}
}
