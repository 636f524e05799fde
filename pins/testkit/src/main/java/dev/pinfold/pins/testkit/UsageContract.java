package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinIntent;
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
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.service.ByteQuotas;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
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
    services
        .work()
        .heartbeat(
            new Peer(id, id, id, List.of(), "", 100, 0, Map.of(), "1", START, START), "session");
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
    assertEquals(new Usage(2, 120), usage(alice));
  }

  @Test
  void aFetchThatStopsOnAllPeersFailsUntilAnOwnerWithRoomAsks() {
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
    assertEquals(ByteQuotas.UNLIMITED, services.work().bytesMax(pin(A)));
    pinned(A, 300);
    acknowledge(
        new Command.Acknowledge(A, "q", placement(A, "q").epoch(), Observation.PINNED, "", 300));
    assertEquals(PinStatus.PINNED, request(other).status());
    assertEquals(List.of(Usage.ZERO, new Usage(1, 300)), List.of(usage(alice), usage(bob)));
    QuotaFailures failures = services.quotaFailures();
    assertEquals(OverQuota.error(300), Objects.requireNonNull(failures.find(alice, id)).reason());
    assertNull(failures.find(bob, id));

    pass(Duration.ofDays(8));
    ledger.closeDays(() -> false);
    assertNull(failures.find(alice, id));
  }

  @Test
  void aFetchThatStoppedAtAnOutdatedLimitIsRepeatedAtOnce() {
    limit(alice, 100);
    RequestId id = wanted(alice, A);
    limit(bob, 1_000);
    RequestId other = wanted(bob, A);
    assertEquals(1_000, services.work().bytesMax(pin(A)));
    stopped(A, 150);
    assertNull(store.request(id));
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
