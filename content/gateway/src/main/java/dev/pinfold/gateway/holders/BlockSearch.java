package dev.pinfold.gateway.holders;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.Deadline;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Finds the daemons that store a block by asking their gateways, because the store knows only the
/// roots of pins. It asks them in groups, and stops at the first group that has the block.
///
/// Thread-safe.
final class BlockSearch {
  private static final int SEARCHES_MAX = 256;
  private static final int GROUP = 16;
  private static final int CACHED_MAX = 20_000;
  private static final Duration CACHED_FOR = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// How long a slow daemon can delay the next group.
  private static final Duration GROUP_WAIT = Duration.ofMillis(50);

  private final Semaphore searches = new Semaphore(SEARCHES_MAX, true);
  private final Cache<Multihash, Set<Holder>> found =
      Caffeine.newBuilder().maximumSize(CACHED_MAX).expireAfterWrite(CACHED_FOR).build();

  /// The holders of recently found blocks. They are asked first, as clients read whole DAGs.
  private final Cache<Holder, Boolean> recent =
      Caffeine.newBuilder().maximumSize(GROUP).expireAfterWrite(CACHED_FOR).build();

  /// Returns at least one of the candidates that have the block, or an empty list if none has it.
  List<Holder> find(Cid cid, List<Holder> candidates) throws InterruptedException {
    Set<Holder> cached = found.getIfPresent(cid.multihash());
    List<Holder> known =
        cached == null
            ? List.of()
            : candidates.stream()
                .filter(holder -> cached.contains(holder) && !holder.isSuspect())
                .toList();
    if (!known.isEmpty()) {
      return known;
    }
    Deadline deadline = Deadline.in(TIMEOUT);
    if (!searches.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
      throw timeout();
    }
    try {
      Set<Holder> likely = Set.copyOf(recent.asMap().keySet());
      Set<Holder> hits =
          ask(
              cid,
              candidates.stream()
                  .sorted(Comparator.comparing(holder -> !likely.contains(holder)))
                  .iterator(),
              deadline);
      if (!hits.isEmpty()) {
        found.put(cid.multihash(), hits);
        hits.forEach(holder -> recent.put(holder, true));
      }
      return List.copyOf(hits);
    } finally {
      searches.release();
    }
  }

  /// Returns after the first hit. Later responses are still added to the returned set.
  private static Set<Holder> ask(Cid cid, Iterator<Holder> unasked, Deadline deadline)
      throws InterruptedException {
    Set<Holder> hits = ConcurrentHashMap.newKeySet();
    Semaphore responses = new Semaphore(0);
    int pending = 0;
    while (hits.isEmpty() && (pending > 0 || unasked.hasNext())) {
      if (deadline.passed()) {
        throw timeout();
      }
      for (int i = 0; i < GROUP && unasked.hasNext(); i++) {
        Holder holder = unasked.next();
        pending++;
        Thread.startVirtualThread(
            () -> {
              try {
                if (holder.has(cid)) {
                  hits.add(holder);
                }
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              } finally {
                responses.release();
              }
            });
      }
      Deadline group = Deadline.in(GROUP_WAIT);
      while (hits.isEmpty()
          && pending > 0
          && responses.tryAcquire(group.remainingNanos(), TimeUnit.NANOSECONDS)) {
        pending--;
      }
    }
    return hits;
  }

  private static ProblemException timeout() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.DAEMON_TIMEOUT,
            "the search for the block timed out; retry later"));
  }
}
