package dev.pinfold.shards.wire;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.pinfold.documents.transaction.UniqueValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A lock, read or write by a transaction on one shard. A prepared transaction is stored as its
/// operations, and the next leader replays them.
public sealed interface Operation {
  /// An operation on a collection.
  sealed interface OnCollection extends Operation {
    int collection();
  }

  /// An operation on one document.
  sealed interface OnDocument extends OnCollection {
    String id();
  }

  /// Acquires the declared locks. This is the first operation of a transaction.
  ///
  /// @param then the transaction's other operations, to run and commit at once; null if they follow
  ///     in later requests
  @JsonTypeName("Acquire")
  record Acquire(List<Wanted> accesses, @Nullable List<Operation> then) implements Operation {}

  /// An access to a path in a document, or to the possible matches of a query.
  record Wanted(int collection, String id, String path, boolean writes, byte @Nullable [] query) {}

  /// Reads a value under a lock.
  ///
  /// @param path the path to read, or null for the whole document in the portable encoding
  @JsonTypeName("Fetch")
  record Fetch(int collection, String id, @Nullable String path) implements OnDocument {}

  @JsonTypeName("Put")
  record Put(int collection, String id, byte[] json, boolean insert) implements OnDocument {}

  /// Writes documents in the portable encoding, and counts the new ones.
  @JsonTypeName("PutAll")
  record PutAll(int collection, Map<String, byte[]> documents) implements OnCollection {}

  @JsonTypeName("Delete")
  record Delete(int collection, String id) implements OnDocument {}

  @JsonTypeName("SetPart")
  record SetPart(int collection, String id, String path, byte[] json) implements OnDocument {}

  @JsonTypeName("RemovePart")
  record RemovePart(int collection, String id, String path) implements OnDocument {}

  @JsonTypeName("InsertElement")
  record InsertElement(int collection, String id, String path, int position, byte[] json)
      implements OnDocument {}

  /// Adds to counters.
  @JsonTypeName("Add")
  record Add(Map<String, Long> deltas) implements Operation {}

  @JsonTypeName("LockColumns")
  record LockColumns(int collection, byte[] query) implements OnCollection {}

  @JsonTypeName("LockDocuments")
  record LockDocuments(int collection, List<String> ids, boolean update) implements OnCollection {}

  /// Locks values of a unique index, and fails if another document has one of them.
  @JsonTypeName("RequireUnique")
  record RequireUnique(int collection, List<UniqueValues.Given> values) implements OnCollection {}

  /// Returns whether the operation may use more disk space.
  default boolean grows() {
    return this instanceof Put
        || this instanceof PutAll
        || this instanceof SetPart
        || this instanceof InsertElement;
  }

  default boolean writes() {
    return grows() || this instanceof Delete || this instanceof RemovePart || this instanceof Add;
  }
}
