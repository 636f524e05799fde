package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.OutageImpact;
import dev.pinfold.pins.reconcile.PendingUploads;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Scrubs;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The behavior of the reconciler that does not depend on the kind of store.
abstract class ReconcilerCases extends FleetSection {

  ReconcilerCases(PinStoreContract contract) {
    super(contract);
  }

  @Test
  void repair_byteLimit_copiesLargePinsAloneAndLetsNewPinsPass() {
    fleet.services.peers().limitRepairs(new RepairLimits(WINDOW, FakeHosts.PIN_BYTES / 2, 25));
    fleet.join("r", "a", "b", "c");
    List<Cid> cids = fleet.pin(3, 2, "a", "b");
    fleet.host("c").working = false;
    fleet.stop("a");
    fleet.run(8);
    assertEquals(1, queued("c"));
    Pin copy =
        cids.stream()
            .map(this::pin)
            .filter(pin -> pin.placements().containsKey("c"))
            .findFirst()
            .orElseThrow();
    assertEquals(RequestId.RETENTION_OWNER, fleet.services.work().assignment("c", copy).owner());
    fleet.host("c").working = true;
    fleet.until(fleet::isReplicated);
  }

  @Test
  void repair_manyPeersDown_copiesOnlyLastReplicasUntilTheOverride() {
    fleet.join("r", "a", "b", "c", "d", "e", "f");
    Cid last = fleet.pin(1, 2, "a", "d").getFirst();
    Cid two = fleet.pin(1, 3, "b", "d", "e").getFirst();
    Cid none = fleet.pin(1, 1, "c").getFirst();
    fleet.stop("a", "b", "c");
    fleet.run(10);
    assertEquals(Set.of("a", "b", "c"), reconciler().status().suspended());
    assertEquals(List.of(2L, 2L), List.of(fleet.copies(last), fleet.copies(two)));
    assertEquals(List.of("c"), pin(none).allocations());
    assertEquals(0, reconciler().pending());

    reconciler().modes().resumeRepairs();
    fleet.failOver();
    fleet.until(() -> fleet.copies(two) == 3);
    Stream.of("a", "b", "c").forEach(peer -> fleet.host(peer).up = true);
    fleet.run(2);
    fleet.stop("a", "b", "c");
    fleet.until(() -> reconciler().status().suspended().size() == 3);
  }

  @Test
  void repair_morePinsThanTheQueueHolds_copiesLastReplicasFirstAndThenAllOthers() {
    fleet.services.peers().limitRepairs(new RepairLimits(200, 1 << 20, 100));
    fleet.join("r", "a", "b", "c", "d");
    Stream.of("a", "b", "c", "d").forEach(peer -> fleet.host(peer).capacity = 1 << 30);
    fleet.run(1);
    fleet.pin(3_000, 3, "a", "b", "c");
    List<Cid> last = fleet.pin(50, 2, "a", "b");
    set(PeerMode.CORDONED, "c", "d");
    fleet.join("r", "spare");
    fleet.host("spare").capacity = 1 << 30;
    fleet.host("spare").working = false;
    fleet.stop("a");
    fleet.run(10);

    assertTrue(last.stream().allMatch(cid -> pin(cid).allocations().contains("spare")));
    assertEquals(200, queued("spare"));
    fleet.host("spare").working = true;
    fleet.until(fleet::isReplicated);
    assertEquals(3_050, fleet.copied);
  }

  @Test
  void repair_noTarget_isReportedUntilAPeerJoinsAfterAFailover() {
    fleet.join("r", "a", "b");
    fleet.pin(3, 2);
    fleet.stop("a");
    fleet.until(() -> !reconciler().status().obstacles().isEmpty());
    fleet.run(5);
    assertEquals(3, reconciler().status().obstacles().getFirst().pins());

    fleet.failOver();
    fleet.join("r", "c");
    fleet.until(() -> fleet.isReplicated() && reconciler().status().obstacles().isEmpty());
  }

