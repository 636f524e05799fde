package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Standing;
import dev.pinfold.pins.classes.ClassAlerts;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.TrackedName.Settings;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.state.StateJson;
import dev.pinfold.pins.tracking.NameScheduler;
import dev.pinfold.pins.tracking.TrackedNames;
import dev.pinfold.pins.tracking.TrackingLimits;
import dev.pinfold.pins.usage.UsageChange;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests storage classes through the services, and judges by what the peers were told to store. A
/// peer's id is its initial region followed by a digit.
abstract class ClassesContract extends ContractSection {

  private static final long SIZE = 1_000;
  private static final Cid A = Samples.v1(1);
  private static final Cid B = Samples.v1(2);

  private final MemoryRegistry registry = new MemoryRegistry();
  private final Map<String, String> regions = new TreeMap<>();
  private final Map<String, StorageClass> classes =
      new HashMap<>(Map.of("eu", in("eu", 2), "us", in("us", 1), "ap", in("ap", 2)));
  private final Map<Cid, Set<String>> disks = new HashMap<>();
  private final Set<String> everFetched = new TreeSet<>();
  private final Set<String> paused = new HashSet<>();
  private Services services;
  private Housekeeping housekeeping;
  private Owner alice;
  private Owner bob;

  ClassesContract(PinStoreContract contract) {
    super(contract);
  }

  private static StorageClass in(String region, int factor) {
    return new StorageClass(Map.of("region", region), factor, factor, null);
  }

