package dev.pinfold.gateway.holders;

import dev.pinfold.base.Interval;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.hosts.ReadFailure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the damage that readers encounter to the leader, which has the peer's agent check it.
///
/// Anyone can repeat a read, so a replica is reported once per [#PERIOD]. A peer with more than
/// [#REPLICAS_MAX] such replicas gets one scrub instead of further checks.
///
/// Thread-safe.
final class DamageReports implements AutoCloseable {
  static final Duration PERIOD = Duration.ofMinutes(10);
  static final int REPLICAS_MAX = 100;

  private static final System.Logger LOG = System.getLogger(DamageReports.class.getName());
  private static final Duration RETRY = Duration.ofSeconds(5);

  /// @param epoch changes with a repair, after which new damage is reported immediately
  private record Replica(@Nullable String pin, long epoch) {}

  private static final Replica UNKNOWN = new Replica(null, 0);

  private final Consumer<ReadFailure> leader;
  private final Interval period;
  private final PeriodicTask task = PeriodicTask.every("gateway-damage", RETRY, this::send);

  /// The replicas of each peer that were reported in this period. Guarded by this object.
  private final Map<String, Set<Replica>> reported = new HashMap<>();

  /// Guarded by this object.
  private final Set<ReadFailure> unsent = new LinkedHashSet<>();

  /// @param leader delivers a report, and throws if it must be repeated
  DamageReports(Consumer<ReadFailure> leader, InstantSource clock) {
    this.leader = leader;
    this.period = Interval.started(clock, PERIOD);
  }

  void start() {
    task.start();
  }

  /// Queues the reports for a block that a peer could not return intact.
  ///
  /// @param pins the pins of the requested root; may be empty
  void add(String peer, List<Pin> pins, Cid block) {
    boolean placed = false;
    for (Pin pin : pins) {
      Placement placement = pin.placements().get(peer);
      if (placement != null
          && (pin.mode() == PinMode.RECURSIVE || pin.cid().multihash().equals(block.multihash()))) {
        placed = true;
        // Any other replica is already being fetched, repaired or removed.
        if (placement.status() == PlacementStatus.PINNED) {
          add(peer, new Replica(pin.cid().toString(), placement.epoch()), block);
        }
      }
    }
    if (!placed) {
      add(peer, UNKNOWN, block);
    }
  }

  private void add(String peer, Replica replica, Cid block) {
    if (offer(peer, replica)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "a peer cannot return a block intact; requesting a check: peer=%s block=%s"
              .formatted(peer, block));
      task.wake();
    }
  }

  private synchronized boolean offer(String peer, Replica replica) {
    // Unsent reports extend the period, which limits them while there is no leader.
    if (period.isDue() && unsent.isEmpty()) {
      period.restart();
      reported.clear();
    }
    Set<Replica> known = reported.computeIfAbsent(peer, _ -> new HashSet<>());
    Replica next = known.size() < REPLICAS_MAX || known.contains(replica) ? replica : UNKNOWN;
    return known.add(next) && unsent.add(new ReadFailure(peer, next.pin()));
  }

  /// Delivers the queued reports. After an exception, the remaining ones stay queued.
  void send() {
    List<ReadFailure> reports;
    synchronized (this) {
      reports = List.copyOf(unsent);
    }
    for (ReadFailure report : reports) {
      leader.accept(report);
      synchronized (this) {
        unsent.remove(report);
      }
    }
  }

  @Override
  public void close() {
    task.finish();
  }
}
