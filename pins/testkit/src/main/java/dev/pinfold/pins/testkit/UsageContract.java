package dev.pinfold.pins.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.quotas.Reservations;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.QuotaFailures;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageDay;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the usage counters of the store, and the byte quotas and the ledger that run on them.
abstract class UsageContract extends ContractSection {

  private static final Cid A = Samples.v1(1);
  private static final Cid B = Samples.v1(2);
  private static final Cid C = Samples.v1(3);
  private static final PinSpec ONE = Samples.some(1, 1);
  private static final LocalDate FIRST = LocalDate.of(2026, 3, 1);
  private static final long HOUR = 3_600;
  private static final String PEER = "p";

  private final MemoryRegistry registry = new MemoryRegistry();
  private final List<String> exceeded = new ArrayList<>();
  private Services services;
  private UsageLedger ledger;
  private Owner alice;
  private Owner bob;

  UsageContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void createOwners() {
    startServices();
    alice = services.owners().create("alice", Quota.UNLIMITED);
    bob = services.owners().create("bob", Quota.UNLIMITED);
  }

  private void startServices() {
    services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services
        .quotaEvents()
        .listen((owner, resource, _, _) -> exceeded.add(owner.name() + " " + resource));
    ledger = new UsageLedger(services);
    ledger.closeDays(() -> false);
    heartbeat(PEER);
  }

  private void heartbeat(String id) {
    confirm(
        services.work(), new Peer(id, id, id, List.of(), "", 100, 0, Map.of(), "1", START, START));
  }

  private void pass(Duration time) {
    clock.advance(time);
    heartbeat(PEER);
  }

  private Outcome want(Owner owner, Cid cid) {
    return services.pins().want(owner, List.of(Wish.of(cid, ONE, false))).getFirst();
  }

  private RequestId wanted(Owner owner, Cid cid) {
    return Objects.requireNonNull(want(owner, cid).orThrow().request()).id();
  }

  private void unpin(Owner owner, Cid cid, RequestId id) {
    services.pins().release(owner, List.of(Withdrawal.of(cid, id))).getFirst().orThrow();
  }

  private Command.Acknowledge report(Cid cid, Observation observation, String error, long size) {
    return new Command.Acknowledge(
        cid, PEER, placement(cid, PEER).epoch(), observation, error, size);
  }

  private Outcome acknowledge(Command.Acknowledge report) {
    return services.work().acknowledge(List.of(report)).getFirst();
  }

  private Outcome pinned(Cid cid, long size) {
    return acknowledge(report(cid, Observation.PINNED, "", size));
  }

  private void stopped(Cid cid, long size) {
    acknowledge(report(cid, Observation.FAILED, "byte quota exceeded", size)).orThrow();
  }

  private RequestId replace(RequestId old, Cid cid) {
    return Objects.requireNonNull(services.pins().replace(alice, old, cid, ONE, null).request())
        .id();
  }

  private RequestId wantedDirect(Owner owner, Cid cid) {
    Wish wish = Wish.of(cid, ONE.toBuilder().mode(PinMode.DIRECT).build(), true);
    return Objects.requireNonNull(services.pins().want(owner, wish).request()).id();
  }

  /// Waits until new replicas are hashed and count as written to disk.
  private void releaseRetentions() {
    for (int i = 0; i < 15; i++) {
      pass(Duration.ofSeconds(10));
      services.housekeeping().round();
      passChecks(services.work(), PEER);
    }
  }

  private List<RequestId> failed(Owner owner) {
    RequestQuery query = RequestQuery.of(owner.number()).withStatuses(Set.of(PinStatus.FAILED));
    return store.requests(query, 10, null).requests().stream().map(PinRequest::id).toList();
  }

  private static PinService.Measured measured(Cid cid, PinSpec spec, long bytes) {
    return new PinService.Measured(Wish.of(cid, spec, true), bytes);
  }

