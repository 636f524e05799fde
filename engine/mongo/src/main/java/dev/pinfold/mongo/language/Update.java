package dev.pinfold.mongo.language;

import dev.pinfold.mongo.language.UpdateTree.Step;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A compiled update: update operators, a pipeline, or a replacement document.
public final class Update {
  private static final Set<String> STAGES =
      Set.of("$set", "$addFields", "$project", "$unset", "$replaceRoot", "$replaceWith");

  private final BsonValue given;
  private final BsonDocument filter;
  private final Context context;
  private final Map<String, Predicate<BsonValue>> elementFilters =
      new HashMap<>(Map.of("$[]", _ -> true));

  private final List<Step> steps = new ArrayList<>();
  private final UpdateTree tree;

  /// Null unless a path contains the positional operator `$`.
  private final @Nullable Positional positional;

  private final List<UnaryOperator<BsonDocument>> stages = new ArrayList<>();

  public Update(BsonValue given, BsonDocument filter, BsonArray arrayFilters, Context context) {
    this.given = given;
    this.filter = filter;
    this.context = context;
    arrayFilters.forEach(this::addFilter);
    if (given.isArray()) {
      Code.FAILED_TO_PARSE.unless(
          given.asArray().size() <= Pipeline.STAGES_MAX,
          "a pipeline can have at most " + Pipeline.STAGES_MAX + " stages");
      for (BsonValue stage : given.asArray()) {
        String name = Values.onlyName(stage);
        Code.INVALID_OPTIONS.unless(
            STAGES.contains(name), name + " is not allowed in an update pipeline");
        stages.add(Pipeline.reshaping(name, Values.at(stage, List.of(name)), context));
      }
    } else if (isReplacement()) {
      Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
          given.asDocument().keySet().stream().noneMatch(name -> name.startsWith("$")),
          "field names in a replacement document must not start with $");
      stages.add(_ -> given.asDocument());
    } else {
      given
          .asDocument()
          .forEach(
              (operator, paths) -> {
                Code.FAILED_TO_PARSE.unless(
                    operator.startsWith("$") && paths.isDocument(),
                    operator + " must be an update operator with a document of field paths");
                paths.asDocument().forEach((path, value) -> addStep(operator, path, value));
              });
    }
    this.tree = new UpdateTree(steps, 0);
    this.positional =
        steps.stream().anyMatch(step -> step.path().contains("$"))
            ? new Positional(filter, context)
            : null;
    Set<String> used =
        steps.stream()
            .flatMap(step -> step.path().stream())
            .filter(elementFilters::containsKey)
            .collect(Collectors.toSet());
    for (String name : elementFilters.keySet()) {
      Code.FAILED_TO_PARSE.unless(
          name.equals("$[]") || used.contains(name),
          "the array filter for " + name + " is not used in the update");
    }
  }

  public boolean isReplacement() {
    return !given.isArray() && !Values.isOperator(given);
  }

  /// Returns whether this replaces a document with one that is not exactly the same. MongoDB counts
  /// that as a change, even if only the `_id` was left out.
  public boolean replaces(BsonDocument before) {
    return isReplacement() && !Collation.areIdentical(given, before);
  }

  /// Returns whether MongoDB counts this update as a change although the document stays the same,
  /// as it does when `$unset` meets a null element or `$push` sorts a sorted array.
  public boolean rewrites(BsonDocument before) {
    return resolved(before, false).rewrites(before, elementFilters);
  }

  /// Returns whether a filter contains `$expr`.
  public static boolean hasExpression(BsonValue filter) {
    return filter.asDocument().entrySet().stream()
        .anyMatch(
            member ->
                switch (member.getKey()) {
                  case "$and", "$or", "$nor" ->
                      member.getValue().asArray().stream().anyMatch(Update::hasExpression);
                  default -> member.getKey().equals("$expr");
                });
  }

  private void addFilter(BsonValue condition) {
    Predicate<BsonDocument> matches = new Filters(context).compile(condition);
    List<String> names =
        pathsOf(condition).map(path -> path.isEmpty() ? "" : path.getFirst()).distinct().toList();
    Code.FAILED_TO_PARSE.unless(
        names.size() == 1 && !elementFilters.containsKey("$[" + names.getFirst() + "]"),
        "each array filter must have exactly one identifier, which must be unique");
    elementFilters.put(
        "$[" + names.getFirst() + "]",
        element -> matches.test(new BsonDocument(names.getFirst(), element)));
  }

  private void addStep(String operator, String dotted, BsonValue value) {
    UnaryOperator<BsonValue> change = new Modifiers(context).compile(operator, value);
    List<String> path = Values.path(dotted);
    add(new Step(path, operator, value, _ -> change));
    if (operator.equals("$rename")) {
      List<String> target = Values.path(Values.text(value));
      add(new Step(target, Step.RENAME_TARGET, value, before -> moving(before, path, target)));
    }
  }

  /// Returns the change that `$rename` makes at its target.
  private static UnaryOperator<BsonValue> moving(
      BsonDocument before, List<String> source, List<String> target) {
    BsonValue moved = PathResolver.one(before, source);
    if (Values.isMissing(moved)) {
      return UnaryOperator.identity();
    }
    for (List<String> path : List.of(source, target)) {
      for (int length = 1; length < path.size(); length++) {
        Code.BAD_VALUE.unless(
            !Values.at(before, path.subList(0, length)).isArray(),
            "the source and the target of $rename must not be inside an array");
      }
    }
    return _ -> moved;
  }

  private void add(Step step) {
    for (String name : step.path()) {
      Code.EMPTY_FIELD_NAME.unless(
          !name.isEmpty(), "an update path must not contain an empty field name");
      Code.BAD_VALUE.unless(
          !name.startsWith("$[") || elementFilters.containsKey(name),
          "there is no array filter for " + name);
    }
    Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
        !step.path().getFirst().startsWith("$"), "an update path must not start with $");
    Code.BAD_VALUE.unless(
        step.path().indexOf("$") == step.path().lastIndexOf("$"),
        "a path can contain at most one positional operator $");
    Code.BAD_VALUE.unless(
        !step.operator().startsWith("$rename")
            || step.path().stream().noneMatch(name -> name.equals("$") || name.startsWith("$[")),
        "the paths of $rename must not contain positional operators");
    reserve(step.path());
    steps.add(step);
  }

  /// Charges the nodes of the tree and of the document that a path may add.
  private void reserve(List<String> path) {
    context.memory().reserve(5L * path.size() * MemoryBudget.FIELD_BYTES);
  }

  /// Returns the paths that the update may change, each cut off where an array may begin. An empty
  /// path means the whole document.
  public List<List<String>> written() {
    return stages.isEmpty()
        ? tree.steps()
            .filter(step -> !step.onInsert())
            .map(step -> beforeArrays(step.path()))
            .distinct()
            .toList()
        : List.of(List.of());
  }

  /// Returns the paths that the filter reads, in the same form as [#written].
  public List<List<String>> read() {
    return pathsOf(filter).map(Update::beforeArrays).toList();
  }

  private static List<String> beforeArrays(List<String> path) {
    return path.stream()
        .takeWhile(name -> !name.startsWith("$") && Values.position(name) < 0)
        .toList();
  }

  private static Stream<List<String>> pathsOf(BsonValue filter) {
    return filter.asDocument().entrySet().stream()
        .flatMap(
            member ->
                switch (member.getKey()) {
                  case "$and", "$or", "$nor" ->
                      member.getValue().asArray().stream().flatMap(Update::pathsOf);
                  case "$expr", "$comment" -> Stream.of(List.<String>of());
                  default -> Stream.of(Values.path(member.getKey()));
                });
  }

  /// Returns the updated document.
  public BsonDocument apply(BsonDocument before) {
    return context.memory().scoped(() -> apply(before, false));
  }

  private BsonDocument apply(BsonDocument before, boolean inserts) {
    BsonDocument after = before;
    for (UnaryOperator<BsonDocument> stage : stages) {
      after = context.memory().carry(stage.apply(after));
    }
    after =
        resolved(before, inserts)
            .apply(after, new UpdateTree.Run(before, inserts, elementFilters, context))
            .asDocument();
    BsonValue id = before.get("_id");
    if (id == null) {
      return after;
    }
    Code.IMMUTABLE_FIELD.unless(
        Collation.SIMPLE.compare(id, after.get("_id", stages.isEmpty() ? Values.MISSING : id)) == 0,
        "the update would change the immutable field _id");
    BsonDocument withId = new BsonDocument("_id", id);
    after.forEach(withId::putIfAbsent);
    return withId;
  }

  /// Returns the tree with each `$` replaced by the position that the filter matched.
  private UpdateTree resolved(BsonDocument document, boolean inserts) {
    if (positional == null) {
      return tree;
    }
    Code.BAD_VALUE.unless(!inserts, "an upsert that inserts cannot use the positional operator $");
    String position = String.valueOf(positional.in(document));
    return new UpdateTree(
        steps.stream()
            .map(
                step ->
                    new Step(
                        step.path().stream()
                            .map(name -> name.equals("$") ? position : name)
                            .toList(),
                        step.operator(),
                        step.operand(),
                        step.change()))
            .toList(),
        0);
  }

  /// Returns the document that an upsert inserts: the filter's equality fields with the update
  /// applied.
  public BsonDocument inserted() {
    List<Step> equalities = new ArrayList<>();
    for (Conjunct condition : Conjunct.of(filter, context.collation(), false)) {
      if (condition.operator().equals("$eq")
          && (!isReplacement() || condition.names().getFirst().equals("_id"))) {
        reserve(condition.names());
        equalities.add(
            new Step(
                condition.names(), "$set", condition.operand(), _ -> _ -> condition.operand()));
      }
    }
    BsonDocument empty = new BsonDocument();
    return apply(
        seed(equalities)
            .apply(empty, new UpdateTree.Run(empty, true, elementFilters, context))
            .asDocument(),
        true);
  }

  private static UpdateTree seed(List<Step> equalities) {
    Code.DOLLAR_PREFIXED_FIELD_NAME.unless(
        equalities.stream()
            .flatMap(step -> step.path().stream())
            .noneMatch(name -> name.startsWith("$[")),
        "the filter of an upsert must not contain positional operators");
    try {
      return new UpdateTree(equalities, 0);
    } catch (CommandException _) {
      throw Code.NOT_SINGLE_VALUE_FIELD.of(
          "cannot build the document to insert: the filter has several equality conditions on one path");
    }
  }
}
