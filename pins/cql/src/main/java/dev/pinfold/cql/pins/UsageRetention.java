package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.service.LedgerRecords;
import dev.pinfold.pins.usage.UsageChange;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// Deletes the daily usage counters of closed days. No writer changes those rows anymore, and the
/// usage ledger has their sums.
///
/// Thread-safe. Several servers may delete the same day.
final class UsageRetention {
  /// The fact with the first day that is not deleted, in days since 1970.
  private static final String PROGRESS = "usage-kept-from";

  /// Limits one call, so that a newly configured retention catches up over several days.
  private static final int DAYS_MAX = 31;
  private static final int BATCH = 256;

  private final Cql cql;
  private final LedgerRecords ledger;
  private final Clock clock;
  private volatile Duration kept = Duration.ZERO;

  UsageRetention(Cql cql, Registry registry, Clock clock) {
    this.cql = cql;
    this.ledger = new LedgerRecords(registry);
    this.clock = clock;
  }

  void keepFor(Duration retention) {
    kept = retention;
  }

  /// Deletes the days that have passed the retention, but none after `last`.
  void forget(LocalDate last) {
    LedgerRecords.Progress progress = kept.isZero() ? null : ledger.progress();
    if (progress == null) {
      return;
    }
    Row row = cql.one(cql.prepare("SELECT value FROM facts WHERE name = ?").bind(PROGRESS));
    LocalDate first =
        row == null
            ? progress.since()
            : LocalDate.ofEpochDay(Objects.requireNonNull(row.getByteBuffer("value")).getLong());
    LocalDate end =
        Collections.min(
            List.of(
                last.plusDays(1),
                first.plusDays(DAYS_MAX),
                UsageChange.dayOf(clock.instant().minus(kept))));
    int[] owners = ledger.numbers();
    for (LocalDate day = first; day.isBefore(end); day = day.plusDays(1)) {
      delete(day, owners);
    }
  }

  private void delete(LocalDate day, int[] owners) {
    PreparedStatement delete = cql.prepare("DELETE FROM pin_counts WHERE subject = ?");
    for (int from = 0; from < owners.length; from += BATCH) {
      cql.write(
          Arrays.stream(owners, from, Math.min(owners.length, from + BATCH))
              .mapToObj(owner -> delete.bind(CountSubject.usage(owner, day).name()))
              .toList());
    }
    ByteBuffer next = ByteBuffer.allocate(Long.BYTES).putLong(0, day.toEpochDay() + 1);
    cql.write(
        List.of(cql.prepare("INSERT INTO facts (name, value) VALUES (?, ?)").bind(PROGRESS, next)));
  }
}
