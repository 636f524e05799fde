package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PeerId;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.tracking.NameScheduler;
import dev.pinfold.pins.tracking.TrackedNames;
import dev.pinfold.pins.tracking.TrackingLimits;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// Counts the attempts and store calls of the scheduler. The test runs each attempt itself, so an
/// attempt that it leaves in the queue is one that hangs.
class NameSchedulerTest {

  private static final int SLOTS = 4;
  private static final TrackingLimits LIMITS =
      new TrackingLimits(2, 3, Duration.ofMinutes(1), SLOTS, Duration.ofMinutes(1));
  private static final TrackedName.Settings SETTINGS =
      new TrackedName.Settings(Duration.ofMinutes(1), 1, PinSpec.DEFAULT);

  private final SettableClock clock = new SettableClock(ContractSection.START);
  private final MemoryRegistry stored = new MemoryRegistry();
  private final Map<String, Integer> calls = new HashMap<>();
  private final Registry registry =
      (Registry)
          Proxy.newProxyInstance(
              Registry.class.getClassLoader(),
              new Class<?>[] {Registry.class},
              (_, method, arguments) -> {
                calls.merge(method.getName(), 1, Integer::sum);
                return method.invoke(stored, arguments);
              });
  private final FakeHosts fleet =
      new FakeHosts(
          new MemoryPinStore(new PinRules(RetryPolicy.DEFAULT), clock),
          registry,
          clock,
          RepairLimits.DEFAULT);
  private final List<String> resolved = new ArrayList<>();
  private final FakeNames network =
      new FakeNames() {
        @Override
        public String dnsLink(String domain, Duration timeout) {
          resolved.add(domain);
          return super.dnsLink(domain, timeout);
        }
      };
  private final Queue<Runnable> attempts = new ArrayDeque<>();
  private final NameScheduler scheduler =
      new NameScheduler(fleet.services, network, LIMITS, () -> false, attempts::add, new Random(1));
  private final TrackedNames names = new TrackedNames(fleet.services, scheduler, LIMITS);

  @AfterEach
  void stop() {
    fleet.close();
  }

  private Owner owner(String name) {
    return fleet.services.owners().create(name, Quota.UNLIMITED);
  }

  private TrackedName track(Owner owner, String name) {
    return names.track(owner, NamePath.parseName(name), SETTINGS);
  }

  private TrackedName trackHealthy(Owner owner, String name) {
    network.publish(name, 0, "/ipfs/" + Samples.v1(1));
    return track(owner, name);
  }

  private void storeBroken(Owner owner, int count) {
    for (int i = 0; i < count; i++) {
      new NameRecords(stored)
          .insert(
              new TrackedName(
                  owner.number(),
                  NamePath.parseName(i + "." + owner.name()),
                  clock.instant(),
                  SETTINGS,
                  TrackedName.Removal.NONE,
                  false,
                  Resolution.NONE,
                  Versions.NONE));
    }
  }

  private void tick() {
    while (scheduler.tick().isZero()) {
      // The scan continues with its next page.
    }
  }

