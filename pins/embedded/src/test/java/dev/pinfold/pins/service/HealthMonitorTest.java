package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinPage;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the reads and the recovery of the monitor. `HealthContract` tests its counts.
class HealthMonitorTest {

  private static final int PINS = 1_100;

  @TempDir Path directory;

  private Stage stage;
  private HealthMonitor monitor;
  private Set<String> counted = Set.of("a", "b");
  private Topology topology = Topology.NONE;
  private String history = "first";
  private @Nullable RuntimeException failure;
  private int scans;
  private int listings;

  private final class ObservedStore extends ForwardingPinStore {
    @Override
    public String history() {
      return history;
    }

    @Override
    protected PinStore delegate() {
      return stage.store;
    }

    @Override
    public List<Pin> page(@Nullable Cid after, int max) {
      scans += after == null ? 1 : 0;
      return super.page(after, max);
    }

    @Override
    public PinPage placed(String peer, BitSet buckets, @Nullable Cid after, int max) {
      listings += after == null ? 1 : 0;
      return super.placed(peer, buckets, after, max);
    }

    @Override
    public List<Outcome> apply(List<Submission> batch) {
      throw new AssertionError("the monitor must not write");
    }

    @Override
    public int forget(Instant before, int max) {
      throw new AssertionError("the monitor must not write");
    }

    @Override
    public void close() {
      stage.close();
    }

    @Override
    public PinStore.Feed changes(long after, int max) {
      RuntimeException thrown = failure;
      failure = null;
      if (thrown != null) {
        throw thrown;
      }
      return super.changes(after, max);
    }
  }

  private void start(int pins, long cached) {
    stage = new Stage(directory.resolve("pins"));
    stage.alive("a");
    List<Submission> commands = new ArrayList<>();
    PinSpec spec = PinSpec.DEFAULT.toBuilder().replication(1, 1).build();
    for (int n = 0; n < pins; n++) {
      commands.add(
          Submission.of(
              new Command.Want(
                  Stage.cid(n),
                  RequestId.of(n, 1, n),
                  true,
                  spec,
                  Stage.START,
                  stage.peers.allocator(),
                  null)));
    }
    stage.store.apply(commands).forEach(Outcome::orThrow);
    commands.replaceAll(want -> Submission.of(new Command.Verify(want.command().cid(), "a", true)));
    stage.store.apply(commands).forEach(Outcome::orThrow);
    PinStore observed = new ObservedStore();
    Registry registry = stage.registry;
    monitor =
        new HealthMonitor(
            observed,
            registry,
            new Ranges(observed, registry, stage.clock),
            () -> counted,
            () -> topology,
            stage.clock);
    monitor.configure(directory, cached);
    assertEquals(pins, count(PinHealth.HEALTHY));
  }

  @AfterEach
  void close() {
    monitor.close();
    stage.close();
  }

  private long count(PinHealth health) {
    while (monitor.step()) {
      assertFalse(monitor.counts().current());
    }
    return monitor.counts().of(health);
  }

  @ParameterizedTest
  @CsvSource({"2000, 0", "0, 1"})
  void lossAndReturnOfAPeerNeedNoScan(long cached, int expectedListings) {
    start(PINS, cached);
    counted = Set.of("b");
    assertEquals(PINS, count(PinHealth.UNAVAILABLE));
    assertEquals(PINS, monitor.list(PinHealth.UNAVAILABLE, null, 2 * PINS).cids().size());
    counted = Set.of("a", "b");
    stage.clock.advance(Duration.ofDays(100));
    assertEquals(PINS, count(PinHealth.HEALTHY));
    assertEquals(1, scans);
    assertEquals(expectedListings, listings);
    assertEquals(new PinStore.Tally(PINS, true), monitor.lastReplicas("a"));
  }