  @Test
  void revisit_misplacedPinAndNoChangeOfThePeers_restoresTheSpread() {
    fleet.join("east", "a", "b");
    fleet.join("west", "c");
    fleet.run(10);
    Cid cid = Samples.v1(1);
    store.apply(keyed(ALICE, cid, Samples.some(2, 2), Samples.firstOf("a", "b"))).orThrow();
    fleet.run(60);
    assertEquals(List.of(1, 1, 0), sizes("a", "b", "c"));

    fleet.run(600);

    assertEquals(List.of(1), sizes("c"));
    assertEquals(2, fleet.copies(cid));
  }

  private void reportPool(PoolReport.Health health, long errors, String... peers) {
    for (String peer : peers) {
      fleet.host(peer).pool =
          new PoolReport("tank/ipfs", health, "", 0, 0, errors, 0, 1, 1, 1.5, 0, 0);
    }
    fleet.run(1);
  }

  @Test
  void degradedPool_otherPoolIsOnline_getsNoPinsAndLosesOnlyLastReplicas() {
    fleet.join("r", "a", "b", "c");
    Cid last = fleet.pin(1, 1, "a").getFirst();
    Cid both = fleet.pin(1, 2, "a", "b").getFirst();
    Cid safe = fleet.pin(1, 2, "a", "c").getFirst();
    reportPool(PoolReport.Health.DEGRADED, 0, "a", "b");
    fleet.failOver();
    assertEquals(fleet.host("a").pool, fleet.services.peers().space("a").pool());
    fleet.run(10);
    assertEquals(Set.of(last, both, safe), fleet.host("c").content);
    assertEquals(2, fleet.copied);
    assertEquals(List.of(1L, 2L, 2L), Stream.of(last, both, safe).map(fleet::copies).toList());
    assertEquals(List.of("c"), pin(fleet.pin(1, 1, "a").getFirst()).allocations());
  }

  @Test
  void degradedPool_noPoolIsOnline_keepsItsReplicaUntilOneIs() {
    fleet.join("r", "a", "b");
    Cid cid = fleet.pin(1, 1, "a").getFirst();
    reportPool(PoolReport.Health.UNKNOWN, 0, "b");
    reportPool(PoolReport.Health.DEGRADED, 0, "a");
    fleet.run(10);
    assertEquals(List.of(1, 0), sizes("a", "b"));
    assertEquals(PinHealth.MISPLACED, fleet.services.health().of(pin(cid)));
    reportPool(PoolReport.Health.ONLINE, 0, "b");
    fleet.run(15);
    assertEquals(List.of(0, 1), sizes("a", "b"));
    assertEquals(PinHealth.HEALTHY, fleet.services.health().of(pin(cid)));
  }

  @Test
  void poolErrors_counterRisesOrIsReset_requestOneScrubPerChange() {
    fleet.join("r", "a");
    Scrubs scrubs = fleet.services.peers().scrubs();
    List<Boolean> requested = new ArrayList<>();
    for (long errors : new long[] {0, 5, 5, 2, 0, 2}) {
      reportPool(PoolReport.Health.ONLINE, errors, "a");
      requested.add(scrubs.of("a").requested());
      reportScrub(true);
      reportScrub(false);
      clock.advance(Duration.ofMinutes(1));
    }
    assertEquals(List.of(false, true, false, true, false, true), requested);
  }

  private void reportScrub(boolean running) {
    fleet
        .services
        .peers()
        .scrubs()
        .report("a", new Scrubs.Report(running, null, 0, 0, 0, List.of()));
  }

  @Test
  void poolErrors_duringEveryScrub_requestTheNextAfterADoublingPause() {
    fleet.join("r", "a");
    Scrubs scrubs = fleet.services.peers().scrubs();
    reportPool(PoolReport.Health.ONLINE, 1, "a");
    for (int pause : new int[] {30, 60, 120}) {
      reportScrub(true);
      reportPool(PoolReport.Health.ONLINE, pause, "a");
      reportScrub(false);
      clock.advance(Duration.ofSeconds(pause - 1));
      assertFalse(scrubs.of("a").requested());
      clock.advance(Duration.ofSeconds(1));
      assertTrue(scrubs.of("a").requested());
    }
    reportScrub(true);
    reportScrub(false);
    fleet.host("a").pool =
        new PoolReport("tank/ipfs", PoolReport.Health.ONLINE, "", 0, 0, 120, 1, 1, 1, 1, 0, 0);
    fleet.run(1);
    assertTrue(scrubs.of("a").requested(), "a new data error ends the pause");
  }

