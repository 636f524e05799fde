package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/// Clients that request and acknowledge new pins, and a follower of the change feed. The ledger of
/// acknowledged changes is independent of the store.
final class LedgerLoad {
  private static final Duration WAIT_MAX = Duration.ofMinutes(10);
  private static final int CLIENTS_PER_STORE = 2;

  /// The CID of each acknowledged change, by version.
  private final Map<Long, Cid> ledger = new ConcurrentHashMap<>();

  private final Set<Long> followed = ConcurrentHashMap.newKeySet();
  private final Set<CqlPinStore> acknowledging = ConcurrentHashMap.newKeySet();
  private final AtomicInteger pins = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final AtomicInteger feedFailures = new AtomicInteger();
  private final List<Future<?>> tasks = new ArrayList<>();
  private volatile boolean running;
  private long position;
  private volatile long longestStallNanos;

  /// Starts clients on all stores, and continues the feed on the first one.
  void start(List<CqlPinStore> stores, Duration pause) {
    running = true;
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    for (int i = 0; i < CLIENTS_PER_STORE * stores.size(); i++) {
      CqlPinStore store = stores.get(i % stores.size());
      tasks.add(threads.submit(() -> repeat(() -> pin(store), pause)));
    }
    long[] advanced = {System.nanoTime()};
    Runnable follower =
        () -> {
          longestStallNanos = Math.max(longestStallNanos, System.nanoTime() - advanced[0]);
          try {
            if (follow(stores.getFirst())) {
              advanced[0] = System.nanoTime();
            }
          } catch (ProblemException e) {
            feedFailures.incrementAndGet();
            throw e;
          }
        };
    tasks.add(threads.submit(() -> repeat(follower, Duration.ofMillis(50))));
    threads.shutdown();
  }

  private boolean repeat(Runnable step, Duration pause) throws InterruptedException {
    while (running) {
      try {
        step.run();
      } catch (ProblemException e) {
        assertEquals(Problem.Kind.UNAVAILABLE, e.problem().kind(), e.problem().toString());
        failures.incrementAndGet();
        Thread.sleep(100);
      }
      Thread.sleep(pause);
    }
    return true;
  }

  private void pin(CqlPinStore store) {
    int number = pins.incrementAndGet();
    Cid cid = Samples.v1(number);
    Instant now = Instant.now();
    RequestId id = RequestId.of(now.toEpochMilli(), 1 + number % 3, number % 1_000);
    Pin pin =
        record(
            store.apply(
                new Command.Want(cid, id, true, Samples.some(1, 1), now, Samples.on("a"), null)));
    acknowledging.add(store);
    if (number % 2 == 0) {
      long epoch = Objects.requireNonNull(pin.placements().get("a")).epoch();
      record(store.apply(new Command.Acknowledge(cid, "a", epoch, Observation.PINNED, "", 7)));
    }
  }

  private Pin record(Outcome outcome) {
    Pin pin = Objects.requireNonNull(outcome.orThrow().pin());
    ledger.put(pin.version(), pin.cid());
    return pin;
  }

  private boolean follow(CqlPinStore store) {
    PinStore.Feed page = store.changes(position, 1_000);
    page.changes().forEach(change -> followed.add(change.number()));
    position = page.last();
    return !page.changes().isEmpty();
  }

  /// Waits until further changes are acknowledged.
  void awaitChanges(int count) throws Exception {
    int wanted = ledger.size() + count;
    await(count + " changes", () -> ledger.size() >= wanted);
  }

  /// Waits until each store has acknowledged another change, or has failed.
  void awaitChangeOfEach(List<CqlPinStore> stores) throws Exception {
    acknowledging.clear();
    await(
        "a change of each store",
        () ->
            stores.stream()
                .allMatch(store -> acknowledging.contains(store) || store.failure() != null));
  }

  /// Waits for a condition, and fails if a client has failed.
  void await(String what, Callable<Boolean> condition) throws Exception {
    Instant deadline = Instant.now().plus(WAIT_MAX);
    while (!condition.call()) {
      assertTrue(Instant.now().isBefore(deadline), "timed out waiting for " + what);
      for (Future<?> task : tasks) {
        if (task.isDone()) {
          task.get();
        }
      }
      Thread.sleep(20);
    }
  }

  /// Stops the clients and the follower.
  void stop() throws InterruptedException, ExecutionException {
    running = false;
    for (Future<?> task : tasks) {
      task.get();
    }
    tasks.clear();
  }

  int feedFailures() {
    return feedFailures.get();
  }

  int failures() {
    return failures.get();
  }

  /// Returns the longest time in which the follower received no change.
  Duration longestStall() {
    return Duration.ofNanos(longestStallNanos);
  }

  /// Returns the versions of the acknowledged changes that the store lacks.
  List<Long> lost(CqlPinStore store) {
    return ledger.entrySet().stream()
        .filter(change -> {
          Pin pin = store.pin(change.getValue());
          return pin == null || pin.version() < change.getKey();
        })
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Checks that the follower receives every stored change, and that lists, queues, counts and
  /// usage agree with the pins.
  void assertConsistent(CqlPinStore store) {
    store.awaitSettled();
    for (boolean more = true; more; ) {
      more = follow(store);
    }
    Set<Long> missed = new HashSet<>(ledger.keySet());
    missed.removeAll(followed);
    lost(store).forEach(missed::remove);
    assertEquals(Set.of(), missed, "changes that the feed has skipped");
    Invariants.check(store);
    Invariants.checkUsage(store);
    List<Check.Finding> findings = new ArrayList<>();
    Check.Report report = store.check().run(0, 1_000_000, false, findings::add, _ -> {});
    assertEquals(List.of(), findings);
    assertTrue(report.counted());
  }
}
