package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.work.FairQueue;
import dev.pinfold.pins.work.Leases;
import dev.pinfold.pins.work.RecentWork;
import dev.pinfold.pins.work.WorkGates;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The server's side of fair scheduling, with an agent that finishes only what a test tells it to.
@Timeout(300)
final class FairQueueTest {

  private static final int PER_GROUP = 40;
  private static final int BACKLOG = 3 * RecentWork.GROUP_MAX;
  private static final String ORIGIN =
      "/ip4/11.0.0.%d/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN";

  private Stage stage;
  private Owner alice;
  private Owner bob;

  @BeforeEach
  void start(@TempDir Path directory) throws InterruptedException {
    stage = new Stage(directory);
    stage.alive("a");
    alice = stage.owners.create("alice", Quota.UNLIMITED);
    bob = stage.owners.create("bob", Quota.UNLIMITED);
    assertEquals(List.of(), poll());
  }

  @AfterEach
  void stop() {
    stage.close();
  }

  private List<Cid> poll() throws InterruptedException {
    return stage.work.work("a", 1_000, PER_GROUP, Duration.ZERO).stream().map(Pin::cid).toList();
  }

  private List<Cid> want(Owner owner, int from, int to) {
    List<Cid> cids = IntStream.range(from, to).mapToObj(Stage::cid).toList();
    stage.service.want(
        owner, cids.stream().map(cid -> Wish.of(cid, PinSpec.DEFAULT, true)).toList());
    stage.clock.advance(Duration.ofMillis(1));
    return cids;
  }

  private void finish(List<Cid> cids) {
    stage.work.acknowledge(
        cids.stream().map(cid -> report(cid, Observation.PINNED, "", 0)).toList());
  }

  private Command.Acknowledge report(Cid cid, Observation observation, String text, long size) {
    long epoch = stage.pin(cid).placements().get("a").epoch();
    return new Command.Acknowledge(cid, "a", epoch, observation, text, size);
  }

  private static PinSpec with(Priority priority, int origin) {
    return PinSpec.DEFAULT.toBuilder()
        .priority(priority)
        .origins(List.of(ORIGIN.formatted(origin)))
        .build();
  }

  @Test
  void backlogHidesNeitherOtherOwnersNorPrioritiesNorUnpins() throws InterruptedException {
    List<Cid> unwanted = want(bob, -1, 0);
    finish(poll());
    want(alice, 0, BACKLOG);
    assertEquals(PER_GROUP, poll().size());
    assertEquals(List.of(), poll());

    assertEquals(want(bob, BACKLOG, BACKLOG + 1), poll());
    stage.want(alice, Stage.cid(BACKLOG + 1), with(Priority.HIGH, 1));
    assertEquals(List.of(Stage.cid(BACKLOG + 1)), poll());
    stage.service.release(bob, unwanted.getFirst());
    assertEquals(unwanted, poll());
  }

  @Test
  void workBehindABacklogIsFoundAfterARestart() throws InterruptedException {
    want(alice, 0, BACKLOG);
    Set<Cid> missing = new HashSet<>(want(bob, BACKLOG, BACKLOG + 5));
    stage.want(bob, Stage.cid(BACKLOG / 2), with(Priority.CRITICAL, 1));
    missing.add(Stage.cid(BACKLOG / 2));
    stage = stage.reopen();
    stage.alive("a");
    int handedOut = 0;
    while (!missing.isEmpty()) {
      List<Cid> work = poll();
      work.forEach(missing::remove);
      handedOut += work.size();
      stage.clock.advance(Duration.ofMillis(10));
      Thread.sleep(10);
    }
    assertTrue(handedOut <= PER_GROUP + 6, "handed out " + handedOut);
  }

  /// Returns the store with the poll interval of a remote one.
  private PinStore remoteStore() {
    return new ForwardingPinStore() {
      @Override
      protected PinStore delegate() {
        return stage.store;
      }

      @Override
      public Duration idlePollInterval() {
        return Duration.ofSeconds(3);
      }

      @Override
      public List<Outcome> apply(List<Submission> batch) {
        return stage.store.apply(batch);
      }

      @Override
      public void close() {
        stage.store.close();
      }
    };
  }

  @Test
  void select_retryBecomesDueBehindABacklogInARemoteStore_returnsIt() throws InterruptedException {
    Cid retry = want(bob, -1, 0).getFirst();
    stage.work.acknowledge(List.of(report(retry, Observation.FAILED, "no provider found", 0)));
    want(alice, 0, 10);
    Leases leases = new Leases(Duration.ofDays(365));
    FairQueue queue =
        new FairQueue(
            "a",
            remoteStore(),
            pin -> stage.work.assignment("a", pin).group(),
            leases,
            new RecentWork(),
            new FairQueue.ScanBudget(),
            stage.clock);
    Instant due = stage.pin(retry).placements().get("a").due();
    // The scans that the first leases cause end before the retry is due.
    for (int i = 0; i < 10; i++) {
      assertFalse(select(queue, leases, due.minusSeconds(1 + i % 2)).contains(retry));
    }
    Instant now = due;
    while (!select(queue, leases, now).contains(retry)) {
      now = now.plusSeconds(1);
    }
  }

