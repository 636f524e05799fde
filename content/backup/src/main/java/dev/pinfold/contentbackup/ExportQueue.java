package dev.pinfold.contentbackup;

import dev.pinfold.base.Backoff;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A limited window of the pins that wait for an export, the oldest first. Pins that cannot be
/// exported do not count towards the window, so they block no others. Times are monotonic, in
/// milliseconds.
///
/// Not thread-safe.
final class ExportQueue {
  /// The limit for each of the new pins, the backfill, and the blocked pins.
  static final int WINDOW = 10_000;

  private static final int BLOCKED_AFTER_FAILURES = 3;
  private static final Duration RETRY_FIRST = Duration.ofSeconds(2);

  /// A waiting pin.
  static final class Entry {
    final Cid cid;
    final PinMode mode;
    final boolean backfill;
    final Instant found;
    final long queuedAt;

    final KeyRange range;

    /// 0 if it is unknown.
    long bytes;

    List<String> holders = List.of();
    int timeouts;

    /// The limit for the pins of its next export, which it shares only with pins of the same limit.
    int batchMax = Integer.MAX_VALUE;

    /// Whether the last failure was the target's.
    boolean targetFailed;

    private int failures;

    /// The holders that have failed since all of them last had a turn.
    private List<String> failed = List.of();

    private long retryAt;
    private boolean unverifiable;
    private @Nullable String error;

    private Entry(
        Cid cid, KeyRange range, PinMode mode, boolean backfill, Instant found, long now) {
      this.cid = cid;
      this.mode = mode;
      this.backfill = backfill;
      this.range = range;
      this.found = found;
      this.queuedAt = now;
    }

    /// Returns the holders that may export the pin now.
    List<String> candidates(Set<String> exporters, long now) {
      if (unverifiable || now < retryAt) {
        return List.of();
      }
      List<String> able = holders.stream().filter(exporters::contains).toList();
      if (failed.containsAll(able)) {
        failed = List.of();
      }
      return failed.isEmpty()
          ? able
          : able.stream().filter(peer -> !failed.contains(peer)).toList();
    }

    void fail(String peer, ExportSlots.Rejection why, Duration delayMax, long now) {
      failed = Stream.concat(failed.stream(), Stream.of(peer)).toList();
      retryAt = now + Backoff.delay(RETRY_FIRST, delayMax, failures++).toMillis();
      unverifiable = why.permanent();
      error = cid + " from peer " + peer + ": " + why.reason();
    }
  }

  /// Totals of some entries.
  private static final class Totals {
    long pins;
    long bytes;
    long withoutExporter;
    long unverifiable;

    void add(Totals other) {
      pins += other.pins;
      bytes += other.bytes;
      withoutExporter += other.withoutExporter;
      unverifiable += other.unverifiable;
    }

    void add(Entry entry, boolean exportable) {
      if (entry.unverifiable) {
        unverifiable++;
      } else {
        pins++;
        bytes += entry.bytes;
        withoutExporter += exportable ? 0 : 1;
      }
    }
  }

  private final Map<Cid, Entry> entries = new LinkedHashMap<>();
  private final Map<KeyRange, Totals> dropped = new HashMap<>();
  private int newPins;
  private int backfillPins;

  Collection<Entry> entries() {
    return entries.values();
  }

  @Nullable Entry get(Cid cid) {
    return entries.get(cid);
  }

  boolean hasRoom(boolean backfill) {
    return (backfill ? backfillPins : newPins) < WINDOW;
  }

  /// Returns the entry of a pin, and creates it if the pin or its mode is new.
  Entry add(Cid cid, KeyRange range, PinMode mode, boolean backfill, Instant found, long now) {
    Entry entry = entries.get(cid);
    if (entry == null || entry.mode != mode) {
      entry = new Entry(cid, range, mode, backfill, found, now);
      entries.put(cid, entry);
      count(entry);
    }
    return entry;
  }

  private void count(Entry entry) {
    if (entry.backfill) {
      backfillPins++;
    } else {
      newPins++;
    }
  }

  void remove(Cid cid) {
    entries.remove(cid);
  }

  /// Removes the pins of a range that has moved to another server.
  void remove(KeyRange range) {
    entries.values().removeIf(entry -> entry.range.equals(range));
    dropped.remove(range);
  }

  /// Returns whether blocked pins were dropped, which only another pass finds again.
  boolean hasDropped(KeyRange range) {
    return dropped.getOrDefault(range, new Totals()).pins > 0;
  }

  void passStarted(KeyRange range) {
    dropped.remove(range);
  }

  /// Counts the entries, and drops the blocked ones beyond the limit.
  ContentBackup.Backlog review(
      Set<String> exporters, @Nullable Instant progressed, boolean scanning) {
    Totals kept = new Totals();
    Instant oldest = null;
    String error = null;
    String writeError = null;
    String unverifiableReason = null;
    int blocked = 0;
    newPins = 0;
    backfillPins = 0;
    for (Iterator<Entry> all = entries.values().iterator(); all.hasNext(); ) {
      Entry entry = all.next();
      boolean exportable = !Collections.disjoint(exporters, entry.holders);
      if (exportable && !entry.unverifiable && entry.failures < BLOCKED_AFTER_FAILURES) {
        count(entry);
      } else if (++blocked > WINDOW) {
        dropped.computeIfAbsent(entry.range, _ -> new Totals()).add(entry, exportable);
        all.remove();
        continue;
      }
      kept.add(entry, exportable);
      if (oldest == null && !entry.unverifiable) {
        oldest = entry.found;
      }
      if (entry.error != null && (error == null || !entry.unverifiable)) {
        error = entry.error;
      }
      writeError = entry.targetFailed ? entry.error : writeError;
      unverifiableReason = entry.unverifiable ? entry.error : unverifiableReason;
    }
    dropped.values().forEach(kept::add);
    return new ContentBackup.Backlog(
        kept.pins,
        kept.bytes,
        oldest,
        progressed,
        scanning,
        kept.withoutExporter,
        kept.unverifiable,
        error,
        writeError,
        unverifiableReason);
  }
}
