package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PinChecks;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests that the service, running on the store, keeps a replaced root pinned until its successor
/// is pinned or removed, and no longer.
abstract class ReplacementsContract extends ContractSection {

  private static final Cid A = Samples.v1(1);
  private static final Cid B = Samples.v1(2);
  private static final Cid C = Samples.v1(3);
  private static final Cid D = Samples.v1(4);
  private static final PinSpec ONE = Samples.some(1, 1);
  private static final PinSpec TWO = Samples.some(2, 2);
  private static final List<String> PEERS = List.of("p", "q", "r");

  private final MemoryRegistry registry = new MemoryRegistry();
  private Services services;
  private Owner alice;
  private Owner bob;

  ReplacementsContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void startServices() {
    services = servicesOn(store);
    heartbeats();
    alice = services.owners().create("alice", new Quota(1, 0));
    bob = services.owners().create("bob", Quota.UNLIMITED);
    housekeeping();
  }

  private Services servicesOn(PinStore on) {
    return Services.over(
        on,
        registry,
        ReadCache.NONE,
        ServiceSettings.DEFAULT,
        Duration.ofDays(1),
        clock,
        new SecureRandom());
  }

  private void restart() {
    reopen();
    services = servicesOn(store);
  }

  private void heartbeats() {
    PEERS.forEach(peer -> heartbeat(peer, ""));
  }

  private void heartbeat(String id, String error) {
    Peer peer = new Peer(id, id, id, List.of(), error, 100, 0, Map.of(), "1", START, START);
    confirm(services.work(), peer);
  }

  /// Runs housekeeping without advancing the clock, so that a release must have been triggered by a
  /// change and not by the periodic pass.
  private void housekeeping() {
    while (services.housekeeping().round()) {
      // Each round is one step.
    }
  }

  private void pass(Duration time) {
    clock.advance(time);
    heartbeats();
    housekeeping();
  }

  private PinRequest pinned(Owner owner, Cid cid, PinSpec spec) {
    Outcome.Done done = services.pins().want(owner, Wish.of(cid, spec, false));
    peersOf(cid).forEach(peer -> report(cid, peer, Observation.PINNED));
    return Objects.requireNonNull(done.request());
  }

  private PinRequest replace(PinRequest old, Cid cid, PinSpec spec) {
    Owner owner = services.owners().require(old.owner());
    Outcome.Done done = services.pins().replace(owner, old.id(), cid, spec, null);
    housekeeping();
    return Objects.requireNonNull(done.request());
  }

  private void update(Cid from, Cid to) {
    services.pins().want(bob, Wish.of(to, new PinSpec.Builder().pinUpdate(from).build(), true));
    services.pins().release(bob, from);
    housekeeping();
  }

  private void remove(Owner owner, PinRequest request) {
    Withdrawal withdrawal = Withdrawal.of(request.cid(), request.id());
    services.pins().release(owner, List.of(withdrawal)).getFirst().orThrow();
    housekeeping();
  }

  private void report(Cid cid, String peer, Observation observation) {
    Command.Acknowledge report =
        observation == Observation.PINNED ? fetched(cid, peer) : told(cid, peer, observation);
    services.work().acknowledge(List.of(report)).getFirst().orThrow();
    clock.advance(Duration.ofMillis(1));
    heartbeat(peer, "");
    housekeeping();
  }

  /// Returns the report of an agent, which hashes a replica only if its work item asks for that.
  private Command.Acknowledge fetched(Cid cid, String peer) {
    boolean hashed = services.work().needsCheck(peer, pin(cid));
    Findings findings =
        new Findings(hashed ? Findings.Hashed.YES : Findings.Hashed.NO, true, false);
    return new Command.Acknowledge(
        cid, peer, placement(cid, peer).epoch(), Observation.PINNED, "", 1, null, findings);
  }

  /// Lets the peers hash the replicas that a release waits for.
  private void hashReplicas() {
    pass(Duration.ofSeconds(5));
    PEERS.forEach(peer -> passChecks(services.work(), peer));
    pass(Duration.ofSeconds(5));
  }

  private void reportOneCopy(Cid cid, int index) {
    report(cid, peersOf(cid).get(index), Observation.PINNED);
  }

  /// Returns the peers that should hold a pin.
  private List<String> peersOf(Cid cid) {
    return pin(cid).placements().keySet().stream()
        .filter(peer -> placement(cid, peer).status().intent() == PinIntent.HELD)
        .toList();
  }

