package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.access.GatewayHost;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.service.ContentFilter;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.tracking.NameScheduler;
import dev.pinfold.pins.tracking.TrackedNames;
import dev.pinfold.pins.tracking.TrackingLimits;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests tracked names on the store. The host's own record of its content is the judge: after each
/// second, it must have every version that a name lists as complete.
abstract class TrackingContract extends ContractSection {

  private static final String KEY =
      "k51qzi5uqu5dj3ic5m6jf0wfnnzib261fx8h6559ja5r07ipn81e3sbiijui6f";
  private static final String OTHER_KEY =
      "k51qzi5uqu5dlg2qb9rkrmk2jos68esn9cctb2mk99552llqeuyz62sdbq0yk6";
  private static final Cid A = Samples.v1(1);
  private static final Cid B = Samples.v1(2);
  private static final Cid C = Samples.v1(3);
  private static final Cid D = Samples.v1(4);
  private static final TrackingLimits LIMITS =
      new TrackingLimits(10, 10, Duration.ofSeconds(1), 2, Duration.ofMinutes(1));

  private final MemoryRegistry registry = new MemoryRegistry();
  private final FakeNames network = new FakeNames();
  private final Set<String> denied = new HashSet<>();
  private final Queue<Runnable> attempts = new ArrayDeque<>();
  private final List<NameScheduler> schedulers = new ArrayList<>();
  private FakeHosts fleet;
  private TrackedNames names;
  private long sequence;

  /// Runs once, when [#writesLeft] writes of the attempts have begun or ended.
  private Runnable interruption = () -> {};

  private int writesLeft = -1;
  private boolean inAttempt;

  private static final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  TrackingContract(PinStoreContract contract) {
    super(contract);
  }

  @BeforeEach
  void startFleet() {
    PinStore watchedStore =
        new ForwardingPinStore() {
          @Override
          protected PinStore delegate() {
            return store;
          }

          @Override
          public List<Outcome> apply(List<Submission> batch) {
            countWrite();
            List<Outcome> outcomes = store.apply(batch);
            countWrite();
            return outcomes;
          }

          @Override
          public void close() {}
        };
    Registry watchedRegistry =
        (Registry)
            Proxy.newProxyInstance(
                Registry.class.getClassLoader(),
                new Class<?>[] {Registry.class},
                (_, method, arguments) -> {
                  Object result = method.invoke(registry, arguments);
                  if (method.getName().equals("update")) {
                    countWrite();
                  }
                  return result;
                });
    fleet = new FakeHosts(watchedStore, watchedRegistry, clock, RepairLimits.DEFAULT);
    fleet.join("r1", "p");
    names = addScheduler(fleet.services, false);
  }

  @AfterEach
  void stopFleet() {
    fleet.close();
  }

  private void countWrite() {
    if (inAttempt && writesLeft-- == 0) {
      interruption.run();
    }
  }

  private TrackedNames addScheduler(Services services, boolean shared) {
    services
        .pins()
        .filter(
            new ContentFilter() {
              @Override
              public @Nullable Problem rejection(Cid cid) {
                return rejection(cid.toString());
              }

              @Override
              public @Nullable Problem rejection(String path) {
                return denied.contains(path)
                    ? Problem.of(Problem.Kind.INVALID, ErrorCodes.CID_DENIED, "denied")
                    : null;
              }
            });
    NameScheduler scheduler =
        new NameScheduler(services, network, LIMITS, () -> shared, attempts::add, new Random(1));
    schedulers.add(scheduler);
    return new TrackedNames(services, scheduler, LIMITS);
  }

  private void restart() {
    attempts.clear();
    schedulers.clear();
    fleet.failOver();
    names = addScheduler(fleet.services, false);
  }

  private Owner owner() {
    return fleet.services.owners().require(fleet.owner.name());
  }

  private TrackedName track(String name, int keep) {
    return names.track(
        owner(),
        NamePath.parseName(name),
        new TrackedName.Settings(Duration.ofSeconds(1), keep, PinSpec.DEFAULT));
  }

  private void publish(Cid cid) {
    network.publish(KEY, ++sequence, "/ipfs/" + cid);
  }

  private TrackedName trackComplete(int keep, Cid... versions) {
    TrackedName name = track(KEY, keep);
    for (Cid cid : versions) {
      publish(cid);
      until(() -> complete(name).indexOf(cid) == 0);
    }
    return name;
  }

  private TrackedNames.View view(TrackedName name) {
    return names.view(names.require(name.id(), null));
  }

