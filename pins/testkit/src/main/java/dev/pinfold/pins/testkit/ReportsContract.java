package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that a peer's wrong report affects only its own replica, and that quotas still apply.
abstract class ReportsContract extends ContractSection {

  private static final long SIZE = 1_000;
  private static final long QUOTA = 1_000_000;
  private static final long HUGE = 1_000_000_000_000L;
  private static final List<String> PEERS = List.of("a", "b", "c");

  private final MemoryRegistry registry = new MemoryRegistry();
  private final List<String> live = new ArrayList<>(PEERS);
  private Services services;
  private Owner limited;
  private Owner unlimited;

  private int cids;
  private Cid cid = Samples.v1(0);

  ReportsContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void createOwners() {
    startServer();
    limited = services.owners().create("limited", Quota.UNLIMITED);
    unlimited = services.owners().create("unlimited", Quota.UNLIMITED);
    services.byteQuotas().set(limited, QUOTA);
  }

  /// Continues on a server with empty caches, as after a failover or behind a load balancer.
  private void startServer() {
    services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    heartbeats();
  }

  private void heartbeats() {
    for (String id : live) {
      services
          .work()
          .heartbeat(
              new Peer(id, id, id, List.of(), "", 100, 0, Map.of(), "1", START, START), "session");
    }
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 5) {
      clock.advance(Duration.ofSeconds(5));
      heartbeats();
    }
    services.housekeeping().round();
  }

  private static PinSpec on(int min, int max) {
    return Samples.some(min, max).toBuilder().userAllocations(PEERS.subList(0, max)).build();
  }

  private RequestId want(Owner owner, PinSpec spec) {
    return Objects.requireNonNull(services.pins().want(owner, Wish.of(cid, spec, false)).request())
        .id();
  }

  private void report(String peer, Observation observation, String error, long size) {
    long epoch = placement(cid, peer).epoch();
    services
        .work()
        .acknowledge(List.of(new Command.Acknowledge(cid, peer, epoch, observation, error, size)));
  }

  private void pinned(String peer, long size) {
    report(peer, Observation.PINNED, "", size);
  }

  private void stopped(String peer) {
    report(peer, Observation.FAILED, "byte quota exceeded", HUGE);
  }

  private long billed(Owner owner) {
    return store.usage().of(owner.number()).bytes();
  }

  private Set<String> suspects() {
    return services.work().sizeDisputes().suspects().entrySet().stream()
        .filter(entry -> entry.getValue().contains(cid))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private Set<String> records() {
    return registry.list("size-disputes", "", 10).keySet();
  }

  @Test
  void wrongReportInAnyOrderIsOutvotedAndChangesNoOtherPlacement() {
    List<Runnable> faults =
        List.of(
            () -> pinned("a", 1),
            () -> pinned("a", 2 * SIZE),
            () -> pinned("a", HUGE),
            () -> pinned("a", Long.MAX_VALUE),
            () -> stopped("a"));
    for (String order : List.of("abc", "bac", "bca", "aabaca")) {
      for (Runnable fault : faults) {
        // The short run rotates the variants, so that each fault and each order meets all four.
        for (int i = 0; i < count(1, 4); i++) {
          int variant = cids % 4;
          outvote(order, fault, variant % 2 == 0, variant >= 2);
        }
      }
    }
  }

  private void outvote(String order, Runnable fault, boolean shared, boolean newServers) {
    cid = Samples.v1(++cids);
    String what = "case " + cids + ", order " + order;
    RequestId id = want(limited, on(3, 3));
    if (shared) {
      want(unlimited, on(3, 3));
    }
    for (int i = 0; i < order.length(); i++) {
      if (newServers) {
        startServer();
      }
      if (order.charAt(i) == 'a') {
        Map<String, Placement> others = new TreeMap<>(pin(cid).placements().tailMap("b"));
        fault.run();
        assertEquals(others, pin(cid).placements().tailMap("b"), what);
      } else {
        pinned(order.substring(i, i + 1), SIZE);
      }
      assertNotEquals(PinStatus.FAILED, request(id).status(), what);
    }
    pass(5);
    assertEquals(cids * SIZE, billed(limited), what);
    assertEquals(Set.of("a"), suspects(), what);

    pinned("a", SIZE);
    pass(5);
    assertEquals(PinStatus.PINNED, request(id).status(), what);
    assertEquals(Set.of(), suspects(), what);
    assertEquals(Set.of(), records(), what);
  }

  @Test
  void agreeingReportsAndSizesOnOtherStatesWriteNoRecord() {
    want(unlimited, on(2, 2));
    report("a", Observation.PINNING, "", HUGE);
    report("a", Observation.FAILED, "disk error", 7);
    assertEquals(0, billed(unlimited));
    pinned("b", 0);
    pinned("a", SIZE);
    long version = pin(cid).version();
    pinned("b", SIZE);
    assertEquals(version, pin(cid).version());
    assertEquals(Set.of(), records());
  }

  @Test
  void tieBillsTheLowerSizeAndNamesBothUntilAThirdPeerDecides() {
    for (long wrong : List.of(1L, HUGE)) {
      for (boolean first : List.of(true, false)) {
        cid = Samples.v1(++cids);
        want(unlimited, on(2, 2));
        pinned("a", first ? wrong : SIZE);
        pinned("b", SIZE);
        pinned("a", wrong);
        assertEquals(Math.min(wrong, SIZE), pin(cid).size());
        assertEquals(Set.of("a", "b"), suspects());
        want(unlimited, on(3, 3));
        pinned("c", SIZE);
        assertEquals(cids * SIZE, billed(unlimited));
        assertEquals(Set.of("a"), suspects());
      }
    }
  }

  @Test
  void sizeOfARejectedFetchDoesNotAdmitItsRequestWhenAnotherOwnerPins() {
    want(limited, on(1, 1));
    pinned("a", 2 * QUOTA);
    want(unlimited, on(1, 1));
    pinned("a", 0);
    pass(5);
    pinned("a", 2 * QUOTA);
    assertEquals(0, billed(limited));
    assertEquals(2 * QUOTA, billed(unlimited));
  }

  @Test
  void onlyHolderCannotRaiseTheSizeOrFailAnAdmittedRequest() {
    RequestId id = want(limited, on(1, 1));
    pinned("a", SIZE);
    stopped("a");
    pinned("a", HUGE);
    assertEquals(PinStatus.PINNED, request(id).status());
    assertEquals(SIZE, billed(limited));
    assertEquals(Set.of("a"), suspects());
    pinned("a", 1);
    assertEquals(Set.of("a"), suspects());
    pinned("a", SIZE);
    assertEquals(SIZE, billed(limited));
    assertEquals(Set.of(), suspects());
  }

  @Test
  void holderWithoutAReportIsAskedToMeasureAndUnpinClearsTheAlertOnAllServers() {
    RequestId id = want(unlimited, on(3, 3));
    pinned("c", 0);
    pinned("a", HUGE);
    pinned("b", SIZE);
    pass(65);
    assertTrue(Objects.requireNonNull(services.work().takeChecks("c")).all());
    assertTrue(services.work().sizeDisputes().needsMeasurement(pin(cid), "c"));
    pass(5);
    assertNull(services.work().takeChecks("c"));
    pinned("c", SIZE);
    assertFalse(services.work().sizeDisputes().needsMeasurement(pin(cid), "c"));
    assertEquals(SIZE, billed(unlimited));
    assertEquals(Set.of("a"), suspects());

    Services first = services;
    startServer();
    services.pins().release(unlimited, List.of(Withdrawal.of(cid, id))).getFirst().orThrow();
    pass(5);
    services = first;
    pass(5);
    assertEquals(Set.of(), suspects());
  }

  @Test
  void excessFailsThePinWhileTheOtherPeerIsDownAndThatPeerCanRefuteIt() {
    RequestId id = want(limited, on(1, 2));
    live.remove("b");
    stopped("a");
    assertEquals(PinStatus.QUEUED, request(id).status());
    pass((int) ServiceSettings.DEFAULT.heartbeat().toSeconds() * 4);
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(PlacementStatus.QUEUED, placement(cid, "b").status());

    live.add("b");
    pass(5);
    pinned("b", SIZE);
    assertEquals(PinStatus.PINNED, request(id).status());
    assertEquals(PlacementStatus.QUEUED, placement(cid, "a").status());
  }

  @Test
  void excessOnASharedPinFailsTheRequestAfterTheSecondReportAndBeforeItIsPinned() {
    RequestId id = want(limited, on(1, 2));
    RequestId other = want(unlimited, on(1, 2));
    pinned("a", HUGE);
    assertEquals(PinStatus.PINNING, request(id).status());
    startServer();
    pinned("b", HUGE);
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(PlacementStatus.QUEUED, placement(cid, "a").status());
    assertEquals(List.of(0L, HUGE), List.of(billed(limited), billed(unlimited)));
    assertEquals(Set.of(), suspects());
  }

  @Test
  void excessOnASharedPinFailsTheRequestIfNoSecondPeerIsAvailable() {
    RequestId id = want(limited, on(1, 2));
    want(unlimited, on(1, 2));
    live.remove("b");
    pinned("a", HUGE);
    pass((int) ServiceSettings.DEFAULT.heartbeat().toSeconds() * 4);
    pinned("a", HUGE);
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(List.of(0L, HUGE), List.of(billed(limited), billed(unlimited)));
  }

  @Test
  void falseSmallFirstSizeKeepsTheRequestAndTheOtherHoldersCorrectTheBill() {
    RequestId id = want(limited, on(3, 3));
    pinned("a", 1);
    for (String peer : List.of("b", "c")) {
      stopped(peer);
      assertEquals(Long.MAX_VALUE, services.work().bytesMax(pin(cid)));
      pinned(peer, HUGE);
    }
    assertEquals(PinStatus.PINNED, request(id).status());
    assertEquals(HUGE, billed(limited));
    assertEquals(Set.of("a"), suspects());
  }

  @Test
  void lostOrRemovedPeerDoesNotRetryAQuotaFailure() {
    RequestId id = want(limited, on(1, 1));
    stopped("a");
    done(new Command.Assign(cid, Samples.on("b"), null, null));
    assertEquals(Set.of("a"), pin(cid).placements().keySet());
    done(new Command.Assign(cid, Samples.on("b"), "a", null));
    assertEquals(Set.of(), pin(cid).placements().keySet());
    assertEquals(PinStatus.FAILED, request(id).status());
    Invariants.check(store);

    services.pins().recover(cid, null);
    assertEquals(PinStatus.QUEUED, request(id).status());
  }

  @Test
  void lateSizeIsBilledAndDoesNotFailARequestThatWasPinned() {
    RequestId id = want(unlimited, on(1, 1));
    pinned("a", 0);
    services.byteQuotas().set(unlimited, QUOTA);
    RequestId second = want(unlimited, on(1, 1));
    pinned("a", HUGE);
    pass(600);

    assertEquals(PinStatus.PINNED, request(id).status());
    assertEquals(PinStatus.PINNED, request(second).status());
    assertEquals(HUGE, billed(unlimited));
  }

  @Test
  void requestWhosePeerCannotMeasureWaitsForTheSize() {
    RequestId id = want(limited, on(1, 1));
    pinned("a", 0);
    pass(600);
    pinned("a", 0);
    assertEquals(PinStatus.PINNING, request(id).status());

    pinned("a", HUGE);
    assertOutcome(id, PinStatus.FAILED, 0);
  }

  @Test
  void requestForAnUnmeasuredPinIsPinnedOnceItsSizeFits() {
    RequestId other = pinnedWithoutSize(1);
    RequestId id = want(limited, on(1, 1));
    assertOutcome(id, PinStatus.PINNING, 0);

    pinned("a", QUOTA);

    assertOutcome(id, PinStatus.PINNED, QUOTA);
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(2, pin(cid).requests().size());
  }

  @Test
  void requestForAnUnmeasuredPinFailsAfterTwoReportsAndChangesNoOtherRequest() {
    RequestId other = pinnedWithoutSize(2);
    Map<String, Placement> placements = pin(cid).placements();
    RequestId id = want(limited, on(1, 1));

    pinned("a", HUGE);
    assertOutcome(id, PinStatus.PINNING, 0);
    assertEquals(HUGE, billed(unlimited));
    pinned("b", HUGE);

    assertOutcome(id, PinStatus.FAILED, 0);
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(placements, pin(cid).placements());
    assertEquals(2, pin(cid).requests().size());
  }

  @Test
  void falseSizeDoesNotFailARequestForAnUnmeasuredPin() {
    pinnedWithoutSize(2);
    RequestId id = want(limited, on(1, 1));

    pinned("a", HUGE);
    pinned("b", SIZE);

    assertOutcome(id, PinStatus.PINNED, SIZE);
  }

  @Test
  void newServerRequestsTheMeasurementAgainAndDecidesWithoutASecondReport() {
    pinnedWithoutSize(2);
    RequestId id = want(limited, on(1, 1));
    for (int i = 0; i < 2; i++) {
      startServer();
      pass(10);
      assertEquals(
          Set.of(cid), Objects.requireNonNull(services.work().takeChecks("b")).cids().keySet());
    }

    pinned("a", HUGE);
    startServer();
    pass(10);
    assertOutcome(id, PinStatus.PINNING, 0);
    pass(240);

    assertOutcome(id, PinStatus.FAILED, 0);
  }

  @Test
  void waitingRequestIsPinnedWhenItsQuotaIsRemoved() {
    pinnedWithoutSize(1);
    RequestId id = want(limited, on(1, 1));

    services.byteQuotas().set(limited, 0);
    pass(10);

    assertOutcome(id, PinStatus.PINNED, 0);
  }

  @Test
  void changeRepetitionAndRetentionOfAWaitingRequestWaitToo() {
    pinnedWithoutSize(1);
    RequestId replaced = want(limited, on(1, 1));
    services.pins().replace(limited, replaced, Samples.v1(1), on(1, 1), null);
    Wish keyed = Wish.of(cid, on(1, 1), true);
    services.pins().want(limited, keyed);
    RequestId id = Objects.requireNonNull(services.pins().want(limited, keyed).request()).id();
    assertOutcome(id, PinStatus.PINNING, 0);

    pinned("a", HUGE);

    assertOutcome(id, PinStatus.FAILED, 0);
  }

  @Test
  void removalOfAWaitingRequestRemovesItsMarker() {
    pinnedWithoutSize(1);
    RequestId id = want(limited, on(1, 1));

    services.pins().release(limited, List.of(Withdrawal.of(cid, id))).getFirst().orThrow();

    assertEquals(1, pin(cid).requests().size());
    Invariants.check(store);
  }

  @Test
  void uploadAdmitsTheWaitingRequestOfItsOwner() {
    pinnedWithoutSize(1);
    RequestId id = want(limited, on(1, 1));

    services
        .pins()
        .wantAll(limited, List.of(new PinService.Measured(Wish.of(cid, on(1, 1), false), SIZE)));

    assertOutcome(id, PinStatus.PINNED, SIZE);
  }

  @Test
  void directRequestsOnARecursivePinAreCheckedAgainstTheRootBlockOneByOne() {
    List<RequestId> ids = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      cid = Samples.v0(i);
      want(unlimited, on(1, 1));
      pinned("a", HUGE);
      ids.add(want(limited, direct()));
      assertOutcome(ids.getLast(), PinStatus.PINNING, 0);
    }

    services.work().rootMeasured("a", Samples.v0(0), QUOTA);
    services.work().rootMeasured("a", Samples.v0(1), 1);

    assertOutcome(ids.getFirst(), PinStatus.PINNED, QUOTA);
    assertOutcome(ids.getLast(), PinStatus.FAILED, QUOTA);
    assertEquals(2 * HUGE, billed(unlimited));
  }

  @Test
  void rootOfAnUnfinishedFetchIsCheckedInEitherOrderOfTheRequests() {
    for (boolean directFirst : List.of(true, false)) {
      cid = Samples.v0(++cids);
      RequestId first = directFirst ? want(limited, direct()) : want(unlimited, on(1, 1));
      RequestId second = directFirst ? want(unlimited, on(1, 1)) : want(limited, direct());

      rootPinned("a", QUOTA + 1);

      assertOutcome(directFirst ? first : second, PinStatus.FAILED, 0);
      assertEquals(PinStatus.PINNING, request(directFirst ? second : first).status());
    }
    cid = Samples.v0(0);
    want(unlimited, on(1, 1));
    RequestId id = want(limited, direct());
    rootPinned("a", SIZE);
    assertOutcome(id, PinStatus.PINNED, SIZE);
  }

  private static PinSpec direct() {
    return on(1, 1).toBuilder().mode(PinMode.DIRECT).build();
  }

  private RequestId pinnedWithoutSize(int copies) {
    RequestId id = want(unlimited, on(copies, copies));
    PEERS.subList(0, copies).forEach(peer -> pinned(peer, 0));
    return id;
  }

  private void rootPinned(String peer, long bytes) {
    long epoch = placement(cid, peer).epoch();
    Findings root = new Findings(Findings.Hashed.NO, false, false, false, bytes);
    services
        .work()
        .acknowledge(
            List.of(
                new Command.Acknowledge(cid, peer, epoch, Observation.PINNING, "", 0, null, root)));
  }

  private void assertOutcome(RequestId id, PinStatus status, long billedBytes) {
    assertEquals(status, request(id).status());
    assertEquals(billedBytes, billed(limited));
    Invariants.check(store);
  }

  @Test
  void lateSizesFailAPinThatExceedsTheQuota() {
    RequestId id = want(limited, on(3, 3));
    PEERS.forEach(peer -> pinned(peer, 0));
    services
        .work()
        .verify(PEERS.stream().map(peer -> new Command.Verify(cid, peer, true)).toList());
    assertEquals(PinStatus.PINNING, request(id).status());
    PEERS.forEach(peer -> pinned(peer, HUGE));
    pass(5);
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(0, billed(limited));
    assertEquals(Set.of(), records());
  }

  @Test
  void wideningADirectPinMeasuresItAgainAndChecksTheQuota() {
    cid = Samples.v0(0);
    want(unlimited, on(2, 2).toBuilder().mode(PinMode.DIRECT).build());
    List<String> both = List.of("a", "b");
    both.forEach(peer -> pinned(peer, 10));
    RequestId id = want(limited, on(2, 2));
    both.forEach(this::stopped);
    assertEquals(PinStatus.FAILED, request(id).status());
    both.forEach(peer -> pinned(peer, 10));
    assertEquals(PinStatus.PINNED, pin(cid).status());
    assertEquals(10, billed(unlimited));

    want(unlimited, on(2, 2));
    both.forEach(peer -> pinned(peer, HUGE));
    assertEquals(HUGE, billed(unlimited));
    assertEquals(Set.of(), suspects());
  }
}
