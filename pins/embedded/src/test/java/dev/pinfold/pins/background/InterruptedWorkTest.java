package dev.pinfold.pins.background;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that background work survives a restore, a switch of stores and a failure of the store.
class InterruptedWorkTest {

  /// More than two pages of every walk.
  private static final int PINS = 2_100;

  private static final PinSpec EVERYWHERE = PinSpec.DEFAULT.toBuilder().replication(-1, -1).build();

  private final HandClock clock = new HandClock(Instant.parse("2026-03-01T12:00:00Z"));
  private Backend first;
  private Backend second;
  private Services services;
  private Housekeeping housekeeping;
  private Owner owner;

  @BeforeEach
  void open(@TempDir Path directory) {
    first = backend("first", directory);
    second = backend("second", directory);
  }

  private Backend backend(String name, Path directory) {
    Database database = Database.open(directory.resolve(name));
    return new Backend(
        name,
        new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock),
        new DocumentRegistry(database));
  }

  @AfterEach
  void close() {
    services.health().close();
    first.pins().close();
    second.pins().close();
  }

  private void serve(PinStore store, Registry registry) {
    services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services.peers().defineClasses(Map.of("gold", new StorageClass(Map.of(), 0, 0, null)));
    housekeeping = services.housekeeping();
    heartbeat("a");
  }

  private void heartbeat(String id) {
    Instant now = clock.instant();
    services
        .work()
        .heartbeat(
            new Peer(id, id, id, List.of(), "", 1 << 30, 0, Map.of(), "1", now, now), "session");
  }

  private void createPins() {
    owner = services.owners().create("alice", Quota.UNLIMITED);
    runRounds();
    List<Wish> wishes =
        IntStream.range(0, PINS)
            .mapToObj(n -> ByteBuffer.allocate(32).putInt(n).array())
            .map(digest -> Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest)))
            .map(cid -> Wish.of(cid, EVERYWHERE, true))
            .toList();
    services.pins().want(owner, wishes).forEach(Outcome::orThrow);
  }

  private void runRounds() {
    for (int i = 0; i < 50; i++) {
      housekeeping.round();
    }
  }

  private boolean isOwnerSweepUnderWay() {
    byte[] sweep = RecordKind.SWEEPS.get(first.registry(), "SHORT owner " + owner.number());
    return sweep != null && new String(sweep, StandardCharsets.UTF_8).contains("first~");
  }

  @Test
  void restoreIntoAnotherStore_duringTheSweepOfAnOwner_blocksNoLaterSweep() {
    Serving original = new Serving(first);
    serve(original.pins(), original.registry());
    createPins();
    services.classes().set(owner.number(), "gold", null);
    clock.advance(Duration.ofSeconds(1));
    for (int i = 0; i < 50 && !isOwnerSweepUnderWay(); i++) {
      housekeeping.round();
    }
    assertTrue(isOwnerSweepUnderWay());
    services.health().close();

    second.pins().install(first.pins().images(first.pins().page(null, PINS), 0));
    for (RecordKind kind : RecordKind.values()) {
      if (kind.isExported()) {
        kind.forEach(first.registry(), (id, json) -> kind.put(second.registry(), id, json));
      }
    }
    Serving restored = new Serving(second);
    serve(restored.pins(), restored.registry());
    heartbeat("b");
    runRounds();

    assertEquals(PINS, second.pins().placementCounts("b").get(PlacementStatus.QUEUED));
    assertEquals(Map.of(), RecordKind.SWEEPS.list(second.registry(), "", 1));
  }

  @Test
  void storeSwitch_duringTheRemovalOfAnOwner_completesIt() {
    try (Mover mover = Mover.start(first, _ -> second, clock)) {
      serve(mover.serving().pins(), mover.serving().registry());
      createPins();
      services.departures().remove("alice", true);
      assertTrue(services.departures().step());

      switchOver(mover);
      runRounds();
      clock.advance(Duration.ofSeconds(25));
      runRounds();

      assertNull(services.owners().find("alice"));
      assertEquals(
          List.of(), second.pins().requests(RequestQuery.of(owner.number()), 1, null).requests());
    }
  }

  private static void switchOver(Mover mover) {
    MoveStatus status = mover.begin("second", 0);
    while (status.state().phase() != Phase.READY) {
      assertNull(status.failure());
      LockSupport.parkNanos(1_000_000);
      status = Objects.requireNonNull(mover.status());
    }
    mover.tell(Move::switchOver);
  }

  /// The stale records would revive an ended session, or describe an older content backup.
  @ParameterizedTest
  @EnumSource(names = {"SESSIONS", "UPLOAD_URLS", "CONTENT_ARCHIVE", "CONTENT_INDEX"})
  void switchBack_recordThatIsNotCopied_isGone(RecordKind kind) {
    try (Mover mover = Mover.start(first, _ -> second, clock)) {
      serve(mover.serving().pins(), mover.serving().registry());
      kind.put(services.registry(), "stale", "{}".getBytes(StandardCharsets.UTF_8));

      switchOver(mover);
      mover.tell(Move::back);

      assertEquals("first", mover.serving().name());
      assertNull(kind.get(services.registry(), "stale"));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"INTERNAL", "CANCELLED", "BUSY", "UNAVAILABLE"})
  void classChange_storeFailsOneBatch_relabelsAllRequestsInTheFirstPass(Problem.Kind kind) {
    AtomicBoolean failing = new AtomicBoolean();
    serve(
        new ForwardingPinStore() {
          @Override
          protected PinStore delegate() {
            return first.pins();
          }

          @Override
          public List<Outcome> apply(List<Submission> batch) {
            return !batch.isEmpty() && failing.getAndSet(false)
                ? Collections.nCopies(
                    batch.size(), new Outcome.Refused(Problem.of(kind, "failed", "failed")))
                : delegate().apply(batch);
          }

          @Override
          public void close() {}
        },
        first.registry());
    createPins();

    failing.set(true);
    services.classes().set(owner.number(), "gold", null);
    clock.advance(Duration.ofSeconds(1));
    runRounds();
    clock.advance(Duration.ofSeconds(2));
    runRounds();

    assertFalse(failing.get());
    assertEquals(
        0, first.pins().page(null, PINS).stream().filter(pin -> !pin.hasClasses()).count());
  }
}
