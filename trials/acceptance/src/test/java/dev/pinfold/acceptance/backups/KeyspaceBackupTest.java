package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.ObjectStore;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.acceptance.fixtures.WebhookReceiver;
import dev.pinfold.documents.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers back up their keyspace on a schedule, and the backup commands restore it.
@Tag("backups")
@Tag("scylladb")
class KeyspaceBackupTest {

  private static final String RUN = "backup_" + ProcessHandle.current().pid();

  @TempDir Path directory;

  private final Set<String> pinned = new TreeSet<>();

  private void pin(ServerProcess server) throws Exception {
    for (int i = 0; i < 10; i++) {
      String cid = Cids.of("pin " + pinned.size());
      Pinset.of(server).pin(cid, "name", "confidential");
      pinned.add(cid);
    }
  }

  private String config(String more) throws IOException {
    Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "7a".repeat(32));
    String yaml = "backup: {lease: 6s, key-file: " + key + ", " + more + "}";
    return "--config=" + Files.writeString(directory.resolve("pinfold.yaml"), yaml);
  }

  private ServerProcess serve(String name, String keyspace, int peers, String... more)
      throws Exception {
    String[] options =
        Stream.concat(Stream.of("--store=cql"), Stream.of(more)).toArray(String[]::new);
    return ServerProcess.start(
        "keyspace-" + name, directory.resolve(name), OnCql.options(peers, RUN + keyspace, options));
  }

  private List<String> arguments(String keyspace, String... command) {
    List<String> arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("--store=cql", "--set=data=" + directory.resolve("command")));
    arguments.addAll(OnCql.where(RUN + keyspace));
    return arguments;
  }

  private Programs.Ended onKeyspace(String keyspace, String... command) throws Exception {
    return PinfoldCommand.run(arguments(keyspace, command).toArray(String[]::new));
  }

  private static void assertSays(String words, Programs.Ended ended) {
    assertTrue((ended.output() + ended.errors()).contains(words), ended::toString);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted().toList();
    }
  }

  private static void awaitNextFullBackup(Backup backup) throws Exception {
    JsonNode last = backup.status().path("base");
    Await.until("another full backup has ended", () -> !backup.status().path("base").equals(last));
  }

  @Test
  void inADirectory() throws Exception {
    Path archive = directory.resolve("archive");
    String config = config("to: " + archive + ", base-every: 8s, verify-every: 1h");
    String token;
    Set<String> older;
    try (ServerProcess one = serve("one", "a", 2, config);
        ServerProcess two = serve("two", "a", 0, config)) {
      token = one.newOwner("alice");
      pin(one);
      new Backup(two).awaitComplete();
      // The other server takes over the schedule.
      one.kill();
      pin(two);
      Backup backup = new Backup(two);
      backup.awaitComplete();
      assertSays("20 pins checked; every unchanged pin matches", backup.run("verify").orFail());
      older = Set.copyOf(pinned);

      // One deleted pin comes back from the backup.
      String lost = pinned.iterator().next();
      String before = Instant.now().toString();
      Pinset.of(two).unpin(lost);
      backup.awaitComplete();
      String admin = "--admin=" + two.admin().base();
      PinfoldCommand.run("restore", config, admin, "--to=" + before, "--pins=" + lost, "--yes")
          .orFail();
      assertEquals(older, Pinset.of(two).cids());
      awaitNextFullBackup(backup);
      backup.awaitComplete();
    }
    assertSays("KEYSPACE-BACKUP", PinfoldCommand.run("backup", "ls", config).orFail());
    assertSays("20 pins checked", PinfoldCommand.run("backup", "verify", config).orFail());

    // A restore that fails leaves a keyspace that no server accepts.
    assertSays(
        "is encrypted", onKeyspace("b", "restore", config, "--set=backup.key-file=null").expect(3));
    assertSays("store_incomplete", onKeyspace("b", "serve").expect(4));

    // A damaged backup is skipped for the one before it, and a killed restore can be repeated.
    Files.write(files(archive.resolve("exports")).getLast(), new byte[100]);
    Process killed =
        PinfoldCommand.of(arguments("b", "restore", config))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("killed.log").toFile())
            .start();
    try {
      Path work = directory.resolve("command").resolve("load-" + RUN + "b");
      Await.until("the bulk load has begun", () -> Files.exists(work));
    } finally {
      killed.destroyForcibly().waitFor();
    }
    onKeyspace("b", "serve").expect(4);
    Programs.Ended again =
        Await.until(
            "the killed restore's lease has expired",
            () -> onKeyspace("b", "restore", config, "--check"),
            ended -> !ended.errors().contains("keyspace_in_use"));
    assertSays("skipping the backup", again.orFail());
    assertSays("already contains", onKeyspace("b", "restore", config).expect(4));
    try (ServerProcess restored = serve("restored", "b", 0, config)) {
      // The archived changes continue the older backup.
      assertEquals(pinned, Pinset.of(restored).cids());
      restored.pinning(token).get("/pins").expect(200);
      JsonNode status = restored.admin().get("/v1/backup").expect(200).json();
      assertTrue(status.at("/restored/unpins_held").asBoolean(), status::toString);
      new Backup(restored).awaitAlert("archiving", "another keyspace");
    }
    assertSays(
        "contains the backup of", onKeyspace("b", "backup", "prune", config, "--yes").expect(4));
  }

  @Test
  void restore_toATimeBeforeARevocation_keepsWebhookSecretsAndRevivesNoToken() throws Exception {
    String config = config("to: " + directory.resolve("archive") + ", verify-every: 0s");
    String allowed = "--set=" + WebhookReceiver.ALLOWED;
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      String kept;
      String revoked;
      String webhook;
      String before;
      try (ServerProcess server = serve("original", "d", 0, config, allowed)) {
        kept = server.newOwner("alice");
        revoked = server.newOwner("bob");
        webhook = receiver.subscribe(server.admin(), "alice");
        Backup backup = new Backup(server);
        backup.awaitComplete();
        before = Instant.now().toString();
        String id = server.admin().get("/v1/owners/bob/tokens").json().at("/tokens/0/id").asText();
        PinfoldCommand.run("token", "rm", id, "--admin=" + server.admin().base()).orFail();
        backup.awaitComplete();
      }
      assertSays(
          "of bob stays revoked", onKeyspace("e", "restore", config, "--to=" + before).orFail());
      try (ServerProcess restored = serve("restored", "e", 0, allowed)) {
        restored.pinning(kept).get("/pins").expect(200);
        restored.pinning(revoked).get("/pins").expect(401);
        new Backup(restored).run("declare-replacement").orFail();
        restored.admin().post(webhook + "/test").expect(202);
        Await.until("a delivery", () -> !receiver.events("webhook.test").isEmpty());
      }
    }
  }

  @Test
  void inAnObjectStore() throws Exception {
    try (ObjectStore store = new ObjectStore(directory.resolve("store"))) {
      String config =
          config(
              "to: 's3://pins/keyspace', base-every: 4s, verify-every: 0s, keep-moments: 1s,"
                  + " keep-bases: 1x1w, s3: {endpoint: '%s', credentials-file: %s}"
                      .formatted(store.endpoint(), store.credentials()));
      Path data = Files.createDirectory(directory.resolve("s3"));
      try (Database documents = Database.open(data.resolve("documents"))) {
        documents.collection("shop.orders").put("one", "{}".getBytes(UTF_8));
      }
      String[] options = {config, "--set=mongodb.enabled=true", "--set=mongodb.listen=127.0.0.1:0"};
      try (ServerProcess server = serve("s3", "c", 2, options)) {
        Backup backup = new Backup(server);
        backup.awaitComplete();
        store.kill();
        pin(server);
        backup.awaitAlert("archiving", "cannot access the backup");
        store.start();
        for (int i = 0; i < 5; i++) {
          awaitNextFullBackup(backup);
        }
        backup.awaitComplete();
      }
      Programs.Ended listed = PinfoldCommand.run("backup", "ls", "--json", config).orFail();
      // The first backup of the week stays, and the second has left the window.
      assertSays("\"number\":1,", listed);
      assertFalse(listed.output().contains("\"number\":2,"), listed::toString);

      Path embedded = directory.resolve("embedded");
      PinfoldCommand.run("restore", config, "--data=" + embedded).orFail();
      try (ServerProcess server = ServerProcess.start("keyspace-embedded", embedded)) {
        assertEquals(pinned, Pinset.of(server).cids());
      }
      try (Database documents = Database.open(embedded.resolve("documents"))) {
        assertEquals(1, documents.collection("shop.orders").count());
      }
    }
  }
}
