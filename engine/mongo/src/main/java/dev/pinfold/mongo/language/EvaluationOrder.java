package dev.pinfold.mongo.language;

import dev.pinfold.documents.value.CodePoints;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The key by which MongoDB sorts the conditions of a filter before it evaluates them: the kind of
/// operator, the path, and then the conditions inside it. Operands do not count.
record EvaluationOrder(int kind, String path, List<EvaluationOrder> inner)
    implements Comparable<EvaluationOrder> {
  private static final String ELEMENT_VALUE = "$elemMatch on a value";
  private static final List<String> KINDS =
      List.of(
          "$and",
          "$elemMatch",
          ELEMENT_VALUE,
          "$size",
          "$not",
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
  private static final Comparator<EvaluationOrder> ORDER =
      Comparator.comparingInt(EvaluationOrder::kind)
          .thenComparing(EvaluationOrder::path, CodePoints.ORDER)
          .thenComparing(key -> key.inner.toArray(EvaluationOrder[]::new), Arrays::compare);

  private EvaluationOrder(String kind, String path, List<EvaluationOrder> inner) {
    this(KINDS.indexOf(kind), path, inner);
  }

  /// Sorts conjuncts, and keeps the order of those with the same key.
  static List<Conjunct> sorted(List<Conjunct> conjuncts, Collation collation) {
    return conjuncts.stream()
        .map(each -> Map.entry(of(each, collation), each))
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static EvaluationOrder of(Conjunct condition, Collation collation) {
    String path = condition.path();
    BsonValue operand = condition.operand();
    return switch (condition.operator()) {
      case "$elemMatch" ->
          Filters.isOnValue(operand)
              ? new EvaluationOrder(
                  ELEMENT_VALUE, path, keys(new BsonDocument("", operand), collation))
              : new EvaluationOrder("$elemMatch", path, List.of(all(operand, collation)));
      case "$not" -> negated(path, operand, collation);
      case "$ne" -> negated(path, new BsonDocument("$eq", operand), collation);
      case "$nin" -> negated(path, new BsonDocument("$in", operand), collation);
      case "$exists" ->
          Values.isTrue(operand)
              ? new EvaluationOrder("$exists", path, List.of())
              : negated(path, Values.document("$exists", true), collation);
      default -> new EvaluationOrder(condition.operator(), path, List.of());
    };
  }

  private static EvaluationOrder negated(String path, BsonValue condition, Collation collation) {
    return new EvaluationOrder(
        "$not", "", List.of(all(new BsonDocument(path, condition), collation)));
  }

  private static EvaluationOrder all(BsonValue filter, Collation collation) {
    List<EvaluationOrder> keys = keys(filter, collation);
    return keys.size() == 1 ? keys.getFirst() : new EvaluationOrder("$and", "", keys);
  }

  private static List<EvaluationOrder> keys(BsonValue filter, Collation collation) {
    // MongoDB does not simplify the conditions inside an operator.
    return Conjunct.withDuplicates(filter, collation, false)
        .map(each -> of(each, collation))
        .sorted()
        .toList();
  }

  @Override
  public int compareTo(EvaluationOrder other) {
    return ORDER.compare(this, other);
  }
}
