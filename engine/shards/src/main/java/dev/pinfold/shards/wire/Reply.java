package dev.pinfold.shards.wire;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.documents.query.Order;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.shards.map.Amendment;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What nodes answer.
public final class Reply {
  private Reply() {}

  /// To a probe.
  public record Probed(boolean leads, List<Amendment> amendments) {}

  /// What a map lacks.
  public record Amended(List<Amendment> amendments) {}

  /// To a heartbeat.
  ///
  /// @param pressures of the nodes that have any
  public record Tidings(
      List<Amendment> amendments, Map<String, Double> pressures, Map<String, String> alerts) {}

  /// The result of an operation.
  ///
  /// @param number a count or an id; 1 for yes
  /// @param given values that all shards have to be asked about
  public record Done(
      byte @Nullable [] value, long number, List<UniqueValues.Given> given, boolean committed) {
    public Done(byte @Nullable [] value, long number) {
      this(value, number, List.of(), false);
    }
  }

  /// A shard has followed a catalog.
  ///
  /// @param failures why indexes cannot be built, by their ids
  public record Synced(Map<Integer, Problem> failures) {}

  /// Transactions that wait for their decision.
  public record Prepared(Set<String> transactions) {}

  /// A document or an entry of an index.
  ///
  /// @param place in the order of its cursor
  /// @param document in its portable form; empty for an entry
  public record Item(byte[] place, String id, byte[] document) {}

  /// Some items of a cursor, which is closed if there are no more.
  ///
  /// @param order null unless it is of a query
  /// @param plan likewise
  public record Batch(
      List<Item> items, boolean more, @Nullable Order order, @Nullable Explanation plan) {}

  /// Counters by their names.
  public record Counted(Map<String, Long> counters) {}

  /// The transactions of several shards at the moment of a view.
  ///
  /// @param pending those that may be committed elsewhere, and are not here
  /// @param held those that cannot commit before the view is confirmed
  public record Seen(Set<String> pending, Set<String> held) {}

  /// A document that moves.
  ///
  /// @param document in its portable form; null if it is gone
  public record Moved(int collection, String id, byte @Nullable [] document) {}

  /// Documents for the target of a transfer.
  ///
  /// @param commit the last whose changes are in it; of a pull, one before it was read
  /// @param more whether there are further ones now
  /// @param counters of the slots, once the source has ended all transactions behind its fence and
  /// has no more; else null
  public record Delivery(
      List<Moved> documents, long commit, boolean more, @Nullable Map<String, Long> counters) {}
}
