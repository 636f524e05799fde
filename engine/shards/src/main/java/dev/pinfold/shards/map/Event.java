package dev.pinfold.shards.map;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;

/// A request or report that changes the shard map. Events are idempotent.
public sealed interface Event {
  /// A node has started.
  @JsonTypeName("Join")
  record Join(Node node) implements Event {}

  @JsonTypeName("SetDraining")
  record SetDraining(String node, boolean draining) implements Event {}

  @JsonTypeName("SetLost")
  record SetLost(String node, boolean lost) implements Event {}

  /// Removes a node that has no replicas.
  @JsonTypeName("Forget")
  record Forget(String node) implements Event {}

  /// Creates the initial shards, which divide the slots evenly.
  @JsonTypeName("Begin")
  record Begin(String tier, List<Layout> shards) implements Event {}

  /// The placement of a new shard. The first node creates the database.
  record Layout(String region, List<String> nodes) {}

  /// A shard's database has been created.
  @JsonTypeName("Founded")
  record Founded(int shard) implements Event {}

  /// Adds a replica on a node.
  ///
  /// @param replaces see [Copy]
  @JsonTypeName("AddCopy")
  record AddCopy(int shard, String node, long replaces) implements Event {}

  @JsonTypeName("DropCopy")
  record DropCopy(int shard, long copy) implements Event {}

  /// A replica has become a voter.
  @JsonTypeName("Joined")
  record Joined(int shard, long copy) implements Event {}

  /// A replica has left its Raft group.
  @JsonTypeName("Left")
  record Left(int shard, long copy) implements Event {}

  /// Assigns a shard to another region.
  @JsonTypeName("Rehome")
  record Rehome(int shard, String region) implements Event {}

  /// Moves the slots from `at` upward to a new shard.
  @JsonTypeName("Split")
  record Split(int shard, int at, String tier, Layout layout) implements Event {}

  /// Moves all slots of a shard to an adjacent shard.
  @JsonTypeName("Merge")
  record Merge(int source, int target) implements Event {}

  /// The target of a transfer has copied all but the latest changes.
  @JsonTypeName("CaughtUp")
  record CaughtUp(long transfer) implements Event {}

  /// The target has copied everything from the fenced source.
  @JsonTypeName("Copied")
  record Copied(long transfer) implements Event {}

  /// The shard that does not own the transferred slots has deleted their documents.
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

  /// All shards have built an index.
  @JsonTypeName("CompleteIndex")
  record CompleteIndex(int collection, int index) implements Event {}

  @JsonTypeName("DropIndex")
  record DropIndex(int collection, int index) implements Event {}
}
