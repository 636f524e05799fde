package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Operation;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Collection;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.transaction.UniqueValues;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.TextQuery;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Lists, creates and drops MongoDB indexes. [IndexParts] maps each to engine indexes.
public record Indexes(Catalog catalog) {
  private static final int INDEXES_MAX = 64;
  private static final int NAME_BYTES_MAX = 250;
  private static final String OPTIONS =
      "v key name unique sparse background expireAfterSeconds partialFilterExpression collation "
          + TextIndex.OPTIONS;

  private static final int FIELDS_MAX = 32;
  private static final System.Logger LOG = System.getLogger(Indexes.class.getName());

  /// Returns the indexes in the format of `listIndexes`.
  public List<BsonDocument> of(Namespace namespace) {
    Collection collection = catalog.require(namespace);
    List<BsonDocument> all =
        new ArrayList<>(
            List.of(Values.document("v", 2, "key", Values.document("_id", 1), "name", Ids.INDEX)));
    Set<String> listed = new HashSet<>(Set.of(Ids.INDEX));
    for (IndexDefinition part : collection.indexes()) {
      String name = IndexParts.indexOf(part.name());
      if (!part.name().endsWith(IndexParts.ENDS) && listed.add(name)) {
        BsonDocument noted = catalog.note(namespace, name);
        all.add(noted == null ? described(collection, part) : withActualExpiry(collection, noted));
      }
    }
    // A tool that copies an index without a collation gives it the simple one.
    BsonValue inherited = catalog.options(namespace).get("collation");
    return inherited == null
        ? all
        : all.stream()
            .map(
                index ->
                    index.containsKey("collation") || TextIndex.isOne(new Fields("index", index))
                        ? index
                        : Values.copy(index).append("collation", inherited))
            .toList();
  }

  /// Describes an index that was not created through this server.
  private static BsonDocument described(Collection collection, IndexDefinition index) {
    BsonDocument key = new BsonDocument();
    index.sources().forEach(path -> key.put(path.toString(), Values.of(1)));
    return Values.document(
        "v",
        2,
        "key",
        key,
        "name",
        IndexParts.indexOf(index.name()),
        "unique",
        collection.rule(index).unique() ? true : null);
  }

  /// Omits a TTL that is not in effect, because a change of it was interrupted.
  private static BsonDocument withActualExpiry(Collection collection, BsonDocument index) {
    return index.containsKey("expireAfterSeconds")
            && IndexParts.find(collection, index.getString("name").getValue() + IndexParts.ENDS)
                == null
        ? Values.with(index, List.of("expireAfterSeconds"), Values.MISSING)
        : index;
  }

