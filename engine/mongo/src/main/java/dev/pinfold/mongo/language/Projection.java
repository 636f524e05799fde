package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Includes, excludes and computes fields, for the projection of `find` and for `$project`, `$set`
/// and `$unset`.
public final class Projection implements UnaryOperator<BsonDocument> {
  private sealed interface Rule {}

  private static final class Below implements Rule {
    private final Map<String, Rule> rules = new LinkedHashMap<>();

    /// Whether a rule at any depth computes a field.
    private boolean computes;
  }

  /// Computes the retained part of a field from its value.
  private record Kept(UnaryOperator<BsonValue> part) implements Rule {}

  /// The `$slice` of a `find`.
  private record Sliced(List<BsonValue> bounds) implements Rule {}

  private record Computed(Expression value) implements Rule {}

  private static final Rule KEEP = new Kept(value -> value);
  private static final Rule DROP = new Kept(_ -> Values.MISSING);

  private final Below top = new Below();
  private final Context context;
  private final @Nullable BsonDocument filter;
  private @Nullable UnaryOperator<BsonDocument> narrowing;
  private boolean includes;
  private boolean excludes;

  /// Whether a field is the text score, which implies an inclusion only in a pipeline.
  private boolean scores;

  private Projection(Context context, @Nullable BsonDocument filter) {
    this.context = context;
    this.filter = filter;
  }

  /// Compiles an inclusion or exclusion projection.
  ///
  /// @param filter the filter of a `find`, or null in a pipeline
  public static UnaryOperator<BsonDocument> of(
      BsonDocument given, @Nullable BsonDocument filter, Context context) {
    if (given.isEmpty()) {
      Code.BAD_VALUE.unless(filter != null, "$project and $unset require at least one field");
      return UnaryOperator.identity();
    }
    Projection projection = new Projection(context, filter);
    leaves("", given, projection::choose);
    Code.BAD_VALUE.unless(
        !projection.includes || !projection.excludes,
        "a projection cannot mix inclusion and exclusion, except for _id");
    projection.includes |= !projection.excludes && KEEP.equals(projection.top.rules.get("_id"));
    projection.includes |= !projection.excludes && projection.scores && filter == null;
    projection.top.rules.putIfAbsent("_id", KEEP);
    return projection;
  }

  static Projection adding(BsonDocument given, Context context) {
    Projection projection = new Projection(context, null);
    leaves(
        "",
        given,
        (path, value) -> projection.add(path, new Computed(Expressions.nested(value, context))));
    return projection;
  }

  private static void leaves(
      String prefix, BsonDocument given, BiConsumer<String, BsonValue> each) {
    given.forEach(
        (name, value) -> {
          if (value.isDocument() && !value.asDocument().isEmpty() && !Values.isOperator(value)) {
            List<String> _ = Values.path(prefix + name);
            leaves(prefix + name + ".", value.asDocument(), each);
          } else {
            each.accept(prefix + name, value);
          }
        });
  }

  private void choose(String path, BsonValue given) {
    BsonValue slice = Values.at(given, List.of("$slice"));
    List<BsonValue> bounds = slice.isArray() ? slice.asArray() : List.of(slice);
    if (filter != null && !bounds.isEmpty() && bounds.stream().allMatch(BsonValue::isNumber)) {
      add(path, new Sliced(bounds));
    } else if (filter != null && path.endsWith(".$")) {
      includes = true;
      addMatched(path.substring(0, path.length() - 2), new Positional(filter, context));
    } else if (Scored.isRequestedBy(given)) {
      scores = true;
      add(path, new Computed(Scored::scoreOf));
    } else if (given.isBoolean() || given instanceof BsonNumber) {
      boolean keeps = Values.isTrue(given);
      includes |= keeps && !path.equals("_id");
      excludes |= !keeps && !path.equals("_id");
      add(path, keeps ? KEEP : DROP);
    } else {
      includes = true;
      add(path, new Computed(computed(path, given)));
    }
  }

  /// Keeps a path, and of the first array on it only the element that the filter matched.
  private void addMatched(String path, Positional positional) {
    Code.BAD_VALUE.unless(
        narrowing == null, "a projection can contain at most one positional operator $");
    narrowing = document -> narrowed(document, Values.path(path), positional);
    add(path, KEEP);
  }

