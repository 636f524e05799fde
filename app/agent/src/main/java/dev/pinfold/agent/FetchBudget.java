package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Shares an owner's remaining quota among its unfinished fetches on this daemon. The blocks of a
/// failed attempt stay on disk, so they count until the item is pinned or unpinned, or until the
/// fetch has stalled. A fetch without a source would otherwise block the others for as long as it
/// is retried.
///
/// The owner's oldest fetch is bound only by its own limit. Otherwise two fetches that each fit
/// could stop each other forever.
///
/// Thread-safe.
final class FetchBudget {

  /// What a fetch is assumed to transfer before the daemon first reports its progress.
  private static final long UNREPORTED_BYTES = 32 << 20;

  /// The daemon reports every half second, unless it is too old or waits for its pin lock.
  private static final Duration FIRST_REPORT = Duration.ofSeconds(2);

  /// A fetch has stalled if its bytes have not grown for this long, in any number of attempts.
  private static final Duration STALL = Duration.ofMinutes(5);

  /// The server does not announce that it has given up an item.
  private static final Duration KEPT = Duration.ofHours(1);

  private static final int FETCHES_MAX = 10_000;

  /// @param nanos the time of the last start, progress report or end
  /// @param grownNanos the time at which `bytes` last increased
  private record Fetch(int owner, long bytes, boolean starting, long nanos, long grownNanos) {
    Fetch after(long total) {
      long now = System.nanoTime();
      return new Fetch(owner, Math.max(bytes, total), false, now, total > bytes ? now : grownNanos);
    }

    boolean hasStalled() {
      return System.nanoTime() - grownNanos >= STALL.toNanos();
    }

    boolean isOlderThan(Duration age) {
      return System.nanoTime() - nanos >= age.toNanos();
    }
  }

  /// By CID, the oldest first.
  private final LinkedHashMap<String, Fetch> fetches = new LinkedHashMap<>();

  /// Starts a fetch. Near the limit, it first waits for the progress of the fetches that have just
  /// started.
  ///
  /// @throws ProblemException `quota_exceeded` if other fetches have used the quota; `interrupted`
  synchronized void begin(WorkItem item) {
    if (item.bytesMax() == WorkItem.UNLIMITED) {
      return;
    }
    fetches.values().removeIf(fetch -> fetch.isOlderThan(KEPT));
    try {
      while (mustWait(item)) {
        TimeUnit.NANOSECONDS.timedWait(this, FIRST_REPORT.toNanos());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The fetch was cancelled."),
          e);
    }
    check(item);
    long now = System.nanoTime();
    fetches.merge(
        item.cid(),
        new Fetch(item.owner(), 0, true, now, now),
        (old, _) -> new Fetch(item.owner(), old.bytes(), true, now, old.grownNanos()));
    if (fetches.size() > FETCHES_MAX) {
      fetches.pollFirstEntry();
    }
  }

  private boolean mustWait(WorkItem item) {
    long starting =
        of(item).filter(fetch -> fetch.starting() && !fetch.isOlderThan(FIRST_REPORT)).count();
    return starting > 0 && fetched(item) + starting * UNREPORTED_BYTES > item.bytesMax();
  }

  /// Records the bytes that a fetch has so far.
  ///
  /// @throws ProblemException `quota_exceeded` if it must stop
  synchronized void progress(WorkItem item, long bytes) {
    record(item.cid(), bytes);
    check(item);
  }

  /// Ends an attempt. Its bytes still count.
  synchronized void end(String cid) {
    record(cid, 0);
  }

  /// Stops counting the bytes of an item.
  synchronized void forget(String cid) {
    fetches.remove(cid);
  }

  private void record(String cid, long bytes) {
    fetches.computeIfPresent(cid, (_, old) -> old.after(bytes));
    notifyAll();
  }

  private void check(WorkItem item) {
    if (fetched(item) > item.bytesMax() && !isOldest(item)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.QUOTA_EXCEEDED,
              "other unfinished pins use the remaining byte quota; wait for them or remove them"));
    }
  }

  private boolean isOldest(WorkItem item) {
    return counted(item).limit(1).anyMatch(entry -> entry.getKey().equals(item.cid()));
  }

  private long fetched(WorkItem item) {
    return counted(item).mapToLong(entry -> entry.getValue().bytes()).sum();
  }

  /// Returns an item's own fetch and those of its owner that have not stalled, the oldest first.
  private Stream<Map.Entry<String, Fetch>> counted(WorkItem item) {
    return fetches.entrySet().stream()
        .filter(entry -> entry.getValue().owner() == item.owner())
        .filter(entry -> !entry.getValue().hasStalled() || entry.getKey().equals(item.cid()));
  }

  private Stream<Fetch> of(WorkItem item) {
    return fetches.values().stream().filter(fetch -> fetch.owner() == item.owner());
  }
}
