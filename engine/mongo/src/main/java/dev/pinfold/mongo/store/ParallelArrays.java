package dev.pinfold.mongo.store;

import dev.pinfold.mongo.language.KeyPaths;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Enforces MongoDB's rule that the paths of a compound index lead to at most one array. The
/// engine's own entries have a weaker rule, and it builds those of a [KeyPattern] only at a commit.
record ParallelArrays(Catalog catalog, Namespace namespace) {
  /// Rejects a write that makes a document violate an index. A document from an earlier release
  /// that violates it already can still be changed.
  void check(@Nullable BsonDocument before, BsonDocument after) {
    if (!hasArray(after)) {
      return;
    }
    List<String> names =
        catalog.require(namespace).indexes().stream()
            .map(part -> IndexParts.indexOf(part.name()))
            .distinct()
            .toList();
    for (String name : names) {
      BsonDocument noted = catalog.note(namespace, name);
      if (noted != null && noted.getDocument("key").size() > 1 && violates(noted, after)) {
        // The partial filter is compiled only in this rare case.
        if (before == null
            || !violates(noted, before)
            || !pattern(new Fields("index", noted)).contains(before)) {
          pattern(new Fields("index", noted)).requireIndexable(after);
        }
      }
    }
  }

  /// Rejects a new index that a stored document violates.
  void check(Fields index) {
    KeyPattern pattern = pattern(index);
    try (Snapshot snapshot = catalog.snapshot();
        Stream<BsonDocument> documents =
            snapshot.ifSeveralArrays(namespace, pattern.key.keySet())) {
      documents.forEach(pattern::requireIndexable);
    }
  }

  private KeyPattern pattern(Fields index) {
    Fields collated = index.has("collation") ? index : new Fields("", catalog.options(namespace));
    return KeyPattern.of(KeyPattern.definition(index, collated.document("collation"), false));
  }

  private static boolean violates(BsonDocument index, BsonDocument document) {
    try {
      KeyPaths.of(index.getDocument("key"))
          .forEach(document, false, Code.CANNOT_INDEX_PARALLEL_ARRAYS, _ -> {});
      return false;
    } catch (CommandException _) {
      return true;
    }
  }

  private static boolean hasArray(BsonValue value) {
    return value.isArray()
        || (value instanceof BsonDocument document
            && document.values().stream().anyMatch(ParallelArrays::hasArray));
  }
}