  private static BsonDocument narrowed(
      BsonDocument document, List<String> path, Positional positional) {
    for (int length = 1; length <= path.size(); length++) {
      if (Values.at(document, path.subList(0, length)) instanceof BsonArray array) {
        int position = positional.in(document);
        Code.BAD_VALUE.unless(
            position < array.size(),
            "the projected array has no element at the position that the filter matched");
        return Values.with(
            document, path.subList(0, length), Values.of(List.of(array.get(position))));
      }
    }
    return document;
  }

  private Expression computed(String path, BsonValue given) {
    BsonValue condition = Values.at(given, List.of("$elemMatch"));
    if (filter == null || Values.isMissing(condition)) {
      return Expressions.nested(given, context);
    }
    Predicate<BsonValue> matches = new Filters(context).element(condition.asDocument(), false);
    return document ->
        document.get(path) instanceof BsonArray array
            ? array.stream()
                .filter(matches)
                .findFirst()
                .map(first -> Values.of(List.of(first)))
                .orElse(Values.MISSING)
            : Values.MISSING;
  }

  private void add(String dotted, Rule rule) {
    List<String> path = Values.path(dotted);
    context.memory().reserve(2L * path.size() * MemoryBudget.FIELD_BYTES + 2L * dotted.length());
    Code.BAD_VALUE.unless(
        path.stream()
            .noneMatch(
                name ->
                    name.isEmpty()
                        || (name.startsWith("$")
                            && (name.equals(path.getFirst())
                                || !Filters.OF_REFERENCES.contains(name)))),
        "invalid field path: " + dotted);
    Below at = top;
    for (int depth = 0; depth < path.size(); depth++) {
      at.computes |= rule instanceof Computed;
      if (depth < path.size() - 1
          && at.rules.computeIfAbsent(path.get(depth), _ -> new Below()) instanceof Below below) {
        at = below;
      } else if (at.rules.putIfAbsent(path.get(depth), rule) != null) {
        throw Code.BAD_VALUE.of("paths collide at " + dotted);
      }
    }
  }

  @Override
  public BsonDocument apply(BsonDocument document) {
    BsonValue kept = keep(top, narrowing == null ? document : narrowing.apply(document), true);
    if (top.computes) {
      BsonValue computed = context.memory().scoped(() -> compute(top, kept, document));
      Values.size(computed);
      return computed.asDocument();
    }
    return kept.asDocument();
  }

  /// @param slices false inside an array that is an element of an array, where `$slice` keeps all
  private BsonValue keep(@Nullable Rule rule, BsonValue value, boolean slices) {
    Operation.progress(Operation.STEP);
    if (rule instanceof Sliced sliced) {
      return slices && value.isArray()
          ? ArrayFunctions.slice(value.asArray(), sliced.bounds())
          : value;
    }
    if (rule instanceof Kept kept) {
      return kept.part().apply(value);
    }
    if (rule instanceof Below below && value instanceof BsonDocument document) {
      BsonDocument left = new BsonDocument();
      document.forEach(
          (name, member) -> Values.put(left, name, keep(below.rules.get(name), member, slices)));
      return left;
    }
    if (rule instanceof Below && value instanceof BsonArray array) {
      return new BsonArray(
          array.stream()
              .map(each -> keep(rule, each, slices && !each.isArray()))
              .filter(each -> !Values.isMissing(each))
              .toList());
    }
    if (rule instanceof Below below && below.computes) {
      // The computed document takes the place of this value.
      return new BsonDocument();
    }
    return includes ? Values.MISSING : value;
  }

  /// @param value a copy made by [#keep], which may be modified
  private BsonValue compute(Below rules, BsonValue value, BsonDocument whole) {
    if (value instanceof BsonArray array) {
      return Expressions.array(
          array.stream().map(each -> context.memory().scoped(() -> compute(rules, each, whole))),
          context);
    }
    BsonDocument made = value.isDocument() ? value.asDocument() : new BsonDocument();
    rules.rules.forEach(
        (name, rule) -> {
          Operation.progress(Operation.STEP);
          if (rule instanceof Computed computed) {
            Values.put(made, name, computed.value().of(whole));
          } else if (rule instanceof Below below && below.computes) {
            made.put(name, compute(below, made.get(name, Values.MISSING), whole));
          }
        });
    return made;
  }
}
