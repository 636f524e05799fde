package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.IndexOptions;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Maps MongoDB indexes to engine indexes. An ordinary index may have more entries than requested.
/// A unique or TTL index is created exactly as specified, or rejected.
public record Indexes(Catalog catalog) {
  private static final int INDEXES_MAX = 64;
  private static final int NAME_BYTES_MAX = 250;
  private static final String OPTIONS =
      "v key name unique sparse background expireAfterSeconds partialFilterExpression collation";

  /// The name suffix of the additional engine index that implements a TTL.
  private static final String ENDS = "$ends";

  /// Returns the indexes in the format of `listIndexes`.
  public List<BsonDocument> of(Namespace namespace) {
    Collection collection = catalog.require(namespace);
    List<BsonDocument> all =
        new ArrayList<>(
            List.of(Values.document("v", 2, "key", Values.document("_id", 1), "name", Ids.INDEX)));
    for (IndexDefinition index : collection.indexes()) {
      if (!index.name().equals(Ids.INDEX) && !index.name().endsWith(ENDS)) {
        BsonDocument key = new BsonDocument();
        index.paths().forEach(path -> key.put(path.toString(), Values.of(1)));
        all.add(
            Objects.requireNonNullElse(
                catalog.note(namespace, index.name()),
                Values.document(
                    "v",
                    2,
                    "key",
                    key,
                    "name",
                    index.name(),
                    "unique",
                    collection.rule(index).unique() ? true : null)));
      }
    }
    // A tool that copies an index without a collation gives it the simple one.
    BsonValue inherited = catalog.options(namespace).get("collation");
    return inherited == null
        ? all
        : all.stream()
            .map(
                index ->
                    index.containsKey("collation")
                        ? index
                        : Values.copy(index).append("collation", inherited))
            .toList();
  }

  /// Finds an index by name or key pattern.
  public Optional<BsonDocument> find(Namespace namespace, BsonValue which) {
    List<BsonDocument> found =
        of(namespace).stream()
            .filter(
                index ->
                    areEqual(which, index.get(which.isString() ? "name" : "key", Values.MISSING)))
            .toList();
    Code.BAD_VALUE.unless(
        found.size() <= 1, "several indexes have this key: specify the index by name");
    return found.stream().findFirst();
  }