  private void limit(Owner owner, long bytes) {
    services.byteQuotas().set(owner, bytes);
  }

  private Usage usage(Owner owner) {
    return store.usage().of(owner.number());
  }

  private List<UsageDay> days(Owner owner) {
    return ledger.days(owner.number(), FIRST, FIRST.plusDays(60), ledger.progress());
  }

  private static UsageDay day(int index, long pins, long bytes, long pinHours, long byteHours) {
    return new UsageDay(
        FIRST.plusDays(index),
        new Usage(pins, bytes),
        pinHours * HOUR,
        BigInteger.valueOf(byteHours).multiply(BigInteger.valueOf(HOUR)));
  }

  @Test
  void aCidCountsOncePerOwnerAndOnceInTotal() {
    RequestId first = wanted(alice, A);
    RequestId second = wanted(alice, A);
    assertEquals(new Usage(1, 0), usage(alice));
    pinned(A, 0);
    pinned(A, 700);
    RequestId shared = wanted(bob, A);
    assertEquals(List.of(new Usage(1, 700), new Usage(1, 700)), List.of(usage(alice), usage(bob)));
    assertEquals(700, store.usage().totalBytes());

    unpin(alice, A, first);
    assertEquals(new Usage(1, 700), usage(alice));
    done(new Command.HandOver(A, second, bob.number()));
    assertEquals(List.of(Usage.ZERO, new Usage(1, 700)), List.of(usage(alice), usage(bob)));

    unpin(bob, A, shared);
    unpin(bob, A, second.of(bob.number()));
    assertEquals(Usage.ZERO, usage(bob));
    assertEquals(0, store.usage().totalBytes());
    assertTrue(store.usage().isComplete());
  }

  @Test
  void theLedgerIsExactAcrossAnOutageAndClosedDaysStay() {
    long petabyte = 1_000_000_000_000_001L;
    RequestId id = wanted(alice, A);
    pass(Duration.ofHours(2));
    pinned(A, petabyte);
    pass(Duration.ofHours(4));
    assertEquals(List.of(day(0, 1, petabyte, 6, 4 * petabyte)), days(alice));

    clock.advance(Duration.ofHours(36));
    reopen();
    startServices();
    assertEquals(FIRST.plusDays(2), ledger.progress().firstOpen());
    unpin(alice, A, id);
    pass(Duration.ofDays(2));
    List<UsageDay> expected =
        List.of(
            day(0, 1, petabyte, 12, 10 * petabyte),
            day(1, 1, petabyte, 24, 24 * petabyte),
            day(2, 0, 0, 6, 6 * petabyte));
    assertEquals(expected, days(alice));
    ledger.closeDays(() -> false);
    assertEquals(expected, days(alice));

    // A server whose clock is days behind cannot change them.
    pass(Duration.ofDays(-3));
    wanted(alice, B);
    assertEquals(expected, days(alice));
    assertEquals(List.of(), days(bob));
  }

  @Test
  void installedPinsChangeTheUsageButNotTheDaysChange() {
    wanted(alice, A);
    pinned(A, 50);
    UsageChange change = store.usage().read(alice.number(), FIRST, FIRST).changes().getFirst();
    assertEquals(UsageChange.of(new Usage(1, 50), START), change);

    ((MovablePinStore) store).install(List.of(PinImage.gone(A, List.of(), pin(A).version() + 1)));
    assertEquals(
        new UsageCounters.Reading(Usage.ZERO, List.of(change), true),
        store.usage().read(alice.number(), FIRST, FIRST));

    UsageChange other = UsageChange.of(new Usage(-3, -70_000), START);
    store.usage().install(alice.number(), FIRST, other);
    store.usage().install(alice.number(), FIRST, other);
    reopen();
    assertEquals(List.of(other), store.usage().read(alice.number(), FIRST, FIRST).changes());
  }

