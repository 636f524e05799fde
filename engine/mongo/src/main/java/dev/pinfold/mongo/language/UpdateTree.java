package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.value.CodePoints;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// The paths of an update, merged into a tree that is applied to a document in one pass. Array
/// filters therefore test each element as it was before the update.
final class UpdateTree {
  private static final int PADDING_MAX = 1_500_000;

  /// The order in which new fields are added: numbers by value, and other names by code points.
  private static final Comparator<String> NAMES =
      Comparator.<String, String>comparing(
              name -> Values.position(name) < 0 ? name : "0", CodePoints.ORDER)
          .thenComparingInt(Values::position)
          .thenComparing(CodePoints.ORDER);

  /// One operator on one path.
  ///
  /// @param change returns the change, given the document as it was before the update
  record Step(
      List<String> path,
      String operator,
      BsonValue operand,
      Function<BsonDocument, UnaryOperator<BsonValue>> change) {
    static final String RENAME_TARGET = "$rename target";

    /// Returns whether the step may do nothing where its path cannot exist.
    boolean isOptional() {
      return operator.equals("$unset") || operator.equals(RENAME_TARGET) || onInsert();
    }

    /// Returns whether MongoDB counts the step as a change even if the value stays the same.
    boolean rewrites(BsonValue parent, BsonValue value) {
      return switch (operator) {
        case "$unset" -> parent.isArray();
        case "$push" ->
            !Values.at(operand, List.of("$each")).equals(new BsonArray())
                || (operand.asDocument().containsKey("$sort") && !value.equals(new BsonArray()));
        default -> false;
      };
    }

    boolean onInsert() {
      return operator.equals("$setOnInsert");
    }
  }

  /// One application of a tree to a document.
  ///
  /// @param filters the array filters by their names in paths, such as `$[]` and `$[big]`
  record Run(
      BsonDocument before,
      boolean inserts,
      Map<String, Predicate<BsonValue>> filters,
      Context context) {}

  private final List<Step> steps;
  private final int depth;
  private final TreeMap<String, UpdateTree> children = new TreeMap<>(NAMES);

  /// @param steps steps that reach the same value with their first `depth` names
  /// @throws dev.pinfold.mongo.values.CommandException if two steps change the same value
  UpdateTree(List<Step> steps, int depth) {
    Operation.progress((long) Operation.STEP * steps.size());
    this.steps = steps;
    this.depth = depth;
    if (steps.stream().anyMatch(step -> step.path().size() == depth)) {
      requireNoConflict(steps.size() == 1);
      return;
    }
    steps.stream()
        .collect(Collectors.groupingBy(step -> step.path().get(depth)))
        .forEach((name, below) -> children.put(name, new UpdateTree(below, depth + 1)));
    requireNoConflict(
        children.keySet().stream().allMatch(name -> name.startsWith("$[") == isOverElements()));
  }

  /// Returns the steps in the order in which they are applied.
  Stream<Step> steps() {
    return children.isEmpty()
        ? steps.stream()
        : children.values().stream().flatMap(UpdateTree::steps);
  }

  private void requireNoConflict(boolean holds) {
    if (!holds) {
      throw Code.CONFLICTING_UPDATE_OPERATORS.of(
          "the update has conflicting changes at " + place());
    }
  }

  private String place() {
    return String.join(".", steps.getFirst().path().subList(0, depth));
  }

  private boolean isOverElements() {
    return children.firstKey().startsWith("$[");
  }

  /// Returns the new value, copying every container that the update enters. Either value may be
  /// missing.
  BsonValue apply(BsonValue value, Run run) {
    Operation.progress(Operation.STEP);
    if (steps.isEmpty()) {
      return value;
    }
    if (children.isEmpty()) {
      Step step = steps.getFirst();
      return step.onInsert() && !run.inserts()
          ? value
          : step.change().apply(run.before()).apply(value);
    }
    if (isOverElements()) {
      return applyToElements(value, run);
    }
    if (value instanceof BsonArray array) {
      return applyToPositions(array, run);
    }
    BsonDocument copy = value.isDocument() ? Values.copy(value.asDocument()) : new BsonDocument();
    children.forEach(
        (name, child) -> {
          if (value.isDocument() || Values.isMissing(value)) {
            Values.put(copy, name, child.apply(copy.get(name, Values.MISSING), run));
          } else {
            child.requireIgnorable(value, run);
          }
        });
    return value.isDocument() || !copy.isEmpty() ? copy : value;
  }

  /// Returns whether a step [rewrites][Step#rewrites] a part of a value.
  boolean rewrites(BsonValue value, Map<String, Predicate<BsonValue>> filters) {
    Operation.progress(Operation.STEP);
    return children.entrySet().stream()
        .anyMatch(
            child -> {
              UpdateTree below = child.getValue();
              return members(value, child.getKey(), filters)
                  .anyMatch(
                      member ->
                          below.children.isEmpty()
                              ? below.steps.getFirst().rewrites(value, member)
                              : below.rewrites(member, filters));
            });
  }

  /// Returns the existing fields or elements that one name of a path selects.
  private static Stream<BsonValue> members(
      BsonValue value, String name, Map<String, Predicate<BsonValue>> filters) {
    return value instanceof BsonArray array && name.startsWith("$[")
        ? array.stream().filter(Objects.requireNonNull(filters.get(name)))
        : Stream.of(PathResolver.one(value, List.of(name))).filter(one -> !Values.isMissing(one));
  }

  /// Fails unless the steps may be skipped, because their parent cannot have such a field.
  private void requireIgnorable(BsonValue parent, Run run) {
    if (!Values.isMissing(apply(Values.MISSING, run))
        || !steps.stream().allMatch(Step::isOptional)) {
      throw Code.PATH_NOT_VIABLE.of(
          "cannot create field '"
              + place()
              + "' in a value of type "
              + Values.typeName(parent.getBsonType()));
    }
  }

  private BsonValue applyToElements(BsonValue value, Run run) {
    if (!value.isArray()) {
      throw Code.BAD_VALUE.of("an update of array elements requires an array at " + place());
    }
    return Expressions.array(
        value.asArray().stream()
            .map(
                element -> {
                  List<UpdateTree> matching =
                      children.entrySet().stream()
                          .filter(
                              child ->
                                  Objects.requireNonNull(run.filters().get(child.getKey()))
                                      .test(element))
                          .map(Map.Entry::getValue)
                          .toList();
                  UpdateTree merged =
                      matching.size() == 1
                          ? matching.getFirst()
                          : new UpdateTree(
                              matching.stream().flatMap(tree -> tree.steps.stream()).toList(),
                              depth + 1);
                  return run.context().memory().scoped(() -> merged.apply(element, run));
                }),
        run.context());
  }

  private BsonValue applyToPositions(BsonArray array, Run run) {
    BsonArray copy = new BsonArray(array);
    children.forEach(
        (name, child) -> {
          int position = Values.position(name);
          if (position < 0) {
            child.requireIgnorable(array, run);
            return;
          }
          BsonValue changed =
              child.apply(position < copy.size() ? copy.get(position) : Values.MISSING, run);
          if (position < copy.size() || !Values.isMissing(changed)) {
            Code.BAD_VALUE.unless(
                position - array.size() < PADDING_MAX,
                "the index is too far past the end of the array");
            int padding = Math.max(0, position + 1 - copy.size());
            run.context().memory().reserve((long) padding * Long.BYTES);
            copy.addAll(Collections.nCopies(padding, BsonNull.VALUE));
            copy.set(position, Values.orNull(changed));
          }
        });
    return copy;
  }
}
