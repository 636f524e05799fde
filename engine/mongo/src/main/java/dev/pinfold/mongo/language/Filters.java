package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.query.TextPattern;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonMaxKey;
import org.bson.BsonMinKey;
import org.bson.BsonNumber;
import org.bson.BsonRegularExpression;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Compiles query documents.
public record Filters(Context context) {
  private static final Set<String> OF_DOCUMENTS =
      Set.of("$and", "$or", "$nor", "$expr", "$jsonSchema");

  /// The fields of a DBRef, which are not operators.
  public static final Set<String> OF_REFERENCES = Set.of("$ref", "$id", "$db");

  private static final Pattern REPETITION = Pattern.compile("[{,](\\d{1,5}),?}");
  private static final Pattern UNICODE_CLASS = Pattern.compile("\\\\[pP]");
  private static final int INSTRUCTIONS_MAX = 10_000;
  private static final int INSTRUCTION_BYTES = 192;
  private static final int UNICODE_CLASS_BYTES = 8 << 10;

  /// A condition on the values at a path.
  private interface Condition {
    /// @param opens whether the elements of an array are tested as well as the array itself
    boolean holds(List<BsonValue> ends, boolean opens);

    default Condition negated() {
      return (ends, opens) -> !holds(ends, opens);
    }
  }

  public Predicate<BsonDocument> compile(BsonValue filter) {
    return compile(filter, false);
  }

  /// @param inElement whether the filter tests an array element, which may be a DBRef
  private Predicate<BsonDocument> compile(BsonValue filter, boolean inElement) {
    List<Predicate<BsonDocument>> all =
        filter.asDocument().entrySet().stream()
            .map(member -> member(member.getKey(), member.getValue(), inElement))
            .toList();
    return all.size() == 1
        ? all.getFirst()
        : document -> {
          Operation.progress(Operation.STEP);
          return all.stream().allMatch(part -> part.test(document));
        };
  }

  /// Returns the conditions of a filter that must all be true, flattening `$and`.
  public static Stream<Map.Entry<String, BsonValue>> conjuncts(BsonValue filter) {
    return filter.asDocument().entrySet().stream()
        .flatMap(
            member ->
                member.getKey().equals("$and")
                    ? member.getValue().asArray().stream().flatMap(Filters::conjuncts)
                    : Stream.of(member));
  }

  /// Returns the values that an equality or `$in` condition accepts, or null for any other
  /// condition.
  public static @Nullable List<BsonValue> wanted(BsonValue condition) {
    if (!Values.isOperator(condition)) {
      return condition.isRegularExpression() ? null : List.of(condition);
    }
    BsonDocument operators = condition.asDocument();
    if (operators.containsKey("$eq")) {
      return List.of(operators.get("$eq", Values.MISSING));
    }
    return operators.get("$in") instanceof BsonArray some
            && some.stream().noneMatch(BsonValue::isRegularExpression)
        ? some
        : null;
  }

  private Predicate<BsonDocument> member(String name, BsonValue given, boolean inElement) {
    if (!name.startsWith("$") || (inElement && OF_REFERENCES.contains(name))) {
      List<String> path = Values.path(name);
      Condition condition = condition(given);
      return document -> condition.holds(PathResolver.ends(document, path), true);
    }
    return switch (name) {
      case "$comment" -> _ -> true;
      case "$jsonSchema" -> new JsonSchema(given, context)::matches;
      case "$text" -> TextQuery.required(given)::matches;
      case "$expr" -> Expressions.compile(given, context)::holds;
      case "$and", "$or", "$nor" -> {
        Code.BAD_VALUE.unless(
            given.isArray() && !given.asArray().isEmpty(), name + " requires a non-empty array");
        List<Predicate<BsonDocument>> parts =
            given.asArray().stream().map(part -> compile(part, inElement)).toList();
        yield name.equals("$and")
            ? document -> parts.stream().allMatch(part -> part.test(document))
            : document ->
                parts.stream().anyMatch(part -> part.test(document)) == name.equals("$or");
      }
      default -> throw unknown(name);
    };
  }