  @Test
  void dataError_scrubsFindNothing_repeatsThemUntilItIsCleared() {
    fleet.join("r", "a");
    List<Boolean> requested = new ArrayList<>();
    for (long errors : new long[] {1, 1, 1, 0}) {
      fleet.host("a").pool =
          new PoolReport("tank/ipfs", PoolReport.Health.ONLINE, "", 0, 0, 0, errors, 1, 1, 1, 0, 0);
      fleet.run(1);
      clock.advance(Duration.ofMinutes(5));
      requested.add(fleet.services.peers().scrubs().of("a").requested());
      reportScrub(true);
      reportScrub(false);
    }
    assertEquals(List.of(true, true, true, false), requested);
  }

  @Test
  void maintenance_peerStaysDown_isRepairedOnlyAfterTheDeadline() {
    fleet.join("r", "a", "b", "c");
    fleet.pin(2, 2, "a", "b");
    reconciler().modes().maintain("a", clock.instant().plusSeconds(12));
    fleet.pin(1, 2, "a");
    assertEquals(List.of(2), sizes("a"));
    fleet.stop("a");
    fleet.failOver();
    fleet.run(9);
    assertEquals(0, fleet.copied);
    fleet.until(fleet::isReplicated);
    assertEquals(PeerMode.ACTIVE, fleet.services.peers().mode("a"));
  }

  @Test
  void impact_recursiveRequestQueuesADirectPinAgain_listsThePinOnce() {
    fleet.join("r", "a", "b", "c");
    Cid cid = Samples.v0(1);
    PinSpec direct = Samples.some(2, 2).toBuilder().mode(PinMode.DIRECT).build();
    store.apply(keyed(ALICE, cid, direct, Samples.firstOf("a", "b"))).orThrow();
    fleet.until(() -> pin(cid).size() > 0 && fleet.copies(cid) == 2);

    store.apply(keyed(BOB, cid, Samples.some(2, 2), Samples.firstOf("a", "b"))).orThrow();

    Set<String> all = Set.of("a", "b", "c");
    for (List<String> stopped : List.of(List.of("a"), List.of("a", "b"))) {
      assertEquals(
          new OutageImpact(List.of(cid), 0, null),
          OutageImpact.of(store, stopped, all, Topology.NONE, null));
    }
    assertEquals(
        new OutageImpact(List.of(), 0, null),
        OutageImpact.of(store, List.of("c"), all, Topology.NONE, null));
  }

  @Test
  void impact_onlyReplicaIsDamaged_listsThePin() {
    fleet.join("r", "a", "b");
    Cid cid = fleet.pin(1, 1, "a").getFirst();

    Findings damage = new Findings(Findings.Hashed.NO, false, true);
    store.apply(new Command.Verify(cid, "a", false, null, damage)).orThrow();

    assertEquals(
        new OutageImpact(List.of(cid), 0, null),
        OutageImpact.of(store, List.of("a"), Set.of("a", "b"), Topology.NONE, null));
    assertEquals(1, fleet.services.health().lastReplicas("a").count());
    assertEquals(0, fleet.services.health().lastReplicas("b").count());
  }

  @Test
  void drain_deadPeer_isBlockedOnlyByItsLastReplicas() {
    fleet.join("r", "a", "b", "c", "d");
    fleet.pin(3, 2, "a", "c");
    List<Cid> only = fleet.pin(1, 1, "b");
    assertEquals(
        new OutageImpact(only, 3, null),
        OutageImpact.of(store, List.of("a", "b"), Set.of("a", "b", "c", "d"), Topology.NONE, null));
    fleet.stop("a");
    set(PeerMode.DRAINING, "a");
    awaitSafe("a");

    fleet.stop("b");
    fleet.run(4);
    set(PeerMode.DRAINING, "b");
    awaitBlocked("b", Obstacle.Reason.NO_SOURCE);
    fleet.host("b").up = true;
    awaitSafe("a", "b");
  }