  @Test
  void aKnownSizeBeyondTheQuotaIsRefusedAtOnce() {
    limit(alice, 100);
    for (Cid cid : List.of(A, B, C)) {
      wanted(bob, cid);
      pinned(cid, cid.equals(C) ? 40 : 60);
    }
    List<Outcome> outcomes =
        services
            .pins()
            .want(alice, Stream.of(A, B, A, C).map(cid -> Wish.of(cid, ONE, false)).toList());
    assertEquals(
        List.of(true, false, true, true),
        outcomes.stream().map(Outcome.Done.class::isInstance).toList());
    assertEquals("quota_exceeded", refused(outcomes.get(1)).code());
    assertEquals(new Usage(2, 100), usage(alice));
    assertEquals(List.of("alice bytes"), exceeded);
    assertEquals("quota_exceeded", refused(want(alice, Samples.v1(4))).code());

    RequestId small = Objects.requireNonNull(outcomes.get(3).orThrow().request()).id();
    assertThrows(ProblemException.class, () -> services.pins().replace(alice, small, B, ONE, null));
    limit(alice, 120);
    services.pins().replace(alice, small, B, ONE, null);
    releaseRetentions();
    assertEquals(new Usage(2, 120), usage(alice));
  }

  @Test
  void aFetchThatStopsOnAllPeersStaysFailedWhenAnOwnerWithRoomPinsIt() {
    heartbeat("q");
    limit(alice, 100);
    RequestId id =
        Objects.requireNonNull(
                services.pins().want(alice, Wish.of(A, Samples.some(1, 2), false)).request())
            .id();
    assertEquals(100, services.work().bytesMax(pin(A)));
    stopped(A, 150);
    assertEquals(PlacementStatus.QUEUED, placement(A, "q").status());
    long epoch = placement(A, "q").epoch();
    acknowledge(
        new Command.Acknowledge(A, "q", epoch, Observation.FAILED, "byte quota exceeded", 150));
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(OverQuota.error(150), placement(A, "q").error());
    assertEquals(List.of(), store.work("q", PinIntent.HELD, clock.instant().plusSeconds(HOUR), 9));
    assertEquals(new Usage(1, 0), usage(alice));
    assertEquals(List.of("alice bytes"), exceeded);

    RequestId other = wanted(bob, A);
    assertEquals(PinStatus.QUEUED, request(other).status());
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(SizeRules.BYTES_MAX, services.work().bytesMax(pin(A)));
    pinned(A, 300);
    acknowledge(
        new Command.Acknowledge(A, "q", placement(A, "q").epoch(), Observation.PINNED, "", 300));
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(List.of(new Usage(1, 0), new Usage(1, 300)), List.of(usage(alice), usage(bob)));
    assertEquals(List.of(id), failed(alice));
  }

  @Test
  void fetch_besideAReservation_usesOnlyTheRestOfTheQuota() {
    limit(alice, 100);
    assertTrue(services.pins().reserveUpload(alice, "upload", 70, 1));
    RequestId tooLarge = wanted(alice, A);
    assertEquals(30, services.work().bytesMax(pin(A)));
    pinned(A, 31);
    assertEquals(PinStatus.FAILED, request(tooLarge).status());
    RequestId fitting = wanted(alice, B);
    pinned(B, 30);
    assertEquals(PinStatus.PINNED, request(fitting).status());

    try (Reservations.Hold hold = services.reservations().open(alice.number(), "upload", 70)) {
      hold.spend(() -> services.pins().wantAll(alice, List.of(measured(C, ONE, 70))));
      assertEquals(List.of(), services.reservations().of(alice.number()));
    }
    assertEquals(100, usage(alice).bytes());
  }

  @Test
  void aFetchThatStoppedAtAnOutdatedLimitIsRepeatedAtOnce() {
    limit(alice, 100);
    RequestId id = wanted(alice, A);
    limit(bob, 1_000);
    RequestId other = wanted(bob, A);
    assertEquals(1_000, services.work().bytesMax(pin(A)));
    stopped(A, 150);
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(PinStatus.QUEUED, request(other).status());
    assertEquals(PlacementStatus.QUEUED, placement(A, PEER).status());
    assertEquals(0, pin(A).size());
  }

