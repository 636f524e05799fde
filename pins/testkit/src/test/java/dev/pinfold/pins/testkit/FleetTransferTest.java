package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.reconcile.ModeChanges;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.state.StateExport;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.pins.usage.UsageChange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests that storage classes, their ledger and peer modes reach another store or release.
class FleetTransferTest {

  private static final long SIZE = 1_000;
  private static final Cid CID = Samples.v1(1);
  private static final Instant START = Instant.parse("2026-03-01T00:00:00Z");
  private static final Instant MAINTENANCE_END = START.plus(Duration.ofDays(9));
  private static final List<String> PEERS = List.of("a", "b", "c");

  @TempDir Path directory;

  private final SettableClock clock = new SettableClock(START);
  private final List<Backend> stores = new ArrayList<>();
  private Database database;
  private Services services;
  private Owner alice;
  private Owner bob;

  private Backend newStore() {
    String name = "store" + stores.size();
    database = Database.open(directory.resolve(name));
    stores.add(
        new Backend(
            name,
            new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock),
            new DocumentRegistry(database)));
    return stores.getLast();
  }

  private void serve(Backend store) {
    services =
        Services.over(
            store.pins(),
            store.registry(),
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services.health().disable();
    StorageClass any = new StorageClass(Map.of(), 1, 1, null);
    services.peers().defineClasses(Map.of("hot", any, "cold", any));
    passHours(0);
  }

  private void passHours(int hours) {
    clock.advance(Duration.ofHours(hours));
    new UsageLedger(services).closeDays(() -> false);
  }

  private void relabel() {
    Housekeeping housekeeping = services.housekeeping();
    while (housekeeping.round()) {
      // Each round is one page.
    }
  }

  /// Leaves a closed day, a class change on the open day, and one that has yet to be applied.
  @BeforeEach
  void fill() {
    serve(newStore());
    for (String id : PEERS) {
      services
          .work()
          .heartbeat(
              new Peer(id, id, id, List.of(), "", 9 * SIZE, 0, Map.of(), "1", START, START),
              "session");
    }
    ModeChanges modes = services.reconciler().modes();
    modes.set("b", PeerMode.DRAINING);
    modes.set("c", PeerMode.CORDONED);
    modes.maintain("c", MAINTENANCE_END);
    alice = services.owners().create("alice", Quota.UNLIMITED);
    bob = services.owners().create("bob", Quota.UNLIMITED);
    for (Owner owner : List.of(alice, bob)) {
      services.classes().set(owner.number(), "hot", List.of("cold"));
      services.pins().want(owner, Wish.of(CID, PinSpec.DEFAULT, true));
    }
    Pin pin = Objects.requireNonNull(services.store().pin(CID));
    long epoch = Objects.requireNonNull(pin.placements().get("a")).epoch();
    services
        .work()
        .acknowledge(
            List.of(
                new Command.Acknowledge(CID, "a", epoch, Command.Observation.PINNED, "", SIZE)));

    passHours(30);
    services.classes().set(alice.number(), "cold", null);
    relabel();
    passHours(2);
    services.classes().set(bob.number(), "cold", null);
  }

  @AfterEach
  void close() {
    stores.forEach(store -> store.pins().close());
  }

  @Test
  void import_fullExport_keepsClassesLedgerAndModes() throws IOException {
    ByteArrayOutputStream export = new ByteArrayOutputStream();
    StateExport.write(stores.getFirst(), clock, export::writeBytes);
    StateImport.run(new ByteArrayInputStream(export.toByteArray()), newStore(), _ -> {});
    assertTransferred();
  }

  @Test
  @Timeout(120)
  void migrate_toAnotherStore_keepsClassesLedgerAndModes() throws InterruptedException {
    try (Mover mover = Mover.start(stores.getFirst(), _ -> newStore(), clock)) {
      mover.begin("other", 0);
      while (Objects.requireNonNull(mover.status()).state().phase() != Phase.READY) {
        Thread.sleep(10);
      }
      mover.tell(Move::switchOver);
      mover.tell(Move::finalise);
      assertTransferred();
    }
  }

  @Test
  void recount_afterARollback_correctsAClassFromNowOn() {
    // An earlier release has removed an old pin of the class, and left its account unchanged.
    int account =
        Objects.requireNonNull(services.classes().of(alice.number()).accounts().get("cold"));
    database.transact(
        database.access(),
        transaction -> {
          transaction.add("usage/" + account + "/bytes", SIZE);
          transaction.add("usage-class-check", 1);
          return true;
        });
    Map<String, Long> billed = byteHours(alice);

    stores.removeLast().pins().close();
    serve(newStore());
    assertEquals(SIZE, services.store().usage().of(account).bytes());
    assertEquals(billed, byteHours(alice));
  }

  private void assertTransferred() {
    serve(stores.getLast());
    assertEquals(SIZE, services.store().peerBytes("a").pinned());
    assertEquals(List.of("cold"), services.classes().of(alice.number()).allowed());
    assertEquals(
        List.of(PeerMode.ACTIVE, PeerMode.DRAINING, PeerMode.MAINTENANCE),
        PEERS.stream().map(services.peers()::mode).toList());

    relabel();
    passHours(24);
    assertEquals(Map.of("hot", 30 * SIZE, "cold", 26 * SIZE), byteHours(alice));
    assertEquals(Map.of("hot", 32 * SIZE, "cold", 24 * SIZE), byteHours(bob));
    Invariants.check(services.store());

    clock.advance(Duration.between(START, MAINTENANCE_END));
    assertEquals(PeerMode.CORDONED, services.peers().mode("c"));
  }

  private Map<String, Long> byteHours(Owner owner) {
    UsageLedger ledger = new UsageLedger(services);
    UsageLedger.Breakdown usage =
        ledger.breakdown(
            owner.number(),
            UsageChange.dayOf(START),
            UsageChange.dayOf(clock.instant()),
            ledger.progress());
    Map<String, Long> hours = new HashMap<>();
    usage
        .classes()
        .forEach(
            (name, days) ->
                hours.put(
                    name,
                    days.stream().mapToLong(day -> day.byteSeconds().longValueExact()).sum()
                        / 3_600));
    return hours;
  }
}