  private static CommandException unknown(String operator) {
    return Code.BAD_VALUE.of("unsupported query operator: " + operator);
  }

  /// Returns whether a condition on an array element tests the element itself, not its fields.
  public static boolean isOnValue(BsonValue given) {
    return !given.isDocument()
        || (Values.isOperator(given)
            && !OF_DOCUMENTS.contains(given.asDocument().getFirstKey())
            && !OF_REFERENCES.contains(given.asDocument().getFirstKey()));
  }

  /// Compiles a test of one array element, as `$elemMatch` and `$pull` use it.
  Predicate<BsonValue> element(BsonValue given, boolean opens) {
    if (!isOnValue(given)) {
      Predicate<BsonDocument> filter = compile(given, true);
      return value -> {
        Operation.progress(Operation.STEP);
        return value instanceof BsonArray array
            ? !opens && filter.test(byPosition(array))
            : value.isDocument() && filter.test(value.asDocument());
      };
    }
    Condition condition = condition(given);
    return value -> {
      Operation.progress(Operation.STEP);
      return condition.holds(List.of(value), opens);
    };
  }

  /// Returns an array as the document that `$elemMatch` sees in it.
  private static BsonDocument byPosition(BsonArray array) {
    Operation.progress((long) Operation.STEP * array.size());
    BsonDocument document = new BsonDocument();
    array.forEach(element -> document.put(String.valueOf(document.size()), element));
    return document;
  }

  private Condition condition(BsonValue given) {
    if (!Values.isOperator(given)) {
      return any(
          given.isRegularExpression()
              ? regex(given, Values.MISSING)
              : compared(given, order -> order == 0));
    }
    BsonDocument operators = given.asDocument();
    return all(
        operators.entrySet().stream()
            .map(each -> operator(each.getKey(), each.getValue(), operators))
            .toList());
  }

  private static Condition all(List<Condition> conditions) {
    return (ends, opens) ->
        conditions.stream()
            .allMatch(
                each -> {
                  Operation.progress((1L + ends.size()) * Operation.STEP);
                  return each.holds(ends, opens);
                });
  }

  private static Condition any(Predicate<BsonValue> test) {
    return (ends, opens) -> {
      for (BsonValue end : ends) {
        Operation.progress((1L + (end.isArray() ? end.asArray().size() : 0)) * Operation.STEP);
        if (test.test(end)
            || (opens
                && end.isArray()
                && !(end instanceof PathResolver.Selected)
                && end.asArray().stream().anyMatch(test))) {
          return true;
        }
      }
      return false;
    };
  }

  private static Condition anyArray(Predicate<BsonArray> test) {
    return (ends, _) -> ends.stream().anyMatch(end -> end.isArray() && test.test(end.asArray()));
  }

  private Condition operator(String name, BsonValue given, BsonDocument beside) {
    Operation.progress(Operation.STEP);
    return switch (name) {
      case "$eq", "$gt", "$gte", "$lt", "$lte" ->
          any(compared(given, Objects.requireNonNull(Expressions.COMPARISONS.get(name))));
      case "$ne" -> operator("$eq", given, beside).negated();
      case "$in" -> any(among(array(name, given)));
      case "$nin" -> any(among(array(name, given))).negated();
      case "$exists" ->
          (ends, _) -> ends.stream().allMatch(Values::isMissing) != Values.isTrue(given);
      case "$type" -> any(ofTypes(given.isArray() ? given.asArray() : List.of(given)));
      case "$regex" -> any(regex(given, beside.get("$options", Values.MISSING)));
      case "$mod" -> any(remainder(array(name, given)));
      case "$all" ->
          array(name, given).isEmpty()
              ? (_, _) -> false
              : all(given.asArray().stream().map(this::condition).toList());
      case "$options" -> {
        Code.BAD_VALUE.unless(beside.containsKey("$regex"), "$options requires $regex");
        yield all(List.of());
      }
      case "$not" -> {
        Code.BAD_VALUE.unless(
            Values.isOperator(given) || given.isRegularExpression(),
            "$not requires operators or a regular expression");
        yield condition(given).negated();
      }
      case "$size" -> {
        long size = Numbers.count(given);
        yield anyArray(array -> array.size() == size);
      }
      case "$elemMatch" -> {
        Predicate<BsonValue> element = element(given.asDocument(), false);
        yield anyArray(array -> array.stream().anyMatch(element));
      }
      default -> throw unknown(name);
    };
  }