  @Test
  void concurrentFetchesShareTheQuotaAndTheExcessIsUnpinned() {
    limit(alice, 100);
    wanted(alice, A);
    RequestId id = wanted(alice, B);
    long epoch = placement(B, PEER).epoch();
    List<Outcome> outcomes =
        services
            .work()
            .acknowledge(
                List.of(
                    report(A, Observation.PINNED, "", 70), report(B, Observation.PINNED, "", 70)));
    assertEquals(new Outcome.Stale(PinIntent.RELEASED, epoch), outcomes.get(1));
    assertEquals(
        new Outcome.Stale(PinIntent.RELEASED, 0),
        acknowledge(report(B, Observation.UNPINNED, "", 0)));
    assertEquals(PinStatus.FAILED, request(id).status());
    assertEquals(new Usage(2, 70), usage(alice));

    limit(alice, 140);
    services.pins().recover(B, null);
    pinned(B, 70).orThrow();
    assertEquals(new Usage(2, 140), usage(alice));
  }

  @Test
  void replacementOverTheQuotaOnASharedPinFailsAloneAndKeepsTheOldRoot() {
    limit(alice, 200);
    RequestId old = wanted(alice, A);
    pinned(A, 100);
    RequestId other = wanted(bob, B);
    RequestId id = replace(old, B);
    pinned(B, 300);
    releaseRetentions();
    services.pins().recover(B, null);
    assertEquals(
        "quota_exceeded",
        refused(services.pins().want(alice, List.of(Wish.of(B, ONE, true))).getFirst()).code());
    assertEquals(List.of(id), failed(alice));
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(PlacementStatus.PINNED, placement(A, PEER).status());
    assertEquals(new Usage(2, 100), usage(alice));
    Invariants.check(store);

    limit(alice, 300);
    services.pins().recover(List.of(B), null, owner -> owner == bob.number());
    assertEquals(List.of(id), failed(alice));
    services.pins().recover(B, null);
    assertEquals(PinStatus.PINNED, request(id).status());
    releaseRetentions();
    assertEquals(new Usage(1, 300), usage(alice));
  }

  @Test
  void rejectedRequestKeepsNoContentAndSurvivesARestartAndAHandOver() {
    limit(alice, 200);
    RequestId id = wanted(alice, A);
    RequestId other = wanted(bob, A);
    pinned(A, 300);
    unpin(bob, A, other);
    acknowledge(report(A, Observation.UNPINNED, "", 0)).orThrow();
    reopen();
    startServices();
    assertEquals(0, store.usage().totalBytes());
    assertEquals(List.of(id), failed(alice));
    done(new Command.HandOver(A, id, bob.number()));
    assertEquals(List.of(id.of(bob.number())), failed(bob));
    Invariants.check(store);
    unpin(bob, A, id.of(bob.number()));
    assertNull(store.pin(A));
  }

  @Test
  void retainedRootCountsForTheQuotaAndFollowsAHandOver() {
    limit(alice, 150);
    RequestId old = wanted(alice, A);
    pinned(A, 100);
    replace(old, B);
    RequestId more = wanted(alice, C);
    pinned(C, 100);
    assertEquals(List.of(more), failed(alice));
    assertEquals(100, usage(alice).bytes());

    services.departures().handOver("alice", "bob");
    releaseRetentions();
    releaseRetentions();
    assertEquals(List.of(Usage.ZERO, new Usage(3, 100)), List.of(usage(alice), usage(bob)));
  }

  @Test
  void rootThatIsRetainedBeforeItsFetchEndsIsLimitedByTheQuota() {
    limit(alice, 100);
    replace(wanted(alice, A), B);
    assertEquals(100, services.work().bytesMax(pin(A)));
    pinned(A, 150);
    assertEquals(PinStatus.FAILED, pin(A).status());
  }