  private long copies(Cid cid) {
    return pin(cid).placements().values().stream()
        .filter(placement -> placement.status() == PlacementStatus.PINNED)
        .count();
  }

  private List<RequestId> listed(int owner) {
    return store.requests(RequestQuery.of(owner), 100, null).requests().stream()
        .map(PinRequest::id)
        .toList();
  }

  private void assertReleased(Cid... cids) {
    for (Cid cid : cids) {
      assertTrue(pin(cid).isReleased(), cid::toString);
    }
    assertEquals(List.of(), listed(RequestId.RETENTION_OWNER));
  }

  @Test
  void theOldRequestIsGoneAtOnceAndItsRootStaysUntilTheNewOneIsPinned() {
    PinRequest old = pinned(alice, A, ONE);
    PinRequest next = replace(old, B, ONE);
    assertNull(store.request(old.id()));
    assertEquals(List.of(next.id()), listed(alice.number()));
    assertEquals(1, store.count(RequestQuery.of(alice.number()), 100).count());
    RequestQuery everybody = RequestQuery.of(RequestSearch.EVERYBODY).withCids(List.of(A));
    assertEquals(List.of(), services.search().list(everybody, 10, null).requests());
    assertEquals(peersOf(A), peersOf(B));

    report(B, peersOf(B).getFirst(), Observation.PINNING);
    pass(Duration.ofDays(1));
    assertEquals(1, copies(A));
    reportOneCopy(B, 0);
    assertReleased(A);
  }

  @Test
  void aRootThatNoPeerHasConfirmedYetIsRetained() {
    Outcome.Done old = services.pins().want(alice, Wish.of(A, ONE, false));
    replace(Objects.requireNonNull(old.request()), B, ONE);
    assertFalse(pin(A).isReleased());
  }

  @Test
  void aRetentionSurvivesARestart() {
    replace(pinned(alice, A, ONE), B, ONE);
    restart();
    housekeeping();
    assertEquals(1, copies(A));
    reportOneCopy(B, 0);
    assertReleased(A);
  }

  @Test
  void aReportToAnotherServerReleasesTheRoot() {
    replace(pinned(alice, A, ONE), B, ONE);
    String peer = peersOf(B).getFirst();
    done(fetched(B, peer));
    pass(Duration.ofSeconds(5));
    assertReleased(A);
  }

  @Test
  void allCopiesStayUntilTheNewPinHasItsMinimum() {
    replace(pinned(alice, A, Samples.some(3, 3)), B, Samples.some(2, 3));
    reportOneCopy(B, 0);
    assertEquals(3, copies(A));
    reportOneCopy(B, 1);
    assertReleased(A);
  }

  @Test
  void aPinOnAllPeersWaitsForEveryLiveHolder() {
    replace(pinned(alice, A, Samples.EVERYWHERE), B, Samples.EVERYWHERE);
    heartbeat("r", "connection refused");
    report(B, "p", Observation.PINNED);
    assertEquals(3, copies(A));
    report(B, "q", Observation.PINNED);
    assertReleased(A);
  }

  @Test
  void aCopyOnADeadDaemonDoesNotCount() {
    PinRequest old = pinned(alice, A, ONE);
    pinned(bob, B, ONE);
    heartbeat(peersOf(B).getFirst(), "connection refused");
    replace(old, B, ONE);
    assertEquals(1, copies(A));

    hashReplicas();
    assertReleased(A);
  }

  @Test
  void aFailedSuccessorKeepsTheRootUntilItIsRemoved() {
    PinRequest next = replace(pinned(alice, A, Samples.EVERYWHERE), B, Samples.EVERYWHERE);
    for (int attempt = 0; attempt < 3; attempt++) {
      PEERS.forEach(peer -> report(B, peer, Observation.FAILED));
    }
    pass(Duration.ofDays(1));
    assertEquals(PinStatus.FAILED, pin(B).status());
    assertEquals(3, copies(A));
    remove(alice, next);
    assertReleased(A, B);
  }

  @Test
  void onlyTheExpiryOfTheSuccessorReleasesTheRoot() {
    PinRequest old = pinned(alice, A, ONE.toBuilder().expireAt(START.plusSeconds(60)).build());
    replace(old, B, ONE.toBuilder().expireAt(START.plusSeconds(600)).build());
    pass(Duration.ofSeconds(100));
    assertEquals(1, copies(A));
    pass(Duration.ofSeconds(500));
    assertReleased(A, B);
  }