  /// Creates the indexes that do not exist yet. If one fails, none is created.
  ///
  /// @param lenient whether to ignore unknown options, as `mongorestore` requests
  public void create(Namespace namespace, List<BsonValue> given, boolean lenient) {
    List<Fields> all =
        given.stream().map(index -> specification(index.asDocument(), lenient)).toList();
    // Serialize concurrent requests, so that the second one finds the first one's index.
    Lock lock = catalog.indexLock(namespace);
    Locks.acquire(lock);
    try {
      List<String> begun = new ArrayList<>();
      try {
        for (Fields index : all) {
          if (!exists(namespace, index)) {
            build(namespace, index, begun);
          }
        }
      } catch (RuntimeException e) {
        begun.forEach(name -> remove(namespace, name));
        if (e instanceof ProblemException problem && UniqueValues.isDuplicate(problem)) {
          throw Code.DUPLICATE_KEY.of(
              "E11000 duplicate key error collection: "
                  + namespace
                  + " index: "
                  + begun.getLast()
                  + ": "
                  + problem.problem().message());
        }
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  private static Fields specification(BsonDocument given, boolean lenient) {
    BsonDocument known = Values.copy(given);
    if (lenient) {
      known
          .keySet()
          .removeIf(name -> !List.of((OPTIONS + " hidden").split(" ", -1)).contains(name));
    }
    known.values().removeIf(value -> value.isNull() || value.equals(BsonBoolean.FALSE));
    Fields index = Fields.of("index", known, OPTIONS);
    BsonDocument wanted =
        Values.document("v", 2, "key", index.document("key"), "name", index.text("name"));
    known.forEach(wanted::putIfAbsent);
    wanted.remove("background");
    return new Fields("index", wanted);
  }

  /// Returns whether an index exists already, and fails if it conflicts with another one.
  private boolean exists(Namespace namespace, Fields wanted) {
    if (areEqual(wanted.value("key"), Values.document("_id", 1))) {
      return true;
    }
    for (BsonDocument each : of(namespace)) {
      Fields known = new Fields("index", each);
      boolean sameName = wanted.value("name").equals(known.value("name"));
      boolean sameEntries =
          Stream.of("key", "partialFilterExpression")
                  .allMatch(name -> areEqual(wanted.document(name), known.document(name)))
              && Stream.of("unique", "sparse")
                  .allMatch(name -> wanted.flag(name) == known.flag(name))
              && collation(namespace, wanted).equals(collation(namespace, known));
      if (sameName
          && sameEntries
          && wanted.count("expireAfterSeconds", -1) == known.count("expireAfterSeconds", -1)) {
        return true;
      }
      if (sameName || sameEntries) {
        throw (sameEntries ? Code.INDEX_OPTIONS_CONFLICT : Code.INDEX_KEY_SPECS_CONFLICT)
            .of("a different index with this name or key already exists: " + each.toJson());
      }
    }
    return false;
  }

  private static boolean areEqual(BsonValue a, BsonValue b) {
    return Collation.SIMPLE.compare(a, b) == 0;
  }

  private Collation collation(Namespace namespace, Fields index) {
    return Collation.parse(
        (index.has("collation") ? index : new Fields("options", catalog.options(namespace)))
            .document("collation"));
  }

  /// @param begun receives the name before anything is stored
  private void build(Namespace namespace, Fields index, List<String> begun) {
    Collection collection = catalog.require(namespace);
    String name = index.text("name");
    Code.CANNOT_CREATE_INDEX.unless(
        collection.indexes().size() < INDEXES_MAX
            && !name.isEmpty()
            && !name.equals("*")
            && !name.contains("\0")
            && !name.endsWith(ENDS)
            && name.getBytes(UTF_8).length <= NAME_BYTES_MAX,
        "invalid index name, or the collection has too many indexes");
    List<Path> paths = new ArrayList<>();
    index
        .document("key")
        .forEach(
            (path, kind) -> {
              Code.CANNOT_CREATE_INDEX.unless(
                  (kind.isNumber() || kind.equals(Values.of("hashed"))) && !path.contains("$"),
                  "text, geospatial and wildcard indexes, and indexes on a DBRef, are not supported");
              Code.CANNOT_CREATE_INDEX.unless(
                  !index.flag("unique")
                      || Values.path(path).stream()
                          .skip(1)
                          .allMatch(part -> Values.position(part) < 0),
                  "a unique index on an array position is not supported");
              paths.add(Ids.path(Values.path(path)));
            });
    if (!index.flag("unique")) {
      // Two paths into one array would be rejected as parallel arrays. The first is selective
      // enough.
      Set<Path.Segment> members = new HashSet<>();
      paths.removeIf(path -> !members.add(path.segments().getFirst()));
    }
    boolean sparse = isSparse(namespace, index);
    begun.add(name);
    catalog.note(namespace, name, index.all());
    // Remove leftovers of an interrupted build. A TTL index is listed only when both parts exist.
    collection.dropIndex(name + ENDS);
    if (index.has("expireAfterSeconds")) {
      Code.CANNOT_CREATE_INDEX.unless(
          index.document("key").size() == 1
              && !index.has("partialFilterExpression")
              && !index.flag("unique"),
          "a TTL index must have a single field, and cannot be partial or unique");
      collection.createIndex(
          name + ENDS,
          List.of(paths.getFirst().then(new Path.Name("$date"))),
          IndexOptions.DEFAULT,
          IndexRule.endingAfter(Duration.ofSeconds(index.count("expireAfterSeconds", 0))),
          _ -> Operation.check());
    }
    collection.createIndex(
        name,
        paths,
        new IndexOptions(sparse),
        index.flag("unique") ? IndexRule.UNIQUE : IndexRule.NONE,
        _ -> Operation.check());
  }

  private boolean isSparse(Namespace namespace, Fields index) {
    BsonDocument allThere = Values.copy(index.document("key"));
    allThere.replaceAll((_, _) -> Values.document("$exists", true));
    BsonDocument partial = index.document("partialFilterExpression");
    boolean sparse =
        partial.equals(allThere)
            || (partial.isEmpty() && index.flag("sparse") && allThere.size() == 1);
    if (index.flag("unique")) {
      Code.CANNOT_CREATE_INDEX.unless(
          sparse || (partial.isEmpty() && !index.flag("sparse")),
          "a sparse or partial unique index must be equivalent to the filter {$exists: true} on each of its fields");
      Code.CANNOT_CREATE_INDEX.unless(
          collation(namespace, index).equals(Collation.SIMPLE),
          "a unique index with a collation is not supported");
    }
    return sparse;
  }

  public void drop(Namespace namespace, BsonValue which) {
    String name =
        find(namespace, which)
            .orElseThrow(() -> Code.INDEX_NOT_FOUND.of("index not found"))
            .getString("name")
            .getValue();
    Code.INVALID_OPTIONS.unless(!name.equals(Ids.INDEX), "cannot drop the _id index");
    remove(namespace, name);
  }

  private void remove(Namespace namespace, String name) {
    catalog.require(namespace).dropIndex(name + ENDS);
    catalog.require(namespace).dropIndex(name);
    catalog.note(namespace, name, null);
  }

  /// Returns a duplicate key error with MongoDB's wording, which applications match on.
  CommandException duplicate(Namespace namespace, String index, BsonDocument document) {
    BsonDocument key =
        find(namespace, Values.of(index))
            .map(found -> found.getDocument("key"))
            .orElseGet(BsonDocument::new);
    BsonDocument values = Values.copy(key);
    values.replaceAll((path, _) -> Values.orNull(Values.at(document, Values.path(path))));
    return new CommandException(
        Code.DUPLICATE_KEY,
        "E11000 duplicate key error collection: "
            + namespace
            + " index: "
            + index
            + " dup key: "
            + values.toJson(),
        Values.document("keyPattern", key, "keyValue", values));
  }
}
