package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.stats.SlotRange;
import dev.pinfold.cql.pins.stats.StatsTable;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Samples;
import java.time.Clock;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The partition statistics of two servers follow the pins and show a skewed load.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class SlotStatisticsTest {

  private static final Cluster CLUSTER = Cluster.one();
  private static final int PINS = 100;
  private static final Cid HOT = Samples.v1(7);

  private final StatsTable table = new StatsTable(CLUSTER.shared());

  @BeforeEach
  void empty() {
    CLUSTER.clear();
  }

  private static CqlPinStore open() {
    return CLUSTER.open(RetryPolicy.DEFAULT, Clock.systemUTC());
  }

  private static Command want(Cid cid, int owner, int number, String name) {
    Instant now = Instant.now();
    PinSpec spec = Samples.some(1, 1).toBuilder().name(name).build();
    RequestId id = RequestId.of(now.toEpochMilli(), owner, number);
    return new Command.Want(cid, id, true, spec, now, Samples.on("a"), null);
  }

  private static void apply(CqlPinStore store, int count, IntFunction<Command> command) {
    store
        .apply(IntStream.range(0, count).mapToObj(command).map(Submission::of).toList())
        .forEach(Outcome::orThrow);
  }

  private List<List<Long>> sizes() {
    return table.read().stream().map(one -> List.of(one.pins(), one.bytes())).toList();
  }

  private static int rangeOf(Cid cid) {
    return Slots.open(CLUSTER.shared()).of(cid) >> 16;
  }

  @Test
  void theSizesFromChangesEqualThoseFromAFullScan() {
    try (CqlPinStore one = open();
        CqlPinStore other = open()) {
      apply(one, PINS, i -> want(Samples.v1(i), 1, i, "first"));
      apply(other, PINS / 2, i -> want(Samples.v1(i), 2, i, "of a second owner"));
      one.statistics().flush();
      apply(one, PINS / 4, i -> want(Samples.v1(i), 2, i, "renamed"));
    }
    // This server inherits the rows of a writer id.
    try (CqlPinStore store = open()) {
      apply(
          store,
          10,
          i -> new Command.Release(Samples.v1(PINS - 1 - i), 1, null, Samples.on("a"), null, null));
      for (Pin pin : store.work("a", PinIntent.RELEASED, Instant.now(), PINS)) {
        long epoch = pin.placements().get("a").epoch();
        store
            .apply(
                new Command.Acknowledge(pin.cid(), "a", epoch, Command.Observation.UNPINNED, "", 0))
            .orThrow();
      }
    }
    long[] expected = new long[SlotRange.COUNT];
    Slots slots = Slots.open(CLUSTER.shared());
    IntStream.range(0, PINS - 10).forEach(i -> expected[slots.of(Samples.v1(i)) >> 16]++);
    assertArrayEquals(expected, table.read().stream().mapToLong(SlotRange::pins).toArray());
    List<List<Long>> incremental = sizes();

    // A keyspace of an earlier release has no statistics.
    Emptying.empty(CLUSTER.shared(), "partition_stats");
    try (CqlPinStore store = open()) {
      for (int run = 0; run < 2; run++) {
        store.check().run(0, Integer.MAX_VALUE, true, _ -> {}, _ -> {});
        assertEquals(incremental, sizes());
      }
    }
  }

  @Test
  void onlyASkewedLoadMakesARangeHot() {
    try (CqlPinStore one = open();
        CqlPinStore other = open()) {
      for (int round = 0; round < 8; round++) {
        one.pins(
            IntStream.range(1_000 * round, 1_000 * round + 1_000).mapToObj(Samples::v1).toList());
      }
      one.statistics().flush();
      assertEquals(List.of(), one.statistics().hot());
      assertEquals(List.of(), SlotRange.hot(table.read()));

      // Neither server alone reaches 100 reads per second, but together they do.
      for (CqlPinStore store : List.of(one, other)) {
        store.statistics().flush();
        IntStream.range(0, 4_500).forEach(_ -> store.statistics().read(HOT));
        store.pins(Collections.nCopies(1_000, HOT));
        store.statistics().flush();
        assertEquals(List.of(), store.statistics().hot());
      }
      List<SlotRange> hot = SlotRange.hot(table.read());
      assertEquals(List.of(rangeOf(HOT)), hot.stream().map(SlotRange::range).toList());
      assertEquals(HOT.toString(), hot.getFirst().busiestCid());
    }
  }

  @Test
  void changesAreCountedWithoutAnyStatement() {
    try (CqlPinStore store = open()) {
      apply(store, 120, i -> want(HOT, 1, i, "name " + i));
      assertEquals(0, table.read().stream().mapToLong(SlotRange::pins).sum());
      store.statistics().flush();
      SlotRange range = table.read().get(rangeOf(HOT));
      assertEquals(1, range.pins());
      assertEquals(2, range.writesPerSecond(), 0.5);
      assertEquals(HOT.toString(), range.busiestCid());
    }
  }
}
