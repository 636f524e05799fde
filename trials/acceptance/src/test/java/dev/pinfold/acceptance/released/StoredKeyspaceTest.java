package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.CqlSession;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a release stored on Cassandra opens, has everything in it, and can be written to.
@Tag("cassandra")
@Tag("contracts")
class StoredKeyspaceTest {

  private static final String NAME = "released";

  @TempDir Path directory;

  @Test
  void thePinsOfAServer() throws Exception {
    try (CqlSession session = SharedNode.session();
        InputStream packed = new GZIPInputStream(Resources.open("keyspace.cql.gz"))) {
      String statements = new String(packed.readAllBytes(), StandardCharsets.UTF_8);
      Keyspace.restore(session, NAME, statements.lines().toList());
    }
    assertClean();
    String[] options = SharedNode.options(NAME, "--set", "heartbeat=1s");
    try (Served server = Served.start(directory, options)) {
      List<String> differences =
          Answers.differences(
              Resources.lines("keyspace.txt"),
              ServerAnswers.of(server, Resources.texts("keyspace-tokens.json")));
      assertEquals("", String.join("\n", differences), "differences");
      GoingOn.check(server);
    }
    assertClean();
    assertClean("--repair");
    try (Served server = Served.start(directory, options)) {
      StoredUsage.check(server);
    }
  }

  private static void assertClean(String... options) throws Exception {
    List<String> check = new ArrayList<>(List.of("cql", "check"));
    check.addAll(List.of(options));
    check.addAll(List.of(SharedNode.options(NAME)));
    Program.run(check.toArray(String[]::new));
  }
}
