package dev.pinfold.acceptance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.Disk;
import java.util.Map;

/// What a server says of its backup.
record Backup(ServerProcess server) {

  JsonNode status() throws Exception {
    return server.admin().get("/v1/backup").expect(200).json().path("backup");
  }

  /// Waits until all that was answered so far can be restored, and there is no alert.
  void awaitComplete() throws Exception {
    long since = System.nanoTime();
    Await.until(
        "the backup is complete",
        () -> Map.entry((System.nanoTime() - since) / 1_000_000, status()),
        asked ->
            asked.getValue().has("base")
                && asked.getValue().path("alerts").isEmpty()
                && asked.getValue().path("lag_ms").asLong() < asked.getKey());
  }

  /// Waits until this server has archived all documents that were written so far.
  void awaitDocuments() throws Exception {
    long since = System.nanoTime();
    Await.until(
        "the documents are archived",
        () -> Map.entry((System.nanoTime() - since) / 1_000_000, documents()),
        asked ->
            asked.getValue().has("base")
                && asked.getValue().path("alerts").isEmpty()
                && asked.getValue().path("lag_ms").asLong() < asked.getKey());
  }

  JsonNode documents() throws Exception {
    return server.admin().get("/v1/backup").json().path("documents");
  }

  void awaitAlert(String name, String words) throws Exception {
    Await.until(
        "the alert " + name + " says: " + words,
        () -> status().path("alerts"),
        alerts -> alerts.has(name) && alerts.path(name).asText().contains(words));
  }

  /// Runs a command of `pinfold backup` on it.
  Programs.Ended run(String command) throws Exception {
    return PinfoldCommand.run("backup", command, "--admin", server.admin().base().toString());
  }

  /// Kills the server, and takes its disk away.
  void loseMachine() throws Exception {
    server.kill();
    Disk.deleteTree(server.data());
  }
}
