package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.lists.Forgettable;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.List;

/// Deletes records past their retention period: operation outcomes and the events of removed pins.
final class RetentionCleaner {

  private final Cql cql;
  private final Operations operations;
  private final PinRows rows;
  private final PrimaryRowReader truth;
  private final Events events;
  private final Lists lists;
  private final Numbers numbers;

  RetentionCleaner(
      Cql cql,
      Operations operations,
      PinRows rows,
      PrimaryRowReader truth,
      Events events,
      Lists lists,
      Numbers numbers) {
    this.cql = cql;
    this.operations = operations;
    this.rows = rows;
    this.truth = truth;
    this.events = events;
    this.lists = lists;
    this.numbers = numbers;
  }

  /// See [dev.pinfold.pins.PinStore#forget].
  int forget(KeyRange range, Instant before, int max) {
    int forgotten = 0;
    while (forgotten < max) {
      List<Forgettable> old = lists.forgettable(range, before, max - forgotten);
      if (old.isEmpty()) {
        break;
      }
      for (Forgettable each : old) {
        boolean done =
            switch (each) {
              case Forgettable.Done operation -> forget(operation);
              case Forgettable.Gone gone -> forget(gone);
            };
        if (done) {
          forgotten++;
        }
      }
      lists.forgotten(old, numbers.moment());
    }
    return forgotten;
  }

  /// The outcome first: without its claim nobody would find it.
  private boolean forget(Forgettable.Done operation) {
    BatchStatementBuilder batch = BatchStatement.builder(DefaultBatchType.UNLOGGED);
    for (byte part : List.of(PinRows.DONE_PIN, PinRows.DONE_REQUEST)) {
      RowKey row = RowKey.done(part, operation.owner(), operation.operation());
      batch.addStatement(
          part == PinRows.DONE_PIN
              ? rows.deleteIfDoneAt(operation.cid(), row, operation.at())
              : rows.delete(operation.cid(), row));
    }
    boolean _ = cql.decide(batch.build()).orThrow();
    return cql.decide(
            operations.freeing(
                operation.owner(), operation.operation(), operation.cid(), operation.at()))
        .orThrow();
  }

  private boolean forget(Forgettable.Gone gone) {
    long moment = numbers.moment();
    if (truth.pin(gone.cid()) != null) {
      return false;
    }
    List<PinEvent> last = events.of(gone.cid(), 1);
    if (last.isEmpty() || last.getFirst().at().isAfter(gone.at())) {
      // The pin came back and was removed again since: that removal has its own record.
      return false;
    }
    // With a timestamp from before the read: the events of a return stay.
    cql.write(List.of(events.deletion(gone.cid(), Long.MAX_VALUE, moment)));
    return true;
  }
}
