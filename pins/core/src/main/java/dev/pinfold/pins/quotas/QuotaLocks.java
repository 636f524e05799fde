package dev.pinfold.pins.quotas;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Serializes the quota checks of one owner across the servers that share a store.
///
/// An owner's record is a queue of tickets, the first of which has the lock. A waiting server
/// removes a first ticket that has outlasted the [#TERM], so a crash blocks no owner for longer.
///
/// Thread-safe.
final class QuotaLocks {

  private static final Logger LOG = System.getLogger(QuotaLocks.class.getName());

  /// Only the time between two polls counts, so that an outage of the store expires no lock.
  private static final Duration TERM = Duration.ofSeconds(10);

  private static final Duration POLL = Duration.ofMillis(20);

  private record Tickets(List<String> queue) {}

  private static final RecordTable<Tickets> TABLE =
      RecordTable.of(RecordKind.QUOTA_LOCKS, Tickets.class);

  private final Registry registry;

  /// The prefix of this server's tickets.
  private final String server = UUID.randomUUID() + " ";

  QuotaLocks(Registry registry) {
    this.registry = registry;
  }

  /// Runs an action with the locks of some owners. The caller excludes this server's other threads
  /// from those owners, so an earlier ticket of this server is one whose release has failed.
  <T> T holding(SortedSet<Integer> owners, Supplier<T> action) {
    String ticket = server + UUID.randomUUID();
    try {
      Set<Integer> acquired = ConcurrentHashMap.newKeySet();
      forAll(
          owners,
          owner -> {
            if (enqueue(owner, ticket).getFirst().equals(ticket)) {
              acquired.add(owner);
            }
          });
      // Waiting only in ascending order, and without any later lock, cannot deadlock.
      List<Integer> rest = owners.stream().dropWhile(acquired::contains).toList();
      forAll(rest.stream().skip(1).toList(), owner -> dequeue(owner, ticket));
      rest.forEach(owner -> await(owner, ticket));
      return action.get();
    } finally {
      forAll(owners, owner -> release(owner, ticket));
    }
  }

  private static void forAll(Collection<Integer> owners, IntConsumer write) {
    ConcurrentWrites.runAll(
        owners.stream().<Runnable>map(owner -> () -> write.accept(owner)).toList());
  }

  private void await(int owner, String ticket) {
    String holder = "";
    Duration waited = Duration.ZERO;
    while (true) {
      List<String> queue = TABLE.getOrDefault(registry, Integer.toString(owner)).queue;
      String first = (queue.contains(ticket) ? queue : enqueue(owner, ticket)).getFirst();
      if (first.equals(ticket)) {
        return;
      }
      waited = first.equals(holder) ? waited.plus(POLL) : Duration.ZERO;
      holder = first;
      if (waited.compareTo(TERM) >= 0) {
        dequeue(owner, holder);
      } else {
        pause();
      }
    }
  }

  private static void pause() {
    try {
      Thread.sleep(POLL);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The server is shutting down."),
          e);
    }
  }

  private List<String> enqueue(int owner, String ticket) {
    return TABLE.edit(
            registry,
            Integer.toString(owner),
            old ->
                new Tickets(
                    Stream.concat(old.queue.stream(), Stream.of(ticket))
                        .filter(each -> each.equals(ticket) || !each.startsWith(server))
                        .distinct()
                        .toList()))
        .queue;
  }

  private void dequeue(int owner, String ticket) {
    TABLE.edit(
        registry,
        Integer.toString(owner),
        old -> new Tickets(old.queue.stream().filter(each -> !each.equals(ticket)).toList()));
  }

  /// A failure must not hide the result of the action, whose writes may have succeeded.
  private void release(int owner, String ticket) {
    try {
      dequeue(owner, ticket);
    } catch (ProblemException e) {
      LOG.log(
          Level.WARNING,
          "cannot release a quota lock, which will expire: owner="
              + owner
              + ": "
              + TaskStatus.reason(e),
          TaskStatus.trace(e));
    }
  }
}
