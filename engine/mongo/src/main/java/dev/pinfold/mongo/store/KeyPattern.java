package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.documents.query.ComputedIndex;
import dev.pinfold.mongo.language.Context;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.KeyPaths;
import dev.pinfold.mongo.language.PathResolver;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;

/// The entries that MongoDB gives a document in an index. The engine stores them as a
/// [ComputedIndex] if its own entries cannot enforce the index or serve its queries.
///
/// Safe for use by many threads.
final class KeyPattern {
  static final String FUNCTION = "mongodb";
  private static final int CACHED_MAX = 256;
  private static final int ENTRIES_MAX = 1_000;
  private static final Map<String, KeyPattern> CACHE = new ConcurrentHashMap<>();

  final BsonDocument key;
  final BsonDocument partial;
  final Collation collation;
  final boolean sparse;
  final boolean expires;
  private final KeyPaths paths;
  private final List<Boolean> descending;
  private final Predicate<BsonDocument> isIndexed;

  private KeyPattern(Fields stored) {
    this.key = stored.document("key");
    this.partial = stored.document("partial");
    this.collation = Collation.parse(stored.document("collation"));
    this.sparse = stored.flag("sparse");
    this.expires = stored.flag("expires");
    this.paths = KeyPaths.of(key);
    this.descending = key.values().stream().map(KeyPattern::isDescending).toList();
    this.isIndexed = compile(partial, collation);
  }

  static boolean isDescending(BsonValue direction) {
    return direction instanceof BsonNumber number && number.doubleValue() < 0;
  }

  /// Returns the engine's definition of an index.
  ///
  /// @param expires whether its entries are expiry times instead of keys
  static ComputedIndex definition(Fields index, BsonDocument collation, boolean expires) {
    BsonDocument key = index.document("key");
    BsonDocument partial = index.document("partialFilterExpression");
    ByteBuffer bson =
        new RawBsonDocument(
                Values.document(
                    "key",
                    key,
                    "partial",
                    partial,
                    "collation",
                    collation,
                    "sparse",
                    index.flag("sparse"),
                    "expires",
                    expires),
                new BsonDocumentCodec())
            .getByteBuffer()
            .asNIO();
    return new ComputedIndex(
        FUNCTION,
        key.size(),
        UTF_8.decode(Base64.getEncoder().encode(bson)).toString(),
        Stream.concat(key.keySet().stream(), pathsOf(partial))
            .map(path -> Values.path(path).getFirst())
            .map(name -> name.equals("_id") ? Ids.MEMBER : name)
            .distinct()
            .toList());
  }

  /// Rejects a partial filter that is malformed, or has operators that MongoDB rejects there.
  static void validate(BsonDocument partial) {
    List<String> _ = pathsOf(partial).toList();
    Predicate<BsonDocument> _ = compile(partial, Collation.SIMPLE);
  }

  private static Predicate<BsonDocument> compile(BsonDocument partial, Collation collation) {
    // A partial filter has no operators that use memory or variables.
    return new Filters(
            Context.of(
                collation,
                new BsonDocument(),
                Instant.EPOCH,
                new MemoryBudget(new MemoryPool(0), "")))
        .compile(partial);
  }

  private static Stream<String> pathsOf(BsonValue filter) {
    return filter.asDocument().entrySet().stream()
        .flatMap(
            condition -> {
              BsonValue given = condition.getValue();
              if (condition.getKey().equals("$and") || condition.getKey().equals("$or")) {
                return given.asArray().stream().flatMap(KeyPattern::pathsOf);
              }
              Code.CANNOT_CREATE_INDEX.unless(
                  !condition.getKey().startsWith("$")
                      && !given.isRegularExpression()
                      && (!Values.isOperator(given)
                          || given.asDocument().entrySet().stream()
                              .allMatch(KeyPattern::isAllowed)),
                  "a partial filter supports only $eq, $gt, $gte, $lt, $lte, $in, $type, $exists: true, $and and $or");
              return Stream.of(condition.getKey());
            });
  }

  private static boolean isAllowed(Map.Entry<String, BsonValue> operator) {
    return switch (operator.getKey()) {
      case "$eq", "$gt", "$gte", "$lt", "$lte", "$type" -> true;
      case "$exists" -> Values.isTrue(operator.getValue());
      case "$in" ->
          operator.getValue().asArray().stream().noneMatch(BsonValue::isRegularExpression);
      default -> false;
    };
  }

  static KeyPattern of(ComputedIndex index) {
    KeyPattern pattern = CACHE.get(index.specification());
    if (pattern == null) {
      pattern =
          new KeyPattern(
              new Fields(
                  "index",
                  new RawBsonDocument(Base64.getDecoder().decode(index.specification()))
                      .decode(new BsonDocumentCodec())));
      if (CACHE.size() >= CACHED_MAX) {
        CACHE.keySet().stream()
            .skip(ThreadLocalRandom.current().nextInt(CACHED_MAX))
            .findFirst()
            .ifPresent(CACHE::remove);
      }
      CACHE.put(index.specification(), pattern);
    }
    return pattern;
  }

  /// Returns whether the entries serve queries that the engine's own entries cannot.
  boolean extendsEngine() {
    return !expires
        && (!collation.equals(Collation.SIMPLE)
            || Set.copyOf(descending).size() > 1
            || key.keySet().stream().anyMatch(IndexParts::isPositional));
  }

  boolean isDescending(int field) {
    return descending.get(field);
  }

  /// Encodes a value for one field of an entry.
  String encode(int field, BsonValue value) {
    return SortKey.of(value, collation, descending.get(field));
  }

  /// Returns whether a document matches the partial filter.
  boolean contains(BsonDocument document) {
    return isIndexed.test(document);
  }

  /// Fails if a document belongs in the index but cannot have keys.
  void requireIndexable(BsonDocument document) {
    if (isIndexed.test(document)) {
      paths.forEach(document, sparse, Code.CANNOT_INDEX_PARALLEL_ARRAYS, _ -> {});
    }
  }

  /// Returns a document's entries, or a few more than the engine accepts.
  Set<List<String>> entries(BsonDocument document) {
    if (!isIndexed.test(document)) {
      return Set.of();
    }
    if (expires) {
      return PathResolver.elements(document, paths.paths().getFirst())
          .filter(value -> value.isDateTime() && StoredJson.isText(value.asDateTime()))
          .min(Collation.SIMPLE)
          .map(
              date ->
                  Set.of(List.of(Instant.ofEpochMilli(date.asDateTime().getValue()).toString())))
          .orElse(Set.of());
    }
    Set<List<String>> entries = new HashSet<>();
    // A value outside the array is in every entry, and is encoded once.
    IdentityHashMap<BsonValue, String> ascending = new IdentityHashMap<>(4);
    IdentityHashMap<BsonValue, String> reversed = new IdentityHashMap<>(4);
    paths.forEach(
        document,
        sparse,
        Code.CANNOT_INDEX_PARALLEL_ARRAYS,
        values -> {
          if (entries.size() <= ENTRIES_MAX) {
            entries.add(
                IntStream.range(0, values.size())
                    .mapToObj(
                        field ->
                            (descending.get(field) ? reversed : ascending)
                                .computeIfAbsent(values.get(field), value -> encode(field, value)))
                    .toList());
          }
        });
    return entries;
  }
}
