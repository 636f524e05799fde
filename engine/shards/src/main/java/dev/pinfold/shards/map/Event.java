package dev.pinfold.shards.map;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/// What the directory is asked for, or told. Telling it again changes nothing.
public sealed interface Event {
  /// A node has started.
  @JsonTypeName("Join")
  record Join(Node node) implements Event {}

  @JsonTypeName("SetDraining")
  record SetDraining(String node, boolean draining) implements Event {}

  @JsonTypeName("SetLost")
  record SetLost(String node, boolean lost) implements Event {}

  /// A node without copies is to be forgotten.
  @JsonTypeName("Forget")
  record Forget(String node) implements Event {}

  /// The first shards are to divide all slots evenly.
  @JsonTypeName("Begin")
  record Begin(String tier, List<Layout> shards) implements Event {}

  /// Where a new shard is to be. The first node makes its database.
  record Layout(String region, List<String> nodes) {}

  /// A shard's database is made.
  @JsonTypeName("Founded")
  record Founded(int shard) implements Event {}

  /// A node is to get a copy.
  ///
  /// @param replaces see [Copy]
  @JsonTypeName("AddCopy")
  record AddCopy(int shard, String node, long replaces) implements Event {}

  @JsonTypeName("DropCopy")
  record DropCopy(int shard, long copy) implements Event {}

  /// A copy has its vote.
  @JsonTypeName("Joined")
  record Joined(int shard, long copy) implements Event {}

  /// A copy is out of its group.
  @JsonTypeName("Left")
  record Left(int shard, long copy) implements Event {}

  /// A shard's copies are to belong in another region.
  @JsonTypeName("Rehome")
  record Rehome(int shard, String region) implements Event {}

  /// The slots from one on are to go to a new shard.
  @JsonTypeName("Split")
  record Split(int shard, int at, String tier, Layout layout) implements Event {}

  /// All slots of a shard are to go to its neighbour.
  @JsonTypeName("Merge")
  record Merge(int source, int target) implements Event {}

  /// The target of a transfer lacks only the last changes.
  @JsonTypeName("CaughtUp")
  record CaughtUp(long transfer) implements Event {}

  /// It has all, behind the fence.
  @JsonTypeName("Copied")
  record Copied(long transfer) implements Event {}

  /// Who had documents that are not its own has deleted them.
  @JsonTypeName("Cleaned")
  record Cleaned(long transfer) implements Event {}

  @JsonTypeName("Undo")
  record Undo(long transfer) implements Event {}

  @JsonTypeName("CreateCollection")
  record CreateCollection(String name) implements Event {}

  @JsonTypeName("DropCollection")
  record DropCollection(int collection) implements Event {}

  @JsonTypeName("RenameCollection")
  record RenameCollection(int collection, String name) implements Event {}

  @JsonTypeName("CreateIndex")
  record CreateIndex(int collection, Index index) implements Event {}

  /// All shards have an index.
  @JsonTypeName("CompleteIndex")
  record CompleteIndex(int collection, int index) implements Event {}

  @JsonTypeName("DropIndex")
  record DropIndex(int collection, int index) implements Event {}
}
