package dev.pinfold.contentbackup;

import dev.pinfold.base.Backoff;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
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

    /// The position from which the change feed yields this pin again.
    final long position;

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

    private Entry(Cid cid, PinMode mode, boolean backfill, long position, Instant found, long now) {
      this.cid = cid;
      this.mode = mode;
      this.backfill = backfill;
      this.position = position;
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
  private Totals dropped = new Totals();
  private int newPins;
  private int backfillPins;
  private long position = Long.MAX_VALUE;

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
  Entry add(Cid cid, PinMode mode, boolean backfill, long feedPosition, Instant found, long now) {
    Entry entry = entries.get(cid);
    if (entry == null || entry.mode != mode) {
      entry = new Entry(cid, mode, backfill, feedPosition, found, now);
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
      position = Math.min(position, entry.position);
    }
  }

  void remove(Cid cid) {
    entries.remove(cid);
  }

  /// Returns the position in the change feed before the oldest new pin that is not blocked.
  long position() {
    return position;
  }

  /// Returns whether blocked pins were dropped, which only another pass finds again.
  boolean hasDropped() {
    return dropped.pins > 0;
  }

  void passStarted() {
    dropped = new Totals();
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
    position = Long.MAX_VALUE;
    for (Iterator<Entry> all = entries.values().iterator(); all.hasNext(); ) {
      Entry entry = all.next();
      boolean exportable = !Collections.disjoint(exporters, entry.holders);
      if (exportable && !entry.unverifiable && entry.failures < BLOCKED_AFTER_FAILURES) {
        count(entry);
      } else if (++blocked > WINDOW) {
        dropped.add(entry, exportable);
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
    return new ContentBackup.Backlog(
        kept.pins + dropped.pins,
        kept.bytes + dropped.bytes,
        oldest,
        progressed,
        scanning,
        kept.withoutExporter + dropped.withoutExporter,
        kept.unverifiable + dropped.unverifiable,
        error,
        writeError,
        unverifiableReason);
  }
}
