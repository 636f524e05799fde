package dev.pinfold.acceptance.released;

import com.datastax.oss.driver.api.core.CqlSession;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;

/// Has the release on the class path write pins to Cassandra, and tell what is there.
final class StoredKeyspace {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String NAME = "stored";

  private StoredKeyspace() {}

  /// Takes the output directory.
  public static void main(String[] arguments) throws Exception {
    Path target = Path.of(arguments[0]);
    Path work = Files.createTempDirectory("pinfold-stored");
    Map<String, String> tokens;
    try (Served server = Served.start(work, SharedNode.options(NAME))) {
      tokens = ServerMaker.fill(server);
    }
    // What a server forgets after some days is not to be among the answers of the test.
    String[] forgetful =
        SharedNode.options(NAME, "--set", "heartbeat=1s", "--set", "operations-kept=1m");
    try (Served server = Served.start(work, forgetful)) {
      server.await(() -> ServerAnswers.hasNoEventsOfPinsThatAreGone(server));
    }
    try (CqlSession session = SharedNode.session();
        OutputStream packed =
            new GZIPOutputStream(Files.newOutputStream(target.resolve("keyspace.cql.gz")))) {
      List<String> statements = Keyspace.dump(session, NAME);
      packed.write((String.join("\n", statements) + "\n").getBytes(StandardCharsets.UTF_8));
    }
    Files.writeString(
        target.resolve("keyspace-tokens.json"), JSON.writeValueAsString(tokens) + "\n");
    try (Served server = Served.start(work, SharedNode.options(NAME, "--set", "heartbeat=1s"))) {
      List<String> answers = Answers.lines(ServerAnswers.of(server, tokens));
      Files.write(target.resolve("keyspace.txt"), answers);
    }
  }
}
