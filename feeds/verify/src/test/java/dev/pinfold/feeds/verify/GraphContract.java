package dev.pinfold.feeds.verify;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.databases.DocumentField;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.feeds.databases.Neo4jSink;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.neo4j.driver.Driver;
import org.neo4j.driver.GraphDatabase;

/// The contract for documents in Neo4j.
abstract class GraphContract extends MappedDocumentsContract {
  @Override
  SystemProcess start() throws IOException {
    return Systems.neo4j(false);
  }

  Remote remote() {
    return Remote.open(system.url("bolt", ""));
  }

  Sink sink(GraphMapping mapping, List<DocumentField> properties) {
    return new Neo4jSink(remote(), "neo4j", mapping, properties);
  }

  @Override
  void empty() {
    run("MATCH (n) DETACH DELETE n");
  }

  /// Returns the rows of a query, with `|` between the columns.
  List<String> run(String query) {
    try (Driver driver = GraphDatabase.driver(remote().url())) {
      return driver.executableQuery(query).execute().records().stream()
          .map(
              row ->
                  row.values().stream()
                      .map(value -> String.valueOf(value.asObject()))
                      .collect(Collectors.joining("|")))
          .toList();
    }
  }
}