  private void finishAttempts() {
    while (!attempts.isEmpty()) {
      attempts.remove().run();
    }
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      tick();
      finishAttempts();
    }
  }

  private void pinAll() {
    fleet.join("r1", "p");
    for (int i = 0; i < 10; i++) {
      fleet.run(1);
      run(1);
    }
  }

  @Test
  @Tag("contracts")
  void tick_withTenThousandNamesThatHang_stillResolvesTheOthers() {
    for (int i = 0; i < 10; i++) {
      storeBroken(owner("o" + i), 1_000);
    }
    Owner alice = owner("alice");
    trackHealthy(alice, "a.example");
    tick();
    assertEquals(SLOTS, attempts.size());
    finishAttempts();
    assertEquals(10_001, resolved.size());
    assertTrue(resolved.indexOf("a.example") < SLOTS + 11, "each owner has one turn before alice");
    pinAll();

    // All failing names become due, and their attempts never return.
    clock.advance(Duration.ofMinutes(2));
    tick();
    assertEquals(SLOTS + 1, attempts.size());
    List<Runnable> started = List.copyOf(attempts);
    attempts.clear();
    resolved.clear();
    // The lane of healthy names is dispatched before that of the failing ones.
    started.getFirst().run();
    calls.clear();
    run(300);
    assertTrue(resolved.size() >= 5, resolved::toString);
    assertTrue(resolved.stream().allMatch(name -> name.endsWith(".example")), resolved::toString);
    assertEquals(10_000 - SLOTS, scheduler.status().overdue());
    assertEquals(List.of("get"), List.copyOf(calls.keySet()), "no scan and no write");
    assertTrue(calls.get("get") <= 5 * resolved.size(), calls::toString);
  }

  @Test
  void tick_withOneOwnersNames_leavesHalfOfTheSlots() {
    storeBroken(owner("many"), 100);
    tick();
    assertEquals(SLOTS / 2, attempts.size());
  }

  @Test
  void resolve_unchangedOrFailingForAnHour_backsOffAndWritesNothing() {
    TrackedName healthy = trackHealthy(fleet.owner, "a.example");
    track(fleet.owner, "broken.example");
    pinAll();
    resolved.clear();
    calls.clear();
    run(3_500);
    assertEquals(5, resolved.stream().filter("broken.example"::equals).count());
    long count = resolved.stream().filter("a.example"::equals).count();
    assertTrue(count >= 55 && count <= 61, "about one resolution per minute: " + count);
    assertNull(calls.get("update"));
    Resolution shown = names.view(names.require(healthy.id(), null)).name().resolution();
    assertTrue(shown.succeeded().isAfter(clock.instant().minusSeconds(70)));
  }

  @Test
  void outage_ofAllNamesThatUsedToResolve_isReportedUntilOneResolves() {
    track(fleet.owner, "broken.example");
    run(1_200);
    assertNull(scheduler.status().outage());
    names.untrack(names.page(null, "", 1).getFirst(), true);

    Stream.of("a", "b", "c").forEach(name -> trackHealthy(owner(name), name + ".example"));
    pinAll();
    network.records.clear();
    run(600);
    assertNull(scheduler.status().outage());
    run(100);
    assertNotNull(scheduler.status().outage());
    network.publish("a.example", 0, "/ipfs/" + Samples.v1(1));
    run(1_200);
    assertNull(scheduler.status().outage());
  }

  @Test
  void track_beyondALimit_isRejectedUntilANameIsRemoved() {
    Owner bob = owner("bob");
    TrackedName first = track(fleet.owner, "a.example");
    track(fleet.owner, "b.example");
    assertRejected("too_many_tracked_names", () -> track(fleet.owner, "c.example"));
    track(bob, "a.example");
    assertRejected("too_many_tracked_names", () -> track(bob, "b.example"));
    names.untrack(first, false);
    track(bob, "b.example");
  }

  @Test
  void track_anotherSpellingOrAnInvalidPath_isRejected() {
    PeerId key = PeerId.parse("12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA");
    Multihash hash = key.multihash();
    track(fleet.owner, "/ipns/" + key + "/a");
    for (String name : List.of(key.toIpnsName(), "ipns://" + Cid.v1(Cid.LIBP2P_KEY, hash))) {
      assertRejected("name_tracked_already", () -> track(fleet.owner, name + "//a/"));
    }
    for (String path :
        List.of(
            "",
            "localhost",
            "/ipfs/" + Samples.v1(1),
            "a.example/../b",
            "a.example/\n",
            "bücher.example",
            "a.example" + "/a".repeat(17),
            "a.example/" + "a".repeat(1_024))) {
      assertRejected("invalid_content_path", () -> track(fleet.owner, path));
    }
  }

  private static void assertRejected(String code, Executable call) {
    assertEquals(code, assertThrows(ProblemException.class, call).problem().code());
  }
}