  @ParameterizedTest
  @CsvSource({"west, 1, 0", "east, 2, 1"})
  void join_uncachedPins_scansOnlyIfReplicasShareARack(
      String rack, int expectedScans, int misplaced) {
    topology = racks(Map.of("a", "east", "b", rack));
    start(3, 0);
    Cid cid = Stage.cid(3);
    Command want =
        new Command.Want(
            cid,
            RequestId.of(3, 1, 3),
            true,
            PinSpec.DEFAULT.toBuilder().replication(2, 2).build(),
            Stage.START,
            Allocator.fixed(List.of("a", "b"), List.of()),
            null);
    stage.store.apply(want).orThrow();
    counted.forEach(peer -> stage.store.apply(new Command.Verify(cid, peer, true)).orThrow());
    assertEquals(4, count(PinHealth.HEALTHY));

    topology = racks(Map.of("a", "east", "b", rack, "c", "north"));

    assertEquals(misplaced, count(PinHealth.MISPLACED));
    assertEquals(expectedScans, scans);
  }

  @ParameterizedTest
  @CsvSource({"2000", "0"})
  void step_throttled_countsEveryPinOfALostPeer(long cached) {
    start(PINS, cached);
    counted = Set.of("b");
    Pacer loaded = new Pacer(() -> Long.MAX_VALUE, 0);
    loaded.restAfter(Pacer.Work.URGENT, 0, Duration.ofSeconds(1).toNanos());
    while (monitor.step(loaded)) {
      assertFalse(monitor.counts().current());
    }
    assertEquals(PINS, monitor.counts().of(PinHealth.UNAVAILABLE));
  }

  private static Topology racks(Map<String, String> racks) {
    Map<String, Topology.Node> nodes = new HashMap<>();
    racks.forEach((peer, rack) ->
        nodes.put(peer, new Topology.Node(Map.of("rack", rack), true, false, false)));
    return new Topology(nodes, List.of("rack"), Map.of());
  }

  @Test
  void storeOutageIsReportedAndNeedsNoScan() {
    start(3, 0);
    counted = Set.of();
    failure =
        new ProblemException(Problem.of(Problem.Kind.UNAVAILABLE, "store_unavailable", "down"));
    assertThrows(ProblemException.class, monitor::step);
    assertEquals("down", monitor.counts().failure());
    assertEquals(3, count(PinHealth.UNAVAILABLE));
    assertNull(monitor.counts().failure());
    assertEquals(1, scans);
  }

  @Test
  void newHistoryFeedGapAndInternalErrorEachCauseOneScan() {
    start(3, 10);
    history = "second";
    assertEquals(3, count(PinHealth.HEALTHY));

    failure = new ProblemException(Problem.of(Problem.Kind.NOT_FOUND, "changes_gone", "gone"));
    monitor.step();
    assertThrows(ProblemException.class, () -> monitor.isUnavailable(KeyRange.ALL, Stage.cid(0)));
    assertEquals(3, count(PinHealth.HEALTHY));

    failure = new IllegalStateException();
    assertThrows(IllegalStateException.class, monitor::step);
    monitor.step();
    assertEquals(Map.of(), monitor.counts().pins());
    stage.clock.advance(Duration.ofMinutes(5));
    assertEquals(3, count(PinHealth.HEALTHY));
    assertEquals(4, scans);
  }

  @Test
  void scanOfAnUncachedStoreRestsAndIsNotCurrent() {
    start(PINS, 0);
    monitor.close();
    assertTrue(monitor.step());
    stage.clock.advance(Duration.ofMillis(200));
    assertFalse(monitor.step());
    assertFalse(monitor.counts().current());
    stage.clock.advance(Duration.ofMillis(800));
    assertEquals(PINS, count(PinHealth.HEALTHY));
  }

  @Test
  void listOfASmallStoreNeedsNoPreviousStep() {
    start(3, 10);
    monitor.close();
    counted = Set.of();
    assertEquals(3, monitor.list(PinHealth.UNAVAILABLE, null, 10).cids().size());
  }
}
