package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `pinfold load` with `pinfold import` of the same files.
class LoadCommandTest {

  private static final int PINS = 600;

  @TempDir Path directory;

  private static Cid cid(int n) {
    return Cid.v1(
        Cid.RAW, Multihash.of(Multihash.SHA2_256, ByteBuffer.allocate(32).putInt(n).array()));
  }

  private static String line(int n, String name) {
    return ("{'cid': '%s', 'name': '%s', 'allocations': ['a', 'p%d'], 'metadata': {'rest': '%d'},"
            + " 'tags': ['t'], 'expire_at': '2231-01-01T00:00:00Z', 'timestamp': '2022-10-21T08:50:48.%03dZ'}\n")
        .formatted(cid(n), name, n % 2, n % 5, n + 1)
        .replace('\'', '"');
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private String export() throws IOException {
    return file(
        "export.json",
        IntStream.range(0, PINS).mapToObj(n -> line(n, "n" + n)).collect(Collectors.joining()));
  }

  private Path data() {
    return directory.resolve("data");
  }

  private String[] words(String... more) {
    return Stream.concat(Stream.of("load", "--data", data().toString()), Stream.of(more))
        .toArray(String[]::new);
  }

  private static void assertSays(int code, String words, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    assertTrue((run.out() + run.err()).contains(words), run::toString);
  }

  /// All that does not depend on when it was made.
  private static List<Object> content(RunningServer running) {
    PinStore store = running.server().services().store();
    RequestQuery all = RequestQuery.of(running.server().owners().require("cluster").number());
    Map<Cid, Object> requests = new TreeMap<>();
    store
        .requests(all, 1_000, null)
        .requests()
        .forEach(
            request -> {
              Pin pin = Objects.requireNonNull(store.pin(request.cid()));
              assertEquals(request.id(), pin.lead());
              requests.put(
                  pin.cid(),
                  List.of(request.spec(), request.status(), pin.spec(), pin.allocations()));
            });
    return List.of(
        requests,
        store.pinCount(),
        store.events(cid(PINS), 9).stream().map(PinEvent::kind).toList(),
        store.requestCounts(all.owner()),
        store.placementCounts(null),
        store.placementCounts("p1"),
        store.work("a", PinIntent.HELD, Instant.now(), 1_000).size(),
        store.due(Instant.parse("2300-01-01T00:00:00Z"), 1_000).size(),
        store.count(all.withMetadata(Map.of("rest", "3")).withTags(Set.of("t")), 1_000));
  }

  @Test
  void itMakesWhatAnImportMakesAlsoAfterAnInterruption() throws IOException {
    String export = export();
    // A later line of an export replaces a pin; a list leaves it alone, and has its first name.
    String later = file("later.json", line(7, "renamed") + "{\"cid\": \"none\"}\n");
    String table =
        file("list.csv", "cid,name\n%s,kept\n%s,first\n%<s,second\n".formatted(cid(8), cid(PINS)));
    AtomicReference<Runnable> interrupt = new AtomicReference<>();
    ByteArrayOutputStream out =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int from, int length) {
            interrupt.get().run();
          }
        };
    CommandRun broken =
        CommandRun.run(
            InputStream.nullInputStream(), out, interrupt::set, words(export, later, table));
    assertSays(130, "run the command again", broken);
    assertFalse(Files.exists(data().resolve("pins")));
    ProblemException early =
        assertThrows(ProblemException.class, () -> RunningServer.start(data(), Map.of(), 0));
    assertEquals("load_unfinished", early.problem().code());
    assertSays(4, "an interrupted load of different input", CommandRun.of(words(export)));

    CommandRun run = CommandRun.of(words(export, later, table));
    assertSays(3, "resuming an interrupted load", run);
    assertSays(3, "later.json: line 2: none: Invalid CID", run);
    assertSays(3, "has 601 pins", run);
    assertSays(0, "", CommandRun.of("db", "check", "--db", data().resolve("pins").toString()));
    try (RunningServer loaded = RunningServer.start(data(), Map.of(), 0);
        RunningServer imported = RunningServer.start(directory.resolve("imported"), Map.of(), 0)) {
      assertSays(3, "600 pins imported", imported.run("import", export, later, table));
      assertEquals(content(imported), content(loaded));
      assertSays(0, "import_ended", loaded.run("events"));
      long before =
          Objects.requireNonNull(loaded.server().services().store().pin(cid(1))).version();
      assertSays(0, "", loaded.run("pin", "rm", cid(1).toString()));
      assertTrue(
          Objects.requireNonNull(loaded.server().services().store().pin(cid(1))).version()
              > before);
    }
    assertSays(4, "use pinfold import to add", CommandRun.of(words(export)));
  }

  @Test
  void pinsThatAreHeldWaitForNobodyAndComeBackFromABackup() throws IOException {
    // It has more peers than it wants.
    String crowded =
        line(PINS, "crowded").replace("{\"cid", "{\"replication_factor_max\": 1, \"cid");
    assertSays(0, "has 601 pins", CommandRun.withInput(crowded, words("--pinned", export(), "-")));
    Map<String, String> backup =
        Map.of(
            "backup.to",
            directory.resolve("archive").toString(),
            "backup.every",
            "100ms",
            "backup.restore-if-empty",
            "true");
    List<Object> before;
    try (RunningServer running = RunningServer.start(data(), backup, 0)) {
      PinStore store = running.server().services().store();
      assertEquals(PINS, store.requestCounts(1).get(PinStatus.PINNED));
      assertEquals(
          List.of(cid(PINS)),
          store.work("a", PinIntent.HELD, Instant.now(), 9).stream().map(Pin::cid).toList());
      assertSays(0, "every record matches the database", running.run("backup", "verify"));
      before = content(running);
    }
    try (RunningServer restored = RunningServer.start(directory.resolve("restored"), backup, 0)) {
      assertEquals(before, content(restored));
    }
  }

  @Test
  void whatFailsLeavesNothingInTheWay() throws IOException {
    assertSays(3, "no store was created", CommandRun.of(words(file("empty.json", ""))));
    assertSays(3, "name", CommandRun.of(words("--name-from", "name", export())));
    assertSays(3, "requires --store cql", CommandRun.of(words("--sstables", "out", export())));
    assertSays(
        3,
        "embedded",
        CommandRun.of(
            words("--store=replicated", "--cluster=a=127.0.0.1:1", "--member=a", export())));
    try (Stream<Path> left = Files.list(data())) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void load_unusedColumn_isReported() throws IOException {
    String table = file("pins.csv", "cid,name,size\n" + cid(1) + ",a,7\n");
    assertSays(0, "not imported: column size", CommandRun.of(words(table)));
  }
}
