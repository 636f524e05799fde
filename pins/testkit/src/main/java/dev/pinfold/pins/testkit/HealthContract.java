package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares a [HealthMonitor] on the store with a brute-force count. The test judges pins with its
/// own rule, and keeps its own ledger of the content that was once stored.
abstract class HealthContract extends ContractSection {

  private static final List<String> PEERS = List.of("p", "q", "r", "s");
  private static final Allocator ANY = Samples.firstOf("p", "q", "r", "s");
  private static final List<Cid> CIDS = IntStream.range(0, 12).mapToObj(Samples::v1).toList();

  @TempDir Path scratch;

  private final Set<String> counted = new HashSet<>(PEERS);
  private final Set<Cid> onceStored = new HashSet<>();
  private final Set<PinHealth> seen = EnumSet.noneOf(PinHealth.class);

  HealthContract(PinStoreContract contract) {
    super(contract);
  }

  @Test
  void countsAndListsEqualABruteForceCountAfterRandomChangesAndRestarts() {
    Random random = new Random(Long.getLong("seed", 1));
    for (int start = 0; start < count(2, 10); start++) {
      // One monitor caches all healthy pins, one none, and one outgrows its cache.
      List<HealthMonitor> monitors = List.of(monitor(1_000), monitor(0), monitor(2));
      for (int round = 0; round < count(8, 20); round++) {
        compare(monitors);
        for (int i = 0; i < 8; i++) {
          change(CIDS.get(random.nextInt(CIDS.size())), random);
        }
        counted.addAll(PEERS);
        PEERS.stream().filter(_ -> random.nextInt(4) == 0).forEach(counted::remove);
      }
      monitors.forEach(HealthMonitor::close);
      reopen();
    }
    assertEquals(EnumSet.allOf(PinHealth.class), seen);
  }

  @Test
  void wideningADirectPinIsPendingAndNotALoss() {
    Cid cid = CIDS.getFirst();
    PinSpec recursive = Samples.some(1, 1);
    done(keyed(ALICE, cid, recursive.toBuilder().mode(PinMode.DIRECT).build(), ANY));
    clock.advance(Duration.ofSeconds(2));
    acknowledge(cid, "p", Observation.PINNED, 100);
    clock.advance(Duration.ofSeconds(2));
    done(keyed(BOB, cid, recursive, ANY));
    assertEquals(PinHealth.PENDING, monitor(0).of(pin(cid)));
  }

  @Test
  void health_requiredPeerHasNoSpace_isUnderReplicatedAndNotPending() {
    assertEquals(PinHealth.UNDER_REPLICATED, withOneFullPeer(CIDS.get(0), Samples.some(4, 4)));
    assertEquals(PinHealth.UNDER_REPLICATED, withOneFullPeer(CIDS.get(1), Samples.EVERYWHERE));
    assertEquals(PinHealth.PENDING, withOneFullPeer(CIDS.get(2), Samples.some(3, 4)));
  }

  /// Returns the health of a new pin that one peer has stored, and for which another has no space.
  private PinHealth withOneFullPeer(Cid cid, PinSpec spec) {
    done(keyed(ALICE, cid, spec, ANY));
    acknowledge(cid, "p", Observation.PINNED, 100);
    assertEquals(PinHealth.PENDING, monitor(0).of(pin(cid)));
    long epoch = placement(cid, "q").epoch();
    done(new Command.Acknowledge(cid, "q", epoch, Observation.FAILED, "not enough disk space", 0));
    return monitor(0).of(pin(cid));
  }

  private HealthMonitor monitor(long cached) {
    Registry registry = new MemoryRegistry();
    HealthMonitor monitor =
        new HealthMonitor(
            store,
            registry,
            new Ranges(store, registry, clock),
            () -> Set.copyOf(counted),
            () -> Topology.NONE,
            clock);
    monitor.configure(scratch, cached);
    return monitor;
  }