  /// Returns a filter whose `$text` condition, if any, is parsed for the collection's text index.
  public BsonDocument bindText(Namespace namespace, BsonDocument filter, MemoryBudget memory) {
    return TextQuery.bind(
        filter,
        operand -> {
          TextIndex index = TextIndex.of(catalog, namespace);
          if (index == null) {
            throw Code.INDEX_NOT_FOUND.of("text index required for $text query");
          }
          String _ = index.prefixKey(filter);
          return new TextQuery(operand, index.fields(), memory);
        });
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
          if (exists(namespace, index)) {
            Code.INDEX_OPTIONS_CONFLICT.unless(
                !begun.contains(index.text("name")), "the command specifies an index twice");
            upgrade(namespace, index);
          } else {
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
    Fields specified = new Fields("index", wanted);
    Code.CANNOT_CREATE_INDEX.unless(
        TextIndex.isOne(specified) || !specified.has("weights"), "weights require a text index");
    return TextIndex.isOne(specified) ? TextIndex.normalized(specified) : specified;
  }

  /// Returns whether an index exists already, and fails if it conflicts with another one.
  private boolean exists(Namespace namespace, Fields wanted) {
    if (areEqual(wanted.value("key"), Values.document("_id", 1))) {
      return true;
    }
    for (BsonDocument each : of(namespace)) {
      Fields known = new Fields("index", each);
      TextIndex.requireCompatible(wanted, known);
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
    return Collation.parse(parts(namespace, index).collation());
  }

  private IndexParts parts(Namespace namespace, Fields index) {
    return new IndexParts(
        catalog.require(namespace),
        index,
        (index.has("collation") ? index : new Fields("options", catalog.options(namespace)))
            .document("collation"));
  }

  /// @param begun receives the name before anything is stored
  private void build(Namespace namespace, Fields index, List<String> begun) {
    String name = index.text("name");
    Code.CANNOT_CREATE_INDEX.unless(
        of(namespace).size() < INDEXES_MAX,
        "a collection can have at most " + INDEXES_MAX + " indexes");
    Code.CANNOT_CREATE_INDEX.unless(
        !name.isEmpty()
            && !name.equals("*")
            && !name.contains("\0")
            && IndexParts.indexOf(name).equals(name)
            && name.getBytes(UTF_8).length <= NAME_BYTES_MAX,
        "invalid index name: " + name);
    BsonDocument key = index.document("key");
    Code.CANNOT_CREATE_INDEX.unless(
        !key.isEmpty() && key.size() <= FIELDS_MAX,
        "an index must have 1 to " + FIELDS_MAX + " fields");
    key.forEach(
        (path, kind) ->
            Code.CANNOT_CREATE_INDEX.unless(
                (kind.isNumber()
                        || kind.equals(Values.of("hashed"))
                        || kind.equals(Values.of("text")))
                    && !path.startsWith("$")
                    && Values.path(path).stream()
                        .noneMatch(
                            field ->
                                field.isEmpty()
                                    || (field.startsWith("$")
                                        && !Filters.OF_REFERENCES.contains(field))),
                "invalid index key: geospatial and wildcard indexes are not supported"));
    Code.CANNOT_CREATE_INDEX.unless(
        !index.flag("sparse") || !index.has("partialFilterExpression"),
        "an index cannot be both sparse and partial");
    KeyPattern.validate(index.document("partialFilterExpression"));
    Collation _ = collation(namespace, index);
    begun.add(name);
    catalog.note(namespace, name, index.all());
    IndexParts.drop(catalog.require(namespace), name);
    IndexParts parts = parts(namespace, index);
    if (!parts.needsKeys()) {
      new ParallelArrays(catalog, namespace).check(index);
    }
    parts.build();
  }

  /// Adds the parts that an index from an earlier release lacks. Each step leaves the index
  /// enforced, and an interrupted upgrade is resumed the next time.
  private void upgrade(Namespace namespace, Fields index) {
    String name = index.text("name");
    IndexParts parts = parts(namespace, index);
    // In a sharded cluster, users drop the index and create it again instead.
    if (catalog.isSharded()
        || catalog.note(namespace, name) == null
        || TextIndex.isOne(index)
        || !parts.needsKeys()
        || areEqual(index.value("key"), Values.document("_id", 1))) {
      return;
    }
    Collection collection = parts.collection();
    try {
      if (IndexParts.find(collection, name + IndexParts.KEYS) == null) {
        KeyPattern.validate(index.document("partialFilterExpression"));
        parts.buildKeys();
      }
    } catch (ProblemException | CommandException e) {
      if (!Set.of(
              Code.DUPLICATE_KEY,
              Code.CANNOT_CREATE_INDEX,
              Code.CANNOT_INDEX_PARALLEL_ARRAYS,
              Code.BAD_VALUE)
          .contains(CommandException.of(e).code())) {
        throw e;
      }
      LOG.log(
          System.Logger.Level.WARNING,
          "an index keeps the rules of an earlier release, because MongoDB would reject it: "
              + Values.document(
                      "collection", namespace.toString(), "index", name, "reason", e.getMessage())
                  .toJson());
      return;
    }
    IndexDefinition plain = IndexParts.find(collection, name);
    if (plain == null || collection.rule(plain).unique()) {
      parts.buildPlain();
    }
  }

  /// Makes the ids of a new collection unique under its collation.
  public void collateIds(Namespace namespace, BsonDocument collation) {
    if (!Collation.parse(collation).equals(Collation.SIMPLE)) {
      // A document that was written as JSON has no $id field, and so no entry.
      new IndexParts(
              catalog.require(namespace),
              new Fields(
                  "index",
                  Values.document(
                      "key",
                      Values.document("_id", 1),
                      "name",
                      Ids.INDEX,
                      "unique",
                      true,
                      "sparse",
                      true)),
              collation)
          .buildKeys();
    }
  }

  /// Sets the TTL of an index, and returns the index as it was before.
  public BsonDocument setExpiry(Namespace namespace, BsonValue which, BsonValue seconds) {
    Lock lock = catalog.indexLock(namespace);
    Locks.acquire(lock);
    try {
      BsonDocument old =
          find(namespace, which).orElseThrow(() -> Code.INDEX_NOT_FOUND.of("index not found"));
      Fields changed = new Fields("index", Values.copy(old).append("expireAfterSeconds", seconds));
      Code.INVALID_OPTIONS.unless(
          !changed.text("name").equals(Ids.INDEX) && changed.document("key").size() == 1,
          "a TTL requires an index on a single field other than _id");
      // An interrupted change would leave the index without a TTL.
      Operation.withoutLimits(
          () -> {
            parts(namespace, changed).buildExpiry();
            catalog.note(namespace, changed.text("name"), changed.all());
          });
      return old;
    } finally {
      lock.unlock();
    }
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
    Operation.withoutLimits(
        () -> {
          IndexParts.drop(catalog.require(namespace), name);
          catalog.note(namespace, name, null);
        });
  }

  /// Returns a duplicate key error with MongoDB's wording, which applications match on.
  CommandException duplicate(Namespace namespace, String part, BsonDocument document) {
    String index = IndexParts.indexOf(part);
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
