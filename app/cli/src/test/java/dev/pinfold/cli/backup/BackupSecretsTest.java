package dev.pinfold.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.WebhookServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what exports and backups reveal, and which credentials work after a restore.
class BackupSecretsTest {
  private static final Poll POLL = Poll.every(50, Duration.ofSeconds(90));

  @TempDir Path directory;
  private final Map<String, Tokens.Issued> tokens = new HashMap<>();

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private RunningServer start(String data, String... settings) {
    Map<String, String> keys = new HashMap<>(Map.of("webhooks.allowed-networks", "[127.0.0.1]"));
    for (int i = 0; i < settings.length; i += 2) {
      keys.put(settings[i], settings[i + 1]);
    }
    return RunningServer.start(directory.resolve(data), keys, 0);
  }

  private RunningServer startWithBackup(String data) {
    return start(
        data, "backup.to", path("archive"), "backup.every", "100ms", "backup.verify-every", "0s");
  }

  private static String succeed(CommandRun run) {
    assertEquals(0, run.code(), run::toString);
    return run.out().strip();
  }

  private List<Path> tree(String name) throws IOException {
    try (Stream<Path> all = Files.walk(directory.resolve(name))) {
      return all.toList();
    }
  }

  private static void assertPrivate(Path path) throws IOException {
    assertEquals(
        Files.isDirectory(path) ? "rwx------" : "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
        path.toString());
  }

  @Test
  void files_ofExportsBackupsAndCheckpoints_arePrivate() throws IOException {
    Files.writeString(directory.resolve("all.json"), "a world-readable earlier export");
    Files.writeString(directory.resolve("all.json.part"), "an interrupted one");
    try (RunningServer server = startWithBackup("data")) {
      succeed(server.run("backup", "verify"));
      succeed(server.run("export", "--all", path("all.json")));
      succeed(server.run("export", path("pins.json.gz")));
    }
    succeed(CommandRun.of("db", "checkpoint", "--db", path("data/pins"), path("checkpoint")));
    succeed(CommandRun.of("restore", "--from", path("archive"), path("restored")));
    for (String name : List.of("all.json", "pins.json.gz", "data", "checkpoint", "restored")) {
      assertPrivate(directory.resolve(name));
    }
    for (Path path : tree("archive")) {
      assertPrivate(path);
    }
  }

