package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pinfold load --store cql` is killed while it writes and resumes, and is run in shares.
@Tag("cassandra")
@Tag("kills")
@Tag("scylladb")
class KilledCqlLoadTest {

  private static final int PINS = 30_000;
  private static final String KEYSPACE = "killed_load_" + ProcessHandle.current().pid();

  @TempDir Path directory;

  private static String line(int n) {
    return "{\"cid\": \"%s\", \"name\": \"pin %d\", \"allocations\": [\"a\", \"b\"]}\n"
        .formatted(Cids.of("pin " + n), n);
  }

  @Test
  void aKilledLoadResumesAfterItsCheckpoint() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("state.json"),
            IntStream.range(0, PINS)
                .mapToObj(KilledCqlLoadTest::line)
                .collect(Collectors.joining()));
    Path data = directory.resolve("data");
    List<String> load = new ArrayList<>(List.of("load", file.toString(), "--pinned"));
    load.addAll(List.of("--store", "cql", "--data", data.toString()));
    load.addAll(OnCql.where(KEYSPACE));

    killAfterCheckpoint(load, data.resolve("load-" + KEYSPACE).resolve("state.properties"));
    Programs.Ended early = PinfoldCommand.run(OnCql.command(KEYSPACE, "check"));
    assertNotEquals(0, early.status());
    assertTrue(early.errors().contains("has not finished"), early.errors());

    String resumed = PinfoldCommand.run(load.toArray(String[]::new)).orFail().output();
    assertTrue(resumed.contains("has 30,000 pins and is ready to serve"), resumed);
    assertEquals(
        "30,000 pins, 30,000 requests: 0 findings",
        PinfoldCommand.run(OnCql.command(KEYSPACE, "check")).orFail().output().strip());
  }

  @Test
  void sharesAcceptOnlyCopiesOfTheSameInput() throws Exception {
    String keyspace = KEYSPACE + "_shares";
    String pins =
        IntStream.range(10, 90).mapToObj(KilledCqlLoadTest::line).collect(Collectors.joining());

    String first = loadShare(keyspace, "1/2", pins).orFail().output();
    assertTrue(first.contains("ready to serve when all shares are"), first);
    Programs.Ended sameLength = loadShare(keyspace, "2/2", pins.replace(line(10), line(90)));
    assertNotEquals(0, sameLength.status());
    assertTrue(sameLength.errors().contains("other input files"), sameLength.errors());

    String last = loadShare(keyspace, "2/2", pins).orFail().output();
    assertTrue(last.contains("all shares are loaded"), last);
    assertEquals(
        "80 pins, 80 requests: 0 findings",
        PinfoldCommand.run(OnCql.command(keyspace, "check")).orFail().output().strip());
  }

  /// Loads a share as a machine of its own, with its own copy of the input.
  private Programs.Ended loadShare(String keyspace, String share, String pins) throws Exception {
    Path machine = Files.createTempDirectory(directory, "machine");
    Path file = Files.writeString(machine.resolve("state.json"), pins);
    List<String> load = new ArrayList<>(List.of("load", file.toString(), "--share", share));
    load.addAll(List.of("--store", "cql", "--data", machine.resolve("data").toString()));
    load.addAll(OnCql.where(keyspace));
    return PinfoldCommand.run(load.toArray(String[]::new));
  }

  /// Kills the load when a checkpoint covers some, but not all, of the rows of `pins`.
  private void killAfterCheckpoint(List<String> load, Path state) throws Exception {
    Path log = directory.resolve("load.log");
    Process process =
        PinfoldCommand.of(load).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      while (!Files.exists(state) || Files.readAllLines(state).contains("written=0")) {
        assertTrue(process.isAlive(), Files.readString(log));
        Thread.sleep(10);
      }
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
