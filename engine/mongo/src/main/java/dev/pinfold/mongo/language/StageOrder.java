package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Reorders a pipeline, so that its stages process fewer documents and its query can use indexes.
final class StageOrder {
  private static final Set<String> JOINS = Set.of("$lookup", "$graphLookup");
  private static final Set<String> ONE_TO_ONE =
      Set.of("$project", "$set", "$addFields", "$unset", "$lookup", "$graphLookup");

  /// @param keeps whether the stage handles each document separately, and leaves a top-level field
  ///   unchanged
  private record Step(BsonValue stage, String name, Predicate<String> keeps) {}

  private final List<Step> steps = new ArrayList<>();

  /// Returns stages with the same result.
  static List<BsonValue> optimized(List<BsonValue> stages) {
    if (stages.size() < 2 || stages.size() > Pipeline.ALL_STAGES_MAX) {
      return stages;
    }
    StageOrder order = new StageOrder();
    stages.forEach(order::add);
    return order.stages();
  }

  List<BsonValue> stages() {
    return steps.stream().map(Step::stage).toList();
  }

  /// Adds a stage at the earliest position at which it has the same effect. A sort only passes
  /// joins, because the other stages can reduce the memory that it needs.
  void add(BsonValue stage) {
    Step step = step(stage);
    switch (step.name()) {
      case "$match" -> addMatch(step);
      case "$sort" -> addSort(step, JOINS);
      case "$skip", "$limit" ->
          steps.add(earliest(other -> ONE_TO_ONE.contains(other.name())), step);
      default -> steps.add(step);
    }
  }

  /// Adds a sort at the earliest position at which it has the same effect.
  void addEarlySort(BsonDocument sort) {
    addSort(step(Values.document("$sort", sort)), ONE_TO_ONE);
  }

  private void addSort(Step sort, Set<String> passable) {
    Set<String> fields = roots(Pipeline.argument(sort.stage()).asDocument().keySet());
    steps.add(
        earliest(other ->
            passable.contains(other.name())
                && !fields.contains("$natural")
                && fields.stream().allMatch(other.keeps())),
        sort);
  }

  /// If the stage cannot come first, those of its conditions that can are also added there.
  private void addMatch(Step match) {
    if (steps.stream().allMatch(step -> step.name().equals("$match"))) {
      steps.add(match);
      return;
    }
    List<Map.Entry<String, BsonValue>> conditions =
        Filters.conjuncts(Pipeline.argument(match.stage())).toList();
    int position = earliest(step -> conditions.stream().allMatch(each -> passes(each, step)));
    List<Step> before = List.copyOf(steps.subList(0, position));
    steps.add(position, match);
    List<BsonDocument> early =
        conditions.stream()
            .filter(each -> before.stream().allMatch(step -> passes(each, step)))
            .map(each -> new BsonDocument(each.getKey(), each.getValue()))
            .toList();
    if (position > 0 && !early.isEmpty()) {
      steps.addFirst(step(Values.document("$match", Values.document("$and", early))));
    }
  }

  private int earliest(Predicate<Step> isPassable) {
    int position = steps.size();
    while (position > 0 && isPassable.test(steps.get(position - 1))) {
      position--;
    }
    return position;
  }

  private static boolean passes(Map.Entry<String, BsonValue> condition, Step step) {
    if (Set.of("$or", "$nor").contains(condition.getKey())) {
      // A condition without fields can be false, and must not pass a stage that adds documents.
      return !Set.of("$facet", "$unionWith").contains(step.name())
          && condition.getValue().asArray().stream()
              .flatMap(Filters::conjuncts)
              .allMatch(each -> passes(each, step));
    }
    return !condition.getKey().startsWith("$") && step.keeps().test(root(condition.getKey()));
  }

  private static Step step(BsonValue stage) {
    String name = Values.onlyName(stage);
    BsonValue given = Pipeline.argument(stage);
    return new Step(
        stage,
        name,
        switch (name) {
          case "$match", "$sort" -> _ -> true;
          case "$set", "$addFields" -> allBut(given.asDocument().keySet());
          case "$unset" -> allBut(paths(given.isArray() ? given.asArray() : List.of(given)));
          case "$lookup", "$graphLookup" -> allBut(paths(List.of(Values.at(given, List.of("as")))));
          case "$unwind" ->
              allBut(paths(given.isDocument() ? given.asDocument().values() : List.of(given)));
          case "$project" -> projected(given.asDocument());
          default -> _ -> false;
        });
  }

  private static Predicate<String> projected(BsonDocument projection) {
    Predicate<BsonValue> isFlag = rule -> rule.isBoolean() || rule.isNumber();
    Set<String> mentioned = roots(projection.keySet());
    boolean excludes =
        projection.values().stream().allMatch(isFlag.and(rule -> !Values.isTrue(rule)));
    return field ->
        mentioned.contains(field)
            ? isFlag.and(Values::isTrue).test(projection.get(field, Values.MISSING))
            : excludes || field.equals("_id");
  }

  private static Predicate<String> allBut(Collection<String> paths) {
    return Predicate.not(roots(paths)::contains);
  }

  private static List<String> paths(Collection<BsonValue> values) {
    return values.stream()
        .filter(BsonValue::isString)
        .map(Values::text)
        .map(path -> path.startsWith("$") ? path.substring(1) : path)
        .toList();
  }

  private static Set<String> roots(Collection<String> paths) {
    return paths.stream().map(StageOrder::root).collect(Collectors.toSet());
  }

  private static String root(String path) {
    return Values.path(path).getFirst();
  }
}
