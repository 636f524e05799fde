package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Reports the replicas that the scrub has hashed for the first time. They share a request and a
/// sync of the disk. Not thread-safe.
final class HashReport {

  /// The server takes the arrival of a report for the time of the hash.
  private static final Duration DELAY_MAX = Duration.ofSeconds(1);

  private static final int BATCH_MAX = 1_000;

  private final String peer;
  private final Coordinator coordinator;
  private final Predicate<String> stillPinned;
  private final List<String> cids = new ArrayList<>();
  private long firstNanos;

  HashReport(String peer, Coordinator coordinator, Predicate<String> stillPinned) {
    this.peer = peer;
    this.coordinator = coordinator;
    this.stillPinned = stillPinned;
  }

  void add(String cid) {
    if (cids.isEmpty()) {
      firstNanos = System.nanoTime();
    }
    cids.add(cid);
    sendIfDue();
  }

  void sendIfDue() {
    if (cids.size() == BATCH_MAX || System.nanoTime() - firstNanos >= DELAY_MAX.toNanos()) {
      send();
    }
  }

  void send() {
    List<Drift> batch =
        cids.stream().filter(stillPinned).map(cid -> Drift.checked(cid, 0, true)).toList();
    cids.clear();
    if (!batch.isEmpty()) {
      coordinator.drift(peer, batch);
    }
  }
}