  @Test
  void drain_contentWithoutAProvider_endsTheFetchBeforeItIsSafe() {
    fleet.join("r", "a", "b");
    Stream.of("a", "b").forEach(peer -> fleet.host(peer).working = false);
    Cid cid = Samples.v1(1);
    store.apply(keyed(ALICE, cid, Samples.some(1, 1), Samples.firstOf("a"))).orThrow();
    set(PeerMode.DRAINING, "a");
    fleet.run(5);
    assertEquals(ModeChanges.DrainState.COPYING, drain("a").state());

    long epoch = Objects.requireNonNull(pin(cid).placements().get("a")).epoch();
    store
        .apply(
            new Command.Acknowledge(
                cid, "a", epoch, Command.Observation.PINNING, "no provider found for 9 s", 0))
        .orThrow();
    fleet.until(() -> placement(cid, "a").epoch() > epoch);
    fleet.run(5);
    assertEquals(ModeChanges.DrainState.COPYING, drain("a").state());
    assertTrue(fleet.services.work().outside().isOutside("a", pin(cid)));

    String absent = Cause.OUTSIDE_PREFIX + " and lacks it";
    fleet
        .services
        .work()
        .acknowledge(
            List.of(
                new Command.Acknowledge(
                    cid, "a", placement(cid, "a").epoch(), Command.Observation.FAILED, absent, 0)));
    awaitSafe("a");
    assertEquals(Set.of("b"), pin(cid).placements().keySet());
  }

  @Test
  void drain_agentCannotEndItsFetch_getsNoFurtherAttemptUntilTheDrainIsCancelled() {
    fleet.join("r", "a");
    fleet.host("a").working = false;
    Cid cid = Samples.v1(1);
    store.apply(keyed(ALICE, cid, Samples.some(1, 1), Samples.firstOf("a"))).orThrow();
    done(told(cid, "a", Command.Observation.FAILED));
    fleet.run(1);
    set(PeerMode.DRAINING, "a");
    fleet.host("a").working = true;
    awaitSafe("a");
    fleet.run(5);
    assertEquals(List.of(), fleet.holders(cid));

    set(PeerMode.ACTIVE, "a");
    fleet.until(() -> fleet.copies(cid) == 1);
  }

  @Test
  void drain_mostHoldersOfAPinOnAllPeersDown_keepsItsReplica() {
    fleet.join("r", "a", "b", "c", "d");
    fleet.pin(1, -1);
    fleet.stop("b", "c");
    fleet.run(4);
    set(PeerMode.DRAINING, "a");
    awaitBlocked("a", Obstacle.Reason.PEER_DOWN);
    assertEquals(List.of(1), sizes("a"));
    fleet.host("b").up = true;
    awaitSafe("a");
  }

  @Test
  void drain_pinOnAllPeersDoesNotFitOnOne_releasesItsReplica() {
    fleet.join("r", "a", "b", "c");
    fleet.host("c").working = false;
    Cid cid = Samples.v1(1);
    store.apply(keyed(ALICE, cid, Samples.some(-1, -1), Samples.firstOf("a", "b", "c"))).orThrow();
    fleet.until(() -> fleet.copies(cid) == 2);
    long epoch = pin(cid).placements().get("c").epoch();
    String error = "not enough disk space: the content needs about 100 bytes, and 54 are free";
    store
        .apply(new Command.Acknowledge(cid, "c", epoch, Command.Observation.FAILED, error, 0))
        .orThrow();
    set(PeerMode.DRAINING, "a");
    awaitSafe("a");
    fleet.until(() -> fleet.host("a").content.isEmpty());
    assertEquals(Set.of(cid), fleet.host("b").content);
  }

  @Test
  void unreplicatedUploads_temporaryPin_isListedUntilAPeerHasIt() {
    fleet.join("r", "a", "b");
    Cid cid = Samples.v1(1);
    RecordKind.SERVER.put(
        registry,
        PendingUploads.ROOT_KEY + "a " + cid,
        "{\"at\":0}".getBytes(StandardCharsets.UTF_8));
    store.apply(keyed(ALICE, cid, Samples.some(1, 1), Samples.firstOf("b"))).orThrow();
    assertEquals(List.of(cid), reconciler().modes().unreplicatedUploads(List.of("a")));
    assertEquals(List.of(), reconciler().modes().unreplicatedUploads(List.of("b")));
    fleet.until(() -> reconciler().modes().unreplicatedUploads(List.of("a")).isEmpty());
  }

