package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// Writes rows to a sink. It sizes batches, assigns fencing tokens, and dead-letters rejected
/// items.
///
/// Used by one thread.
final class Delivery {
  /// Exceeds the number of batches written between two saves.
  private static final long STAMPS_UNSAVED = 1_000_000;

  private static final Duration QUICK = Duration.ofSeconds(1);
  private static final Duration SLOW = Duration.ofSeconds(5);

  /// After this many consecutive steps with a failed write, a row may be the cause and is searched
  /// for.
  private static final int FAILURES_UNEXAMINED = 3;

  private final Source source;
  private final Pace pace;
  private final DeadLetters aside;
  private final LongAdder carried;
  private int size;
  private long stamp;
  private int failures;
  private boolean failed;

  Delivery(Source source, Pace pace, DeadLetters aside, LongAdder carried) {
    this.source = source;
    this.pace = pace;
    this.aside = aside;
    this.carried = carried;
    this.size = Math.max(pace.least(), pace.most() / 8);
  }

  /// How many rows the next batch should have.
  int size() {
    return size;
  }

  void shrink() {
    size = Math.max(pace.least(), size / 2);
  }

  /// Raises the fencing token above any that an earlier synchronizer can have used.
  void stampAbove(long saved, long nowMillis) {
    stamp = Math.max(Math.max(stamp, saved + STAMPS_UNSAVED), nowMillis * 1_000);
  }

  /// Records the end of a step. A step is repeated as a whole, so only its success resets the
  /// count.
  void stepEnded(boolean succeeded) {
    failures = succeeded ? 0 : failures + (failed ? 1 : 0);
    failed = false;
  }

  long nextStamp() {
    return ++stamp;
  }

  /// Delivers the current rows for the given keys.
  ///
  /// @param changed keys with the time of their change
  void carry(Copy copy, Map<String, Instant> changed) throws IOException {
    List<String> keys = List.copyOf(changed.keySet());
    for (int at = 0; at < keys.size(); ) {
      List<Row> rows = new ArrayList<>();
      Map<String, Instant> removed = new LinkedHashMap<>();
      // What a commit has beyond a batch does not become a small batch of its own.
      int end = keys.size() - at < 2 * size ? keys.size() : at + size;
      for (long bytes = 0; at < end && bytes < Source.batchBytes(); ) {
        for (Row row : source.read(keys.subList(at, end))) {
          String key = keys.get(at++);
          if (row == null) {
            removed.put(key, Objects.requireNonNull(changed.get(key)));
          } else {
            rows.add(row);
            bytes += row.weight();
          }
        }
      }
      write(copy, rows, removed);
    }
  }

  /// Writes until every item is accepted or dead-lettered.
  ///
  /// @return the dead-lettered keys
  Set<String> write(Copy copy, List<Row> rows, Map<String, Instant> removed) throws IOException {
    Batch batch = new Batch(rows, removed, 0);
    if (batch.size() == 0) {
      size = Math.min(pace.most(), 2 * size);
      return Set.of();
    }
    long start = System.nanoTime();
    // A failure may have damaged the buffer of a buffering copy, so it gets no further writes.
    boolean isolates =
        !copy.buffers()
            && (failures >= FAILURES_UNEXAMINED || batch.keys().stream().anyMatch(aside::lists));
    failed = true;
    BatchWriter.Rejected rejected =
        new BatchWriter(source, copy, this::nextStamp, batch, isolates).write();
    failed = false;
    long took = System.nanoTime() - start;
    if (took > SLOW.toNanos()) {
      shrink();
    } else if (took < QUICK.toNanos()) {
      size = Math.min(pace.most(), 2 * size);
    }
    Map<String, String> refused = rejected.reasons();
    if (aside.count() > 0) {
      batch.keys().stream().filter(key -> !refused.containsKey(key)).forEach(aside::remove);
    }
    refused.forEach((key, reason) -> aside.add(key, reason, rejected.confirmed()));
    carried.add(batch.size() - refused.size());
    return refused.keySet();
  }
}
