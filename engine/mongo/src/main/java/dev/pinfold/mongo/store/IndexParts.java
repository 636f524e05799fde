package dev.pinfold.mongo.store;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/// The engine indexes that implement one MongoDB index `NAME`:
///
/// - `NAME` has the engine's own entries. It serves most queries, also from the JSON interfaces,
/// and may have more entries than requested.
/// - `NAME$keys` has the entries of a [KeyPattern]. It exists if the index is unique, or has a
/// collation, mixed directions or an array position.
/// - `NAME$ends` implements a TTL.
///
/// A [TextIndex] has only the part `NAME`.
///
/// An index from an earlier release has no `NAME$keys`, and enforces uniqueness with `NAME`.
///
/// @param collation the index's own collation, or the collection's
record IndexParts(Collection collection, Fields index, BsonDocument collation) {
  static final String KEYS = "$keys";
  static final String ENDS = "$ends";
  private static final int PLAIN_PATHS_MAX = 8;

  /// Returns the name of the MongoDB index that an engine index belongs to.
  static String indexOf(String part) {
    return part.endsWith(KEYS) || part.endsWith(ENDS)
        ? part.substring(0, part.length() - KEYS.length())
        : part;
  }

  static @Nullable IndexDefinition find(Collection collection, String part) {
    return collection.indexes().stream()
        .filter(each -> each.name().equals(part))
        .findFirst()
        .orElse(null);
  }

  static void drop(Collection collection, String name) {
    List.of(name + ENDS, name, name + KEYS).forEach(collection::dropIndex);
  }

  private String name() {
    return index.text("name");
  }

  static boolean isPositional(String path) {
    return Values.path(path).stream().skip(1).anyMatch(name -> Values.position(name) >= 0);
  }

  boolean needsKeys() {
    BsonDocument key = index.document("key");
    return index.flag("unique")
        || !Collation.parse(collation).equals(Collation.SIMPLE)
        || key.values().stream().map(KeyPattern::isDescending).distinct().count() > 1
        || key.keySet().stream().anyMatch(IndexParts::isPositional);
  }

  /// Builds all parts. An index is listed once `NAME$keys` or `NAME` exists, and its rules hold by
  /// then.
  void build() {
    if (TextIndex.isOne(index)) {
      create(
          name(),
          List.of(TextIndex.definition(index).toPath()),
          false,
          index.flag("unique") ? IndexRule.UNIQUE : IndexRule.NONE);
      return;
    }
    if (index.has("expireAfterSeconds")) {
      buildExpiry();
    }
    if (needsKeys()) {
      buildKeys();
    }
    buildPlain();
  }

  void buildKeys() {
    create(
        name() + KEYS,
        List.of(KeyPattern.definition(index, collation, false).toPath()),
        false,
        index.flag("unique") ? IndexRule.UNIQUE : IndexRule.NONE);
  }

  /// Builds or replaces the TTL.
  void buildExpiry() {
    BsonDocument key = index.document("key");
    Code.CANNOT_CREATE_INDEX.unless(key.size() == 1, "a TTL index must have a single field");
    Path path =
        index.has("partialFilterExpression") || isPositional(key.getFirstKey())
            ? KeyPattern.definition(index, collation, true).toPath()
            : Ids.path(Values.path(key.getFirstKey())).then(new Path.Name("$date"));
    IndexRule rule =
        IndexRule.endingAfter(Duration.ofSeconds(index.count("expireAfterSeconds", 0)));
    rule.check(new IndexDefinition(0, name(), List.of(path), false));
    create(name() + ENDS, List.of(path), false, rule);
  }

  void buildPlain() {
    BsonDocument key = index.document("key");
    // The engine rejects two paths into one array as parallel arrays. The first is selective
    // enough.
    Set<Path.Segment> members = new HashSet<>();
    List<Path> paths =
        key.keySet().stream()
            .takeWhile(path -> !isPositional(path))
            .map(path -> Ids.path(Values.path(path)))
            .filter(path -> members.add(path.segments().getFirst()))
            .limit(PLAIN_PATHS_MAX)
            .toList();
    BsonDocument allExist = Values.copy(key);
    allExist.replaceAll((_, _) -> Values.document("$exists", true));
    if (!paths.isEmpty()) {
      create(
          name(),
          paths,
          index.document("partialFilterExpression").equals(allExist)
              || (index.flag("sparse") && key.size() == 1),
          IndexRule.NONE);
    }
  }

  /// Creates a part, in place of an older one or of the remains of an interrupted build.
  private void create(String part, List<Path> paths, boolean sparse, IndexRule rule) {
    collection.dropIndex(part);
    try {
      collection.createIndex(part, paths, new IndexOptions(sparse), rule, _ -> Operation.check());
    } catch (CommandException e) {
      Operation.withoutLimits(() -> collection.dropIndex(part));
      throw e;
    }
  }
}
