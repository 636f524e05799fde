package dev.pinfold.pins.health;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.health.HealthTable.Row;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Fills a [HealthTable] with one scan, and updates it from the change feed and the state of the
/// peers. This module's `DESIGN.md` explains why no change is missed.
///
/// One thread calls [#step]. A step that fails to read the store can be repeated.
final class TableUpdater {

  private static final int FEED_PAGE = 2_000;
  private static final int PEER_PAGE = 1_000;
  private static final int LEAVES_PER_STEP = 256;

  /// The share of each second that the scan of a store may use if its pins are not cached.
  private static final long SCAN_MILLIS = 200;

  private static final int SCAN_PAGE_MIN = 16;

  /// One less than a page of the CQL store, which would otherwise fetch a second page.
  private static final int SCAN_PAGE_MAX = 499;

  private final PinStore store;
  private final HealthTable table;
  private final Clock clock;
  private final long healthyMax;

  /// The peers that ceased to count or have changed, each with the position in its pins.
  private final TreeMap<String, Optional<Cid>> departed = new TreeMap<>();

  private Set<String> counted = Set.of();
  private Topology topology = Topology.NONE;
  private long position;
  private boolean scanning = true;
  private @Nullable Cid scannedTo;
  private int scanPage = SCAN_PAGE_MIN;
  private long scanWindow;
  private boolean needsPass;
  private boolean rescan;

  /// Whether a pin without a row has had two replicas in one domain, or one outside its tier.
  private boolean crowded;

  /// The next leaf of the pass that judges all rows again, or -1 between passes.
  private int nextLeaf = -1;

  private volatile boolean scanned;
  private volatile boolean keepsHealthy;

  TableUpdater(PinStore store, HealthTable table, long healthyMax, Clock clock) {
    this.store = store;
    this.table = table;
    this.healthyMax = healthyMax;
    this.clock = clock;
    this.position = store.lastChange();
    this.keepsHealthy = store.pinCount() <= healthyMax;
  }

  HealthTable table() {
    return table;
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
  /// @throws dev.pinfold.base.ProblemException `changes_gone` if a new table is needed
  boolean step(Set<String> peers, Topology next, Throttle throttle) {
    if (!next.equals(topology)) {
      adopt(next);
    }
    if (!peers.equals(counted)) {
      if (!keepsHealthy) {
        counted.stream()
            .filter(peer -> !peers.contains(peer))
            .forEach(peer -> departed.put(peer, Optional.empty()));
      }
      counted = peers;
      needsPass = true;
    }
    judgeLeaves(throttle);
    boolean behind = followFeed();
    listDepartedPeer(throttle);
    boolean unscanned = scan();
    if (keepsHealthy && table.count(PinHealth.HEALTHY) > healthyMax) {
      keepsHealthy = false;
      needsPass = true;
    }
    return behind || unscanned || needsPass || nextLeaf >= 0 || !departed.isEmpty();
  }

  /// Schedules the pins whose health a change of the topology can affect.
  private void adopt(Topology next) {
    boolean omitsPins = !keepsHealthy && (scanned || scannedTo != null);
    needsPass = true;
    if (omitsPins) {
      rescan |= !next.classes().equals(topology.classes());
      next.nodes()
          .forEach(
              (peer, node) -> {
                Topology.Node old = topology.nodes().get(peer);
                if (old == null
                    || !old.tags().equals(node.tags())
                    || old.draining() != node.draining()
                    || old.degraded() != node.degraded()) {
                  departed.put(peer, Optional.empty());
                  // Another place in a failure domain can improve the spread of such pins.
                  rescan |= crowded && !node.draining();
                }
              });
    }
    topology = next;
  }

  /// A pass ends before the next one starts, so a flapping peer cannot starve the last leaves.
  private void judgeLeaves(Throttle throttle) {
    if (nextLeaf < 0 && needsPass) {
      needsPass = false;
      nextLeaf = 0;
    }
    for (int i = 0; i < LEAVES_PER_STEP && nextLeaf >= 0; i++) {
      table.updateLeaf(nextLeaf, row -> judge(row.cid(), row.replicas(), row));
      nextLeaf = nextLeaf + 1 < table.leaves() ? nextLeaf + 1 : -1;
      throttle.pause();
    }
  }

  private boolean followFeed() {
    PinStore.Feed feed = store.changes(position, FEED_PAGE);
    Map<Cid, PinStore.PinChange> latest = new LinkedHashMap<>();
    feed.changes().forEach(change -> latest.put(change.cid(), change));
    List<Cid> unread = new ArrayList<>();
    for (PinStore.PinChange change : latest.values()) {
      Pin recent = store.recentPin(change);
      if (recent == null) {
        unread.add(change.cid());
      } else {
        put(recent);
      }
    }
    PinBatches.forEach(
        store,
        unread,
        (cids, pins) -> {
          for (int i = 0; i < cids.size(); i++) {
            Pin pin = pins.get(i);
            if (pin == null) {
              table.update(cids.get(i), _ -> null);
            } else {
              put(pin);
            }
          }
        });
    // Commits without a pin also fill a page of the embedded store.
    boolean full = feed.changes().size() >= FEED_PAGE || feed.last() - position == FEED_PAGE;
    position = feed.last();
    return full;
  }

  private void listDepartedPeer(Throttle throttle) {
    Map.Entry<String, Optional<Cid>> peer = departed.firstEntry();
    if (peer == null) {
      return;
    }
    PinStore.PinPage page =
        throttle.read(
            (after, max) -> store.placed(peer.getKey(), PinDigests.allBuckets(), after, max),
            peer.getValue().orElse(null),
            PEER_PAGE);
    for (Pin pin : page.pins()) {
      put(pin);
      throttle.pause();
    }
    if (page.next() == null) {
      departed.remove(peer.getKey());
    } else {
      departed.put(peer.getKey(), Optional.of(Cid.parse(page.next())));
    }
  }

  /// Returns whether the scan should continue at once. A long scan reads one page per step and then
  /// rests, so that the other background tasks keep their pace.
  private boolean scan() {
    if (rescan && !scanning) {
      rescan = false;
      scanning = true;
      scannedTo = null;
    }
    long now = clock.millis();
    if (Math.abs(now - scanWindow) >= 1_000) {
      scanWindow = now;
    }
    if (!keepsHealthy && now - scanWindow >= SCAN_MILLIS) {
      return false;
    }
    for (int read = 0; scanning && read < (keepsHealthy ? FEED_PAGE : 1); ) {
      List<Pin> pins = store.page(scannedTo, scanPage);
      int largest = 1;
      for (Pin pin : pins) {
        put(pin);
        scannedTo = pin.cid();
        largest = Math.max(largest, pin.heapBytes());
      }
      read += pins.size();
      scanning = pins.size() == scanPage;
      if (!scanning) {
        scanned = true;
      }
      // The scan is in hash order, so one page predicts the size of the next.
      scanPage = Math.clamp(MemoryPool.batchBytes() / largest, SCAN_PAGE_MIN, SCAN_PAGE_MAX);
    }
    return scanning;
  }

  private void put(Pin pin) {
    Replicas replicas = StorageHistory.replicasOf(pin, store).withoutTimes();
    table.update(pin.cid(), before -> judge(pin.cid(), replicas, before));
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