  @Test
  void concurrentReplacementsOverlapIfTheNewVersionsFitTogether() {
    limit(alice, 100);
    List<Cid> next = List.of(Samples.v1(4), Samples.v1(5), Samples.v1(6));
    List<RequestId> ids = new ArrayList<>();
    for (Cid cid : List.of(A, B, C)) {
      RequestId old = wanted(alice, cid);
      pinned(cid, 30);
      ids.add(replace(old, next.get(ids.size())));
    }
    services
        .work()
        .acknowledge(next.stream().map(cid -> report(cid, Observation.PINNED, "", 35)).toList());
    assertEquals(List.of(ids.getLast()), failed(alice));
    assertEquals(160, usage(alice).bytes());
    releaseRetentions();
    assertEquals(100, usage(alice).bytes());
  }

  @Test
  void retainedRootCannotBeRequestedBeyondTheQuotaButCanBeRolledBackTo() {
    limit(alice, 100);
    RequestId old = wanted(alice, A);
    pinned(A, 100);
    RequestId id = replace(old, B);
    pinned(B, 100);
    assertEquals("quota_exceeded", refused(want(alice, A)).code());
    assertThrows(
        ProblemException.class,
        () -> services.pins().wantAll(alice, List.of(measured(A, ONE, 100))));
    replace(id, A);
    releaseRetentions();
    assertEquals(new Usage(1, 100), usage(alice));
  }

  @Test
  void retentionOfAnEarlierReleaseCountsAfterOnePass() {
    RequestId old = wanted(alice, A);
    pinned(A, 100);
    RequestId successor = wanted(alice, B).of(RequestId.RETENTION_OWNER);
    PinSpec spec =
        ONE.toBuilder()
            .metadata(
                Map.of(
                    "pinfold.replaced-by",
                    B.toString(),
                    "pinfold.replaced-by-request",
                    successor.toString()))
            .build();
    done(new Command.Want(A, successor, false, spec, START, Samples.on(PEER), null));
    unpin(alice, A, old);
    assertEquals(new Usage(1, 0), usage(alice));
    releaseRetentions();
    assertEquals(new Usage(2, 100), usage(alice));
    assertEquals(1, pin(A).requests().size());
    assertEquals(PlacementStatus.PINNED, placement(A, PEER).status());
  }

  @Test
  void quotaFailureOfAnEarlierReleaseIsKeptForAWeek() {
    RequestId id = RequestId.of(clock.millis(), alice.number(), 1);
    String json =
        "{\"cid\":\"%s\",\"name\":\"\",\"reason\":\"why\",\"at\":%d}".formatted(A, clock.millis());
    RecordKind.QUOTA_FAILURES.put(registry, id.toString(), json.getBytes(UTF_8));
    QuotaFailures failures = services.quotaFailures();
    assertEquals("why", Objects.requireNonNull(failures.find(alice, id)).reason());
    assertNull(failures.find(bob, id));
    pass(Duration.ofDays(8));
    ledger.closeDays(() -> false);
    assertNull(failures.find(alice, id));
  }

  @Test
  void recoverAfterTheQuotaWasLoweredFailsAgain() {
    limit(alice, 100);
    RequestId id = wanted(alice, A);
    stopped(A, 150);
    pass(Duration.ofSeconds(1));
    limit(alice, 50);
    services.pins().recover(A, null);
    assertEquals(50, services.work().bytesMax(pin(A)));
    pinned(A, 150);
    assertEquals(List.of(id), failed(alice));
  }

