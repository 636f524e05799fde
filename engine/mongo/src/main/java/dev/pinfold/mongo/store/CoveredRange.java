package dev.pinfold.mongo.store;

import dev.pinfold.documents.IndexScan;
import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Finds a range of an engine index that has exactly one entry for each match of a filter, so that
/// matches can be counted without reading documents.
record CoveredRange(Pushdown pushdown) {
  private static final Set<String> BOUNDS = Set.of("$gt", "$gte", "$lt", "$lte");

  /// The engine keeps longer strings only as a hash.
  private static final int TEXT_CHARS_MAX = 128;

  private static final int CONDITIONS_MAX = 16;

  record Equality(Path path, Object value) {
    /// Returns whether an index has an entry with the value for each match.
    boolean isServedBy(IndexDefinition index) {
      return index.paths().getFirst().equals(path)
          && index.fields() == index.paths().size()
          && (!index.sparse() || index.fields() == 1);
    }
  }

  private record Condition(Path path, String operator, Object value) {}

  /// Returns the range, or null if the index does not cover the filter.
  @Nullable IndexScan in(IndexDefinition index, IndexScan all, BsonDocument filter) {
    List<Condition> left = conditions(filter);
    if (left == null
        || index.paths().stream()
            .anyMatch(
                path ->
                    !path.segments().stream().allMatch(Path.Name.class::isInstance)
                        || pushdown.isThroughArray(path))) {
      return null;
    }
    IndexScan range = all;
    for (Path path : index.paths()) {
      List<Condition> own = left.stream().filter(each -> each.path().equals(path)).toList();
      if (own.isEmpty()) {
        return left.isEmpty() && !index.sparse() ? range : null;
      }
      left.removeAll(own);
      if (own.size() == 1 && own.getFirst().operator().equals("$eq")) {
        range = range.equal(own.getFirst().value());
      } else {
        return left.isEmpty() && (!index.sparse() || path.equals(index.paths().getLast()))
            ? between(range, own)
            : null;
      }
    }
    return left.isEmpty() ? range : null;
  }

  private static @Nullable IndexScan between(IndexScan range, List<Condition> bounds) {
    // Numbers sort between null and the empty string.
    IndexScan narrowed = range.moreThan(OrderedKey.Special.NULL).lessThan("");
    for (Condition bound : bounds) {
      if (!(bound.value() instanceof Long number)) {
        return null;
      }
      narrowed =
          switch (bound.operator()) {
            case "$gt" -> narrowed.moreThan(number);
            case "$gte" -> narrowed.atLeast(number);
            case "$lt" -> narrowed.lessThan(number);
            case "$lte" -> narrowed.atMost(number);
            default -> narrowed.atLeast(number).atMost(number);
          };
    }
    return narrowed;
  }

  /// Returns the filter as comparisons with integers, short strings and booleans, or null if it has
  /// other conditions.
  private @Nullable List<Condition> conditions(BsonDocument filter) {
    List<Condition> all = new ArrayList<>();
    for (Map.Entry<String, BsonValue> member : Filters.conjuncts(filter).toList()) {
      Path path = pushdown.stored(member.getKey());
      BsonDocument operators =
          Values.isOperator(member.getValue())
              ? member.getValue().asDocument()
              : new BsonDocument("$eq", member.getValue());
      for (Map.Entry<String, BsonValue> operator : operators.entrySet()) {
        Object value = plain(operator.getValue());
        if (path == null
            || value == null
            || all.size() == CONDITIONS_MAX
            || !(operator.getKey().equals("$eq") || BOUNDS.contains(operator.getKey()))
            || !pushdown.isEqual(path, operator.getValue())) {
          return null;
        }
        all.add(new Condition(path, operator.getKey(), value));
      }
    }
    return all;
  }

  /// Returns the only condition of a filter other than `$expr`, if it requires one value.
  @Nullable Equality equality(BsonDocument filter) {
    List<Map.Entry<String, BsonValue>> conditions =
        Filters.conjuncts(filter).filter(each -> !each.getKey().equals("$expr")).limit(2).toList();
    List<BsonValue> values =
        conditions.size() == 1 && !conditions.getFirst().getKey().startsWith("$")
            ? Filters.wanted(conditions.getFirst().getValue())
            : null;
    if (values == null || values.size() != 1) {
      return null;
    }
    Object value = plain(values.getFirst());
    Path path = value == null ? null : pushdown.stored(conditions.getFirst().getKey());
    return value != null && path != null && pushdown.isEqual(path, values.getFirst())
        ? new Equality(path, value)
        : null;
  }

  private static @Nullable Object plain(BsonValue value) {
    return switch (value) {
      case BsonInt32 number -> (long) number.getValue();
      case BsonInt64 number when Math.abs((double) number.getValue()) < Pushdown.EXACT_MAX ->
          number.getValue();
      case BsonBoolean truth -> truth.getValue();
      case BsonString text when text.getValue().length() <= TEXT_CHARS_MAX -> text.getValue();
      default -> null;
    };
  }
}
