package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `examples/social` on two nodes in two regions, with PostgreSQL and Neo4j.
@Tag("documents")
class SocialExampleTest {
  @TempDir Path directory;

  private final int mongoPort = Ports.free();
  private NpmProject example;
  private Map<String, String> environment;
  private String config;

  @Test
  void example_twoRegions_printsTheOutputOfItsReadme() throws Exception {
    example = NpmProject.example("social");
    try (SystemProcess postgres = Systems.postgres(false);
        SystemProcess neo4j = Systems.neo4j(false)) {
      configure(postgres, neo4j);
      try (ServerProcess eu = serve("eu1", "eu-west", mongoPort);
          ServerProcess us = serve("us1", "us-east", Ports.free())) {
        for (ServerProcess node : List.of(eu, us)) {
          Await.until("the node is ready", () -> node.admin().get("/health/ready").status() == 200);
        }
        cluster(eu, "home", "add", "eu", "--region", "eu-west");
        cluster(eu, "home", "add", "us", "--region", "us-east");

        List<String> users = node("populate.js").orFail().output().lines().toList();
        String expected = read("README.md").split("```text\n", -1)[1].split("```", -1)[0];
        // The report fails until the feed has created its table.
        Await.until(
                "the report equals the README's",
                () -> node("report.js"),
                report -> report.output().equals(expected))
            .orFail();

        assertEquals(5, users.size());
        assertLinesMatch(
            List.of(
                "home eu, shard \\d+, replicas on eu1 \\(eu-west\\)",
                "home us, shard \\d+, replicas on us1 \\(us-east\\)"),
            List.of(
                cluster(eu, "locate", users.getFirst()).strip(),
                cluster(eu, "locate", users.getLast()).strip()));
      }
      String doctor =
          PinfoldCommand.run(
                  "doctor",
                  "--config",
                  config,
                  "--set=shards.name=eu1",
                  "--data",
                  directory.resolve("eu1").toString())
              .output();
      assertTrue(doctor.contains("messages: shared_buffers 128MiB"), doctor);
    }
  }

  private String read(String file) throws Exception {
    return Files.readString(example.directory().resolve(file));
  }

  /// Copies the example's configuration, with free ports.
  private void configure(SystemProcess postgres, SystemProcess neo4j) throws Exception {
    String yaml =
        read("pinfold.yaml")
            .replace(":5432", ":" + postgres.port())
            .replace(":7687", ":" + neo4j.port())
            .replace(":9200", ":" + Ports.range(100))
            .replace(":9300", ":" + Ports.range(100));
    config = Files.writeString(directory.resolve("pinfold.yaml"), yaml).toString();
    Files.writeString(directory.resolve("postgres-password"), Systems.SECRET + "\n");
    environment =
        Map.of(
            "MONGODB_URL",
            "mongodb://127.0.0.1:" + mongoPort,
            "NEO4J_URL",
            neo4j.url("bolt", "").toString(),
            "PGPORT",
            String.valueOf(postgres.port()),
            "PGUSER",
            "pinfold",
            "PGPASSWORD",
            Systems.SECRET,
            "PGDATABASE",
            "postgres");
  }

  private ServerProcess serve(String name, String region, int port) throws Exception {
    return ServerProcess.start(
        "social-" + name,
        directory.resolve(name),
        "--config",
        config,
        "--set=shards.name=" + name,
        "--set=shards.region=" + region,
        "--set=mongodb.listen=127.0.0.1:" + port);
  }

  private static String cluster(ServerProcess node, String... words) throws Exception {
    return PinfoldCommand.run(
            Stream.of(
                    Stream.of("cluster"),
                    Stream.of(words),
                    Stream.of("--server", node.admin().base().toString()))
                .flatMap(part -> part)
                .toArray(String[]::new))
        .orFail()
        .output();
  }

  private Programs.Ended node(String script) throws Exception {
    ProcessBuilder program =
        new ProcessBuilder("node", script).directory(example.directory().toFile());
    program.environment().putAll(environment);
    return Programs.run(program);
  }
}