  @Test
  void aChainKeepsTheLastPinnedVersion() {
    PinRequest second = replace(pinned(alice, A, ONE), B, ONE);
    replace(replace(second, C, ONE), D, ONE);
    assertEquals(1, copies(A));
    assertTrue(pin(B).isReleased() && pin(C).isReleased());
    assertEquals(1, listed(RequestId.RETENTION_OWNER).size());
    reportOneCopy(D, 0);
    assertReleased(A);
  }

  @Test
  void aChainKeepsAVersionUntilALaterOneHasAsManyCopies() {
    PinRequest second = replace(pinned(alice, A, TWO), B, TWO);
    reportOneCopy(B, 0);
    PinRequest third = replace(second, C, TWO);
    assertEquals(List.of(2L, 1L), List.of(copies(A), copies(B)));
    reportOneCopy(C, 0);
    replace(third, D, TWO);
    assertEquals(List.of(2L, 0L, 1L), List.of(copies(A), copies(B), copies(C)));
    reportOneCopy(D, 0);
    reportOneCopy(D, 1);
    assertReleased(A, B, C);
  }

  @Test
  void replacingAWaitingSuccessorWithTheSameCidKeepsTheRoot() {
    replace(replace(pinned(alice, A, ONE), B, ONE), B, ONE);
    assertEquals(1, copies(A));
    assertEquals(1, pin(B).requests().size());
    reportOneCopy(B, 0);
    assertReleased(A);
  }

  @Test
  void replacingBackToTheOldCidNeverUnpinsIt() {
    PinRequest back = replace(replace(pinned(alice, A, ONE), B, ONE), A, ONE);
    assertEquals(PinStatus.PINNED, back.status());
    assertEquals(1, copies(A));
    assertReleased(B);
  }

  @Test
  void replace_successorWasHashedEarlier_retainsTheRootUntilANewHash() {
    pinned(bob, B, ONE);
    String holder = peersOf(B).getFirst();
    done(new Command.Verify(B, holder, true));
    PinRequest next = replace(pinned(alice, A, ONE), B, ONE);
    pass(Duration.ofSeconds(5));
    assertEquals(1, copies(A));
    assertEquals(
        new PinChecks.Pending(false, Map.of(B, next.spec().mode()), Set.of()),
        services.work().takeChecks(holder));

    services.work().verify(List.of(new Command.Verify(B, holder, true)));
    pass(Duration.ofSeconds(5));
    assertReleased(A);
  }

  @Test
  void replace_newContent_isHashedWithItsFetchAndNotAgain() {
    replace(pinned(alice, A, ONE), B, ONE);
    reportOneCopy(B, 0);
    assertReleased(A);
    assertNull(services.work().takeChecks(peersOf(B).getFirst()));
  }

  @Test
  void aCidThatIsPinnedWithTooFewCopiesNeedsARetention() {
    pinned(bob, B, ONE);
    replace(pinned(alice, A, TWO), B, TWO);
    assertEquals(2, copies(A));
    peersOf(B).forEach(peer -> report(B, peer, Observation.PINNED));
    hashReplicas();
    assertReleased(A);
  }

  @Test
  void otherOwnersNeitherEndNorProlongARetention() {
    PinRequest next = replace(pinned(alice, A, ONE), B, ONE);
    clock.advance(Duration.ofSeconds(1));
    PinRequest other = pinned(bob, A, ONE.toBuilder().name("Bob's").build());
    assertEquals("Bob's", pin(A).spec().name());
    remove(bob, other);
    assertEquals(1, copies(A));

    services.pins().want(bob, Wish.of(B, ONE, false));
    remove(alice, next);
    assertReleased(A);
    assertFalse(pin(B).isReleased());
  }

  @Test
  void aRetentionFollowsAHandOverAndEndsWithTheOwner() {
    PinRequest next = replace(pinned(alice, A, ONE), B, ONE);
    services.departures().handOver("alice", "bob");
    pass(Duration.ofMinutes(1));
    replace(request(next.id().of(bob.number())), C, ONE);
    assertEquals(1, copies(A));
    services.departures().remove("bob", true);
    housekeeping();
    assertReleased(A, B, C);
  }

  @Test
  void unpinningTheSourceOfAnUpdateWaitsForTheUpdate() {
    services.pins().want(bob, Wish.of(A, ONE, true));
    reportOneCopy(A, 0);
    update(A, B);
    update(B, C);
    assertEquals(1, copies(A));
    assertTrue(pin(B).isReleased());
    reportOneCopy(C, 0);
    assertReleased(A);
  }

