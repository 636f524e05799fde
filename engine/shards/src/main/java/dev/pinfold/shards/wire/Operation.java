package dev.pinfold.shards.wire;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.pinfold.documents.transaction.UniqueValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a transaction locks or writes on a shard. A prepared one is stored as its operations, and
/// done again by the next leader.
public sealed interface Operation {
  /// One on a collection.
  sealed interface OnCollection extends Operation {
    int collection();
  }

  /// One on a document.
  sealed interface OnDocument extends OnCollection {
    String id();
  }

  /// Acquires declared locks, before anything else.
  @JsonTypeName("Acquire")
  record Acquire(List<Wanted> accesses) implements Operation {}

  /// An access to a path of a document, or to what a query may match.
  record Wanted(int collection, String id, String path, boolean writes, byte @Nullable [] query) {}

  /// Reads under a lock.
  ///
  /// @param path null for the whole document in its portable form
  @JsonTypeName("Fetch")
  record Fetch(int collection, String id, @Nullable String path) implements OnDocument {}

  @JsonTypeName("Put")
  record Put(int collection, String id, byte[] json, boolean insert) implements OnDocument {}

  /// Puts documents in their portable form, and counts those that are new.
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

  /// Locks values of a unique index, and fails if another document has them.
  @JsonTypeName("RequireUnique")
  record RequireUnique(int collection, List<UniqueValues.Given> values) implements OnCollection {}

  /// Whether it may need room.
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
