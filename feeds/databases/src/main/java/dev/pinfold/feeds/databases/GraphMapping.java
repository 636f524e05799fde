package dev.pinfold.feeds.databases;

import java.util.Set;

/// The configured form of a collection in Neo4j. Labels and types consist of letters, digits and
/// `_`, so that statements can contain them.
public sealed interface GraphMapping {
  /// The labels and relationship types of feed positions and of a feed of pins.
  Set<String> RESERVED =
      Set.of("PinfoldFeed", "Pin", "Owner", "Peer", "Tag", "WANTS", "ON", "TAGGED");

  /// Returns the pattern of the elements that the feed owns. It identifies the feed's position in
  /// the database, so it must not change.
  String pattern();

  /// Each document is a node.
  record Nodes(String label) implements GraphMapping {
    @Override
    public String pattern() {
      return "(:" + label + ")";
    }
  }

  /// Each document is a relationship.
  record Relationships(String type, Endpoint from, Endpoint to) implements GraphMapping {
    @Override
    public String pattern() {
      return "[:" + type + "]";
    }
  }

  /// One end of a relationship.
  ///
  /// @param path the document's field with the `id` of the node
  record Endpoint(String label, String path) {}
}
