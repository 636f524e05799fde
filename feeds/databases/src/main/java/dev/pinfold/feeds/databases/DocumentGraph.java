package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.neo4j.driver.Transaction;

/// Stores documents as nodes or relationships, which have the property `_document`.
///
/// Several feeds share a graph and deliver in any order. A node therefore exists while it has a
/// document or a relationship. Without a document it is a *placeholder*, which has only an `id`.
///
/// @param endpoints the fields with the IDs of a relationship's nodes; empty for nodes
/// @param unlink removes the documents `$keys`, and returns the nodes that may now be unused
/// @param create adds `$rows`
/// @param compare returns the keys of those `$rows` that are stored
record DocumentGraph(
    Object feedId,
    List<DocumentField> properties,
    List<DocumentField> endpoints,
    List<String> constraints,
    String unlink,
    String create,
    String compare,
    String keysQuery)
    implements GraphModel {
  /// No document has a longer ID, and Neo4j cannot index much longer strings.
  private static final int ID_CHARS_MAX = 1_024;

  /// Serializes the feeds of documents, so that none deletes a placeholder that another one uses.
  private static final String LOCK =
      "MERGE (f:PinfoldFeed {id: 'documents'}) SET f.id = 'documents'";

  private static final String DELETE_UNUSED =
      "UNWIND $ids AS id MATCH (n) WHERE elementId(n) = id AND keys(n) = ['id'] AND NOT (n)--() DELETE n";

  static DocumentGraph of(GraphMapping mapping, List<DocumentField> properties) {
    return switch (mapping) {
      case GraphMapping.Nodes nodes -> ofNodes(nodes, properties);
      case GraphMapping.Relationships links -> ofRelationships(links, properties);
    };
  }

  private static DocumentGraph ofNodes(GraphMapping.Nodes nodes, List<DocumentField> properties) {
    String label = nodes.label();
    return new DocumentGraph(
        nodes.pattern(),
        properties,
        List.of(),
        List.of(uniqueNodes(label)),
        "UNWIND $keys AS key MATCH (n:`%s` {id: key}) WHERE n._document SET n = {id: key} RETURN elementId(n)"
            .formatted(label),
        "UNWIND $rows AS row MERGE (n:`%s` {id: row.id}) SET n = row.properties".formatted(label),
        "UNWIND $rows AS row MATCH (n:`%s` {id: row.id}) WHERE properties(n) = row.properties RETURN row.id"
            .formatted(label),
        "MATCH (n:`%s`) WHERE n.id > $after AND n._document RETURN n.id ORDER BY n.id LIMIT $max"
            .formatted(label));
  }

  private static DocumentGraph ofRelationships(
      GraphMapping.Relationships links, List<DocumentField> properties) {
    String type = links.type();
    String from = links.from().label();
    String to = links.to().label();
    return new DocumentGraph(
        links.pattern(),
        properties,
        List.of(
            new DocumentField("_from", DocumentField.Type.TEXT, links.from().path()),
            new DocumentField("_to", DocumentField.Type.TEXT, links.to().path())),
        List.of(
            uniqueNodes(from),
            uniqueNodes(to),
            "()-[r:`%s`]-() REQUIRE r.id IS UNIQUE".formatted(type)),
        """
        UNWIND $keys AS key MATCH (a)-[r:`%s` {id: key}]->(b) DELETE r
        WITH a, b UNWIND [a, b] AS n RETURN DISTINCT elementId(n)
        """
            .formatted(type),
        """
        UNWIND $rows AS row MERGE (a:`%s` {id: row._from}) MERGE (b:`%s` {id: row._to})
        CREATE (a)-[r:`%s`]->(b) SET r = row.properties
        """
            .formatted(from, to, type),
        // Labels in the pattern could make the planner expand nodes instead of using the index.
        """
        UNWIND $rows AS row MATCH ()-[r:`%s` {id: row.id}]->()
        WITH row, r, startNode(r) AS a, endNode(r) AS b
        WHERE properties(r) = row.properties AND a:`%s` AND a.id = row._from AND b:`%s` AND b.id = row._to
        RETURN row.id
        """
            .formatted(type, from, to),
        "MATCH ()-[r:`%s`]->() WHERE r.id > $after AND r._document RETURN r.id ORDER BY r.id LIMIT $max"
            .formatted(type));
  }

  private static String uniqueNodes(String label) {
    return "(n:`%s`) REQUIRE n.id IS UNIQUE".formatted(label);
  }

  private MappedRows map(List<Row> rows) {
    return MappedRows.of(
        rows, Stream.concat(properties.stream(), endpoints.stream()).toList(), this::validate);
  }

  private void validate(Map<String, Object> values) throws DocumentField.UnmappableException {
    for (DocumentField endpoint : endpoints) {
      if (!(values.get(endpoint.name()) instanceof String id && id.length() <= ID_CHARS_MAX)) {
        throw endpoint.invalid(
            "is an endpoint, and must be an ID of up to " + ID_CHARS_MAX + " characters");
      }
    }
  }

  private Map<String, Object> parameters(MappedRows rows) {
    return Map.of("rows", rows.accepted().stream().map(this::parameter).toList());
  }

  private Map<String, Object> parameter(MappedRows.Mapped mapped) {
    Map<String, Object> stored = new HashMap<>(mapped.values());
    stored.put("id", mapped.row().key());
    stored.put("_document", true);
    Map<String, Object> row = new HashMap<>();
    endpoints.forEach(endpoint -> row.put(endpoint.name(), stored.remove(endpoint.name())));
    row.put("id", mapped.row().key());
    row.put("properties", stored);
    return row;
  }

  @Override
  public Map<String, Copy.Refusal> write(Transaction transaction, Batch batch) {
    MappedRows rows = map(batch.rows());
    transaction.run(LOCK).consume();
    List<String> nodes =
        GraphModel.column(transaction, unlink, Map.of("keys", rows.changedKeys(batch)));
    transaction.run(create, parameters(rows)).consume();
    transaction.run(DELETE_UNUSED, Map.of("ids", nodes)).consume();
    return rows.refused();
  }

  @Override
  public List<String> same(Transaction transaction, List<Row> rows) {
    return GraphModel.column(transaction, compare, parameters(map(rows)));
  }
}
