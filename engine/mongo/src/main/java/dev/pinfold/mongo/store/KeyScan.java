package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.query.Explanation;
import dev.pinfold.mongo.language.Conjunct;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.SortKey;
import dev.pinfold.mongo.values.Values;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A plan that reads the entries of a [KeyPattern]. It finds at least the documents that match.
///
/// @param ranges the ranges of entries, which do not overlap
/// @param sorted whether the entries are in the order of the query's sort
/// @param repeats whether a document can have several entries in the ranges
record KeyScan(
    String index, List<IndexScan> ranges, int boundFields, boolean sorted, boolean repeats) {
  static final Comparator<KeyScan> PREFERENCE =
      Comparator.comparingInt(KeyScan::boundFields).thenComparing(KeyScan::sorted);

  private static final int RANGES_MAX = 200;

  /// The engine orders only the beginning of a longer key.
  private static final int BOUND_BYTES_MAX = 500;

  /// Returns a plan, or null if the index neither narrows nor sorts the query.
  ///
  /// @param all all entries of the index
  static @Nullable KeyScan plan(
      String index, KeyPattern pattern, IndexScan all, Selection selection, Pushdown pushdown) {
    List<Conjunct> conditions = Conjunct.of(selection.indexable(), pattern.collation, false);
    if (!pattern.collation.equals(selection.context().collation())
        || !containsAll(selection, pattern.partial)) {
      return null;
    }
    List<String> fields = List.copyOf(pattern.key.keySet());
    Predicate<String> hasArrays = path -> pushdown.isThroughArray(Ids.path(Values.path(path)));
    List<IndexScan> ranges = List.of(all);
    int fixed = 0;
    int bound = 0;
    // Conditions on two paths may be satisfied by different elements of an array.
    boolean inArray = false;
    boolean present = !pattern.sparse;
    for (; fixed < fields.size(); fixed++) {
      String path = fields.get(fixed);
      boolean arrays = hasArrays.test(path);
      if ((arrays && (inArray || IndexParts.isPositional(path)))
          || (path.startsWith("_id") && !pushdown.hasIds().getAsBoolean())) {
        break;
      }
      inArray |= arrays;
      List<Conjunct> own = conditions.stream().filter(each -> each.path().equals(path)).toList();
      List<BsonValue> values = equalValues(own);
      if (values == null || (long) values.size() * ranges.size() > RANGES_MAX) {
        List<Conjunct> limits =
            own.stream().filter(each -> isBound(each, pattern)).limit(arrays ? 1 : 2).toList();
        int field = fixed;
        ranges = ranges.stream().map(range -> bounded(range, limits, pattern, field)).toList();
        bound += limits.isEmpty() ? 0 : 1;
        present |= !limits.isEmpty();
        break;
      }
      int field = fixed;
      List<String> keys =
          values.stream().map(value -> pattern.encode(field, value)).distinct().toList();
      ranges = ranges.stream().flatMap(range -> keys.stream().map(range::equal)).toList();
      present |= values.stream().noneMatch(BsonValue::isNull);
      bound++;
    }
    int direction =
        ranges.size() == 1
            ? direction(
                pattern,
                fields.subList(fixed, fields.size()),
                selection,
                hasArrays.or(path -> path.startsWith("_id") && !pushdown.hasIds().getAsBoolean()))
            : 0;
    return present && (bound > 0 || direction != 0)
        ? new KeyScan(
            index,
            direction < 0 ? List.of(ranges.getFirst().descending()) : ranges,
            bound,
            direction != 0,
            fields.stream().anyMatch(hasArrays))
        : null;
  }

  /// Returns whether a query repeats each condition of a partial filter.
  private static boolean containsAll(Selection selection, BsonDocument partial) {
    return Filters.conjuncts(partial)
        .allMatch(
            needed ->
                Filters.conjuncts(selection.filter())
                    .anyMatch(
                        given ->
                            given.getKey().equals(needed.getKey())
                                && Collation.SIMPLE.compare(given.getValue(), needed.getValue())
                                    == 0));
  }

  /// Returns the values of which a match must have one in its entries, or null if there are none.
  private static @Nullable List<BsonValue> equalValues(List<Conjunct> conditions) {
    for (Conjunct condition : conditions) {
      List<BsonValue> values =
          switch (condition.operator()) {
            case "$eq" -> List.of(condition.operand());
            case "$in" -> condition.operand().asArray();
            default -> List.of(Values.MISSING);
          };
      if (values.stream()
          .noneMatch(
              value -> value.isArray() || value.isRegularExpression() || Values.isMissing(value))) {
        // Null also matches undefined.
        return values.contains(BsonNull.VALUE)
            ? Stream.concat(values.stream(), Stream.of(Values.MISSING)).toList()
            : values;
      }
    }
    return null;
  }

  private static boolean isBound(Conjunct condition, KeyPattern pattern) {
    BsonValue value = condition.operand();
    return Set.of("$gt", "$gte", "$lt", "$lte").contains(condition.operator())
        && (value instanceof BsonNumber
            || value.isString()
            || value.isDateTime()
            || value.isObjectId())
        && Stream.of(false, true)
            .allMatch(
                down ->
                    SortKey.of(value, pattern.collation, down).getBytes(UTF_8).length
                        <= BOUND_BYTES_MAX);
  }

  private static IndexScan bounded(
      IndexScan range, List<Conjunct> limits, KeyPattern pattern, int field) {
    IndexScan narrowed = range;
    for (Conjunct limit : limits) {
      String key = pattern.encode(field, limit.operand());
      // The first character is the type, within which a range condition matches.
      narrowed = narrowed.prefix(key.substring(0, 1));
      narrowed =
          limit.operator().startsWith("$g") == pattern.isDescending(field)
              ? narrowed.atMost(key)
              : narrowed.atLeast(key);
    }
    return narrowed;
  }

  /// Returns 1 or -1 if reading the free fields forward or backward gives the sort order, or else
  /// 0.
  private static int direction(
      KeyPattern pattern, List<String> free, Selection selection, Predicate<String> isUnordered) {
    BsonDocument sort = Objects.requireNonNullElseGet(selection.sort(), BsonDocument::new);
    if (sort.isEmpty()
        || sort.size() > free.size()
        || !List.copyOf(sort.keySet()).equals(free.subList(0, sort.size()))
        || sort.keySet().stream().anyMatch(isUnordered)) {
      return 0;
    }
    List<Integer> directions =
        sort.entrySet().stream()
            .map(
                key ->
                    KeyPattern.isDescending(key.getValue())
                            == KeyPattern.isDescending(
                                pattern.key.get(key.getKey(), Values.MISSING))
                        ? 1
                        : -1)
            .distinct()
            .toList();
    return directions.size() == 1 ? directions.getFirst() : 0;
  }

  Explanation explanation(long documents) {
    return new Explanation(
        "index",
        index,
        List.of(),
        "",
        sorted ? "by index" : "none",
        documents,
        documents,
        List.of(),
        new Explanation.Actual(0, 0, 0));
  }
}
