package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.databases.Neo4jSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.neo4j.driver.Driver;
import org.neo4j.driver.GraphDatabase;

@Tag("feeds")
final class Neo4jTest extends SinkContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.neo4j(true);
  }

  @Override
  Sink sink(Row.Kind kind) {
    return new Neo4jSink(Remote.open(system.url("bolt", "")), "neo4j");
  }

  @Override
  List<String> lines() throws Exception {
    return Stream.concat(
            run(
                "MATCH (o:Owner)-[r:WANTS]->(p:Pin) RETURN p.cid, p.status, p.size, r.id, o.name, r.name")
                .stream(),
            run("MATCH (p:Pin)-[r:ON]->(e:Peer) RETURN p.cid, e.id, r.status").stream())
        .toList();
  }

  @Override
  Map<String, JsonNode> documents() throws Exception {
    return Map.of();
  }

  @Override
  void empty() throws Exception {
    run("MATCH (n) DETACH DELETE n");
  }

  @BeforeEach
  void beginEmpty() throws Exception {
    empty();
  }

  private List<String> run(String query) {
    try (Driver driver = GraphDatabase.driver(system.url("bolt", ""))) {
      return driver
          .executableQuery(query)
          .withParameters(Map.of("cid", Pins.cid(1).toString(), "peer", "north"))
          .execute()
          .records()
          .stream()
          .map(
              row ->
                  row.values().stream()
                      .map(value -> String.valueOf(value.asObject()))
                      .collect(Collectors.joining("|")))
          .toList();
    }
  }

  @Test
  void theQueriesOfTheManualAnswer() throws Exception {
    pins.want(1, 1, "mine");
    pins.want(1, 2, "hers");
    pins.want(2, 1, "safe");
    pins.work(1, "north", 100, false);
    pins.work(2, "north", 5, false);
    pins.work(2, "south", 5, false);
    carry(feed());
    String manual = Files.readString(Path.of("../../docs/guides/feeds.md"));
    String queries = manual.split("```cypher", -1)[1].split(";\n```", -1)[0];
    assertEquals(
        List.of(
            List.of("owner-1|mine", "owner-2|hers"),
            List.of("owner-1|1|100", "owner-2|1|100"),
            List.of(Pins.cid(1) + "|north")),
        Stream.of(queries.split(";", -1)).map(this::run).toList());
  }
}
