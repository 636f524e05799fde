package dev.pinfold.cql.pins.load;

import static dev.pinfold.cql.pins.load.LoadFixture.assertHas;
import static dev.pinfold.cql.pins.load.LoadFixture.assertProblem;
import static dev.pinfold.cql.pins.load.LoadFixture.load;
import static dev.pinfold.cql.pins.load.LoadFixture.stepToEnd;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cassandra.Installation;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.testkit.Invariants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The bulk load through SSTables, with Cassandra's own writer and import tools.
@Tag("cassandra")
@Tag("nodes")
class SsTableLoadTest {

  private static final List<PinImage> IMAGES =
      IntStream.range(0, 60).mapToObj(LoadFixture::image).toList();

  @TempDir Path directory;

  private interface Import {
    void run(Installation cassandra, Path table) throws IOException, InterruptedException;
  }

  @Test
  void nodetoolImportsIntoOneNode() throws Exception {
    Ring ring = Ring.scratch();
    try (LoadFixture keyspace = new LoadFixture(ring, 1)) {
      loadAndImport(
          keyspace,
          (_, table) ->
              ring.node(0)
                  .nodetool(
                      "import",
                      keyspace.config.keyspace(),
                      table.getFileName().toString(),
                      table.toString()));
    }
  }

  /// No node has all rows, and the load reads its samples from every replica.
  @Test
  void sstableloaderStreamsToACluster() throws Exception {
    Ring ring = Ring.shared(3);
    try (LoadFixture keyspace = new LoadFixture(ring, 2)) {
      loadAndImport(keyspace, (cassandra, table) -> cassandra.stream(ring.node(0), table));
    }
  }

  private void loadAndImport(LoadFixture keyspace, Import importer) throws Exception {
    Installation cassandra = Installation.in(directory.resolve("cassandra"));
    try (CqlPinStore store =
        keyspace.openToLoad(keyspace.cql(), options(cassandra.home(), cassandra.java()))) {
      try (BulkLoad load = load(store)) {
        IMAGES.forEach(load::add);
        stepToEnd(load);
        assertFalse(load.status().finished());
      }
      List<Path> tables;
      try (Stream<Path> all = Files.list(directory.resolve("out/" + keyspace.config.keyspace()))) {
        tables = all.sorted().toList();
      }
      for (Path table : tables) {
        try (BulkLoad load = load(store)) {
          assertProblem("load_not_imported", () -> stepToEnd(load));
        }
        importer.run(cassandra, table);
      }
      assertProblem("load_unfinished", keyspace::open);
      try (BulkLoad load = load(store)) {
        stepToEnd(load);
        assertTrue(load.status().finished());
      }
    }
    try (CqlPinStore store = keyspace.open()) {
      assertHas(store, IMAGES);
      Invariants.check(store);
    }
  }

  @Test
  void anUnsuitableInstallationIsReportedBeforeTheInputIsRead() throws IOException {
    Installation cassandra = Installation.in(directory.resolve("cassandra"));
    try (LoadFixture keyspace = new LoadFixture(Ring.scratch(), 1)) {
      assertRejected("cassandra_not_found", keyspace, options(directory, cassandra.java()));
      String missing = directory.resolve("java").toString();
      assertRejected("sstable_writer_failed", keyspace, options(cassandra.home(), missing));

      Path table = Files.createDirectories(directory.resolve("out/" + keyspace.config.keyspace()));
      Files.createFile(table.resolve("nb-1-big-Data.db"));
      assertRejected("sstables_exist", keyspace, options(cassandra.home(), cassandra.java()));
      keyspace.open().close();
    }
  }

  private static void assertRejected(String code, LoadFixture keyspace, LoadOptions options) {
    try (CqlPinStore store = keyspace.openToLoad(keyspace.cql(), options)) {
      assertProblem(code, store::bulkLoad);
    }
  }

  private LoadOptions options(Path cassandra, String java) {
    return new LoadOptions(
        directory.resolve("work"),
        "file",
        new LoadOptions.SsTables(directory.resolve("out"), cassandra, java));
  }
}