  @Test
  void directRequestCountsOneBlockWhileAnotherOwnerPinsAndUnpinsTheDag() {
    Cid root = Samples.v0(1);
    limit(alice, 10);
    wantedDirect(alice, root);
    pinned(root, 10);
    RequestId whole = wanted(bob, root);
    assertEquals(10, usage(alice).bytes());
    pinned(root, 5_000);
    assertEquals(List.of(10L, 5_000L), List.of(usage(alice).bytes(), usage(bob).bytes()));
    Invariants.check(store);
    unpin(bob, root, whole);
    assertEquals(10, usage(alice).bytes());
    assertTrue(services.work().needsNarrowing(PEER, pin(root)));
    pinned(root, 10);
    assertEquals(List.of(10L, 10L), List.of(usage(alice).bytes(), store.usage().totalBytes()));
    assertEquals(1, pin(root).requests().size());
  }

  @Test
  void directRequestOnARecursivePinIsMeasuredAndCannotBeWidenedBeyondTheQuota() {
    Cid root = Samples.v0(1);
    limit(alice, 100);
    RequestId whole = wanted(bob, root);
    pinned(root, 5_000);
    RequestId id = wantedDirect(alice, root);
    services.housekeeping().round();
    assertTrue(Objects.requireNonNull(services.work().takeChecks(PEER)).cids().containsKey(root));
    services.work().rootMeasured(PEER, root, 10);
    assertEquals(10, usage(alice).bytes());
    assertEquals("quota_exceeded", refused(want(alice, root)).code());
    unpin(bob, root, whole);
    unpin(alice, root, id);
    assertEquals(List.of(), pin(root).requests());
  }

  @Test
  void directPinsOfAnEarlierReleaseCountOneBlockAfterTheSweep() {
    RecordKind.RULES.put(registry, "2", "{}".getBytes(UTF_8));
    Cid shared = Samples.v0(1);
    Cid narrowed = Samples.v0(2);
    wantedDirect(alice, narrowed);
    pinned(narrowed, 5_000_000);
    List<RequestId> ids = List.of(wanted(bob, shared), wantedDirect(alice, shared));
    pinned(shared, 0);
    Pin pin = pin(shared);
    Pin stored =
        pin.withSize(7_000).with(pin.placements(), pin.status(), pin.updated(), pin.version() + 1);
    ((MovablePinStore) store)
        .install(
            List.of(
                new PinImage(
                    shared,
                    stored,
                    ids.stream().sorted().map(this::request).toList(),
                    List.of(),
                    stored.version())));
    assertEquals(5_007_000, usage(alice).bytes());

    for (int i = 0; i < 3; i++) {
      releaseRetentions();
    }
    assertTrue(services.work().needsNarrowing(PEER, pin(narrowed)));
    assertEquals(0, usage(alice).bytes());
    pinned(narrowed, 10);
    services.work().rootMeasured(PEER, shared, 20);
    assertEquals(List.of(30L, 7_000L), List.of(usage(alice).bytes(), usage(bob).bytes()));
  }

  @Test
  void wantAllCreatesAllRequestsOrNoneAndCountsThemAtOnce() {
    limit(alice, 100);
    limit(bob, 10);
    RequestId waiting = wanted(bob, A);
    for (PinService.Measured second :
        List.of(measured(B, ONE, 41), measured(B, Samples.some(9, 9), 40))) {
      assertThrows(
          ProblemException.class,
          () -> services.pins().wantAll(alice, List.of(measured(A, ONE, 60), second)));
      assertEquals(Usage.ZERO, usage(alice));
    }
    services
        .pins()
        .wantAll(alice, List.of(measured(A, ONE, 60), measured(B, ONE, 40), measured(A, ONE, 60)));
    assertEquals(new Usage(2, 100), usage(alice));
    assertEquals(List.of(waiting), failed(bob));
    limit(alice, 1);
    pinned(B, 40);
    assertEquals(PinStatus.PINNED, pin(B).status());
  }

  @Test
  void wantAll_secondChangeIsRejected_restoresADirectRequest() {
    assertRestoredAfterRejection(ONE.toBuilder().mode(PinMode.DIRECT).build(), 10);
  }

  @Test
  void wantAll_secondChangeIsRejected_restoresTheFirstRequest() {
    assertRestoredAfterRejection(ONE.toBuilder().name("before").build(), 60);
  }

