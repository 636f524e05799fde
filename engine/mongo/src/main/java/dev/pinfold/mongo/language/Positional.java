package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Resolves the positional operator `$` as MongoDB does. Each condition of the filter records the
/// first array element that satisfies it, and the condition that is evaluated last decides.
final class Positional {
  /// The operators that record a position.
  private static final Set<String> RECORDING =
      Set.of(
          "$elemMatch",
          "$eq",
          "$lte",
          "$lt",
          "$gt",
          "$gte",
          "$regex",
          "$mod",
          "$exists",
          "$in",
          "$type");
  private static final int NO_MATCH = -2;
  private static final int NO_POSITION = -1;

  /// @param test tests one value, or one element for `$elemMatch`
  private record Condition(List<String> path, boolean ofElements, Predicate<BsonValue> test) {}

  private final List<Condition> lastFirst;

  Positional(BsonDocument filter, Context context) {
    Filters filters = new Filters(context);
    // Conjunct requires a valid filter.
    Predicate<BsonDocument> _ = filters.compile(TextQuery.without(filter));
    this.lastFirst =
        EvaluationOrder.sorted(Conjunct.of(filter, context.collation(), true), context.collation())
            .stream()
            .filter(
                each ->
                    RECORDING.contains(each.operator())
                        && (!each.operator().equals("$exists") || Values.isTrue(each.operand())))
            .map(
                each ->
                    each.operator().equals("$elemMatch")
                        ? new Condition(each.names(), true, filters.element(each.operand(), false))
                        : new Condition(
                            each.names(),
                            false,
                            filters.element(
                                new BsonDocument(each.operator(), each.operand()), false)))
            .toList()
            .reversed();
  }

  /// Returns the position for a document that matches the filter.
  int in(BsonDocument document) {
    return lastFirst.stream()
        .mapToInt(condition -> position(document, condition, 0, new PathResolver.Visits()))
        .filter(position -> position >= 0)
        .findFirst()
        .orElseThrow(
            () ->
                Code.BAD_VALUE.of(
                    "the filter matched no array element for the positional operator $"));
  }

  /// Returns the position of the first match in the outermost array that the path iterates over.
  private static int position(
      BsonValue value, Condition condition, int depth, PathResolver.Visits visited) {
    Operation.progress(Operation.STEP);
    List<String> path = condition.path();
    if (depth == path.size()) {
      if (value instanceof BsonArray array) {
        for (int at = 0; at < array.size(); at++) {
          if (condition.test().test(array.get(at))) {
            return at;
          }
        }
      }
      return !condition.ofElements() && condition.test().test(value) ? NO_POSITION : NO_MATCH;
    }
    if (!(value instanceof BsonArray array)) {
      return position(
          Values.at(value, path.subList(depth, depth + 1)), condition, depth + 1, visited);
    }
    // A visit that finds a match ends the whole search.
    if (!visited.isFirst(array, depth)) {
      return NO_MATCH;
    }
    int named = Values.position(path.get(depth));
    for (int at = 0; at < array.size(); at++) {
      BsonValue element = array.get(at);
      if (element.isDocument() && position(element, condition, depth, visited) != NO_MATCH) {
        return at;
      }
      if (at == named && depth + 1 == path.size() && !condition.ofElements()) {
        if (condition.test().test(element)) {
          return NO_POSITION;
        }
      } else if (at == named && (element.isDocument() || element.isArray())) {
        int inner = position(element, condition, depth + 1, visited);
        if (inner != NO_MATCH) {
          return inner;
        }
      }
    }
    return NO_MATCH;
  }
}
