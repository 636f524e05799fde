package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.PinRow;
import dev.pinfold.feeds.Row;
import java.util.List;
import java.util.Map;
import org.neo4j.driver.Transaction;

/// Stores pins as a graph:
///
/// ```
/// (:Owner {name})-[:WANTS {id, name}]->(:Pin {cid, status, size})-[:ON {status}]->(:Peer {id})
///                                      (:Pin)-[:TAGGED]->(:Tag {name})
/// ```
///
/// Relationships and properties added by others remain as long as their nodes do.
final class PinGraph implements GraphModel {
  private static final String UNLINK =
      "UNWIND $keys AS key MATCH (:Pin {cid: key})-[r:WANTS|ON|TAGGED]-(n) DELETE r RETURN DISTINCT elementId(n)";
  private static final String REMOVE =
      "UNWIND $keys AS key MATCH (p:Pin {cid: key}) DETACH DELETE p";
  private static final String ORPHANS =
      "UNWIND $ids AS id MATCH (n) WHERE elementId(n) = id AND NOT (n)--() DELETE n";

  private static final String WRITE =
      """
      UNWIND $rows AS row MERGE (p:Pin {cid: row.cid}) SET p.status = row.status, p.size = row.size
      FOREACH (r IN row.requests | MERGE (o:Owner {name: r[0]}) CREATE (o)-[:WANTS {id: r[1], name: r[2]}]->(p))
      FOREACH (r IN row.placements | MERGE (e:Peer {id: r[0]}) CREATE (p)-[:ON {status: r[1]}]->(e))
      FOREACH (name IN row.tags | MERGE (t:Tag {name: name}) CREATE (p)-[:TAGGED]->(t))
      """;

  private static final String SAME =
      """
      UNWIND $rows AS row MATCH (p:Pin {cid: row.cid}) WHERE p.status = row.status AND p.size = row.size
      WITH p, row.requests + row.placements + row.tags AS wanted,
        [(o:Owner)-[r:WANTS]->(p) | [o.name, r.id, r.name]] + [(p)-[r:ON]->(e:Peer) | [e.id, r.status]]
          + [(p)-[:TAGGED]->(t:Tag) | t.name] AS found
      WHERE size(found) = size(wanted) AND all(each IN wanted WHERE each IN found)
      RETURN p.cid
      """;

  @Override
  public Object feedId() {
    return 1;
  }

  @Override
  public List<String> constraints() {
    return List.of(
        "(n:Pin) REQUIRE n.cid IS UNIQUE",
        "(n:Owner) REQUIRE n.name IS UNIQUE",
        "(n:Peer) REQUIRE n.id IS UNIQUE",
        "(n:Tag) REQUIRE n.name IS UNIQUE");
  }

  @Override
  public Map<String, Copy.Refusal> write(Transaction transaction, Batch batch) {
    List<String> neighbours = GraphModel.column(transaction, UNLINK, Map.of("keys", batch.keys()));
    transaction.run(REMOVE, Map.of("keys", List.copyOf(batch.removed().keySet()))).consume();
    transaction.run(WRITE, parameters(batch.rows())).consume();
    transaction.run(ORPHANS, Map.of("ids", neighbours)).consume();
    return Map.of();
  }

  @Override
  public List<String> same(Transaction transaction, List<Row> rows) {
    return GraphModel.column(transaction, SAME, parameters(rows));
  }

  @Override
  public String keysQuery() {
    return "MATCH (p:Pin) WHERE p.cid > $after RETURN p.cid ORDER BY p.cid LIMIT $max";
  }

  private static Map<String, Object> parameters(List<Row> rows) {
    return Map.of("rows", rows.stream().map(row -> parameter((PinRow) row)).toList());
  }

  private static Map<String, Object> parameter(PinRow row) {
    return Map.of(
        "cid", row.key(),
        "status", row.pin().status().word(),
        "size", row.pin().size(),
        "requests",
            row.requests().stream()
                .map(
                    request ->
                        List.of(
                            row.owners().apply(request.owner()),
                            request.id().toString(),
                            request.spec().name()))
                .toList(),
        "placements",
            row.pin().placements().entrySet().stream()
                .map(placed -> List.of(placed.getKey(), placed.getValue().status().word()))
                .toList(),
        "tags",
            row.requests().stream()
                .flatMap(request -> request.spec().tags().stream())
                .distinct()
                .toList());
  }
}
