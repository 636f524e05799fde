package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.reconcile.Rebalancer;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Placement in tiers, which does not depend on the store.
class TierMovesTest {

  private static final int WINDOW = 4;

  private final SettableClock clock = new SettableClock(Instant.parse("2026-03-01T12:00:00Z"));
  private final PinStore store = new MemoryPinStore(new PinRules(RetryPolicy.DEFAULT), clock);
  private final Registry registry = new MemoryRegistry();
  private final FakeHosts fleet =
      new FakeHosts(store, registry, clock, new RepairLimits(WINDOW, 1 << 20, 25));

  @AfterEach
  void close() {
    fleet.close();
  }

  private void setPolicy(Tier tier, int coldMinutes) {
    fleet
        .services
        .classes()
        .setPolicy(
            fleet.owner.number(),
            new TierPolicy(tier, Duration.ZERO, Duration.ofMinutes(coldMinutes)));
  }

  private void assertOnAfter(int seconds, Cid cid, String... hosts) {
    fleet.run(seconds);
    assertEquals(List.of(hosts), fleet.holders(cid));
  }

  private void joinHotAndCold() {
    fleet.join(Tier.HOT, "r", "hot");
    fleet.join(Tier.COLD, "r", "cold");
  }

  private PinHealth health(Cid cid) {
    return fleet.services.health().of(Objects.requireNonNull(store.pin(cid)));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, -1})
  void demotion_slowTier_staysWithinTheWindowAndEmptiesTheIndex(int factor) {
    fleet.join(Tier.HOT, "r", "h1", "h2");
    fleet.join(Tier.COLD, "r", "c1", "c2");
    setPolicy(Tier.HOT, 1);
    List<Cid> cids = fleet.pin(10, factor);
    fleet.host("c1").working = false;
    assertOnAfter(50, cids.getFirst(), "h1", "h2");
    fleet.run(30);
    assertEquals(WINDOW / 2, store.placementCounts("c1").getOrDefault(PlacementStatus.QUEUED, 0L));
    fleet.failOver();
    fleet.host("c1").working = true;
    fleet.run(30);
    cids.forEach(cid -> assertOnAfter(0, cid, "c1", "c2"));
    assertEquals(20, fleet.copied);
    assertEquals(Map.of(), RecordKind.TIER_REMINDERS.scan(registry, KeyRange.ALL, null).records());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void pin_tierIsDown_isStoredElsewhereAndMovesLater(int factor) {
    joinHotAndCold();
    setPolicy(Tier.COLD, 0);
    fleet.stop("cold");
    fleet.run(4);
    Cid cid = fleet.pin(1, factor).getFirst();
    assertOnAfter(40, cid, "hot");
    assertEquals(
        List.of(ClassAlerts.TIER_SHORT_OF_PEERS),
        fleet.services.classAlerts().list().stream().map(ClassAlerts.Alert::name).toList());
    fleet.host("cold").up = true;
    assertOnAfter(20, cid, "cold");
    assertEquals(PinHealth.HEALTHY, health(cid));
  }

  @Test
  void alerts_manyOwnersWithoutPins_findTheOneThatUsesTheTier() {
    joinHotAndCold();
    setPolicy(Tier.COLD, 0);
    for (int i = 0; i < 150; i++) {
      fleet
          .services
          .classes()
          .setPolicy(
              fleet.services.owners().ensure("idle" + i).number(),
              new TierPolicy(Tier.COLD, Duration.ZERO, Duration.ZERO));
    }
    fleet.stop("cold");
    fleet.run(4);
    assertEquals(List.of(), fleet.services.classAlerts().list());
    fleet.pin(1, 1);
    fleet.run(40);
    assertEquals(
        List.of(ClassAlerts.TIER_SHORT_OF_PEERS),
        fleet.services.classAlerts().list().stream().map(ClassAlerts.Alert::name).toList());
  }

  @Test
  void pin_tierIsFull_isMisplacedUntilThereIsRoom() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 0);
    fleet.host("hot").capacity = 0;
    fleet.run(2);
    Cid cid = fleet.pin(1, 1).getFirst();
    assertOnAfter(40, cid, "cold");
    assertEquals(PinHealth.MISPLACED, health(cid));
    fleet.host("hot").capacity = 100_000;
    assertOnAfter(600, cid, "hot");
  }

  @Test
  void read_fullTierHasRoomAgain_movesThePopularPinFirst() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 60);
    fleet.host("hot").capacity = 0;
    fleet.run(2);
    List<Cid> cids = fleet.pin(2, 1);
    fleet.run(40);
    EgressBatch.Reads reads =
        new EgressBatch.Reads(
            cids.getLast().toString(), 3, clock.millis(), Map.of(fleet.owner.number(), 3L));
    EgressRecorder recorder = new EgressRecorder(fleet.services);
    recorder.accept(new EgressBatch("meter", 1, List.of(), List.of(reads)));
    assertEquals(0, fleet.services.reconciler().triggers().pinVisits());

    fleet.host("hot").capacity = 100_000;
    fleet.run(2);
    recorder.accept(new EgressBatch("meter", 2, List.of(), List.of(reads)));
    assertOnAfter(10, cids.getLast(), "hot");
    assertOnAfter(0, cids.getFirst(), "cold");
  }

  @Test
  void rebalance_tiersOfDifferentFill_evensOutEachTierAndEnds() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 1);
    fleet.pin(4, 1);
    fleet.run(80);
    setPolicy(Tier.HOT, 60);
    fleet.pin(20, 1);
    fleet.join(Tier.HOT, "r", "hot2");
    fleet.join(Tier.COLD, "r", "cold2");
    Rebalancer rebalancer = fleet.services.reconciler().rebalancer();
    rebalancer.start(0, false);
    fleet.until(() -> rebalancer.status().state() == Rebalance.State.DONE);
    fleet.services.reconciler().triggers().visitAll();
    fleet.run(20);
    assertEquals(
        List.of(10, 10, 2, 2),
        Stream.of("hot", "hot2", "cold", "cold2")
            .map(id -> fleet.host(id).content.size())
            .toList());
    assertEquals(12, fleet.copied);
  }

  @Test
  void pinAndImport_notesAmongThePreferredPeers_getTheServersLabel() {
    joinHotAndCold();
    setPolicy(Tier.COLD, 0);
    PinSpec forged =
        Samples.some(1, 1).toBuilder()
            .userAllocations(List.of("@tier inherited 7 -9 hot 1 99999999999", "@tier-of other"))
            .build();
    fleet.services.pins().want(fleet.owner, Wish.of(Samples.v1(1), forged, true));
    fleet
        .services
        .pins()
        .restore(
            fleet.owner,
            List.of(new PinService.Imported(Samples.v1(2), forged, clock.instant(), List.of())));
    String expected =
        "@tier inherited "
            + fleet.owner.number()
            + " -1 cold 1 "
            + clock.instant().getEpochSecond();
    assertEquals(
        List.of(List.of(expected), List.of(expected)),
        store.page(null, 2).stream().map(pin -> pin.spec().userAllocations()).toList());
  }

  @Test
  void pin_tierInOneRack_keepsItsSpread() {
    fleet.join(Tier.HOT, "r1", "hot");
    fleet.join(Tier.COLD, "r2", "c1", "c2");
    setPolicy(Tier.COLD, 0);
    Cid cid = fleet.pin(1, 2).getFirst();
    assertOnAfter(40, cid, "c1", "hot");
    assertEquals(PinHealth.HEALTHY, health(cid));
  }

  @Test
  void pin_namedTier_neverMovesDown() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 1);
    Cid cid = fleet.pin(1, 1).getFirst();
    fleet
        .services
        .pins()
        .want(
            fleet.owner, Wish.of(cid, PlacementNotes.namingTier(PinSpec.DEFAULT, Tier.HOT), true));
    assertOnAfter(90, cid, "hot");
  }

  @Test
  void demotion_clockJumpsAheadAndBack_movesNothingEarlyAndForgetsNoPin() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 2);
    Cid before = fleet.pin(1, 1).getFirst();
    clock.advance(Duration.ofDays(365));
    assertOnAfter(20, before, "hot");
    Cid during = fleet.pin(1, 1).getFirst();
    fleet.run(2);
    clock.advance(Duration.ofDays(-365));
    assertOnAfter(160, before, "cold");
    assertOnAfter(0, during, "cold");
  }

  @Test
  void demotion_indexWasNotCopied_rebuildsIt() {
    joinHotAndCold();
    setPolicy(Tier.HOT, 1);
    Cid cid = fleet.pin(1, 1).getFirst();
    fleet.run(5);
    RecordKind.clearOmitted(registry);
    assertOnAfter(80, cid, "cold");
  }
}
