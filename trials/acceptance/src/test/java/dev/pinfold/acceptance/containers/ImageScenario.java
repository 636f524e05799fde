package dev.pinfold.acceptance.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs the server image with its own user, command and health check.
final class ImageScenario {
  private ImageScenario() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Container server =
        new Container(
            directory.resolveSibling("server"), new Network(directory).add("server"), null);
    server.populate(directory.resolve("data"), "/var/lib/pinfold");
    server.mount(directory.resolve("data"), "/var/lib/pinfold", false);
    server.environment.put("PINFOLD_FEEDS_LAKE_TO", "parquet");
    server.environment.put("PINFOLD_FEEDS_LAKE_URL", "/var/lib/pinfold/lake");
    server.environment.put("PINFOLD_FEEDS_LAKE_HEARTBEAT", "1s");
    server.start(List.of(), List.of());
    server.awaitHealth(true);
    assertEquals("999", server.shell("test ! -w /tmp; id -u"));

    server.shell(
        "pinfold pin add QmT78zSuBmuS4z925WZfrqQ1qHaJ56DQaTfyMUF7F8ff5o; pinfold publish add all --all");
    Await.until(
        "the pinset is served",
        () ->
            Programs.run(
                new ProcessBuilder(
                    "ip",
                    "netns",
                    "exec",
                    server.host.address(),
                    "curl",
                    "-fsS",
                    "--noproxy",
                    "*",
                    "http://127.0.0.1:9097/pinsets/all")),
        ended -> ended.status() == 0);
    Await.until(
        "DuckDB has written a file",
        () -> server.shell("find . -ignore_readdir_race -path './lake/*.parquet'"),
        found -> !found.isEmpty());
    String report = server.shell("pinfold report --from lake --sql 'SELECT 1234 + 4321 AS total'");
    assertTrue(report.contains("5555"), report);
    server.stop();

    server.start(List.of("sleep", "infinity"), List.of());
    server.awaitHealth(false);

    Container agent = new Container(directory.resolveSibling("agent"), server.host, null);
    agent.mount(Files.writeString(directory.resolve("join.token"), "secret"), "/join.token", true);
    agent.start(List.of("sleep", "infinity"), List.of());
    String error = agent.shell("! pinfold agent --peer a --join-token-file /join.token 2>&1");
    assertTrue(error.contains("pass --state-dir"), error);
  }
}