  private static BsonArray array(String operator, BsonValue given) {
    Code.BAD_VALUE.unless(given.isArray(), operator + " requires an array");
    return given.asArray();
  }

  private Predicate<BsonValue> compared(BsonValue given, IntPredicate order) {
    boolean overTypes = given instanceof BsonMinKey || given instanceof BsonMaxKey;
    return found -> {
      BsonValue value = Values.orNull(found);
      return (overTypes
              || (Collation.rank(value) == Collation.rank(given)
                  && Numbers.isNaN(value) == Numbers.isNaN(given)))
          && order.test(context.collation().compare(value, given));
    };
  }

  private Predicate<BsonValue> among(BsonArray given) {
    Code.BAD_VALUE.unless(
        given.stream().noneMatch(Values::isOperator), "$in must contain values, not operators");
    Set<BsonValue> values = context.collation().set(given);
    List<Predicate<BsonValue>> patterns =
        given.stream()
            .filter(BsonValue::isRegularExpression)
            .map(each -> regex(each, Values.MISSING))
            .toList();
    return value ->
        values.contains(Values.orNull(value))
            || patterns.stream()
                .anyMatch(
                    pattern -> {
                      Operation.progress(Operation.STEP);
                      return pattern.test(value);
                    });
  }

  static BsonRegularExpression withOptions(BsonValue given, BsonValue options) {
    BsonRegularExpression regex =
        given.isString()
            ? new BsonRegularExpression(Values.text(given))
            : given.asRegularExpression();
    return new BsonRegularExpression(
        regex.getPattern(),
        regex.getOptions() + (Values.isNothing(options) ? "" : Values.text(options)));
  }

  /// Returns an upper estimate of the heap size of a compiled pattern, in which repetitions are
  /// expanded.
  private static long compiledBytes(String pattern) {
    long instructions = pattern.length();
    for (Matcher count = REPETITION.matcher(pattern);
        instructions < INSTRUCTIONS_MAX && count.find(); ) {
      instructions *= Math.max(1, Integer.parseInt(count.group(1)));
    }
    return (Math.min(instructions, INSTRUCTIONS_MAX) + 8) * INSTRUCTION_BYTES
        + UNICODE_CLASS.matcher(pattern).results().count() * UNICODE_CLASS_BYTES;
  }

  Predicate<BsonValue> regex(BsonValue given, BsonValue options) {
    BsonRegularExpression regex = withOptions(given, options);
    Operation.check();
    context.memory().reserve(compiledBytes(regex.getPattern()));
    TextPattern pattern = TextPattern.parse(regex.getPattern(), regex.getOptions());
    return value -> value.isString() ? pattern.isIn(Values.text(value)) : value.equals(regex);
  }

  private static Predicate<BsonValue> remainder(BsonArray given) {
    Code.BAD_VALUE.unless(
        given.size() == 2 && (long) Numbers.real(given.getFirst()) != 0,
        "$mod requires a non-zero divisor and a remainder");
    long divisor = (long) Numbers.real(given.getFirst());
    long remainder = (long) Numbers.real(given.getLast());
    return value ->
        value instanceof BsonNumber number
            && (number.isInt64()
                || (number.doubleValue() >= Long.MIN_VALUE
                    && number.doubleValue() < Long.MAX_VALUE))
            && number.longValue() % divisor == remainder;
  }

  static Predicate<BsonValue> ofTypes(List<BsonValue> names) {
    Set<BsonType> types = EnumSet.noneOf(BsonType.class);
    for (BsonValue name : names) {
      types.addAll(
          name.equals(Values.of("number"))
              ? List.of(BsonType.INT32, BsonType.INT64, BsonType.DOUBLE, BsonType.DECIMAL128)
              : List.of(Conversions.type(name)));
    }
    return value -> !Values.isMissing(value) && types.contains(value.getBsonType());
  }
}
