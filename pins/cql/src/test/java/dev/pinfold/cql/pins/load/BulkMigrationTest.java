package dev.pinfold.cql.pins.load;

import static dev.pinfold.cql.pins.load.LoadFixture.assertConsistent;
import static dev.pinfold.cql.pins.load.LoadFixture.assertProblem;
import static dev.pinfold.cql.pins.load.LoadFixture.image;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.MoveState;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Phase;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.systems.Poll;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A migration to an empty keyspace makes its first copy with a bulk load.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class BulkMigrationTest {

  private static final int PINS = 30;

  private final LoadFixture keyspace = new LoadFixture(Ring.scratch(), 1);

  @TempDir Path directory;
  private CqlPinStore source;
  private CqlPinStore target;
  private Mover mover;

  @BeforeEach
  void open() {
    Cql from = SharedKeyspace.cql();
    Emptying.empty(from);
    source = CqlPinStore.open(from, LoadFixture.RULES, Clock.systemUTC(), "source");
    source.install(IntStream.range(0, PINS).mapToObj(LoadFixture::image).toList());
    source.awaitSettled();
    Cql to = keyspace.cql();
    target = keyspace.openToLoad(to, new LoadOptions(directory.resolve("work"), "migration", null));
    Backend other = new Backend("target", target, target.registry());
    mover =
        Mover.start(
            new Backend("source", source, source.registry()), _ -> other, Clock.systemUTC());
  }

  @AfterEach
  void close() {
    mover.close();
    source.close();
    target.close();
    keyspace.close();
  }

  private void await(Predicate<MoveState> condition) {
    Poll.every(20, Duration.ofMinutes(5))
        .until(
            "the expected migration state",
            mover::status,
            status -> condition.test(status.state()));
  }

  private void assertEqualStores() {
    assertEquals(source.page(null, 100).size(), target.page(null, 100).size());
    source.page(null, 100).forEach(pin -> assertEquals(pin, target.pin(pin.cid())));
    target.awaitSettled();
    assertConsistent(target, source.pinCount());
  }

  @Test
  void changesDuringTheLoadAreReplicatedAfterIt() throws InterruptedException {
    mover.begin("target", 1);
    await(state -> state.copied() > 0);
    mover.tell(Move::pause);
    Cid copied = source.page(null, 1).getFirst().cid();
    source.apply(new Command.Release(copied, 1, null, Samples.on("a", "b"), null, null)).orThrow();
    assertNull(target.pin(copied));
    assertProblem("load_unfinished", keyspace::open);

    mover.tell(move -> move.limit(0));
    mover.tell(Move::proceed);
    await(state -> state.phase() == Phase.READY);
    assertEquals(PINS, mover.status().state().copied());
    assertEqualStores();
    // Only the change went through the conditional write path.
    long loaded = loadedAt();
    assertEquals(
        List.of(copied),
        target.changes(loaded, 100).changes().stream().map(PinChange::cid).toList());
  }

  private long loadedAt() {
    try (Cql cql = keyspace.cql()) {
      return cql.one(cql.prepare("SELECT value FROM facts WHERE name = 'loaded'").bind())
          .getByteBuffer(0)
          .getLong();
    }
  }

  @Test
  void theLoadOfAnAbortedMigrationIsFinishedAndBroughtUpToDate() throws InterruptedException {
    try (BulkLoad load = LoadFixture.load(target)) {
      load.add(image(1));
      load.add(image(PINS + 1));
      load.mark("2020-01-01T00:00:00Z 2 ");
      assertTrue(load.step());
    }
    mover.begin("target", 0);
    await(state -> state.phase() == Phase.READY);
    assertEqualStores();
  }
}
