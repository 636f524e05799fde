package dev.pinfold.pins.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.reconcile.Reconciler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SweepsTest {

  /// More than two pages.
  private static final int PINS = 1_200;

  @TempDir Path directory;
  private Stage stage;
  private Owner owner;

  @BeforeEach
  void open() {
    stage = new Stage(directory);
    stage.alive("a", "b");
    stage.sweep();
    owner = stage.owners.create("o", Quota.UNLIMITED);
  }

  @AfterEach
  void close() {
    stage.close();
  }

  private void want(int from, int to, PinSpec spec) {
    List<Wish> wishes = new ArrayList<>();
    for (int i = from; i < to; i++) {
      wishes.add(Wish.of(Stage.cid(i), spec, true));
    }
    stage.service.want(owner, wishes).forEach(Outcome::orThrow);
  }

  private static PinSpec some(int min, int max) {
    return PinSpec.DEFAULT.toBuilder().replication(min, max).build();
  }

  private long placements(String peer, PlacementStatus status) {
    return Objects.requireNonNull(stage.store.placementCounts(peer).get(status));
  }

  private long placements(String peer) {
    return stage.store.placementCounts(peer).values().stream().mapToLong(n -> n).sum();
  }

  @Test
  void aNewPeerTakesWhatAllShouldHold() {
    want(0, PINS, Stage.everywhere());
    want(PINS, PINS + 10, some(1, 1));
    assertEquals(0, placements("c"));
    stage.alive("c");
    stage.sweep();
    assertEquals(PINS, placements("c", PlacementStatus.QUEUED));
    assertFalse(stage.reconciler.step(), "there is nothing left to do");
    stage.alive("c");
    assertFalse(stage.reconciler.step(), "nor if it tells again");
  }

  @Test
  void sweep_storeRejectsABatchAsUnavailable_retriesItsPins() {
    want(0, 10, Stage.everywhere());
    AtomicBoolean unavailable = new AtomicBoolean();
    stage.close();
    stage = new Stage(directory, stage.settings, stage.clock, store -> failing(store, unavailable));
    stage.alive("c");

    unavailable.set(true);
    stage.sweep();
    assertEquals(0, placements("c"));

    unavailable.set(false);
    stage.sweep();
    assertEquals(10, placements("c"));
  }

  private static PinStore failing(PinStore store, AtomicBoolean unavailable) {
    Problem outage =
        Problem.of(Problem.Kind.UNAVAILABLE, "store_unavailable", "The store is unavailable.");
    return new ForwardingPinStore() {
      @Override
      protected PinStore delegate() {
        return store;
      }

      @Override
      public List<Outcome> apply(List<Submission> batch) {
        return unavailable.get()
            ? Collections.nCopies(batch.size(), new Outcome.Refused(outage))
            : store.apply(batch);
      }

      @Override
      public void close() {
        store.close();
      }
    };
  }

  /// Runs all sweeps, and returns the result of each page.
  private List<Reconciler.Step> pages() {
    return Stream.generate(stage.reconciler::advance)
        .takeWhile(step -> step != Reconciler.Step.IDLE)
        .toList();
  }

  @Test
  void peersThatJoinTogetherShareOneSweep() {
    want(0, PINS, Stage.everywhere());
    stage.alive("c", "d", "e");

    assertEquals(Collections.nCopies(3, Reconciler.Step.BUSY), pages());
    for (String peer : List.of("c", "d", "e")) {
      assertEquals(PINS, placements(peer));
    }
    assertEquals(0, stage.reconciler.pending());
  }

  @Test
  void peersThatJoinDuringASharedSweepGetThePinsThatItHasPassed() {
    want(0, PINS, Stage.everywhere());
    stage.alive("c", "d");
    assertTrue(stage.reconciler.step());
    stage.alive("e", "f");
    assertTrue(stage.reconciler.step());
    assertEquals(3, stage.reconciler.pending());

    stage = stage.reopen();
    assertEquals(1 + 3, pages().size());
    for (String peer : List.of("c", "d", "e", "f")) {
      assertEquals(PINS, placements(peer));
    }
  }

  @Test
  void aServerThatFinishesASharedSweepLateDoesNotEndTheNextOne() {
    want(0, PINS, Stage.everywhere());
    stage.alive("c", "d");
    assertTrue(stage.reconciler.step());
    String first = stage.registry.list("sweeps", "", 1).firstKey();
    stage.sweep();
    stage.alive("e", "f");
    assertTrue(stage.reconciler.step());

    stage.registry.remove("sweeps", first);
    stage.sweep();
    assertEquals(PINS, placements("f"));
  }

  @Test
  void advance_repairDuringScan_runsTheRepairFirst() {
    want(0, PINS, some(1, 1));
    stage.alive("c");
    assertEquals(Reconciler.Step.SCANNED, stage.reconciler.advance());

    stage.sweeps.removed("unknown");
    assertEquals(
        List.of(Reconciler.Step.BUSY, Reconciler.Step.SCANNED, Reconciler.Step.SCANNED), pages());
  }

  @Test
  void repeatDue_pinFromAServerThatMissedAJoin_assignsTheNewPeer() {
    PinService other = stage.servicesOn(stage.store, stage.registry).pins();
    stage.alive("c");
    stage.sweep();
    other.want(owner, Wish.of(Stage.cid(1), Stage.everywhere(), true));
    assertEquals(0, placements("c"));
    stage.elapse(stage.settings.heartbeat(), "a", "b", "c");
    stage.sweeps.repeatDue();
    stage.sweep();
    assertEquals(1, placements("c"));
  }

  @Test
  void advance_lostPeers_readsOnlyTheirPins() {
    want(0, PINS, some(1, 1));
    stage.alive("c", "d");
    want(PINS, PINS + 10, some(2, 2).toBuilder().userAllocations(List.of("c", "d")).build());
    stage.sweep();
    stage.elapse(Duration.ofMinutes(6), "a", "b");
    stage.sweeps.checkPeers();
    assertEquals(2, pages().size(), "one page per lost peer");
    assertEquals(PINS + 20, placements("a") + placements("b"));
  }

  @Test
  void aSweepIsNotThrottledAfterTheClockWasSetBack() {
    want(0, PINS, some(1, 1));
    stage.sweeps.clockSetBack(stage.clock.instant().plusSeconds(60));
    assertEquals(Collections.nCopies(3, Reconciler.Step.BUSY), pages());
  }

  @Test
  void aSweepIsNotThrottledWhenANeededPeerReturns() {
    want(0, PINS, some(1, 1));
    stage.clock.advance(Duration.ofMinutes(1));
    stage.alive("a");
    want(PINS, PINS + 1, some(1, 2));
    stage.alive("b");
    assertEquals(Collections.nCopies(3, Reconciler.Step.BUSY), pages());
    assertEquals(2, stage.pin(Stage.cid(PINS)).allocations().size());
  }

  @Test
  void aSharedSweepSkipsALostPeerUntilItReturns() {
    stage.clock.advance(Duration.ofMinutes(6));
    stage.alive("b");
    stage.sweeps.checkPeers();
    stage.sweep();
    stage.alive("c", "d");
    want(0, PINS, Stage.everywhere());
    assertEquals(Collections.nCopies(3, Reconciler.Step.SCANNED), pages());
    stage.alive("a");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(PINS, placements("a"));
  }

  private void imported(String... peers) {
    List<PinService.Imported> pins = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      pins.add(
          new PinService.Imported(
              Stage.cid(i), some(1, 1), Instant.EPOCH, List.of(peers[i % peers.length])));
    }
    stage.peers.remove("a");
    stage.peers.remove("b");
    stage.service.restore(owner, pins).forEach(Outcome::orThrow);
  }

  @Test
  void theFirstPeerOfAnImportIsNotGivenThePinsOfThoseThatFollow() {
    imported("x", "y");
    stage.alive("x");
    stage.sweep();
    assertEquals(5, placements("x"));

    stage = stage.reopen();
    stage.clock.advance(Duration.ofMinutes(59));
    stage.alive("x", "new");
    stage.sweep();
    stage.alive("y");
    stage.clock.advance(Duration.ofHours(2));
    stage.alive("x", "y", "new");
    stage.sweep();
    assertEquals(List.of(5L, 5L, 0L), List.of(placements("x"), placements("y"), placements("new")));
  }

  @Test
  void neitherARequestNorAnotherImportTakesOverFromAPeerThatIsWaitedFor() {
    imported("x", "y");
    stage.alive("x");
    want(0, 10, some(1, 1));
    stage
        .service
        .restore(
            owner,
            List.of(
                new PinService.Imported(Stage.cid(10), some(1, 1), Instant.EPOCH, List.of("y"))))
        .forEach(Outcome::orThrow);
    assertEquals(List.of(5L, 6L), List.of(placements("x"), placements("y")));

    stage.clock.advance(Duration.ofMinutes(61));
    stage.alive("x");
    want(0, 10, some(1, 1));
    assertEquals(10, placements("x"));
  }

  @Test
  void anotherServerWaitsAsLongAsTheOneWhereAPeerJoined() {
    imported("x", "y", "z");
    stage.peers.heartbeat(Stage.peer("x", 100), "session");
    Reconciler other = stage.servicesOn(stage.store, stage.registry).reconciler();
    stage.sweeps.joined("x");
    assertTrue(other.step());
    assertEquals(4, placements("x"));

    stage.clock.advance(Duration.ofMinutes(61));
    stage.alive("x", "y");
    assertTrue(other.step());
    stage.peers.refresh();
    stage.sweep();
    assertEquals(List.of(4L, 3L), List.of(placements("x"), placements("y")));
  }

  @Test
  void othersTakeOverFromAPeerOfAnImportThatDoesNotFollow() {
    imported("x", "y");
    stage.alive("x");
    stage.sweep();

    stage.clock.advance(Duration.ofMinutes(61));
    stage.alive("x");
    stage.sweep();
    assertEquals(10, placements("x"));
    assertFalse(stage.reconciler.step());
  }

  @Test
  void newPeersTakeAnImportAtOnceIfNoneOfItsOwnHasJoined() {
    imported("x", "y");
    stage.alive("new");
    stage.sweep();
    assertEquals(10, placements("new"));
  }

  @Test
  void aSweepGoesOnWhereARestartStoppedIt() {
    want(0, PINS, Stage.everywhere());
    stage.alive("c");
    assertTrue(stage.reconciler.step());
    long some = placements("c");
    assertTrue(some > 0 && some < PINS);
    stage = stage.reopen();
    assertTrue(stage.reconciler.step());
    assertTrue(placements("c") > some);
    stage.sweep();
    assertEquals(PINS, placements("c"));
  }

  /// Such a cursor may belong to another store, whose pins are in another order.
  @Test
  void advance_recordOfAnEarlierRelease_visitsAllPins() {
    want(0, PINS, Stage.everywhere());
    stage.alive("c");
    String record =
        "{\"run\":\"1\",\"after\":\"%s\"}".formatted(stage.store.page(null, 1_000).getLast().cid());
    stage.registry.put("sweeps", "JOINED c", record.getBytes(StandardCharsets.UTF_8));
    stage.sweep();
    assertEquals(PINS, placements("c"));
  }

  @Test
  void whatARemovedPeerHadGoesToOthers() {
    want(0, PINS, some(1, 2));
    stage.alive("c");
    stage.sweep();
    assertEquals(PINS, placements("a"));
    stage.peers.remove("a");
    stage.sweeps.removed("a");
    stage.sweep();
    assertEquals(0, placements("a"));
    assertEquals(PINS, placements("b"));
    assertEquals(PINS, placements("c"), "a pin is kept at its most peers");
    stage.peers.remove("b");
    stage.sweeps.removed("b");
    stage.sweep();
    assertEquals(0, placements("b"));
    assertEquals(PINS, placements("c"));
  }

  @Test
  void whoLacksPeersGetsThemWhenOneComes() {
    want(0, 10, some(2, 2));
    stage.peers.remove("a");
    stage.sweeps.removed("a");
    stage.sweep();
    assertEquals(0, placements("a"), "it goes, though there is no other");
    assertEquals(List.of("b"), stage.pin(Stage.cid(1)).allocations());
    stage.alive("c");
    stage.sweep();
    assertEquals(Set.of("b", "c"), Set.copyOf(stage.pin(Stage.cid(1)).allocations()));
    assertEquals(10, placements("c"));
  }

  @Test
  void whoWasAwayForAMomentTakesWhatNobodyCouldTake() {
    want(0, PINS, some(1, 1));
    long had = placements("a");
    // Longer than a peer may be silent, not so long that others take over from it.
    stage.clock.advance(Duration.ofMinutes(1));
    stage.peers.remove("a");
    stage.sweeps.removed("a");
    stage.sweep();
    assertEquals(PINS - had, placements("b"), "b is down");
    stage = stage.reopen();
    stage.clock.advance(Duration.ofMinutes(1));
    stage.sweep();
    assertEquals(PINS - had, placements("b"), "it still is");
    assertFalse(stage.reconciler.step());
    stage.alive("b");
    stage.sweep();
    assertEquals(PINS, placements("b"));
    stage.clock.advance(Duration.ofMinutes(1));
    stage.alive("b");
    assertFalse(stage.reconciler.step(), "there is nothing left to do");
  }

  @Test
  void whatALostPeerHadGoesToWhoComesLater() {
    want(0, 10, some(2, 2));
    stage.elapse(Duration.ofMinutes(6), "b");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(10, placements("a", PlacementStatus.QUEUED));
    stage.alive("c");
    stage.sweep();
    assertEquals(10, placements("c", PlacementStatus.QUEUED));
    assertEquals(10, placements("a", PlacementStatus.QUEUED), "it keeps its part for its return");
    for (int i = 0; i < 10; i++) {
      stage.tell(Stage.cid(i), "b", Observation.PINNED);
      stage.tell(Stage.cid(i), "c", Observation.PINNED);
    }
    assertEquals(10, placements("a", PlacementStatus.QUEUED));
    stage.alive("a", "b", "c");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(10, placements("a", PlacementStatus.UNPIN_QUEUED), "others have it already");
  }

  @Test
  void whatARemovedPeerWasToLetGoIsForgotten() {
    want(0, 10, Stage.everywhere());
    for (int i = 0; i < 10; i++) {
      stage.service.release(owner, Stage.cid(i));
      stage.tell(Stage.cid(i), "b", Observation.UNPINNED);
    }
    assertEquals(10, stage.store.pinCount());
    stage.peers.remove("a");
    stage.sweeps.removed("a");
    stage.sweep();
    assertEquals(0, stage.store.pinCount());
  }

  @Test
  void othersTakeOverFromWhoIsLost() {
    want(0, 20, some(1, 1));
    want(20, 30, Stage.everywhere());
    stage.alive("c");
    stage.sweep();
    long had = placements("a");
    assertTrue(had > 10, "also some of the first");
    for (int i = 0; i < 30; i++) {
      if (stage.pin(Stage.cid(i)).placements().containsKey("a")) {
        stage.tell(Stage.cid(i), "a", Observation.PINNED);
      }
    }
    stage.clock.advance(Duration.ofMinutes(4));
    stage.alive("b", "c");
    stage.sweeps.checkPeers();
    assertFalse(stage.reconciler.step(), "nobody is lost yet");
    stage.clock.advance(Duration.ofMinutes(2));
    stage.alive("b", "c");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(had, placements("a", PlacementStatus.PINNED), "it keeps what it has");
    for (int i = 0; i < 20; i++) {
      List<String> allocations = stage.pin(Stage.cid(i)).allocations();
      assertEquals(allocations.contains("a") ? 2 : 1, allocations.size());
    }
    stage.sweeps.checkPeers();
    assertFalse(stage.reconciler.step(), "it is lost once");
    stage = stage.reopen();
    stage.alive("b", "c");
    stage.sweeps.checkPeers();
    assertFalse(stage.reconciler.step(), "also after a restart");
    // It comes back with its data before the others have it.
    stage.work.heartbeat(Stage.peer("a", 100), "session");
    stage.alive("b", "c");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(had, placements("a", PlacementStatus.PINNED));
    for (int i = 0; i < 20; i++) {
      List<String> allocations = stage.pin(Stage.cid(i)).allocations();
      if (allocations.contains("a")) {
        assertEquals(
            2, allocations.size(), "an unconfirmed replica does not cancel its substitute");
        stage.tell(Stage.cid(i), allocations.getLast(), Observation.PINNED);
      }
      assertEquals(1, stage.pin(Stage.cid(i)).allocations().size());
    }
  }

  @Test
  void whoIsLostIsLeftWithWhatNobodyElseCanTake() {
    want(0, 10, some(2, 2));
    stage.clock.advance(Duration.ofMinutes(6));
    stage.alive("b");
    stage.sweeps.checkPeers();
    stage.sweep();
    assertEquals(10, placements("a", PlacementStatus.QUEUED));
    assertNull(stage.store.pin(Stage.cid(11)));
  }

  @Test
  void sweep_awaitedPeerReturnsAfterAMigration_completesThePin(@TempDir Path other) {
    try (Stage from = new Stage(other.resolve("from"));
        Stage to = new Stage(other.resolve("to"), from.settings, from.clock);
        Mover mover = Mover.start(backend("from", from), _ -> backend("to", to), from.clock)) {
      from.alive("a", "b");
      from.elapse(Duration.ofSeconds(40), "a");
      from.want(from.owners.create("o", Quota.UNLIMITED), Stage.cid(1), PinSpec.DEFAULT);
      from.sweeps.repeatDue();
      from.sweep();
      MoveStatus status = mover.begin("to", 0);
      while (status.state().phase() != Phase.READY) {
        assertNull(status.failure());
        LockSupport.parkNanos(1_000_000);
        status = Objects.requireNonNull(mover.status());
      }
      mover.tell(Move::switchOver);
      // A server that keeps running does not repeat the sweep for the rules.
      to.sweeps.markRules();
      to.peers.refresh();
      assertEquals(List.of("a"), to.pin(Stage.cid(1)).allocations());

      to.elapse(Duration.ofSeconds(20), "a", "b");
      to.sweeps.checkPeers();
      to.sweep();
      assertEquals(List.of("a", "b"), to.pin(Stage.cid(1)).allocations());
    }
  }

  private static Backend backend(String name, Stage of) {
    return new Backend(name, (MovablePinStore) of.store, of.registry);
  }
}
