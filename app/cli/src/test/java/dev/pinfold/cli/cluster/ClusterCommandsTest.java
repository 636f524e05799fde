package dev.pinfold.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// From one server to three and back, as an operator types it.
@Tag("members")
class ClusterCommandsTest {

  private static final String FIRST = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";
  private static final String SECOND = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmma";

  @TempDir Path directory;
  private final Map<String, RunningServer> running = new ConcurrentHashMap<>();
  private final Map<String, String> keys = new HashMap<>();
  private final List<String> members = new ArrayList<>();

  @BeforeEach
  void place() {
    for (String name : List.of("m1", "m2", "m3")) {
      members.add(name + "=127.0.0.1:" + Ports.free());
    }
    keys.put("store", "replicated");
    keys.put("replicated.election-timeout", "1500ms");
    keys.put("replicated.members", String.join(",", members));
    said(
        0,
        CommandRun.of(
            "cluster",
            "certify",
            "--to",
            directory.resolve("tls").toString(),
            String.join(",", members)));
  }

  @AfterEach
  void stopAll() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }

  private void start(String name) {
    keys.put("replicated.name", name);
    keys.put("replicated.tls", directory.resolve("tls").resolve(name).toString());
    running.put(name, RunningServer.start(directory.resolve(name), keys, 0));
  }

  private void stop(String name) {
    running.remove(name).close();
  }

  private RunningServer alone(String name) {
    return RunningServer.start(directory.resolve(name), Map.of(), 0);
  }

  private static String said(int code, CommandRun run) {
    assertEquals(code, run.code(), run::toString);
    return run.out() + run.err();
  }

  private String on(String name, String... words) {
    return said(0, running.get(name).run(words));
  }

  /// Asks until a command succeeds: on a busy machine members are elected, and seem away, at any
  /// time.
  private String until(String name, String... words) {
    CommandRun run = running.get(name).run(words);
    for (int i = 0; i < 600 && run.code() != 0; i++) {
      LockSupport.parkNanos(200_000_000);
      run = running.get(name).run(words);
    }
    return said(0, run);
  }

  private void awaitWhole() {
    running.keySet().forEach(name -> until(name, "cluster", "status"));
  }

  private static void assertRefused(String words, CommandRun run) {
    assertTrue(run.code() != 0 && run.err().contains(words), run::toString);
  }

  @Test
  void anEmbeddedServerBecomesThreeAndOneAgain() throws IOException {
    try (RunningServer alone = alone("m2")) {
      said(0, alone.run("pin", "add", "--no-status", FIRST));
      assertRefused("not replicated", alone.run("cluster", "status"));
    }
    List.of("m1", "m3", "m2").forEach(this::start);
    awaitWhole();
    on("m1", "pin", "add", "--no-status", SECOND);
    assertTrue(until("m1", "cluster", "transfer", "m3").contains("m3 is the leader"));
    Path list =
        Files.write(
            directory.resolve("list"),
            IntStream.range(0, 500).mapToObj("f01551220%064x"::formatted).toList());
    until("m1", "import", list.toString());
    String all = until("m2", "export");
    assertTrue(all.contains(FIRST) && all.contains(SECOND) && all.contains("502"), all);
    assertTrue(until("m1", "cluster", "compare").contains("all members have the same"));

    stop("m3");
    on("m1", "pin", "rm", "--no-status", SECOND);
    assertEquals(
        "database_replicated",
        assertThrows(ProblemException.class, () -> alone("m3")).problem().code());
    until("m1", "cluster", "remove", "m3");
    until("m1", "cluster", "remove", "m2");
    stopAll();
    try (RunningServer alone = alone("m1")) {
      assertEquals(501, alone.server().services().store().pinCount());
      assertTrue(said(0, alone.run("events")).contains("removed m2"));
    }
  }

  @Test
  void withoutAMajorityOnlyStaleReadsGoOnUntilTheSurvivorIsRecovered() throws IOException {
    List.of("m1", "m2", "m3").forEach(this::start);
    awaitWhole();
    on("m1", "pin", "add", "--no-status", FIRST);
    assertTrue(on("m3", "pin", "ls", "--max-staleness", "0s").contains(FIRST));
    String both =
        running.get("m2").server().adminUri() + "," + running.get("m3").server().adminUri();
    stop("m2");
    said(0, CommandRun.of("owner", "ls", "--server", both));
    stop("m1");
    assertTrue(on("m3", "export", "--max-staleness", "1h").contains(FIRST));
    assertRefused("Nothing was changed", running.get("m3").run("export", "--max-staleness", "1ms"));
    assertTrue(said(1, running.get("m3").run("cluster", "status")).contains("no leader is known"));

    String data = directory.resolve("m3").toString();
    assertRefused("stop it first", CommandRun.of("cluster", "recover", "--data", data));
    stop("m3");
    assertRefused("--yes", CommandRun.of("cluster", "recover", "--data", data));
    start("m1");
    while (!running.get("m1").run("cluster", "status").out().contains("follower")) {
      LockSupport.parkNanos(200_000_000);
    }
    assertRefused("is still running", CommandRun.of("cluster", "recover", "--data", data, "--yes"));
    stop("m1");
    said(0, CommandRun.of("cluster", "recover", "--data", data, "--yes"));
    keys.put("replicated.members", members.getLast());
    start("m3");
    until("m3", "cluster", "add", members.getFirst());
    Disk.deleteTree(directory.resolve("m1"));
    keys.put("replicated.members", members.getFirst() + "," + members.getLast());
    start("m1");
    awaitWhole();
    assertTrue(on("m1", "pin", "ls").contains(FIRST));
    assertTrue(on("m1", "backup", "release-unpins").contains("unpinning resumed"));
  }

  @Test
  void aLeaderThatAsksNobodyOpensNoDoorOfAFollower() throws IOException {
    start("m1");
    String token = Files.writeString(directory.resolve("token"), "t".repeat(40)).toString();
    keys.put("admin.token-file", token);
    start("m2");
    start("m3");
    CommandRun status =
        Poll.every(200, Duration.ofMinutes(2))
            .until(
                "only the settings alert",
                () -> running.get("m1").run("cluster", "status", "--json"),
                run ->
                    run.out().replaceAll("\\s", "").contains("\"alerts\":{\"settings\"")
                        && run.out().contains("admin.token-file on m1 differs from m2, m3"));
    assertEquals(1, status.code());
    assertRefused("requires no authentication", running.get("m2").run("owner", "ls"));
    // While m1 leads, the token is unknown. After an election, it is required.
    Poll.every(200, Duration.ofMinutes(2))
        .until(
            "m3 leads",
            () ->
                running.get("m1").run("cluster", "transfer", "m3").code() == 0
                    || running
                            .get("m3")
                            .run("cluster", "transfer", "m3", "--token-file", token)
                            .code()
                        == 0);
    assertRefused("token", running.get("m2").run("owner", "ls"));
    assertRefused("token", running.get("m2").run("cluster", "status"));
    assertRefused("token", running.get("m2").run("export", "--max-staleness", "1h"));
    on("m2", "owner", "ls", "--token-file", token);
  }
}
