package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.base.TaskBoard;
import dev.pinfold.base.TaskStatus;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Doctor;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a server reports its background tasks.
class BackgroundTasksTest {

  private static final Poll POLL = Poll.every(100, Duration.ofMinutes(2));
  private static final Duration RETRY = Duration.ofMillis(100);

  /// Lets a test skip the time for which a task must fail.
  private static final class SkippingClock implements InstantSource, SteadyClock.Monotonic {
    private volatile long skipped;

    @Override
    public Instant instant() {
      return Instant.now().plusNanos(skipped);
    }

    @Override
    public long nanoTime() {
      return System.nanoTime() + skipped;
    }
  }

  @TempDir Path directory;
  private final SkippingClock clock = new SkippingClock();
  private final TaskBoard board = new TaskBoard(clock);

  private NodeConfig config(String name, Map<String, String> more) {
    Map<String, String> keys = new HashMap<>(more);
    keys.put("data", directory.resolve(name).toString());
    keys.put("log.level", "error");
    keys.put("cluster.enabled", "false");
    keys.put("pinning.enabled", "false");
    keys.put("admin.listen", "127.0.0.1:" + Ports.free());
    return NodeConfig.read(null, Map.of(), keys);
  }

  private static String get(Server server, String path) throws IOException {
    try (InputStream in = server.adminUri().resolve(path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static String await(Server server, String path, Predicate<String> condition) {
    return POLL.until(path, () -> get(server, path), condition);
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  private void skipToAlertAfterFailuresOf(long tasks) {
    POLL.until(
        "the first failures",
        () -> board.tasks().stream().filter(task -> task.failures() > 0).count() == tasks);
    clock.skipped = TaskStatus.ALERT_AFTER.toNanos();
  }

  @Test
  void failingTasksRaiseOneAlertUntilTheyRecover() throws IOException {
    Path key = directory.resolve("key");
    Path authority = Files.writeString(directory.resolve("ca.pem"), "not a certificate");
    NodeConfig config =
        config(
            "data",
            Map.of(
                "backup.to",
                directory.resolve("archive").toString(),
                "backup.key-command",
                "cat," + key,
                "feeds.copy.to",
                "clickhouse",
                "feeds.copy.url",
                "https://127.0.0.1:" + Ports.free(),
                "feeds.copy.ca-file",
                authority.toString()));
    try (Server server = Server.start(config, 0, board)) {
      await(
          server, "/v1/tasks", tasks -> tasks.contains("\"start-backup\",\"state\":\"retrying\""));
      assertFalse(get(server, "/v1/alerts").contains("task_failing"));

      skipToAlertAfterFailuresOf(2);
      String alerts =
          await(server, "/v1/alerts", all -> all.contains("tasks: start-backup, start-feeds."));
      assertEquals(1, all("task_failing", alerts).size(), alerts);

      String tasks = get(server, "/v1/tasks");
      assertEquals(2, all("\"failing\"", tasks).size(), tasks);
      assertEquals(1, all("\"request-expiry\",\"state\":\"idle\",\"runs\":[1-9]", tasks).size());

      String metrics = get(server, "/metrics");
      for (String series :
          List.of(
              "alerts\\{alert=\"task_failing\",source=\"server\"}",
              "task_failures_total\\{task=\"start-backup\"}",
              "task_last_failure_timestamp_seconds\\{task=\"start-backup\"}",
              "task_runs_total\\{task=\"request-expiry\"}",
              "task_last_success_timestamp_seconds\\{task=\"request-expiry\"}")) {
        assertEquals(1, all("pinfold_" + series + " [1-9]", metrics).size(), series);
      }
      assertFalse(metrics.contains("key command"));

      List<String> warnings =
          new Doctor(Clock.systemUTC(), List.of())
              .examine(config).stream()
                  .filter(one -> one.subject().equals("tasks"))
                  .filter(one -> one.status() == Finding.Status.WARNING)
                  .map(Finding::found)
                  .toList();
      assertEquals(2, warnings.size(), warnings::toString);
      assertTrue(
          warnings.getFirst().matches("start-backup is failing: 0 runs.*none.*key command.*"),
          warnings::toString);

      Files.writeString(key, "ab".repeat(32));
      Files.writeString(authority, Authority.make(Instant.now()).pair().certificate());
      await(server, "/v1/alerts", all -> !all.contains("task_failing"));
      await(server, "/v1/tasks", all -> all.contains("\"backup-bases\""));
    }
  }

  @Test
  @Tag("members")
  void eachMemberListsTheTasksOfItsRolesAndTheLeaderAlertsForAll() throws IOException {
    String members = "m1=127.0.0.1:%d,m2=127.0.0.1:%d".formatted(Ports.free(), Ports.free());
    TaskBoard other = new TaskBoard(clock);
    try (Server first = Server.start(member("m1", members), 0, board);
        Server second = Server.start(member("m2", members), 0, other)) {
      await(first, "/v1/tasks", tasks -> tasks.contains("peer-refresh"));
      await(second, "/v1/tasks", tasks -> tasks.contains("peer-refresh"));
      POLL.until("a leader's tasks", () -> leads(first) != leads(second));
      boolean firstFollows = leads(second);
      Path missing = directory.resolve("missing");
      try (PeriodicTask task =
          (firstFollows ? board : other)
              .call(() -> new PeriodicTask("reader", () -> read(missing), _ -> RETRY))) {
        task.start();
        POLL.until("the first failure", () -> task.status().failures() > 0);
        clock.skipped = TaskStatus.ALERT_AFTER.toNanos();
        String alert =
            "\"task_failing\",\"subject\":\"%s\",\"message\":\"failing tasks: reader."
                .formatted(firstFollows ? "m1" : "m2");
        await(first, "/v1/alerts", alerts -> alerts.contains(alert));
        Files.writeString(missing, "PT1S");
        await(first, "/v1/alerts", alerts -> !alerts.contains("task_failing"));
      }
    }
  }

  private NodeConfig member(String name, String members) {
    return config(
        name,
        Map.of("store", "replicated", "replicated.name", name, "replicated.members", members));
  }

  private static boolean leads(Server member) throws IOException {
    return get(member, "/v1/tasks").contains("\"reconciler\"");
  }

  private static Duration read(Path file) throws IOException {
    return Duration.parse(Files.readString(file));
  }
}