  @BeforeEach
  void createFleet() {
    List.of("eu1", "eu2", "us1").forEach(peer -> regions.put(peer, peer.substring(0, 2)));
    startServer();
    alice = services.owners().create("alice", Quota.UNLIMITED);
    bob = services.owners().create("bob", Quota.UNLIMITED);
    services.classes().set(alice.number(), "eu", List.of("us", "ap"));
    services.classes().set(bob.number(), "us", null);
  }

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
    services.health().disable();
    services.peers().defineClasses(classes);
    housekeeping = services.housekeeping();
    heartbeats();
  }

  private void heartbeats() {
    regions.forEach((id, region) ->
        confirm(
            services.work(),
            new Peer(
                id,
                id,
                id,
                List.of(),
                "",
                1_000 * SIZE,
                0,
                Map.of("region", region),
                "1",
                START,
                START)));
  }

  /// Runs the server and the peers for two minutes.
  private void run() {
    for (int round = 0; round < 8; round++) {
      for (int beat = 0; beat < 3; beat++) {
        clock.advance(Duration.ofSeconds(5));
        heartbeats();
      }
      for (int steps = 0; housekeeping.round(); steps++) {
        assertTrue(steps < 1_000, "the background work does not end");
      }
      regions.keySet().forEach(peer -> passChecks(services.work(), peer));
      store.pins(List.of(A, B)).stream().filter(Objects::nonNull).forEach(this::work);
    }
  }

  private void work(Pin pin) {
    pin.placements()
        .forEach((peer, placement) -> {
          if (placement.due() == null || paused.contains(peer)) {
            return;
          }
          boolean fetch = placement.status().intent() == PinIntent.HELD;
          if (fetch && services.work().outside().isOutside(peer, pin)) {
            if (!holders(pin.cid()).contains(peer)) {
              decline(pin, peer, placement.epoch());
              return;
            }
          } else if (fetch) {
            holders(pin.cid()).add(peer);
            everFetched.add(peer);
          } else {
            holders(pin.cid()).remove(peer);
            assertTrue(
                pin.isReleased() || !holders(pin.cid()).isEmpty(), "the last copy was removed");
          }
          Command.Observation result =
              fetch ? Command.Observation.PINNED : Command.Observation.UNPINNED;
          services
              .work()
              .acknowledge(
                  List.of(
                      new Command.Acknowledge(
                          pin.cid(), peer, placement.epoch(), result, "", fetch ? SIZE : 0)));
        });
  }

  private void decline(Pin pin, String peer, long epoch) {
    String error = "the peer is outside the pin's storage class and lacks it";
    services
        .work()
        .acknowledge(
            List.of(
                new Command.Acknowledge(
                    pin.cid(), peer, epoch, Command.Observation.FAILED, error, 0)));
  }

  private Set<String> holders(Cid cid) {
    return disks.computeIfAbsent(cid, _ -> new TreeSet<>());
  }

  private void assertHolders(Cid cid, String... peers) {
    assertEquals(Set.of(peers), holders(cid));
  }

  private PinRequest want(Owner owner, Cid cid, PinSpec spec) {
    return Objects.requireNonNull(services.pins().want(owner, Wish.of(cid, spec, true)).request());
  }

  private static PinSpec named(String name) {
    return PlacementNotes.naming(PinSpec.DEFAULT, name);
  }

  private long bytes(Owner owner, String name) {
    store.usage().settle(() -> false);
    return store
        .usage()
        .of(Objects.requireNonNull(services.classes().of(owner.number()).accounts().get(name)))
        .bytes();
  }

  @Test
  void status_cidStoredOnlyInAnotherClass_isCountedAsPinnedOnlyWithItsOwnReplicas() {
    RequestId other = want(bob, A, PinSpec.DEFAULT).id();
    run();
    paused.add("eu2");
    RequestId id = want(alice, A, PinSpec.DEFAULT).id();
    run();
    assertHolders(A, "eu1", "us1");
    assertEquals(PinStatus.PINNING, request(id).status());
    assertEquals(0, store.requestCounts(alice.number()).get(PinStatus.PINNED));
    assertEquals(PinStatus.PINNED, request(other).status());

    paused.clear();
    run();
    assertEquals(1, store.requestCounts(alice.number()).get(PinStatus.PINNED));
  }

  @Test
  void view_directRequestBesideARecursiveOneOfAnotherClass_omitsTheSizeOfTheDag() {
    Cid dag = Samples.v0(9);
    want(bob, dag, PinSpec.DEFAULT);
    work(pin(dag));
    RequestId id = want(alice, dag, new PinSpec.Builder().mode(PinMode.DIRECT).build()).id();

    assertEquals(SIZE, pin(dag).size());
    assertEquals(0, Objects.requireNonNull(services.peers().topology().view(pin(dag), id)).size());
  }

  @Test
  void want_sharedCid_storesAndReleasesEachClassSeparately() {
    want(bob, A, new PinSpec.Builder().userAllocations(List.of("eu1")).build());
    run();
    assertHolders(A, "us1");
    RequestId id = want(alice, A, PinSpec.DEFAULT).id();
    Pin view = Objects.requireNonNull(services.peers().topology().view(pin(A), id));
    assertEquals(Set.of("eu1", "eu2"), view.placements().keySet());
    assertEquals(PinStatus.QUEUED, view.status());
    run();
    assertHolders(A, "eu1", "eu2", "us1");
    assertEquals(PinHealth.HEALTHY, services.health().of(pin(A)));
    assertEquals(SIZE, bytes(alice, "eu"));

    services.pins().release(bob, A);
    run();
    assertHolders(A, "eu1", "eu2");
    assertEquals(0, bytes(bob, "us"));
  }

  @Test
  void want_classWithoutPeers_waitsAndDelaysNoOtherOwner() {
    PinSpec spec = want(alice, A, named("ap")).spec();
    want(bob, A, PinSpec.DEFAULT);
    run();
    assertEquals(PinStatus.PINNED, pin(A).status());
    assertTrue(services.peers().topology().waitReason(pin(A), spec).contains("ap: 0 of 2"));
    assertEquals("", services.peers().topology().waitReason(pin(A), named("eu")));
    assertEquals(PinHealth.UNDER_REPLICATED, services.health().of(pin(A)));

    regions.putAll(Map.of("ap1", "ap", "ap2", "ap"));
    run();
    assertEquals(Set.of("ap1", "ap2", "us1"), everFetched);
  }

  @Test
  void want_unknownForbiddenOrForgedClass_isNotStored() {
    assertTrue(
        assertThrows(ProblemException.class, () -> want(bob, A, named("mars")))
            .problem()
            .message()
            .endsWith("ap, eu, us"));
    assertEquals(
        "class_not_allowed",
        assertThrows(ProblemException.class, () -> want(bob, A, named("eu"))).problem().code());
    RequestId other = want(alice, A, PinSpec.DEFAULT).id();
    List<String> notes =
        List.of("@class inherited 1 -1 eu", "@request " + other + " named 1 -2 us", "@leaving eu1");
    assertEquals(
        want(bob, B, PinSpec.DEFAULT).spec(),
        want(bob, A, new PinSpec.Builder().userAllocations(notes).build()).spec());
  }

  @Test
  void set_requestOnAServerWithTheOldClass_movesItToo() {
    want(bob, A, PinSpec.DEFAULT);
    run();
    Services stale = services;
    assertEquals("us", stale.classes().of(bob.number()).storageClass());
    startServer();
    services.classes().set(bob.number(), "eu", null);
    for (int i = 0; i < 10; i++) {
      housekeeping.round();
    }
    assertEquals(PinHealth.UNDER_REPLICATED, services.health().of(pin(A)));
    stale.pins().want(bob, Wish.of(B, PinSpec.DEFAULT, true));
    assertEquals(List.of("us1"), pin(B).allocations());

    startServer();
    run();
    assertHolders(A, "eu1", "eu2");
    assertHolders(B, "eu1", "eu2");
    assertFalse(services.classes().isChanging(bob.number()));
  }

  @Test
  void set_queuedPin_isNotFetchedInTheOldClass() {
    want(bob, A, Samples.EVERYWHERE);
    services.classes().set(bob.number(), "eu", null);
    run();
    assertEquals(Set.of("eu1", "eu2"), everFetched);
    assertEquals(everFetched, pin(A).placements().keySet());
  }

  @Test
  void work_outsideTheClass_goesOnlyToAnAgentThatPinsOffline() throws InterruptedException {
    want(alice, A, PinSpec.DEFAULT);
    paused.addAll(regions.keySet());
    services.classes().set(alice.number(), "us", null);
    run();
    services.work().outside().announce("eu2", true);

    assertEquals(List.of(), services.work().work("eu1", 10, Duration.ZERO));
    assertNull(Objects.requireNonNull(pin(A).placements().get("eu1")).due());
    assertEquals(List.of(pin(A)), services.work().work("eu2", 10, Duration.ZERO));
    assertTrue(services.work().outside().isOutside("eu2", pin(A)));
    paused.clear();
    run();
    assertEquals(Set.of("us1"), pin(A).placements().keySet());
  }

  @Test
  void set_retainedRoot_followsTheOwnerUnlikeANamedClass() {
    RequestId old = want(alice, A, PinSpec.DEFAULT).id();
    run();
    services.pins().replace(alice, old, B, named("ap"), null);
    services.classes().set(alice.number(), "us", null);
    run();
    assertHolders(A, "us1");
    assertHolders(B);
    assertEquals(SIZE, bytes(alice, "us"));
  }

  @Test
  void replace_successorStoredOnlyInAnotherClass_keepsItsSources() {
    RequestId first = want(bob, A, PinSpec.DEFAULT).id();
    want(alice, B, PinSpec.DEFAULT);
    run();
    paused.add("us1");
    PinRequest second =
        Objects.requireNonNull(
            services.pins().replace(bob, first, B, PinSpec.DEFAULT, null).request());
    run();
    assertFalse(
        Assessment.of(pin(B), services.peers().confirmations(), clock.instant())
            .hasMinimum(Standing.SAFE));
    services.pins().replace(bob, second.id(), Samples.v1(3), PinSpec.DEFAULT, null);
    run();
    assertFalse(pin(A).isReleased());

    paused.clear();
    run();
    assertTrue(
        Assessment.of(pin(B), services.peers().confirmations(), clock.instant())
            .hasMinimum(Standing.SAFE));
  }

  @Test
  void verify_copyMadeAfterTheRestorePoint_isReleasedUnlikeAForeignPin() {
    want(alice, A, PinSpec.DEFAULT);
    run();
    holders(A).add("us1");
    List<Command.Verify> found =
        List.of(new Command.Verify(A, "us1", true), new Command.Verify(B, "us1", true));
    services.work().verify(found);
    assertEquals(Set.of("eu1", "eu2"), pin(A).placements().keySet());

    RestoreMark.set(registry, clock.instant());
    startServer();
    services.work().verify(found);
    services.work().restoreMark().releaseUnpins();
    run();
    assertHolders(A, "eu1", "eu2");
    assertNull(store.pin(B));
  }

  @Test
  void start_afterARollback_movesItsPinsToTheOwnersClass() {
    run();
    store.apply(keyed(bob.number(), A, Samples.some(1, 1), Samples.firstOf("eu1"))).orThrow();
    work(pin(A));
    RecordKind.PEERS.update(
        registry,
        "eu1",
        json ->
            StateJson.write(
                StateJson.read(Objects.requireNonNull(json), ObjectNode.class).without("disk")));
    startServer();
    run();
    assertHolders(A, "us1");
    assertEquals(SIZE, bytes(bob, "us"));
  }

  @Test
  void handOver_inheritedClass_becomesTheHeirs() {
    want(alice, A, PinSpec.DEFAULT);
    run();
    services.departures().handOver("alice", "bob");
    run();
    assertHolders(A, "us1");
    assertEquals(List.of(0L, SIZE), List.of(bytes(alice, "eu"), bytes(bob, "us")));
  }

  @Test
  void heartbeat_otherTags_copiesBeforeItReleases() {
    want(bob, A, PinSpec.DEFAULT);
    run();
    regions.putAll(Map.of("us1", "eu", "eu1", "us"));
    paused.add("eu1");
    run();
    assertHolders(A, "us1");
    assertEquals(PinHealth.MISPLACED, services.health().of(pin(A)));
    paused.clear();
    run();
    assertHolders(A, "eu1");
  }

  @Test
  void work_removedPeer_withholdsFetchesUntilItRejoinsTheClass() throws InterruptedException {
    want(bob, A, PinSpec.DEFAULT);
    Peer removed = Objects.requireNonNull(services.peers().remove("us1"));
    assertEquals(List.of(), services.work().work("us1", 10, Duration.ZERO));
    assertEquals(List.of(), services.work().work("us1", 10, 10, Duration.ZERO));

    services.work().heartbeat(removed, "next session");
    assertEquals(
        List.of(A),
        services.work().work("us1", 10, 10, Duration.ZERO).stream().map(Pin::cid).toList());
  }

  @Test
  void start_classRemovedAndRedefined_keepsAndThenMovesItsReplicas() {
    want(alice, A, Samples.some(1, 2));
    run();
    classes.clear();
    startServer();
    want(alice, B, PinSpec.DEFAULT);
    run();
    assertHolders(A, "eu1", "eu2");
    assertHolders(B);
    assertEquals(ClassAlerts.UNDEFINED, services.classAlerts().list().getFirst().name());

    classes.put("eu", in("us", 1));
    startServer();
    run();
    assertHolders(A, "us1");
    assertHolders(B, "us1");
  }

  @Test
  void restore_holderOutsideTheClass_staysUntilTheCopyExists() {
    holders(A).add("eu1");
    services
        .pins()
        .restore(
            bob, List.of(new PinService.Imported(A, Samples.some(1, 1), START, List.of("eu1"))))
        .getFirst()
        .orThrow();
    run();
    assertHolders(A, "us1");
    assertEquals(Set.of("us1"), everFetched);
  }

  @Test
  void closeDays_afterAClassChange_splitsTheOwnersByteSeconds() {
    UsageLedger ledger = new UsageLedger(services);
    ledger.closeDays(() -> false);
    LocalDate day = UsageChange.dayOf(clock.instant());
    want(alice, A, PinSpec.DEFAULT);
    run();
    services.classes().set(alice.number(), "us", null);
    run();
    clock.advance(Duration.ofDays(1));
    ledger.closeDays(() -> false);
    assertTrue(ledger.progress().firstOpen().isAfter(day));

    UsageLedger.Breakdown usage = ledger.breakdown(alice.number(), day, day, ledger.progress());
    long inEurope = 120 * SIZE;
    assertEquals(
        List.of(inEurope, usage.total().getFirst().byteSeconds().longValueExact() - inEurope),
        usage.classes().values().stream()
            .flatMap(List::stream)
            .map(each -> each.byteSeconds().longValueExact())
            .toList());
  }

  @Test
  void actorLimitedToOneClass_trackedVersionInAnother_cannotRemoveIt() {
    String key = "k51qzi5uqu5dj3ic5m6jf0wfnnzib261fx8h6559ja5r07ipn81e3sbiijui6f";
    Duration interval = Duration.ofSeconds(1);
    TrackingLimits limits = new TrackingLimits(10, 10, interval, 2, Duration.ofMinutes(1));
    FakeNames network = new FakeNames();
    network.publish(key, 1, "/ipfs/" + A);
    List<Runnable> attempts = new ArrayList<>();
    NameScheduler scheduler =
        new NameScheduler(services, network, limits, () -> false, attempts::add, new Random(1));
    TrackedNames names = new TrackedNames(services, scheduler, limits);
    String id =
        names.track(alice, NamePath.parseName(key), new Settings(interval, 2, named("us"))).id();
    scheduler.tick();
    attempts.forEach(Runnable::run);
    run();
    TrackedName name =
        names.change(names.require(id, alice), _ -> new Settings(interval, 2, named("eu")));

    Actor eu = new Actor("token:3fa1c09b77d2", List.of("eu"));
    for (Runnable write :
        List.<Runnable>of(
            () -> names.untrack(name, true),
            // The caller has read the name before the version was created.
            () -> names.untrack(name.with(Versions.NONE), true),
            () -> names.change(name, _ -> new Settings(interval, 1, named("eu"))))) {
      ProblemException e = assertThrows(ProblemException.class, () -> eu.run(write));
      assertEquals("class_not_allowed", e.problem().code());
    }
    run();
    assertEquals(Set.of("us1"), holders(A));
  }

  @Test
  void actorLimitedToOneClass_writesOutsideIt_areRejectedAndChangeNothing() {
    Actor us = new Actor("token:3fa1c09b77d2", List.of("us"));
    PinRequest inEurope = want(alice, A, PinSpec.DEFAULT);
    run();
    long version = pin(A).version();

    List<Runnable> writes =
        List.of(
            () -> want(alice, B, PinSpec.DEFAULT),
            () -> want(alice, B, named("eu")),
            () -> want(alice, A, named("us")),
            () -> services.pins().release(alice, A),
            () -> services.pins().replace(alice, inEurope.id(), B, named("us"), null),
            () -> services.pins().checkClass(alice, ""),
            () -> services.presetRequests().check(alice.number(), PinSpec.DEFAULT));
    for (Runnable write : writes) {
      ProblemException e = assertThrows(ProblemException.class, () -> us.run(write));
      assertEquals("class_not_allowed", e.problem().code());
    }
    assertEquals(version, pin(A).version());
    assertNull(store.pin(B));

    PinRequest own = us.call(() -> want(alice, B, named("us")));
    run();
    assertEquals(Set.of("us1"), holders(B));
    us.run(() -> services.pins().replace(alice, own.id(), A, PinSpec.DEFAULT, null));
    run();
    assertEquals(Set.of("eu1", "eu2", "us1"), holders(A));
    assertEquals(Set.of(), holders(B));
  }
}
