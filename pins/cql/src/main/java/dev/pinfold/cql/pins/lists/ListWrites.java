package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.Statement;
import java.util.List;

/// The prepared list writes of one change. Preparing them performs all necessary reads, so a
/// committed change can always be completed by retrying only writes.
///
/// @param puts durable before the change is decided
/// @param deletions of stale entries, after the decision
/// @param placed slices of the new entries
public record ListWrites(
    List<Statement<?>> puts, List<Statement<?>> deletions, List<Placed> placed) {

  /// The slice that receives an entry.
  record Placed(ListKey list, Slice slice) {}

  public ListWrites {
    puts = List.copyOf(puts);
    deletions = List.copyOf(deletions);
    placed = List.copyOf(placed);
  }
}