  private void change(Cid cid, Random random) {
    clock.advance(Duration.ofSeconds(2));
    Pin pin = store.pin(cid);
    if (pin == null) {
      int min = random.nextInt(4);
      PinSpec spec = min == 0 ? Samples.EVERYWHERE : Samples.some(min, min + random.nextInt(2));
      done(keyed(ALICE, cid, spec, ANY));
    } else if (pin.isReleased()) {
      settle(cid);
      onceStored.remove(cid);
    } else if (pin.placements().isEmpty()) {
      done(new Command.Assign(cid, ANY, null, null));
    } else {
      List<String> others = new ArrayList<>(pin.placements().keySet());
      String peer = others.remove(random.nextInt(others.size()));
      switch (random.nextInt(14)) {
        case 0 -> done(release(ALICE, cid, ANY));
        case 1, 2 -> done(new Command.Verify(cid, peer, false));
        case 3, 4 ->
            done(new Command.Assign(cid, Samples.on(others.toArray(String[]::new)), peer, null));
        case 5 ->
            done(new Command.Assign(cid, Samples.on(PEERS.toArray(String[]::new)), null, null));
        case 6, 7 -> acknowledge(cid, peer, Observation.FAILED, 0);
        default -> {
          acknowledge(cid, peer, Observation.PINNED, CIDS.indexOf(cid) % 2 * 100);
          onceStored.add(cid);
        }
      }
    }
  }

  private void acknowledge(Cid cid, String peer, Observation observation, int size) {
    done(new Command.Acknowledge(cid, peer, placement(cid, peer).epoch(), observation, "", size));
  }

  private void compare(List<HealthMonitor> monitors) {
    if (store instanceof MovablePinStore movable) {
      movable.awaitSettled();
    }
    List<Pin> pins = store.page(null, CIDS.size());
    pins.forEach(pin -> seen.add(expected(pin)));
    for (HealthMonitor monitor : monitors) {
      do {
        monitor.step();
      } while (!monitor.counts().current());
      for (PinHealth health : PinHealth.values()) {
        List<Cid> cids =
            pins.stream().filter(pin -> expected(pin) == health).map(Pin::cid).sorted().toList();
        assertEquals(cids, list(monitor, health), health::word);
        assertEquals(cids.size(), monitor.counts().of(health), health::word);
      }
    }
    long last =
        pins.stream()
            .filter(pin ->
                holds(pin, "p")
                    && counted.stream().noneMatch(peer -> !peer.equals("p") && holds(pin, peer)))
            .count();
    assertEquals(new PinStore.Tally(last, true), monitors.getFirst().lastReplicas("p"));
  }

  private static List<Cid> list(HealthMonitor monitor, PinHealth health) {
    List<Cid> cids = new ArrayList<>();
    Cid after = null;
    do {
      HealthMonitor.Page page = monitor.list(health, after, 5);
      cids.addAll(page.cids());
      after = page.next();
    } while (after != null);
    return cids.stream().sorted().toList();
  }

  private static boolean holds(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return placement != null && placement.status() == PlacementStatus.PINNED;
  }

  private PinHealth expected(Pin pin) {
    if (pin.isReleased()) {
      return PinHealth.EXEMPT;
    }
    long copies = counted.stream().filter(peer -> holds(pin, peer)).count();
    if (copies == 0) {
      return onceStored.contains(pin.cid()) ? PinHealth.UNAVAILABLE : PinHealth.PENDING;
    }
    long soon =
        copies
            + pin.placements().entrySet().stream()
                .filter(each -> counted.contains(each.getKey()) && each.getValue().due() != null)
                .count();
    if (pin.replicationMin() < 0) {
      int all = pin.placements().size();
      return copies == all
          ? PinHealth.HEALTHY
          : soon == all ? PinHealth.PENDING : PinHealth.UNDER_REPLICATED;
    }
    if (copies >= pin.replicationMin()) {
      return soon > pin.replicationMax() ? PinHealth.MISPLACED : PinHealth.HEALTHY;
    }
    return pin.status() == PinStatus.PINNED || soon < pin.replicationMin()
        ? PinHealth.UNDER_REPLICATED
        : PinHealth.PENDING;
  }
}
