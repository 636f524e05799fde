package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Shares an owner's remaining quota among its unfinished fetches on this daemon. The blocks of a
/// failed attempt stay on disk, so they count until the item is pinned or unpinned.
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

  /// The server does not announce that it has given up an item.
  private static final Duration KEPT = Duration.ofHours(1);

  private static final int FETCHES_MAX = 10_000;

  private record Fetch(int owner, long bytes, boolean starting, long nanos) {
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
    Fetch earlier = fetches.get(item.cid());
    fetches.put(
        item.cid(),
        new Fetch(item.owner(), earlier == null ? 0 : earlier.bytes(), true, System.nanoTime()));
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
    fetches.computeIfPresent(
        cid,
        (_, old) -> new Fetch(old.owner(), Math.max(old.bytes(), bytes), false, System.nanoTime()));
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
    return fetches.entrySet().stream()
        .filter(entry -> entry.getValue().owner() == item.owner())
        .limit(1)
        .anyMatch(entry -> entry.getKey().equals(item.cid()));
  }

  private long fetched(WorkItem item) {
    return of(item).mapToLong(Fetch::bytes).sum();
  }

  private Stream<Fetch> of(WorkItem item) {
    return fetches.values().stream().filter(fetch -> fetch.owner() == item.owner());
  }
}
