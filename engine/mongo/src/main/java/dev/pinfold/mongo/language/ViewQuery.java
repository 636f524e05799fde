package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Turns a query on a view into a pipeline on the view's source.
public final class ViewQuery {
  private ViewQuery() {}

  /// Returns the view's stages followed by the query. Conditions on fields that the view passes on
  /// unchanged also come first, where they can use indexes.
  public static List<BsonValue> stages(List<BsonValue> view, Selection selection) {
    List<BsonValue> stages = new ArrayList<>(view);
    List<BsonDocument> early =
        Filters.conjuncts(selection.filter())
            .filter(condition -> isUnchanged(condition, view))
            .map(condition -> new BsonDocument(condition.getKey(), condition.getValue()))
            .toList();
    if (!early.isEmpty()) {
      stages.addFirst(Values.document("$match", Values.document("$and", early)));
    }
    if (Filters.conjuncts(selection.filter()).count() > early.size()) {
      stages.add(Values.document("$match", selection.filter()));
    }
    if (selection.sorts()) {
      BsonDocument sort = Objects.requireNonNull(selection.sort());
      Code.INVALID_PIPELINE_OPERATOR.unless(
          !sort.containsKey("$natural"), "a view cannot be sorted by $natural");
      stages.add(sortPosition(stages, sort), Values.document("$sort", sort));
    }
    if (selection.wanted() != Selection.ALL) {
      int at = stages.size();
      while (at > 0 && isOneToOne(stages.get(at - 1))) {
        at--;
      }
      stages.add(at, Values.document("$limit", selection.wanted()));
    }
    return stages;
  }

  /// Returns the earliest position at which a sort gives the same order as at the end.
  private static int sortPosition(List<BsonValue> stages, BsonDocument sort) {
    int at = stages.size();
    while (at > 0 && isOneToOne(stages.get(at - 1))) {
      BsonValue stage = stages.get(at - 1);
      if (!sort.keySet().stream().allMatch(path -> keeps(stage, root(path)))) {
        break;
      }
      at--;
    }
    return at;
  }

  private static boolean isOneToOne(BsonValue stage) {
    return Set.of("$project", "$set", "$addFields", "$unset", "$lookup", "$graphLookup")
        .contains(Values.onlyName(stage));
  }

  private static boolean isUnchanged(Map.Entry<String, BsonValue> condition, List<BsonValue> view) {
    if (Set.of("$and", "$or", "$nor").contains(condition.getKey())) {
      return condition.getValue().asArray().stream()
          .flatMap(Filters::conjuncts)
          .allMatch(each -> isUnchanged(each, view));
    }
    return !condition.getKey().startsWith("$")
        && view.stream().allMatch(stage -> keeps(stage, root(condition.getKey())));
  }

  private static String root(String path) {
    return Values.path(path).getFirst();
  }

  /// Returns whether a stage handles each document separately and leaves a top-level field as it
  /// is.
  private static boolean keeps(BsonValue stage, String field) {
    String name = Values.onlyName(stage);
    BsonValue given = Values.at(stage, List.of(name));
    Predicate<BsonValue> names =
        path -> path.isString() && root(Values.text(path).replaceFirst("^\\$", "")).equals(field);
    return switch (name) {
      case "$match", "$sort" -> true;
      case "$set", "$addFields" -> !mentions(given.asDocument(), field);
      case "$unset" ->
          (given.isArray() ? given.asArray() : List.of(given)).stream().noneMatch(names);
      case "$lookup", "$graphLookup" -> !names.test(Values.at(given, List.of("as")));
      case "$unwind" ->
          (given.isDocument() ? given.asDocument().values() : List.of(given))
              .stream().noneMatch(names);
      case "$project" -> projects(given.asDocument(), field);
      default -> false;
    };
  }

  private static boolean mentions(BsonDocument paths, String field) {
    return paths.keySet().stream().anyMatch(path -> root(path).equals(field));
  }

  private static boolean projects(BsonDocument projection, String field) {
    Predicate<BsonValue> isFlag = rule -> rule.isBoolean() || rule.isNumber();
    if (mentions(projection, field)) {
      BsonValue rule = projection.get(field, Values.MISSING);
      return isFlag.test(rule) && Values.isTrue(rule);
    }
    return field.equals("_id")
        || projection.values().stream().allMatch(rule -> isFlag.test(rule) && !Values.isTrue(rule));
  }
}
