package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Backoff;
import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// Writes rows to a sink. It sizes batches, assigns fencing tokens, and retries or dead-letters
/// rejected items.
///
/// Used by one thread.
final class Delivery {
  /// Exceeds the number of batches written between two saves.
  private static final long STAMPS_UNSAVED = 1_000_000;

  private static final Duration QUICK = Duration.ofSeconds(1);
  private static final Duration SLOW = Duration.ofSeconds(5);
  private static final Duration LATER = Duration.ofMillis(20);
  private static final Duration LATER_MAX = Duration.ofSeconds(2);
  private static final int IN_VAIN_MAX = 6;

  private final Source source;
  private final Pace pace;
  private final DeadLetters aside;
  private final LongAdder carried;
  private int size;
  private long stamp;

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
      for (long bytes = 0; at < end && bytes < Source.BYTES_MAX; ) {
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
    Batch batch = new Batch(rows, removed, nextStamp());
    long start = System.nanoTime();
    Map<String, String> refused = new LinkedHashMap<>();
    insist(copy, batch, refused);
    long took = System.nanoTime() - start;
    if (took > SLOW.toNanos()) {
      shrink();
    } else if (took < QUICK.toNanos()) {
      size = Math.min(pace.most(), 2 * size);
    }
    // Delete rejected rows: a missing row is better than a stale one that looks current.
    Map<String, Instant> outdated = new LinkedHashMap<>();
    refused.keySet().forEach(key -> outdated.put(key, Instant.now()));
    insist(copy, new Batch(List.of(), outdated, nextStamp()), refused);
    if (aside.count() > 0) {
      batch.keys().forEach(aside::remove);
    }
    refused.forEach(aside::add);
    carried.add(batch.size() - refused.size());
    return refused.keySet();
  }

  private static void insist(Copy copy, Batch batch, Map<String, String> refused)
      throws IOException {
    Batch left = batch;
    for (int inVain = 0; left.size() > 0; ) {
      Map<String, String> later = new HashMap<>();
      halving(copy, left)
          .forEach(
              (key, refusal) ->
                  (refusal.forGood() ? refused : later).putIfAbsent(key, refusal.reason()));
      if (later.isEmpty()) {
        return;
      }
      inVain = later.size() == left.size() ? inVain + 1 : 0;
      if (inVain > IN_VAIN_MAX) {
        throw new IOException(later.values().iterator().next());
      }
      LockSupport.parkNanos(Backoff.delay(LATER, LATER_MAX, inVain).toNanos());
      left = left.only(later.keySet());
    }
  }

  private static Map<String, Copy.Refusal> halving(Copy copy, Batch batch) throws IOException {
    try {
      return copy.write(batch);
    } catch (Copy.RefusedException e) {
      List<String> keys = batch.keys();
      if (keys.size() == 1) {
        return Map.of(keys.getFirst(), new Copy.Refusal(String.valueOf(e.getMessage()), true));
      }
      int half = keys.size() / 2;
      Map<String, Copy.Refusal> both =
          new HashMap<>(halving(copy, batch.only(Set.copyOf(keys.subList(0, half)))));
      both.putAll(halving(copy, batch.only(Set.copyOf(keys.subList(half, keys.size())))));
      return both;
    }
  }
}