  private List<Cid> select(FairQueue queue, Leases leases, Instant now)
      throws InterruptedException {
    Thread.sleep(100);
    WorkGates gate = new WorkGates("a", List.of());
    return queue.select(new FairQueue.Poll(leases.turn("a"), 100, 2, true, gate, now)).stream()
        .map(Pin::cid)
        .toList();
  }

  @Test
  void backlogIsServedFromBothEndsAndExactlyOnce() throws InterruptedException {
    List<Cid> oldest = want(alice, 0, 2 * PER_GROUP);
    List<Cid> handedOut = new ArrayList<>(poll());
    want(alice, 2 * PER_GROUP, BACKLOG);
    List<Cid> newest = want(alice, BACKLOG, BACKLOG + 1);
    finish(handedOut);
    List<Cid> work = poll();
    assertTrue(work.containsAll(newest));
    assertTrue(work.stream().filter(oldest::contains).count() >= PER_GROUP / 2);
    while (!work.isEmpty()) {
      assertTrue(work.size() <= PER_GROUP);
      handedOut.addAll(work);
      finish(work);
      work = poll();
    }
    assertEquals(BACKLOG + 1, handedOut.size());
    assertEquals(BACKLOG + 1, Set.copyOf(handedOut).size());
  }

  @Test
  void laterRequestReachesTheAgentWithAllOriginsAndTheHighestPriority()
      throws InterruptedException {
    Cid cid = Stage.cid(0);
    stage.want(alice, cid, with(Priority.LOW, 1));
    assertEquals(List.of(cid), poll());
    stage.want(bob, cid, with(Priority.CRITICAL, 2));
    assertEquals(List.of(cid), poll());
    assertEquals(List.of(), poll());

    Assignment item = stage.work.assignment("a", stage.pin(cid));
    assertEquals(Priority.CRITICAL, item.priority());
    assertEquals(bob.number(), item.owner());
    assertEquals(Set.of(ORIGIN.formatted(1), ORIGIN.formatted(2)), Set.copyOf(item.origins()));
  }

  @Test
  void newOriginEndsTheBackoffOfAFailedPin() throws InterruptedException {
    Cid cid = want(alice, 0, 1).getFirst();
    poll();
    stage.work.acknowledge(List.of(report(cid, Observation.FAILED, "no provider found", 0)));
    assertTrue(
        stage
            .pin(cid)
            .placements()
            .get("a")
            .waitReason()
            .startsWith("no provider found; next retry at "));
    assertEquals(List.of(), poll());
    stage.want(bob, cid, with(Priority.NORMAL, 1));
    assertEquals(List.of(cid), poll());
  }

  @Test
  void progressAndALateSizeAreStored() {
    Cid cid = want(alice, 0, 1).getFirst();
    for (String progress : List.of("3 blocks fetched so far", "9 blocks fetched so far")) {
      stage.work.acknowledge(List.of(report(cid, Observation.PINNING, progress, 0)));
      assertEquals(progress, stage.pin(cid).placements().get("a").waitReason());
    }
    finish(List.of(cid));
    stage.clock.advance(Duration.ofSeconds(1));
    stage.work.acknowledge(List.of(report(cid, Observation.PINNED, "", 1234)));
    assertEquals(1234, stage.pin(cid).size());
    assertEquals("", stage.pin(cid).placements().get("a").waitReason());
    assertEquals(1, stage.services.writer().pinned(), "the size is not a second pin");
  }

  @Test
  void recoverAsksTheAgentAndQueuesWhatIsMissing() throws InterruptedException {
    Cid cid = want(alice, 0, 1).getFirst();
    finish(poll());
    assertNull(stage.work.takeChecks("a"));
    PinRecovery recovery = stage.services.recovery();
    CompletableFuture<Pin> recovered =
        CompletableFuture.supplyAsync(() -> recovery.recover(cid, null));

    PinChecks.Pending pending = null;
    while (pending == null) {
      assertEquals(List.of(), stage.work.work("a", 1, PER_GROUP, Duration.ofMinutes(1)));
      pending = stage.work.takeChecks("a");
    }
    assertEquals(new PinChecks.Pending(false, Map.of(cid, PinMode.RECURSIVE), Set.of()), pending);
    stage.work.verify(List.of(new Command.Verify(cid, "a", false)));
    assertNotNull(recovered.join());
    assertEquals(PlacementStatus.QUEUED, stage.pin(cid).placements().get("a").status());
    assertEquals(List.of(cid), poll());

    recovery.verifyAllPeers();
    assertEquals(new PinChecks.Pending(true, Map.of(), Set.of()), stage.work.takeChecks("a"));
    assertNull(stage.work.takeChecks("a"));
  }
}
