package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a release stored opens, has everything in it, and can be written to.
class StoredTest {

  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  @Test
  void aDatabaseOfDocuments() throws Exception {
    Zips.unpack("documents.zip", directory);
    try (Database database = Database.open(directory, DatabaseOptions.DEFAULT.existingOnly())) {
      assertClean(database);
      assertEquals(
          Resources.text("documents.txt"), String.join("\n", DocumentAnswers.of(database)) + "\n");
      byte[] document =
          "{\"kind\": \"new\", \"size\": 1, \"due\": 5}".getBytes(StandardCharsets.UTF_8);
      database.collection("things").put("new", document);
      database.collection("things").delete("t00");
      database.transact(
          transaction -> {
            transaction.add("gelöscht", 1);
            return null;
          });
      assertEquals(43, database.counter("gelöscht"));
      assertEquals(39, database.collection("things").count());
      assertClean(database);
    }
  }

  @Test
  @Tag("backups")
  void serve_storeOfVersion1_answersAsTheReleaseDid_whichThenRejectsIt() throws Exception {
    List<String> release = ReleasedBuild.R_9653F685.classes();
    Map<String, String> tokens;
    try (Served server = Served.start(release, directory, Map.of())) {
      tokens = ServerMaker.fill(server);
    }
    SortedMap<String, JsonNode> released;
    try (Served server = Served.start(release, directory, Map.of(), "--set", "heartbeat=1s")) {
      released = ServerAnswers.of(server, tokens);
    }

    Served.start(directory).close();
    IllegalStateException rejected =
        assertThrows(
            IllegalStateException.class, () -> Served.start(release, directory, Map.of()).close());
    assertTrue(rejected.getMessage().contains("format_newer"), rejected::getMessage);
    try (Served server = Served.start(directory, "--set", "heartbeat=1s")) {
      assertNone(
          Answers.exactDifferences(Answers.lines(released), ServerAnswers.of(server, tokens)));
      GoingOn.check(server);
    }
    assertClean(directory.resolve("pins"));
  }

  @Test
  void thePinsOfAServer() throws Exception {
    Zips.unpack("server.zip", directory);
    Path database = directory.resolve("pins");
    assertClean(database);
    Map<String, String> tokens = Resources.texts("tokens.json");
    try (Served server =
        Served.start(directory, "--set", "heartbeat=1s", "--set", "store-format=5")) {
      assertNone(
          Answers.differences(Resources.lines("server.txt"), ServerAnswers.of(server, tokens)));
      for (String line : Resources.lines("operations.ndjson")) {
        JsonNode operation = JSON.readTree(line);
        Served.Answer again = ServerMaker.repeat(server, operation);
        assertEquals("", Answers.lost(operation.path("answer"), again.json()), line);
      }
      StoredUsage.check(server);
      GoingOn.check(server);
      assertEquals(
          6, JSON.readTree(server.get("admin", "/v1/statistics")).path("store_format").asInt());
    }
    assertClean(database);
  }

  /// What an export says is what comes out again.
  @Test
  void exportsPlainAndPacked() throws Exception {
    List<String> command = new ArrayList<>(List.of("import", "--json"));
    for (String name : List.of("export.json", "export.json.gz")) {
      Path file = directory.resolve(name);
      try (InputStream in = Resources.open(name)) {
        Files.copy(in, file);
      }
      command.add(file.toString());
    }
    List<String> pins = Resources.lines("export.json");
    try (Served server = Served.start(directory.resolve("server"))) {
      command.addAll(List.of("--admin", server.address("admin")));
      for (String told : Program.run(command.toArray(String[]::new)).lines().toList()) {
        assertEquals(pins.size(), JSON.readTree(told).path("imported").asInt(), told);
      }
      assertExports(pins, server);
    }
  }

  static void assertExports(List<String> pins, Served server) throws Exception {
    assertNone(Answers.differences(byCid(pins), byCid(server)));
  }

  private static List<String> byCid(List<String> pins) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String pin : pins) {
      lines.add(JSON.readTree(pin).path("cid").asText() + "\t" + pin);
    }
    return lines;
  }

  private static SortedMap<String, JsonNode> byCid(Served server) throws Exception {
    SortedMap<String, JsonNode> pins = new TreeMap<>();
    for (String line : server.get("admin", "/v1/export").lines().toList()) {
      JsonNode pin = JSON.readTree(line);
      pins.put(pin.path("cid").asText(), pin);
    }
    return pins;
  }

  @Test
  void aFileOfVolumes() throws Exception {
    Path file =
        Files.writeString(directory.resolve("volumes.yaml"), Resources.text("volumes.yaml"));
    SortedSet<String> today = VolumesAnswers.of(file);
    List<String> lost =
        Resources.lines("volumes.txt").stream().filter(line -> !today.contains(line)).toList();
    assertNone(lost);
  }

  private static void assertNone(List<String> differences) {
    assertEquals("", String.join("\n", differences), "differences");
  }

  private static void assertClean(Path database) {
    try (Database opened = Database.open(database, DatabaseOptions.DEFAULT.existingOnly())) {
      assertClean(opened);
    }
  }

  private static void assertClean(Database database) {
    assertEquals(List.of(), database.check(true, _ -> {}).findings());
  }
}
