package dev.pinfold.shards.wire;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Order;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.shards.map.MapUpdate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The responses to [Request]s.
public final class Reply {
  private Reply() {}

  /// The response to a probe.
  ///
  /// @param servesChanges always true, because release 1.0.0 checks it
  /// @param isolatesShards true, or null from a release before 1.0.0
  public record Probed(
      boolean leads,
      List<MapUpdate> amendments,
      @Nullable Boolean servesChanges,
      @Nullable Boolean isolatesShards) {}

  /// The estimated number of active users, by shard id.
  public record ActiveUsers(Map<Integer, Long> byShard) {}

  /// The directory's mirror of a collection.
  ///
  /// @param version null if no mirror exists
  /// @param documents null if they were not requested, or if the collection is too large
  public record Mirrored(@Nullable String version, @Nullable Map<String, byte[]> documents) {}

  /// The updates that the caller's map is missing.
  ///
  /// @param knowsHomes always true, because release 1.0.0 checks it
  public record Amended(List<MapUpdate> amendments, @Nullable Boolean knowsHomes) {}

  /// The response to a heartbeat.
  ///
  /// @param pressures the disk pressure by node name, for nodes where it is above 0
  /// @param successors the nodes that should take over shards that the receiver leads, by shard id;
  ///     null if there are none
  public record HeartbeatAck(
      List<MapUpdate> amendments,
      Map<String, Double> pressures,
      Map<String, String> alerts,
      @Nullable Map<Integer, String> successors) {}

  /// The result of an operation.
  ///
  /// @param number a count, an id, or 1 for true
  /// @param given the unique index values that must be checked on all shards
  public record Done(
      byte @Nullable [] value, long number, List<UniqueValues.Given> given, boolean committed) {
    public Done(byte @Nullable [] value, long number) {
      this(value, number, List.of(), false);
    }
  }

  /// Confirms that a shard has applied a catalog epoch.
  ///
  /// @param failures the errors of failed index builds, by index id
  public record Synced(Map<Integer, Problem> failures) {}

  /// The ids of the transactions that are waiting for a commit decision.
  public record Prepared(Set<String> transactions) {}

  /// A document or an index entry.
  ///
  /// @param place the item's position in its cursor's order
  /// @param document the document in the portable encoding, or empty for an index entry
  public record Item(byte[] place, String id, byte[] document) {}

  /// A batch of items from a cursor. The cursor is closed if `more` is false.
  ///
  /// @param order the order of the results, or null if the cursor is not a query
  /// @param plan the query plan, or null if the cursor is not a query
  public record Batch(
      List<Item> items, boolean more, @Nullable Order order, @Nullable Explanation plan) {}

  /// Counter values by name.
  public record Counted(Map<String, Long> counters) {}

  /// The cross-shard transactions that were in flight when a view took its snapshot.
  ///
  /// @param pending those that may be committed on another shard but are not committed on this one
  /// @param held those that cannot commit until the view is confirmed
  public record Seen(Set<String> pending, Set<String> held) {}

  /// A document in a slot transfer.
  ///
  /// @param document the document in the portable encoding, or null if it was deleted
  public record Moved(int collection, String id, byte @Nullable [] document) {}

  /// A batch of documents for the target of a transfer.
  ///
  /// @param commit the last commit whose changes are included; for a pull, a commit before the read
  /// @param more whether more documents are available now
  /// @param counters the counter shares of the slots, in the final batch after the fenced source
  ///     has drained its transactions; otherwise null
  public record Delivery(
      List<Moved> documents, long commit, boolean more, @Nullable Map<String, Long> counters) {}
}