  private void assertRestoredAfterRejection(PinSpec first, long bytes) {
    PinRequest before =
        Objects.requireNonNull(
            services
                .pins()
                .wantAll(alice, List.of(measured(A, first, bytes), measured(B, ONE, 40)))
                .getFirst()
                .request());

    assertThrows(
        ProblemException.class,
        () ->
            services
                .pins()
                .wantAll(
                    alice, List.of(measured(A, ONE, 60), measured(B, Samples.some(9, 9), 40))));

    PinRequest after = Objects.requireNonNull(store.request(before.id()));
    assertEquals(List.of(before.spec(), before.created()), List.of(after.spec(), after.created()));
    assertEquals(first.mode(), after.spec().mode());
  }

  @Test
  void want_afterAReplacementFailedOnTheQuota_retriesItAndReleasesTheOldRoot() {
    limit(alice, 100);
    RequestId old = wanted(alice, A);
    pinned(A, 90);
    replace(old, B);
    stopped(B, 150);
    limit(alice, 150);

    wanted(alice, B);
    pinned(B, 150);
    releaseRetentions();
    assertEquals(List.of(), failed(alice));
    assertEquals(new Usage(1, 150), usage(alice));
  }

  @Test
  void replace_whileThePreviousVersionUsesTheOverlap_isRejectedUntilItsRelease() {
    limit(alice, 100);
    RequestId first = wanted(alice, A);
    pinned(A, 90);
    RequestId second = replace(first, B);
    pinned(B, 90);

    assertEquals(
        "replacement_in_progress",
        assertThrows(ProblemException.class, () -> replace(second, C)).problem().code());
    releaseRetentions();
    RequestId third = replace(second, C);
    pinned(C, 90);
    assertEquals(PinStatus.PINNED, request(third).status());
  }

  @Test
  void widen_dagExceedsTheQuota_keepsTheRootBlock() {
    Cid root = Samples.v0(1);
    limit(alice, 100);
    RequestId id = wantedDirect(alice, root);
    pinned(root, 10);

    services.pins().want(alice, Wish.of(root, ONE, true));
    assertEquals(10, usage(alice).bytes());
    pinned(root, 5_000);
    assertTrue(services.work().needsNarrowing(PEER, pin(root)));
    pinned(root, 10);
    releaseRetentions();
    assertEquals(List.of(id), failed(alice));
    assertEquals(PlacementStatus.PINNED, placement(root, PEER).status());
    assertEquals(10, usage(alice).bytes());

    unpin(alice, root, id);
    releaseRetentions();
    assertEquals(Usage.ZERO, usage(alice));
  }

  @Test
  void import_olderThanTheQuota_keepsStoredContentAndFetchesNoExcess() {
    RequestId waiting = wanted(alice, C);
    pass(Duration.ofSeconds(5));
    limit(alice, 100);
    services
        .pins()
        .restore(
            alice,
            Stream.of(A, B)
                .map(cid -> new PinService.Imported(cid, ONE, START, List.of(PEER)))
                .toList())
        .forEach(Outcome::orThrow);

    pinned(A, 5_000).orThrow();
    stopped(B, 150);
    pinned(C, 150);
    assertEquals(PinStatus.PINNED, pin(A).status());
    assertEquals(PinStatus.FAILED, pin(B).status());
    assertEquals(PinStatus.FAILED, request(waiting).status());
    assertEquals(5_000, usage(alice).bytes());
  }

  @Test
  void aLateSizeNeverRemovesContentThatIsOlderThanTheQuota() {
    RequestId id = wanted(alice, A);
    pinned(A, 0);
    pass(Duration.ofSeconds(1));
    limit(alice, 100);
    pinned(A, 5_000).orThrow();
    assertEquals(PinStatus.PINNED, request(id).status());
    assertEquals(0, services.byteQuotas().remaining(alice));
  }
}
