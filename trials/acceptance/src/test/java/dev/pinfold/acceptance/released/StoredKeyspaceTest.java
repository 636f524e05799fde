package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a release stored on Cassandra opens, has everything in it, and can be written to.
@Tag("cassandra")
@Tag("contracts")
@Tag("scylladb")
class StoredKeyspaceTest {

  private static final String NAME = "released";
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path directory;

  @Test
  void thePinsOfAServer() throws Exception {
    try (CqlSession session = SharedNode.session();
        InputStream packed = new GZIPInputStream(Resources.open("keyspace.cql.gz"))) {
      String statements = new String(packed.readAllBytes(), StandardCharsets.UTF_8);
      Keyspace.restore(session, NAME, statements.lines().toList());
    }
    cql("apply");
    assertClean();
    String[] options = SharedNode.options(NAME, "--set", "heartbeat=1s");
    try (Served server = Served.start(directory, options)) {
      assertAllButTheExpiredFeedIsServed(server);
    }
    assertClean();

    // The stored changes are older than the feed's retention, which does not apply to a new feed.
    long now = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    long stored = replaceFeedStart(now);
    try (Served server = Served.start(directory, options)) {
      List<String> differences =
          Answers.differences(
              Resources.lines("keyspace.txt"),
              ServerAnswers.of(server, Resources.texts("keyspace-tokens.json")));
      assertEquals("", String.join("\n", differences), "differences");
      GoingOn.check(server);
    }
    assertEquals(now, replaceFeedStart(stored));
    assertClean();
    assertClean("--repair");
    try (Served server = Served.start(directory, options)) {
      StoredUsage.check(server);
    }
  }

  /// Checks a server on the rows exactly as the release left them.
  private static void assertAllButTheExpiredFeedIsServed(Served server) throws Exception {
    List<String> expected = new ArrayList<>();
    Set<String> cids = new TreeSet<>();
    for (String line : Resources.lines("keyspace.txt")) {
      if (line.startsWith("admin /v1/changes #")) {
        cids.add(JSON.readTree(line.substring(line.indexOf('{'))).required("cid").asText());
      } else {
        expected.add(line);
      }
    }
    assertEquals(
        List.of(),
        Answers.differences(
            expected, ServerAnswers.of(server, Resources.texts("keyspace-tokens.json"), cids)));
    assertEquals(
        "changes_gone",
        server.send("admin", "GET", "/v1/changes", "").json().path("code").asText());
  }

  /// Sets the change number at which the feed starts, and returns the previous one.
  private static long replaceFeedStart(long number) {
    try (CqlSession session = SharedNode.session()) {
      String fact = " WHERE name = 'born'";
      Row row = session.execute("SELECT blobAsBigint(value) FROM " + NAME + ".facts" + fact).one();
      session.execute("UPDATE " + NAME + ".facts SET value = bigintAsBlob(" + number + ")" + fact);
      return Objects.requireNonNull(row).getLong(0);
    }
  }

  private static void assertClean(String... options) throws Exception {
    cql("check", options);
  }

  private static void cql(String command, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of("cql", command));
    words.addAll(List.of(options));
    words.addAll(List.of(SharedNode.options(NAME)));
    Program.run(words.toArray(String[]::new));
  }
}