  @Test
  void drain_unpinsAreHeld_isSafeUntilTheNewHolderFails() {
    fleet.join("r", "a", "b");
    fleet.pin(2, 1, "a");
    RestoreMark.set(registry, clock.instant());
    fleet.failOver();
    set(PeerMode.DRAINING, "a");
    awaitSafe("a");
    assertEquals(List.of(2, 2), sizes("a", "b"));
    fleet.stop("b");
    awaitBlocked("a", Obstacle.Reason.PEER_DOWN);
  }

  @Test
  void drain_stalledTargetThenUndo_reportsItAndCancelsTheCopies() {
    fleet.join("r", "a");
    fleet.pin(4, 1);
    fleet.join("r", "b");
    fleet.host("b").working = false;
    set(PeerMode.DRAINING, "a");
    fleet.until(() -> !drain("a").obstacles().isEmpty());
    assertEquals(Obstacle.Reason.SLOW, drain("a").obstacles().getFirst().reason());
    assertEquals(WINDOW / 2, queued("b"));

    set(PeerMode.ACTIVE, "a");
    fleet.until(() -> queued("b") == 0 && reconciler().pending() == 0);
    assertEquals(List.of(4, 0), sizes("a", "b"));
  }

  @Test
  void rebalance_pinThatCannotBeRepaired_pausesOnlyForAWhile() {
    fleet.join("r", "a");
    fleet.pin(4, 1);
    fleet.join("r", "lost");
    fleet.pin(1, -1);
    fleet.stop("lost");
    fleet.join("r", "b");
    fleet.run(10);
    reconciler().rebalancer().start(0, false);
    awaitRebalance(Rebalance.State.PAUSED);

    awaitRebalance(Rebalance.State.DONE);
    fleet.until(() -> sizes("a", "b").equals(List.of(3, 3)));
    assertEquals(1, fleet.services.health().counts().of(PinHealth.UNDER_REPLICATED));
  }

  @Test
  void rebalance_pinIsUnderReplicatedAndAPeerIsFull_doesNotWaitForTheRepair() {
    fleet.join("r", "a");
    fleet.pin(4, 1);
    fleet.join("r", "lost");
    fleet.pin(1, -1);
    fleet.stop("lost");
    fleet.host("a").capacity = 5 * FakeHosts.PIN_BYTES;
    fleet.join("r", "b");
    fleet.run(10);
    assertEquals(1, fleet.services.health().counts().of(PinHealth.UNDER_REPLICATED));

    reconciler().rebalancer().start(0, false);
    fleet.run(120);
    assertEquals(List.of(1, 5), sizes("a", "b"));
  }

  @Test
  void rebalance_continuous_respectsRacksPreferencesAndRepairs() {
    fleet.join("east", "a");
    fleet.join("west", "b");
    fleet.pin(4, 2);
    List<Cid> preferring = fleet.pin(4, 2, "b");
    reconciler().rebalancer().start(0, true);
    awaitRebalance(Rebalance.State.DONE);

    reconciler().modes().maintain("a", clock.instant().plus(Duration.ofDays(1)));
    fleet.stop("a");
    fleet.until(() -> fleet.services.health().counts().of(PinHealth.UNDER_REPLICATED) > 0);
    fleet.join("west", "c");
    awaitRebalance(Rebalance.State.PAUSED);
    assertEquals(0, fleet.copied);

    fleet.host("a").up = true;
    set(PeerMode.ACTIVE, "a");
    awaitRebalance(Rebalance.State.DONE);
    fleet.run(35);
    assertEquals(List.of(8, 4, 4), sizes("a", "b", "c"));
    assertEquals(Set.copyOf(preferring), fleet.host("b").content);
    assertEquals(4, fleet.copied);
  }
}
