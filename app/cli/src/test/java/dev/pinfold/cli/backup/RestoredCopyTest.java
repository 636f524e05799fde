package dev.pinfold.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pinbackup.PendingRestoreMark;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.WebhookServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which restored servers send webhooks, run feeds and write backups. The original has a
/// webhook, and is stopped.
@Tag("backups")
class RestoredCopyTest {
  private static final Poll POLL = Poll.every(50, Duration.ofSeconds(90));

  @TempDir Path directory;
  private final List<String> received = new CopyOnWriteArrayList<>();
  private WebhookServer receiver;
  private int pins;

  @BeforeEach
  void backUpTheOriginal() throws IOException {
    receiver =
        new WebhookServer(
            exchange -> {
              received.add(
                  exchange.getRequestURI()
                      + " "
                      + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
              return 204;
            });
    try (RunningServer original = start("original", "backup.to", path("archive"))) {
      succeed(original.run("owner", "create", "alice"));
      succeed(original.run("webhook", "create", "alice", receiver.url()));
      succeed(original.run("backup", "verify"));
    }
  }

  @AfterEach
  void closeReceiver() {
    receiver.close();
  }

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private RunningServer start(String data, String... settings) {
    Map<String, String> keys = new HashMap<>(Map.of("webhooks.allowed-networks", "[127.0.0.1]"));
    for (int i = 0; i < settings.length; i += 2) {
      keys.put(settings[i], settings[i + 1]);
    }
    return RunningServer.start(directory.resolve(data), keys, 1);
  }

  private static String succeed(CommandRun run) {
    assertEquals(0, run.code(), run::toString);
    return run.out();
  }

  private void pin(RunningServer running) {
    PinSpec spec = new PinSpec.Builder().name("private-name").build();
    running
        .server()
        .service()
        .want(
            running.server().owners().require("alice"),
            Wish.of(Cid.parse("f01551220%064x".formatted(++pins)), spec, true));
  }

  private void awaitWebhook(RunningServer running) {
    POLL.until(
        "a webhook arrives",
        () -> {
          pin(running);
          return received.stream().anyMatch(body -> body.contains("private-name"));
        });
  }

  private static void assertRole(String role, RunningServer running) {
    String status = running.run("backup", "status", "--json").out();
    assertTrue(status.contains('"' + role + '"'), status);
  }

  @Test
  void aCopyWithItsOwnArchiveIsSilentUntilItIsDeclaredTheReplacement() {
    succeed(CommandRun.of("restore", "--from", path("archive"), path("copy")));
    String[] settings = {
      "backup.to",
      path("other"),
      "feeds.f.to",
      "opensearch",
      "feeds.f.url",
      receiver.url() + "/sink"
    };
    for (int start = 0; start < 2; start++) {
      try (RunningServer copy = start("copy", settings)) {
        pin(copy);
        succeed(copy.run("backup", "verify"));
        POLL.until(
            "the feed is paused",
            () -> copy.run("feed", "status", "f").out().contains("restored copy"));
        assertRole("copy", copy);
      }
    }
    assertEquals(List.of(), received);
    try (RunningServer copy = start("copy", settings)) {
      succeed(copy.run("backup", "declare-replacement"));
      awaitWebhook(copy);
      POLL.until(
          "the feed runs", () -> received.stream().anyMatch(request -> request.contains("/sink")));
    }
  }

  @Test
  void theOriginalsArchiveMakesACopyTheReplacementButNeverATestCopy() {
    String archived = succeed(CommandRun.of("backup", "ls", "--from", path("archive"), "--json"));
    succeed(CommandRun.of("restore", "--from", path("archive"), "--test-copy", path("drill")));
    try (RunningServer drill = start("drill", "backup.to", path("archive"))) {
      pin(drill);
      assertTrue(drill.run("backup", "declare-replacement").err().contains("test_copy"));
    }
    assertEquals(
        archived, succeed(CommandRun.of("backup", "ls", "--from", path("archive"), "--json")));
    assertEquals(List.of(), received);

    try (RunningServer replacement =
        start("new", "backup.to", path("archive"), "backup.restore-if-empty", "true")) {
      awaitWebhook(replacement);
      assertRole("replacement", replacement);
    }
  }

  @Test
  void aMarkedSnapshotIsACopyButTheMarkOfAnEarlierReleaseIsNot() throws IOException {
    PendingRestoreMark.write(
        directory.resolve("original/pins"), Instant.now(), RestoreMark.Role.COPY);
    try (RunningServer server = start("original")) {
      assertRole("copy", server);
      String released = "{'id':'1','moment':'2026-01-01T00:00:00Z','held':true}".replace('\'', '"');
      RecordKind.SERVER.put(
          server.server().services().registry(), "restored", released.getBytes(UTF_8));
    }
    try (RunningServer server = start("original")) {
      awaitWebhook(server);
    }
    succeed(CommandRun.of("backup", "mark-restored", "--data", path("original"), "--test-copy"));
    try (RunningServer server = start("original")) {
      assertRole("test_copy", server);
    }
  }

  @Test
  void anExportAfterAnOwnersRemovalHasNeitherItsSecretsNorItsPinNames() {
    try (RunningServer server = start("original")) {
      awaitWebhook(server);
      List<String> secrets = List.of("encrypted:", receiver.url(), "private-name");
      assertTrue(secrets.stream().allMatch(succeed(server.run("export", "--all"))::contains));
      succeed(server.run("owner", "rm", "alice", "--with-pins"));
      POLL.until(
          "the export is clean",
          () -> succeed(server.run("export", "--all")),
          export -> secrets.stream().noneMatch(export::contains));
    }
  }
}
