package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// A compiled update: update operators, a pipeline, or a replacement document.
public final class Update {
  private static final Set<String> STAGES =
      Set.of("$set", "$addFields", "$project", "$unset", "$replaceRoot", "$replaceWith");

  /// @param change returns the change, given the document as it was before all steps
  private record Step(
      List<String> path, String operator, Function<BsonDocument, UnaryOperator<BsonValue>> change) {
    boolean onInsert() {
      return operator.equals("$setOnInsert");
    }
  }

  private final BsonValue given;
  private final BsonDocument filter;
  private final Context context;
  private final Map<String, Predicate<BsonValue>> elementFilters =
      new HashMap<>(Map.of("$[]", _ -> true));

  /// The steps by path, with U+0000 after each name, so that new fields are added in name order.
  private final TreeMap<String, Step> steps = new TreeMap<>();

  private final List<UnaryOperator<BsonDocument>> stages = new ArrayList<>();

  public Update(BsonValue given, BsonDocument filter, BsonArray arrayFilters, Context context) {
    this.given = given;
    this.filter = filter;
    this.context = context;
    arrayFilters.forEach(this::addFilter);
    if (given.isArray()) {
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
    for (String name : elementFilters.keySet()) {
      Code.FAILED_TO_PARSE.unless(
          name.equals("$[]")
              || steps.values().stream().anyMatch(step -> step.path().contains(name)),
          "the array filter for " + name + " is not used in the update");
    }
  }

  public boolean isReplacement() {
    return !given.isArray() && !Values.isOperator(given);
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
    add(new Step(path, operator, _ -> change));
    if (operator.equals("$rename")) {
      add(
          new Step(
              Values.path(Values.text(value)),
              operator,
              before -> {
                BsonValue moved = Values.at(before, path);
                Code.BAD_VALUE.unless(
                    PathResolver.ends(before, path).equals(List.of(moved)),
                    "the source of $rename must not be inside an array");
                return old -> Values.isMissing(moved) ? old : moved;
              }));
    }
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
    String key = String.join("\0", step.path()) + "\0";
    String before = steps.floorKey(key);
    String behind = steps.ceilingKey(key);
    if ((before != null && key.startsWith(before)) || (behind != null && behind.startsWith(key))) {
      throw Code.CONFLICTING_UPDATE_OPERATORS.of(
          "the update changes " + String.join(".", step.path()) + " twice");
    }
    steps.put(key, step);
  }

  /// Returns the paths that the update may change, each cut off where an array may begin. An empty
  /// path means the whole document.
  public List<List<String>> written() {
    return stages.isEmpty()
        ? steps.values().stream()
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
    return apply(before, false);
  }

  private BsonDocument apply(BsonDocument before, boolean inserts) {
    BsonDocument after = before;
    for (UnaryOperator<BsonDocument> stage : stages) {
      after = stage.apply(after);
    }
    for (Step step : steps.values()) {
      if (inserts || !step.onInsert()) {
        context.tick().run();
        after =
            new UpdatePath(
                    resolved(step.path(), before),
                    elementFilters,
                    step.change().apply(before),
                    step.operator().equals("$unset"))
                .in(after);
      }
    }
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

  private List<String> resolved(List<String> path, BsonDocument document) {
    int at = path.indexOf("$");
    if (at < 0) {
      return path;
    }
    Code.BAD_VALUE.unless(
        at == path.lastIndexOf("$"), "a path can contain at most one positional operator $");
    List<String> resolved = new ArrayList<>(path);
    resolved.set(
        at, String.valueOf(new Positional(filter, context).in(document, path.subList(0, at))));
    return resolved;
  }

  /// Returns the document that an upsert inserts: the filter's equality fields with the update
  /// applied.
  public BsonDocument inserted() {
    BsonDocument seed = new BsonDocument();
    for (Map.Entry<String, BsonValue> condition :
        Filters.conjuncts(filter).sorted(Map.Entry.comparingByKey()).toList()) {
      List<BsonValue> wanted = Filters.wanted(condition.getValue());
      if (!condition.getKey().startsWith("$") && wanted != null && wanted.size() == 1) {
        seed = Values.with(seed, Values.path(condition.getKey()), wanted.getFirst());
      }
    }
    return apply(seed, true);
  }
}