  @Test
  void oneRequestRetainsALimitedNumberOfRoots() {
    for (int i = 0; i < 17; i++) {
      services.pins().want(bob, Wish.of(Samples.v0(i), ONE, true));
      update(Samples.v0(i), B);
    }
    assertEquals(16, listed(RequestId.RETENTION_OWNER).size());
  }

  @Test
  void aCrashAfterAnyWriteLosesNothingAndARetryCompletesTheReplacement() {
    for (int writes = 1; writes <= 2; writes++) {
      Cid from = Samples.v0(writes);
      Cid to = Samples.v1(writes);
      PinRequest old = pinned(bob, from, ONE);
      Operation operation = operation(bob.number(), "replace-" + writes, "");
      Services crashing = servicesOn(crashingAfter(writes));
      assertThrows(
          IllegalStateException.class,
          () -> crashing.pins().replace(bob, old.id(), to, ONE, operation));
      restart();
      housekeeping();
      assertEquals(1, copies(from));

      services.pins().replace(bob, old.id(), to, ONE, operation);
      housekeeping();
      assertNull(store.request(old.id()));
      assertEquals(1, copies(from));
      assertEquals(1, pin(from).requests().size());
      reportOneCopy(to, 0);
      assertReleased(from);
    }
  }

  @Test
  void replace_newCid_takesOneCommitIfTheStoreHasTransactions() {
    PinRequest old = pinned(bob, A, ONE);
    int events = store.events(A, 100).size();
    assertEquals(store.hasTransactions() ? 1 : 3, writesToReplace(old, B));
    assertEquals(events + 2, store.events(A, 100).size());
    assertEquals(1, copies(A));
  }

  @Test
  void replace_sameCid_takesOneCommitIfTheStoreHasTransactions() {
    assertEquals(store.hasTransactions() ? 1 : 2, writesToReplace(pinned(bob, A, ONE), A));
    assertEquals(listed(bob.number()), List.of(pin(A).requests().getFirst().id()));
    assertEquals(List.of(), listed(RequestId.RETENTION_OWNER));
    assertEquals(1, copies(A));
  }

  @Test
  void replace_cidThatIsBeingFetched_takesOneCommitIfTheStoreHasTransactions() {
    services.pins().want(alice, Wish.of(B, ONE, false));
    assertEquals(store.hasTransactions() ? 1 : 3, writesToReplace(pinned(bob, A, ONE), B));
    housekeeping();
    assertEquals(1, copies(A));
    reportOneCopy(B, 0);
    assertReleased(A);
  }

  /// Replaces a request of `bob`, and returns the number of writes to the store.
  private int writesToReplace(PinRequest old, Cid cid) {
    AtomicInteger writes = new AtomicInteger();
    services =
        servicesOn(
            proxy(
                (_, method, arguments) -> {
                  writes.addAndGet(method.getName().matches("apply|tryAtomically") ? 1 : 0);
                  return method.invoke(store, arguments);
                }));
    heartbeats();
    writes.set(0);
    services.pins().replace(bob, old.id(), cid, ONE, null);
    assertNull(store.request(old.id()));
    return writes.get();
  }

  @Test
  void tryAtomically_lastCommandRejected_changesNothing() {
    PinRequest request = pinned(bob, A, ONE);
    Pin before = pin(A);
    Submission release =
        Submission.of(
            new Command.Release(
                A, bob.number(), request.id(), services.peers().allocator(), null, null));
    assertEquals(List.of(), store.tryAtomically(List.of(release, release)));
    assertEquals(before, pin(A));
    assertEquals(1, store.requestCounts(bob.number()).get(PinStatus.PINNED));
  }

  /// Returns a store without transactions that fails every write after the first `writes`.
  private PinStore crashingAfter(int writes) {
    AtomicInteger left = new AtomicInteger(writes);
    InvocationHandler handler =
        (_, method, arguments) -> {
          if (method.getName().equals("apply") && left.getAndDecrement() <= 0) {
            throw new IllegalStateException("crash");
          }
          return method.getName().equals("hasTransactions")
              ? false
              : method.invoke(store, arguments);
        };
    return proxy(handler);
  }

  private static PinStore proxy(InvocationHandler handler) {
    return (PinStore)
        Proxy.newProxyInstance(
            PinStore.class.getClassLoader(), new Class<?>[] {PinStore.class}, handler);
  }
}