  @Test
  void webhookSecret_isInNoFileAndSignsAfterEachRestore() throws Exception {
    List<List<String>> received = new CopyOnWriteArrayList<>();
    try (WebhookServer receiver =
        new WebhookServer(
            exchange -> {
              var headers = exchange.getRequestHeaders();
              String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
              received.add(
                  List.of(
                      String.join(
                          ".",
                          headers.getFirst("webhook-id"),
                          headers.getFirst("webhook-timestamp"),
                          body),
                      headers.getFirst("webhook-signature")));
              return 204;
            })) {
      String secret;
      String id;
      try (RunningServer server = startWithBackup("data")) {
        secret = succeed(server.run("webhook", "create", "cluster", receiver.url()));
        id = succeed(server.run("webhook", "ls", "-o", "name"));
        succeed(server.run("backup", "verify"));
        succeed(server.run("export", "--all", path("all.json")));
      }
      Path keyFile = directory.resolve("user-config/pinfold/webhooks.key");
      assertPrivate(keyFile);
      String key = Files.readString(keyFile).strip();
      String encoded = secret.substring("whsec_".length());
      for (Path file : tree("")) {
        if (Files.isRegularFile(file) && !file.equals(keyFile)) {
          String content = Files.readString(file, ISO_8859_1);
          assertFalse(content.contains(encoded) || content.contains(key), file.toString());
        }
      }
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(Base64.getDecoder().decode(encoded), "HmacSHA256"));

      succeed(CommandRun.of("restore", "--from", path("archive"), path("from-backup")));
      succeed(CommandRun.of("restore", path("all.json"), "--data", path("from-export")));
      succeed(CommandRun.of("restore", path("all.json"), "--data", path("other-machine/data")));
      try (RunningServer server = start("other-machine/data")) {
        POLL.until("the alert", () -> alerts(server).contains("webhook_key"));
        assertTrue(
            server.run("webhook", "rotate", "cluster", id).err().contains("webhooks.key-file"));
      }
      for (String data : List.of("from-backup", "from-export", "other-machine/data")) {
        received.clear();
        try (RunningServer server =
            data.contains("/")
                ? start(data, "webhooks.key-file", keyFile.toString())
                : start(data)) {
          succeed(server.run("backup", "declare-replacement"));
          succeed(server.run("webhook", "test", "cluster", id));
          POLL.until("a delivery", () -> !received.isEmpty());
        }
        byte[] expected = mac.doFinal(received.getFirst().getFirst().getBytes(UTF_8));
        assertEquals(
            "v1," + Base64.getEncoder().encodeToString(expected), received.getFirst().getLast());
      }
    }
  }

  private static String alerts(RunningServer server) {
    try (InputStream in = server.server().adminUri().resolve("/v1/alerts").toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void issue(RunningServer server, String name) {
    tokens.put(name, server.server().owners().tokens().issue("alice", name, null, null));
  }

  private void revoke(RunningServer server, String... names) {
    for (String name : names) {
      succeed(server.run("token", "rm", tokens.get(name).token().hash()));
    }
  }

  private Set<String> valid(RunningServer server) {
    Set<String> valid = new TreeSet<>(tokens.keySet());
    valid.removeIf(
        name -> server.server().owners().tokens().authenticate(tokens.get(name).text()) == null);
    return valid;
  }

  /// Returns a time between the earlier and the later changes.
  private static String restorePoint() {
    Instant time = Instant.now();
    POLL.until("the next millisecond", () -> Instant.now().toEpochMilli() > time.toEpochMilli());
    return time.toString();
  }

  private static String linkKey(RunningServer server) {
    return new OwnerGateways(server.server().services().registry())
        .linkKey(server.server().owners().require("alice").number());
  }

  @Test
  void restore_toATimeBeforeRevocations_revivesNoCredential() throws Exception {
    String before;
    String linkKey;
    try (RunningServer server = startWithBackup("data")) {
      succeed(server.run("backup", "verify"));
      succeed(server.run("owner", "create", "alice"));
      succeed(server.run("owner", "gateway", "alice", "--revoke-links"));
      linkKey = linkKey(server);
      issue(server, "kept");
      issue(server, "owner");
      Tokens store = server.server().owners().tokens();
      tokens.put("operator", store.issueForServer("carol", "administer", null));
      tokens.put("peer", store.issueForPeer("host", null));
      server.server().services().registry().put("upload-urls", "2-unused", "{}".getBytes(UTF_8));
      before = restorePoint();
      revoke(server, "owner", "operator", "peer");
      succeed(server.run("owner", "gateway", "alice", "--revoke-links"));
    }
    CommandRun restore =
        CommandRun.of("restore", "--from", path("archive"), "--to", before, path("new"));
    succeed(restore);
    assertEquals(3, restore.err().split("stays revoked", -1).length - 1, restore::toString);
    try (RunningServer server = start("new")) {
      assertEquals(Set.of("kept"), valid(server));
      assertFalse(linkKey(server).equals(linkKey));
      assertEquals(Map.of(), server.server().services().registry().list("upload-urls", "", 1));
    }
  }

  @Test
  void restore_toATimeBeforeARemovalAndARestriction_widensNoAccess() {
    String before;
    try (RunningServer server = startWithBackup("data")) {
      succeed(server.run("backup", "verify"));
      succeed(server.run("owner", "create", "alice"));
      succeed(server.run("owner", "create", "bob"));
      issue(server, "of the removed owner");
      before = restorePoint();
      succeed(server.run("owner", "gateway", "bob", "--access", "restricted"));
      // The server stops before the removal has deleted the token.
      server.server().services().departures().remove("alice", true);
    }
    succeed(CommandRun.of("restore", "--from", path("archive"), "--to", before, path("new")));
    try (RunningServer server = start("new")) {
      assertEquals(Set.of(), valid(server));
      assertEquals(
          Set.of(server.server().owners().require("bob").number()),
          new OwnerGateways(server.server().services().registry()).restricted());
    }
  }

  @Test
  void restore_withALaterTimeline_repeatsItsRevocationsButKeepsTokensThatItNeverHad() {
    String early;
    String late;
    try (RunningServer server = startWithBackup("first")) {
      succeed(server.run("backup", "verify"));
      succeed(server.run("owner", "create", "alice"));
      issue(server, "revoked in the second");
      early = restorePoint();
      issue(server, "unknown to the second");
      issue(server, "revoked in the first");
      late = restorePoint();
      revoke(server, "revoked in the first");
    }
    succeed(CommandRun.of("restore", "--from", path("archive"), "--to", early, path("second")));
    try (RunningServer server = startWithBackup("second")) {
      revoke(server, "revoked in the second");
      succeed(server.run("backup", "verify"));
    }
    succeed(CommandRun.of("restore", "--from", path("archive"), "--to", late, path("third")));
    try (RunningServer server = start("third")) {
      assertEquals(Set.of("unknown to the second"), valid(server));
    }
  }

  @Test
  void restore_toATimeBeforeDamage_repeatsTheRevocationsUpToTheDamage() throws IOException {
    String before;
    try (RunningServer server = startWithBackup("data")) {
      succeed(server.run("backup", "verify"));
      succeed(server.run("owner", "create", "alice"));
      issue(server, "kept");
      issue(server, "revoked");
      before = restorePoint();
      revoke(server, "revoked");
      succeed(server.run("backup", "verify"));
      issue(server, "in the damaged segment");
    }
    Files.write(tree("archive/journal").stream().max(Path::compareTo).orElseThrow(), new byte[64]);
    CommandRun restore =
        CommandRun.of("restore", "--from", path("archive"), "--to", before, path("new"));
    succeed(restore);
    assertTrue(restore.err().contains("cannot read all changes"), restore::toString);
    try (RunningServer server = start("new")) {
      assertEquals(Set.of("kept"), valid(server));
    }
  }
}
