package dev.pinfold.pins.health;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.health.HealthTable.Row;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Fills the [HealthTable] of one range with one scan, and updates it from the change feed and the
/// state of the peers. This module's `DESIGN.md` explains why no change is missed.
///
/// One thread calls [#step]. A step that fails to read the store can be repeated.
final class TableUpdater {

  private static final int PEER_PAGE = 1_000;
  private static final int LEAVES_PER_STEP = 256;

  private final PinStore store;
  private final KeyRange range;
  private final HealthTable table;
  private final Clock clock;
  private final long healthyMax;
  private final Walk<Pin> scan;
  private final FeedFollower<Pin> follower;

  /// The walks through the pins of the peers that ceased to count or have changed.
  private final TreeMap<String, Walk<Pin>> departed = new TreeMap<>();

  /// A failure of the table, after which it may be inconsistent.
  private @Nullable RuntimeException damage;

  private Set<String> counted = Set.of();
  private Topology topology = Topology.NONE;
  private boolean needsPass;
  private boolean outdated;

  /// Whether a pin without a row has had two replicas in one domain, or one outside its tier.
  private boolean crowded;

  /// The next leaf of the pass that judges all rows again, or -1 between passes.
  private int nextLeaf = -1;

  private volatile boolean scanned;
  private volatile boolean keepsHealthy;

  TableUpdater(PinStore store, KeyRange range, HealthTable table, long healthyMax, Clock clock) {
    this.range = range;
    this.store = store;
    this.table = table;
    this.healthyMax = healthyMax;
    this.clock = clock;
    this.scan = new Walk<>(store, Listing.pins(store, range), Walk.PAGE, clock);
    this.follower =
        new FeedFollower<>(store, range, scan, clock)
            .startAt(store.lastChange())
            .onGap(() -> outdated = true);
    this.keepsHealthy = (double) store.pinCount() * range.share() <= (double) healthyMax;
    if (!keepsHealthy) {
      scan.limitedBy(new Pacer.Budget(clock));
    }
  }

  /// Returns whether changes were missed, so that a new table is needed.
  boolean isOutdated() {
    return outdated;
  }

  HealthTable table() {
    return table;
  }

  /// Returns the number up to which the table has all changes.
  long position() {
    return follower.number();
  }

  boolean isScanned() {
    return scanned;
  }

  /// Returns whether the table has a row for every pin.
  boolean hasAllPins() {
    return scanned && keepsHealthy;
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  ///
  /// @param peers the peers whose replicas count now
  boolean step(Set<String> peers, Topology next, Pacer pacer) {
    if (!next.equals(topology)) {
      adopt(next);
    }
    if (!peers.equals(counted)) {
      if (!keepsHealthy) {
        counted.stream().filter(peer -> !peers.contains(peer)).forEach(this::depart);
      }
      counted = peers;
      needsPass = true;
    }
    judgeLeaves(pacer);
    boolean behind = follower.follow(this::update);
    if (outdated) {
      return true;
    }
    listDepartedPeer(pacer);
    boolean unscanned = follower.scan(pins -> pins.forEach(this::put));
    scanned = scanned || scan.hasEnded();
    if (damage != null) {
      throw damage;
    }
    if (keepsHealthy && table.count(PinHealth.HEALTHY) > healthyMax) {
      keepsHealthy = false;
      needsPass = true;
    }
    return behind || unscanned || needsPass || nextLeaf >= 0 || !departed.isEmpty();
  }

  /// Schedules the pins whose health a change of the topology can affect.
  private void adopt(Topology next) {
    boolean omitsPins = !keepsHealthy && (scanned || !scan.position().isEmpty());
    needsPass = true;
    if (omitsPins) {
      if (!next.classes().equals(topology.classes())) {
        follower.rescan();
      }
      next.nodes()
          .forEach((peer, node) -> {
            Topology.Node old = topology.nodes().get(peer);
            if (old == null
                || !old.tags().equals(node.tags())
                || old.draining() != node.draining()
                || old.degraded() != node.degraded()) {
              depart(peer);
              // Another place in a failure domain can improve the spread of such pins.
              if (crowded && !node.draining()) {
                follower.rescan();
              }
            }
          });
    }
    topology = next;
  }

  /// A pass ends before the next one starts, so a flapping peer cannot starve the last leaves.
  private void judgeLeaves(Pacer pacer) {
    if (nextLeaf < 0 && needsPass) {
      needsPass = false;
      nextLeaf = 0;
    }
    for (int i = 0; i < LEAVES_PER_STEP && nextLeaf >= 0; i++) {
      table.updateLeaf(nextLeaf, row -> judge(row.cid(), row.replicas(), row));
      nextLeaf = nextLeaf + 1 < table.leaves() ? nextLeaf + 1 : -1;
      pacer.pause();
    }
  }

  private void update(List<PinStore.PinChange> changes) {
    PinBatches.changed(store, changes)
        .forEach((cid, pin) -> {
          if (pin == null) {
            write(cid, _ -> null);
          } else {
            put(pin);
          }
        });
  }

  private void depart(String peer) {
    departed.put(peer, new Walk<>(store, Listing.placed(store, range, peer), PEER_PAGE, clock));
  }

  private void listDepartedPeer(Pacer pacer) {
    if (departed.isEmpty()) {
      return;
    }
    Walk<Pin> walk = departed.firstEntry().getValue().pacedBy(pacer);
    walk.step(pins -> {
      for (Pin pin : pins) {
        put(pin);
        pacer.pause();
      }
    });
    if (walk.hasEnded()) {
      departed.pollFirstEntry();
    }
  }

  private void write(Cid cid, UnaryOperator<@Nullable Row> change) {
    try {
      table.update(cid, change);
    } catch (RuntimeException e) {
      damage = e;
      throw e;
    }
  }

  private void put(Pin pin) {
    Replicas replicas = StorageHistory.replicasOf(pin, store).withoutTimes();
    write(pin.cid(), before -> judge(pin.cid(), replicas, before));
  }

  private @Nullable Row judge(Cid cid, Replicas replicas, @Nullable Row before) {
    PinHealth health = HealthRule.of(replicas, counted::contains, topology);
    // A row is needed if the return of a peer could change the health.
    if (!keepsHealthy
        && health == PinHealth.HEALTHY
        && HealthRule.of(replicas, _ -> true, topology) == health) {
      crowded =
          crowded
              || HealthRule.sharesDomain(replicas, topology)
              || HealthRule.isOffTier(replicas, topology);
      return null;
    }
    return new Row(
        cid,
        replicas,
        health,
        before != null && before.health() == health ? before.since() : clock.millis());
  }
}