  private List<Cid> complete(TrackedName name) {
    return view(name).name().versions().complete().stream().map(Version::cid).toList();
  }

  private String error(TrackedName name) {
    NameError error = view(name).error();
    return error == null ? "" : error.code();
  }

  private List<PinRequest> requests(Owner owner) {
    return store.requests(RequestQuery.of(owner.number()), 100, null).requests();
  }

  private Set<Cid> content() {
    return fleet.host("p").content;
  }

  private void tick() {
    schedulers.forEach(NameScheduler::tick);
    inAttempt = true;
    try {
      while (!attempts.isEmpty()) {
        attempts.remove().run();
      }
    } catch (CrashException _) {
      inAttempt = false;
      restart();
    }
    inAttempt = false;
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      fleet.run(1);
      checkComplete();
      tick();
      checkComplete();
    }
  }

  private void checkComplete() {
    for (TrackedName name : names.page(null, "", 10)) {
      assertTrue(content().containsAll(complete(name)), name::toString);
    }
  }

  private void until(BooleanSupplier condition) {
    fleet.until(
        () -> {
          checkComplete();
          tick();
          return condition.getAsBoolean();
        });
  }

  /// Waits until the host has exactly this content, and each CID has one request.
  private void awaitOnly(Cid... cids) {
    List<Cid> expected = Stream.of(cids).sorted().toList();
    until(
        () ->
            content().equals(Set.of(cids))
                && requests(owner()).stream()
                    .map(PinRequest::cid)
                    .sorted()
                    .toList()
                    .equals(expected));
  }

  private void publishUnfinished(TrackedName name, Cid cid) {
    stallFetches(true);
    publish(cid);
    until(
        () -> {
          Version pending = view(name).name().versions().pending();
          return pending != null && pending.cid().equals(cid);
        });
  }

  private void deleteByHand(Cid cid) {
    PinRequest request =
        requests(owner()).stream().filter(each -> each.cid().equals(cid)).findAny().orElseThrow();
    fleet.services.pins().release(owner(), List.of(Withdrawal.of(cid, request.id())));
  }

  /// Lets the host pin nothing for a while, although it still unpins.
  private void stallFetches(boolean stalled) {
    fleet.host("p").fetching = !stalled;
  }

  /// Returns the root of a site that has the pin name of the tracked versions.
  private @Nullable Cid site(TrackedName name) {
    GatewaySettings settings = new GatewaySettings("a.test", name.path().toString(), false, 0, 0);
    return GatewayHost.of(fleet.services, owner().number(), settings).site();
  }

  /// Publishes a version, and checks after each second that the site is the current version.
  private void publishSite(TrackedName name, Cid cid) {
    publish(cid);
    until(
        () -> {
          Cid current = complete(name).stream().findFirst().orElse(null);
          assertEquals(current, site(name));
          return Objects.equals(cid, current);
        });
  }

  @Test
  void site_ofATrackedName_isAlwaysItsCurrentVersion() {
    TrackedName name = track(KEY, 2);
    List.of(A, B, A, B, C).forEach(cid -> publishSite(name, cid));

    publishUnfinished(name, D);
    assertEquals(C, site(name));
    stallFetches(false);
    publishSite(name, D);
    names.change(name, old -> new TrackedName.Settings(old.interval(), 1, old.spec()));
    awaitOnly(D);
    publishUnfinished(name, A);
    assertEquals(D, site(name));
  }

  @Test
  void site_nameReturnsToAKeptVersion_overtakesAnUploadAndOutlastsTheTracking() {
    TrackedName name = trackComplete(3, A, B);
    PinSpec named = PinSpec.DEFAULT.toBuilder().name(name.path().toString()).build();
    run(1);
    fleet.services.pins().want(owner(), Wish.of(C, named, true));
    until(() -> Objects.equals(C, site(name)));
    publishUnfinished(name, D);
    assertEquals(C, site(name));

    publish(A);
    awaitOnly(A, B, C);
    assertEquals(A, site(name));
    names.untrack(name, false);
    until(() -> names.page(null, "", 10).isEmpty());
    assertEquals(A, site(name));
  }

  @Test
  void change_withTwoKeptVersions_unpinsOnlyTheOldest() {
    TrackedName name = trackComplete(2, A, B, C);
    awaitOnly(B, C);
    assertEquals(List.of(C, B), complete(name));

    Actor limited = new Actor("token:3fa1c09b77d2", List.of("eu"));
    assertThrows(ProblemException.class, () -> limited.run(() -> names.untrack(name, true)));
    names.change(name, old -> new TrackedName.Settings(old.interval(), 1, old.spec()));
    awaitOnly(C);
    assertEquals(
        "tracked-name:" + name.id(), EventDetails.of(store.events(C, 100).getLast()).actor());
  }

  @Test
  void change_toVersionsThatNeverComplete_keepsAndServesTheCompleteOnes() {
    TrackedName name = trackComplete(2, A, B);
    publishUnfinished(name, C);
    publishUnfinished(name, D);
    run(12);
    assertEquals(List.of(B, A), complete(name));
    assertTrue(GatewayAccess.isKeptBy(store, A, owner().number()));

    stallFetches(false);
    awaitOnly(B, D);
  }

  @Test
  void change_backToAKeptVersion_fetchesNothing() {
    TrackedName name = trackComplete(2, A, B, A);
    assertEquals(List.of(A, B), complete(name));
    publishUnfinished(name, C);
    publish(A);
    awaitOnly(A, B);
    assertEquals(2, fleet.copied);
  }

  @Test
  void pendingRequest_deletedByHand_losesNoCompleteVersion() {
    TrackedName name = trackComplete(1, A);
    publishUnfinished(name, B);
    deleteByHand(B);
    fleet.run(12);
    assertEquals(Set.of(A), content());

    stallFetches(false);
    awaitOnly(B);
  }

  @Test
  void currentRequest_deletedByHand_isHiddenAndRequestedAgain() {
    TrackedName name = trackComplete(1, A);
    deleteByHand(A);
    assertEquals(List.of(), complete(name));
    until(() -> complete(name).equals(List.of(A)));
    awaitOnly(A);
  }

  @Test
  void pendingVersion_deniedAndPurged_leavesTheCompleteOne() {
    TrackedName name = trackComplete(1, A);
    publishUnfinished(name, B);
    denied.add(B.toString());
    assertEquals("cid_denied", error(name));
    fleet.services.pins().evict(Objects.requireNonNull(store.pin(B)));
    fleet.run(12);
    awaitOnly(A);
    assertEquals("cid_denied", error(name));

    denied.clear();
    stallFetches(false);
    names.refresh(name);
    awaitOnly(B);
  }

  @Test
  void change_underQuotasForOneVersion_replacesButAddsNothing() {
    fleet.services.owners().change(owner().name(), new Quota(1, 0), false);
    fleet.services.byteQuotas().set(owner(), FakeHosts.PIN_BYTES);
    TrackedName name = trackComplete(1, A, B, C);
    awaitOnly(C);

    names.change(name, old -> new TrackedName.Settings(old.interval(), 2, old.spec()));
    publish(D);
    until(() -> error(name).equals("quota_exceeded"));
    awaitOnly(C);
  }

  @Test
  void change_toContentAboveTheByteQuota_keepsTheOldVersionUntilARefreshSucceeds() {
    TrackedName name = trackComplete(1, A);
    fleet.services.byteQuotas().set(owner(), FakeHosts.PIN_BYTES - 1);
    publish(B);
    until(() -> error(name).equals("quota_exceeded"));
    run(12);
    assertEquals(List.of(A), complete(name));

    fleet.services.byteQuotas().set(owner(), 0);
    names.refresh(name);
    awaitOnly(B);
  }

  @Test
  void change_ofSharedContent_leavesTheOtherRequests() {
    fleet.services.pins().want(owner(), Wish.of(A, PinSpec.DEFAULT, true));
    network.publish("b.example", 0, "/ipfs/" + B);
    track("b.example", 1);
    TrackedName name = trackComplete(1, A, B, C);
    run(12);
    awaitOnly(A, B, C);

    assertNull(names.untrack(name, true));
    awaitOnly(A, B);
  }

  @Test
  void resolve_staleRecordInAChainAfterARestart_neverGoesBack() {
    network.publish("site.example", 0, "/ipns/" + OTHER_KEY + "/b");
    network.publish(OTHER_KEY, -1, "/ipns/" + KEY + "/a");
    network.publish("/ipfs/" + D + "/a/b/c", 0, B.toString());
    network.publish(KEY, 7, "/ipfs/" + D);
    TrackedName name = track("ipns://Site.Example./c/", 1);
    awaitOnly(B);

    restart();
    network.publish("/ipfs/" + C + "/a/b/c", 0, A.toString());
    network.publish(KEY, 6, "/ipfs/" + C);
    until(() -> error(name).equals("stale_name_record"));
    network.records.remove(KEY);
    until(() -> error(name).equals("name_unresolved"));
    network.publish(OTHER_KEY, Long.MAX_VALUE, "/ipfs/" + C + "/a");
    until(() -> error(name).equals("stale_name_record"));
    denied.add("/ipns/" + OTHER_KEY + "/b/c");
    until(() -> error(name).equals("cid_denied"));
    network.publish("site.example", 0, "/ipns/site.example");
    until(() -> error(name).equals("name_chain_too_long"));
    awaitOnly(B);
  }

  @Test
  void change_withACrashAtEachWrite_leaksAndLosesNoRequest() {
    interruption =
        () -> {
          throw new CrashException();
        };
    changeWithEachWriteInterrupted();
  }

  @Test
  void change_overtakenByAnotherServerAtEachWrite_hasOneEffect() {
    interruption =
        () -> {
          // The other server finishes this change while the first one is paused.
          List<Runnable> own = new ArrayList<>();
          NameScheduler other =
              new NameScheduler(
                  fleet.services, network, LIMITS, () -> false, own::add, new Random(1));
          for (int second = 0; second < 10; second++) {
            fleet.run(1);
            other.tick();
            while (!own.isEmpty()) {
              own.removeFirst().run();
            }
          }
        };
    changeWithEachWriteInterrupted();
  }

  private void changeWithEachWriteInterrupted() {
    TrackedName name = trackComplete(1, A);
    int writes = 0;
    do {
      writesLeft = writes++;
      Cid next = Samples.v1(100 + writes);
      publish(next);
      until(
          () -> {
            assertEquals(1, complete(name).size());
            return complete(name).contains(next);
          });
      awaitOnly(next);
    } while (writesLeft < 0);
    assertTrue(writes > 8, "the writes of a change were interrupted");
    assertEquals(writes + 1, fleet.copied);
  }

  @Test
  void lease_withTwoServers_letsOneResolveAndTheOtherTakeOver() {
    schedulers.clear();
    addScheduler(fleet.services, true);
    names = addScheduler(fleet.addServer(), true);
    trackComplete(1, A);
    network.publish("b.example", 0, "/ipfs/" + B);
    track("b.example", 1);
    awaitOnly(A, B);
    assertEquals(List.of(2, 0), schedulers.stream().map(each -> each.status().names()).toList());

    schedulers.removeFirst();
    publish(C);
    awaitOnly(B, C);
  }

  @Test
  void untrack_keepingPinsAfterThePendingRequestWasDeleted_leavesAnOrdinaryRequest() {
    TrackedName name = trackComplete(1, A);
    publishUnfinished(name, B);
    deleteByHand(B);
    assertNull(names.untrack(name, false));
    run(12);
    awaitOnly(A);
  }

  @Test
  void untrack_keepingPinsDuringAChange_givesTheCompleteVersionARequest() {
    TrackedName name = trackComplete(1, A);
    publishUnfinished(name, B);
    assertNull(names.untrack(name, false));
    assertEquals(List.of(A), requests(owner()).stream().map(PinRequest::cid).toList());
    run(12);
    awaitOnly(A);
  }

  @Test
  void untrack_withUnpinDuringAChange_removesAllVersions() {
    TrackedName name = trackComplete(2, A, B);
    publishUnfinished(name, C);
    assertNull(names.untrack(name, true));
    awaitOnly();
  }

  @Test
  void suspensionAndRestoredCopy_untilTheyEnd_changeNothing() {
    trackComplete(1, A);
    fleet.services.owners().change(owner().name(), Quota.UNLIMITED, true);
    publish(B);
    int lookups = network.lookups.get();
    run(5);
    RestoreMark.set(registry, clock.instant());
    restart();
    fleet.services.owners().change(owner().name(), Quota.UNLIMITED, false);
    fleet.services.work().restoreMark().releaseUnpins();
    run(5);
    assertEquals(lookups, network.lookups.get());
    awaitOnly(A);

    fleet.services.work().restoreMark().declareReplacement();
    awaitOnly(B);
  }

  @Test
  void handOver_duringAChange_endsTrackingAndKeepsTheReplacement() {
    TrackedName name = trackComplete(1, A);
    publishUnfinished(name, B);
    Owner heir = fleet.services.owners().create("heir", Quota.UNLIMITED);
    fleet.services.departures().handOver(fleet.owner.name(), "heir");
    until(() -> fleet.services.owners().find(fleet.owner.name()) == null);
    assertNull(new NameRecords(registry).find(name.id()));
    run(6);
    assertFalse(content().isEmpty());

    stallFetches(false);
    until(() -> content().equals(Set.of(B)));
    assertEquals(List.of(B), requests(heir).stream().map(PinRequest::cid).toList());
  }
}
