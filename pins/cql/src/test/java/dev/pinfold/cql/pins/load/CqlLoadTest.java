package dev.pinfold.cql.pins.load;

import static dev.pinfold.cql.pins.load.LoadFixture.NOW;
import static dev.pinfold.cql.pins.load.LoadFixture.assertConsistent;
import static dev.pinfold.cql.pins.load.LoadFixture.assertHas;
import static dev.pinfold.cql.pins.load.LoadFixture.assertProblem;
import static dev.pinfold.cql.pins.load.LoadFixture.load;
import static dev.pinfold.cql.pins.load.LoadFixture.plain;
import static dev.pinfold.cql.pins.load.LoadFixture.stepToEnd;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.pins.Check;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.pins.stats.SlotRange;
import dev.pinfold.cql.pins.stats.StatsTable;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The bulk load over CQL.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class CqlLoadTest {

  private final LoadFixture keyspace = new LoadFixture(Ring.scratch(), 1);

  @TempDir Path directory;

  @AfterEach
  void drop() {
    keyspace.close();
  }

  private CqlPinStore toLoad(String work, String source) {
    return keyspace.openToLoad(
        keyspace.cql(), new LoadOptions(directory.resolve(work), source, null));
  }

  @Test
  @Tag("scylladb-only")
  void bulkLoad_asSsTablesOnScyllaDb_isRejected() {
    LoadOptions.SsTables files = new LoadOptions.SsTables(directory, directory, "java");
    LoadOptions options = new LoadOptions(directory.resolve("work"), "input", files);
    try (CqlPinStore store = keyspace.openToLoad(keyspace.cql(), options)) {
      assertEquals(
          "store_unsuitable",
          assertThrows(ProblemException.class, store::bulkLoad).problem().code());
    }
  }

  @Test
  void loadedPinsAreServedAndCanChange() {
    List<PinImage> images = IntStream.range(0, 60).mapToObj(LoadFixture::image).toList();
    try (CqlPinStore store = toLoad("work", "file");
        BulkLoad load = load(store)) {
      images.forEach(load::add);
      stepToEnd(load);
      assertEquals(60, load.status().pins());
      assertTrue(load.status().finished());
    }
    assertFalse(Files.exists(directory.resolve("work")));
    try (Cql cql = keyspace.cql()) {
      assertEquals(60, new StatsTable(cql).read().stream().mapToLong(SlotRange::pins).sum());
    }

    try (CqlPinStore store = keyspace.open()) {
      assertHas(store, images);
      assertEquals(2, store.pin(Samples.v1(59)).requests().pages().size());
      Invariants.check(store);
      assertTrue(store.usage().isComplete());
      // The feed lacks the loaded pins, so a follower from before the load must scan.
      assertProblem("changes_gone", () -> store.changes(0, 10));
      long last = store.lastChange();

      Cid cid = Samples.v1(1);
      store.apply(new Command.Release(cid, 1, null, Samples.on("a", "b"), null, null)).orThrow();
      store.awaitSettled();
      assertEquals(
          List.of(cid), store.changes(last, 10).changes().stream().map(PinChange::cid).toList());
      Invariants.check(store);
    }
    try (CqlPinStore store = toLoad("work", "file")) {
      assertNull(store.bulkLoad());
    }
    keyspace.open().close();
  }

  @Test
  void resumesInEveryStageAndKeepsServersOut() {
    long millis = NOW.toEpochMilli();
    try (CqlPinStore store = toLoad("work", "file")) {
      try (BulkLoad load = load(store)) {
        load.addIfAbsent(plain(0, millis, "yields to a later pin"));
        load.add(plain(1, millis, "replaced"));
        load.addIfAbsent(plain(2, millis, "kept"));
        load.mark("line 3");
        load.add(plain(9_999, millis, "lost"));
      }
      assertProblem("load_unfinished", keyspace::open);

      List<PinImage> images = new ArrayList<>();
      IntStream.range(0, 2_100)
          .forEach(n -> images.add(plain(n, millis, n == 2 ? "kept" : "n" + n)));
      try (BulkLoad load = load(store)) {
        assertEquals("line 3", load.position());
        images.stream().filter(image -> !image.cid().equals(Samples.v1(2))).forEach(load::add);
        load.addIfAbsent(plain(2, millis, "yields to an earlier pin"));
        assertTrue(load.step());
      }
      try (CqlPinStore elsewhere = toLoad("other", "file")) {
        assertProblem("load_unfinished", elsewhere::bulkLoad);
      }
      try (CqlPinStore otherInput = toLoad("work", "other file")) {
        assertProblem("load_unfinished", otherInput::bulkLoad);
      }

      // Each attempt ends after the first step of a stage that no attempt has reached before.
      Set<String> reached = new HashSet<>();
      for (boolean more = true; more; ) {
        assertProblem("load_unfinished", keyspace::open);
        try (BulkLoad load = load(store)) {
          assertFalse(load.isReading());
          String stage;
          do {
            stage = load.status().unit();
            more = load.step();
          } while (more && !reached.add(stage));
        }
      }
      assertEquals(3, reached.size());
      assertHas(store, images);
    }
  }

  private CqlPinStore toLoad(String work, Share share, boolean repeatable) {
    return keyspace.openToLoad(
        keyspace.cql(), new LoadOptions(directory.resolve(work), "file", null, share, repeatable));
  }

  @Test
  void shares_oneIsInterruptedAndLosesItsDirectory_loadAndCheckTogether() {
    long millis = NOW.toEpochMilli();
    List<PinImage> images =
        IntStream.range(0, 9_000).mapToObj(n -> plain(n, millis - n, "")).toList();
    try (CqlPinStore first = toLoad("first", new Share(0, 3), true);
        CqlPinStore second = toLoad("second", new Share(1, 3), true)) {
      try (BulkLoad load = load(first);
          BulkLoad interrupted = load(second)) {
        IntStream.range(0, 3_000).forEach(n -> load.add(images.get(3 * n)));
        IntStream.range(0, 3_000).forEach(n -> interrupted.add(images.get(3 * n + 1)));
        assertTrue(interrupted.step());
        stepToEnd(load);
      }
      try (BulkLoad again = load(first)) {
        assertFalse(again.isReading());
        stepToEnd(again);
      }
    }
    try (CqlPinStore otherCount = toLoad("other", new Share(1, 2), true);
        CqlPinStore otherIds = toLoad("ids", new Share(1, 3), false)) {
      assertProblem("load_unfinished", otherCount::bulkLoad);
      assertProblem("load_unfinished", otherIds::bulkLoad);
    }
    for (int index : List.of(1, 2)) {
      assertProblem("load_unfinished", keyspace::open);
      try (CqlPinStore store = toLoad("new" + index, new Share(index, 3), true);
          BulkLoad load = load(store)) {
        IntStream.range(0, 3_000).forEach(n -> load.add(images.get(3 * n + index)));
        stepToEnd(load);
      }
    }

    try (CqlPinStore store = keyspace.open();
        Cql cql = keyspace.cql()) {
      assertConsistent(store, images.size());
      assertEquals(
          images.size(), new StatsTable(cql).read().stream().mapToLong(SlotRange::pins).sum());
      assertEquals(
          images.subList(0, 1_000).stream().map(PinImage::cid).toList(),
          store.requests(RequestQuery.of(1), 1_000, null).requests().stream()
              .map(PinRequest::cid)
              .toList());

      cql.write(List.of(cql.prepare("DELETE FROM pin_counts WHERE subject = 'pins'").bind()));
      List<String> findings = new ArrayList<>();
      List<Check.Report> reports =
          IntStream.of(2, 0, 1)
              .mapToObj(index ->
                  store
                      .check()
                      .run(
                          new Share(index, 3),
                          0,
                          Integer.MAX_VALUE,
                          true,
                          directory,
                          finding -> findings.add(finding.code()),
                          _ -> {},
                          _ -> {}))
              .toList();
      assertEquals(
          List.of(false, false, true), reports.stream().map(Check.Report::counted).toList());
      assertEquals(images.size(), reports.stream().mapToLong(Check.Report::pins).sum());
      assertEquals(List.of("wrong_counts"), findings);
      assertEquals(images.size(), store.pinCount());
    }
  }

  @Test
  void needsTheKeyspaceToItself() {
    try (CqlPinStore store = toLoad("work", "file")) {
      try (CqlPinStore _ = keyspace.open()) {
        assertProblem("keyspace_in_use", store::bulkLoad);
      }
      try (BulkLoad load = load(store)) {
        load.add(LoadFixture.image(0));
        assertProblem("directory_in_use", store::bulkLoad);
      }
      // A load that has saved nothing leaves nothing behind.
      keyspace.open().close();
      try (BulkLoad load = load(store)) {
        load.add(LoadFixture.image(0));
        load.mark("line 1");
      }
    }
    try (CqlPinStore store = toLoad("work", "the right file");
        BulkLoad load = load(store)) {
      assertNull(load.position());
      load.add(LoadFixture.image(1));
      stepToEnd(load);
      assertHas(store, List.of(LoadFixture.image(1)));
    }
  }

  /// One owner's list is sparse, then has a burst, and is sparse again.
  @Test
  void longListsAreSlicedByTheirDensity() {
    List<Cid> cids = new ArrayList<>();
    try (CqlPinStore store = toLoad("work", "file");
        BulkLoad load = load(store)) {
      long millis = 1_600_000_000_000L;
      for (int n = 0; n < 34_000; n++) {
        millis += n >= 9_000 && n < 28_000 ? 1 : 600_000;
        load.add(plain(n, millis, ""));
        cids.add(Samples.v1(n));
      }
      stepToEnd(load);
    }
    try (CqlPinStore store = keyspace.open();
        Cql cql = keyspace.cql()) {
      assertConsistent(store, cids.size());
      List<Long> widths = new ArrayList<>();
      for (Row slice :
          cql.rows(
              cql.prepare(
                      "SELECT slice, count(*) FROM requests_by_owner"
                          + " GROUP BY owner, kind, value, slice")
                  .bind())) {
        assertTrue(slice.getLong(1) <= 16_384, slice::getFormattedContents);
        widths.add(slice.getLong(0) & 63);
      }
      // A second in the burst and twelve days elsewhere, with a few steps in between.
      assertTrue(widths.containsAll(List.of(10L, 30L)) && widths.size() < 200, widths::toString);

      for (int from : List.of(33_999, 28_100, 15_000, 9_100, 199)) {
        PinRequest newest = store.request(store.pin(cids.get(from)).lead());
        PinStore.RequestPage page =
            store.requests(RequestQuery.of(1), 199, store.tokenBehind(newest.id()));
        assertEquals(
            cids.subList(from - 199, from).reversed(),
            page.requests().stream().map(PinRequest::cid).toList());
      }

      // A removal finds each entry in the slice that the stored widths select.
      for (int n = 0; n < cids.size(); n += 1_000) {
        store
            .apply(new Command.Release(cids.get(n), 1, null, Samples.on("a"), null, null))
            .orThrow();
      }
      Row entries = cql.one(cql.prepare("SELECT count(*) FROM requests_by_owner").bind());
      assertEquals(2 * (34_000 - 34), entries.getLong(0));
    }
  }
}
