package dev.pinfold.documents.transaction;

import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.value.NodeNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// In-memory state of a collection. Safe for use by many threads: lists of indexes are immutable,
/// and replaced under an exclusive lock on the collection.
public final class CollectionState {

  private final int id;
  private volatile String name;
  private final Schema schema;

  /// Indexes that every writer maintains, complete or not.
  private volatile List<IndexDefinition> maintained = List.of();

  private volatile List<IndexDefinition> readable = List.of();

  /// By the ids of the indexes that have any.
  private volatile Map<Integer, IndexRule> rules = Map.of();

  private volatile boolean dropped;

  /// Set once a commit has written the collection's name. Used by the committer only.
  private boolean written;

  CollectionState(int id, String name, Schema schema, boolean written) {
    this.id = id;
    this.name = name;
    this.schema = schema;
    this.written = written;
  }

  public int id() {
    return id;
  }

  public String name() {
    return name;
  }

  public Schema schema() {
    return schema;
  }

  /// Number of documents.
  public long count() {
    return schema.node(NodeNames.ROOT).count();
  }

  /// The indexes that every write maintains, those under construction included.
  public List<IndexDefinition> maintainedIndexes() {
    return maintained;
  }

  /// The indexes that are complete.
  public List<IndexDefinition> readableIndexes() {
    return readable;
  }

  /// What an index demands of the documents.
  public IndexRule rule(IndexDefinition index) {
    return rules.getOrDefault(index.id(), IndexRule.NONE);
  }

  /// Sets the rule of an index that nobody maintains yet.
  void rule(IndexDefinition index, IndexRule rule) {
    if (!rule.equals(IndexRule.NONE)) {
      Map<Integer, IndexRule> more = new HashMap<>(rules);
      more.put(index.id(), rule);
      rules = Map.copyOf(more);
    }
  }

  void indexes(List<IndexDefinition> nowMaintained, List<IndexDefinition> nowReadable) {
    maintained = List.copyOf(nowMaintained);
    readable = List.copyOf(nowReadable);
  }

  /// Gives it another name; the caller has it locked.
  void rename(String newName) {
    name = newName;
  }

  /// Returns whether the collection was dropped, so that it no longer accepts documents.
  public boolean isDropped() {
    return dropped;
  }

  /// Marks it as dropped; the caller has it locked.
  void drop() {
    dropped = true;
  }

  boolean written() {
    return written;
  }

  void markWritten() {
    written = true;
  }
}
