package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.model.Cid;
import java.util.List;
import java.util.Map;

/// Resolves a conditional write whose outcome is unknown: determines whether the change was
/// applied, and ensures that the result can no longer change.
///
/// Each change conditionally inserts a marker (part 2 of the pin's partition) under its change
/// number. The fence conditionally inserts the same row, marked as aborted. Only the first
/// insertion succeeds. If that is the fence, the change can never be applied, even by a request
/// still in flight.
///
/// A serial read or a no-op conditional statement would not suffice. Both complete the Paxos
/// proposals that replicas have accepted, but a slow or preempted coordinator could then retry with
/// a newer ballot and still find the pin version that it expects.
public final class Fence {

  private final Cql cql;
  private final PinRows rows;

  public Fence(Cql cql, PinRows rows) {
    this.cql = cql;
    this.rows = rows;
  }

  /// Returns whether the change was applied; if not, it never will be.
  ///
  /// @throws ProblemException `store_unavailable` and the like, if the outcome cannot be resolved
  ///     now
  public boolean applied(Cid cid, long number) {
    RowKey key = RowKey.before(number);
    Map<String, Object> mark = Map.of("version", PinRows.VOID, "gone", true);
    return switch (cql.decide(rows.marker(cid, number, mark))) {
      case Decision.Applied _ -> false;
      case Decision.Refused _ -> {
        // Serial: a decision may be unknown to some replicas.
        Row row = cql.serial(rows.read(cid, List.of(key)));
        yield row != null && row.getLong("version") != PinRows.VOID;
      }
      case Decision.Unknown unknown -> throw new ProblemException(unknown.problem());
    };
  }
}
