package dev.pinfold.feeds.databases;

import dev.pinfold.feeds.Batch;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Row;
import java.util.List;
import java.util.Map;
import org.neo4j.driver.Transaction;

/// The Cypher statements that store one feed's rows in Neo4j.
interface GraphModel {
  /// Returns the `id` of the node `(:PinfoldFeed)` that has the feed's progress.
  Object feedId();

  /// Returns the uniqueness constraints, each as the text after `FOR`.
  List<String> constraints();

  /// Writes a batch, and returns the rejected rows by key.
  Map<String, Copy.Refusal> write(Transaction transaction, Batch batch);

  /// Returns the keys of the rows that the graph has with the same content.
  List<String> same(Transaction transaction, List<Row> rows);

  /// Returns the query for up to `$max` keys after `$after`, in order.
  String keysQuery();

  /// Runs a query, and returns its first column.
  static List<String> column(
      Transaction transaction, String query, Map<String, Object> parameters) {
    return transaction.run(query, parameters).list(row -> row.get(0).asString());
  }
}
