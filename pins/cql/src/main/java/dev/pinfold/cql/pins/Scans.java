package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinScanner;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RangeReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore.PinScan;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Scans all pins, ordered by the tokens of their slots, then by CID.
///
/// Safe for use by many threads.
final class Scans {

  /// Maximum wait until all earlier changes are settled.
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(30);

  private static final long PAUSE_MILLIS = 20;
  private static final int PAGE = 128;

  /// Maximum clock skew between nodes.
  private static final long SKEW_MICROS = 1_000_000;

  private final Slots slots;
  private final Numbers numbers;
  private final Writers writers;
  private final PinRows pinRows;
  private final History history;
  private final PinScanner scanner;

  Scans(Cql cql, Slots slots, Numbers numbers, Writers writers, PinRows pinRows, History history) {
    this.pinRows = pinRows;
    this.slots = slots;
    this.numbers = numbers;
    this.writers = writers;
    this.history = history;
    this.scanner = new PinScanner(cql, PinRows.PIN);
  }

  // ---- one moment

  /// See [dev.pinfold.pins.PinStore#scan(int)].
  List<PinScan> scan(int parts) {
    long moment = awaitMoment();
    List<PinScan> scans = new ArrayList<>(parts);
    BigInteger least = BigInteger.valueOf(Long.MIN_VALUE);
    BigInteger span = BigInteger.ONE.shiftLeft(64);
    BigInteger count = BigInteger.valueOf(parts);
    long start = Long.MIN_VALUE;
    for (int i = 1; i <= parts; i++) {
      long end =
          i == parts
              ? Long.MAX_VALUE
              : least.add(span.multiply(BigInteger.valueOf(i)).divide(count)).longValueExact();
      scans.add(new Scan(scanner.tokens(start, end), moment));
      start = end;
    }
    return scans;
  }

  /// Waits until all changes answered before are settled, on every node.
  ///
  /// @return a number greater than all of theirs
  long awaitMoment() {
    long moment = numbers.moment();
    if (writers.othersHorizon() != Long.MAX_VALUE) {
      // Changes answered elsewhere may have numbers of a faster clock.
      moment += SKEW_MICROS;
    }
    awaitPast(moment);
    return moment;
  }

  private void awaitPast(long moment) {
    awaitSettled(() -> Math.min(numbers.horizon(), writers.othersHorizon()) > moment);
  }

  /// Waits until earlier changes are settled.
  ///
  /// @throws ProblemException `store_moment_unclear` after a timeout
  static void awaitSettled(BooleanSupplier isSettled) {
    long end = System.nanoTime() + LONGEST_WAIT.toNanos();
    while (!isSettled.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.UNAVAILABLE,
                    ErrorCodes.STORE_MOMENT_UNCLEAR,
                    "Cannot get a consistent snapshot: earlier changes are still in flight or their outcome"
                        + " is unknown. Retry later.")
                .with("waited", LONGEST_WAIT));
      }
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CANCELLED,
                ErrorCodes.INTERRUPTED,
                "Interrupted while waiting for the database."));
      }
    }
  }

  /// A snapshot: replaces each pin changed later by its former state.
  private final class Scan implements PinScan {
    private final RangeReader.Cursor<List<Row>> cursor;
    private final long moment;

    Scan(RangeReader.Cursor<List<Row>> cursor, long moment) {
      this.cursor = cursor;
      this.moment = moment;
    }

    @Override
    public @Nullable Pin next() {
      for (List<Row> rows = cursor.next(); rows != null; rows = cursor.next()) {
        Row row = rows.getFirst();
        Cid cid = PinRows.cid(row);
        Pin pin = PinRows.number(row) <= moment ? pinRows.stored(cid, row).pin() : then(cid);
        if (pin != null) {
          return pin;
        }
      }
      return null;
    }

    private @Nullable Pin then(Cid cid) {
      Stored before = history.beforeNext(cid, moment);
      if (before == null || before.number() > moment) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.UNAVAILABLE,
                    ErrorCodes.SCAN_TOO_OLD,
                    "The scan needs pin versions that are no longer retained; restart it.")
                .with("cid", cid));
      }
      return before.pin();
    }

    /// Holds no resources.
    @Override
    public void close() {}
  }

  // ---- pages

  /// Passes the current rows of a range to an action, including those of removed pins.
  void forEachPage(KeyRange range, Consumer<Map<Cid, Stored>> action) {
    RangeReader.Cursor<List<Row>> cursor = scanner.range(range, Integer.MAX_VALUE);
    Map<Cid, Stored> page = new LinkedHashMap<>();
    long bytes = 0;
    for (List<Row> rows = cursor.next(); rows != null; rows = cursor.next()) {
      Cid cid = PinRows.cid(rows.getFirst());
      Stored stored = pinRows.stored(cid, rows.getFirst());
      page.put(cid, stored);
      bytes += stored.pin() == null ? 0 : stored.pin().heapBytes();
      if (page.size() == PAGE || bytes >= MemoryPool.batchBytes()) {
        action.accept(page);
        page.clear();
        bytes = 0;
      }
    }
    action.accept(page);
  }

  /// See [dev.pinfold.pins.PinStore#page].
  List<Pin> page(KeyRange range, @Nullable Cid after, int max) {
    List<Pin> pins = new ArrayList<>();
    RangeReader.Cursor<List<Row>> cursor =
        after == null
            ? scanner.range(range, max)
            : scanner.after(range, slots.of(after), after, max);
    Scan latest = new Scan(cursor, Long.MAX_VALUE);
    while (pins.size() < max) {
      Pin pin = latest.next();
      if (pin == null) {
        break;
      }
      pins.add(pin);
    }
    return pins;
  }
}
