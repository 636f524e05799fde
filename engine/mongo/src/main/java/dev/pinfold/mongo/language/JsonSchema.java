package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Decimals;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A compiled `$jsonSchema`: JSON Schema draft 4 with `bsonType`, and without references. It can
/// explain a violation in the format of MongoDB's `errInfo`. Comparisons ignore the collation.
final class JsonSchema {
  private static final Set<String> KEYWORDS =
      Set.of(
          ("title description type bsonType enum allOf anyOf oneOf not pattern minLength maxLength multipleOf minimum maximum exclusiveMinimum exclusiveMaximum "
                  + "items additionalItems minItems maxItems uniqueItems properties patternProperties additionalProperties required minProperties maxProperties dependencies")
              .split(" ", -1));
  private static final Set<String> JSON_TYPES =
      Set.of("object", "array", "number", "boolean", "string", "null");
  private static final int RULE_BYTES = 4 * MemoryBudget.FIELD_BYTES;

  /// @param explanation describes a value for which the rule does not hold
  private record Rule(
      String keyword, Predicate<BsonValue> holds, Function<BsonValue, BsonDocument> explanation) {}

  final BsonDocument given;
  final Context context;
  private final List<Rule> rules = new ArrayList<>();

  /// Compiles the rules in the order in which MongoDB reports them.
  JsonSchema(BsonValue schema, Context context) {
    Operation.progress(Operation.STEP);
    Code.TYPE_MISMATCH.unless(schema.isDocument(), "a schema in $jsonSchema must be an object");
    this.given = schema.asDocument();
    this.context = context;
    context.memory().reserve(RULE_BYTES);
    for (String keyword : given.keySet()) {
      Code.FAILED_TO_PARSE.unless(
          KEYWORDS.contains(keyword), "unknown or unsupported $jsonSchema keyword: " + keyword);
    }
    keyword("title", BsonString.class);
    keyword("description", BsonString.class);
    strings();
    numbers();
    new JsonSchemaContainers(this).compile();
    alternatives();
    types();
  }

  boolean matches(BsonValue value) {
    Operation.progress(Operation.STEP);
    for (Rule rule : rules) {
      if (!rule.holds().test(value)) {
        return false;
      }
    }
    return true;
  }

  /// Describes each rule that a value violates.
  List<BsonDocument> violations(BsonValue value) {
    List<BsonDocument> all = new ArrayList<>();
    for (Rule rule : rules) {
      Operation.progress(Operation.STEP);
      if (!rule.holds().test(value)) {
        context.memory().reserve(2L * RULE_BYTES);
        all.add(Values.document("operatorName", rule.keyword()));
        all.getLast().putAll(rule.explanation().apply(value));
      }
    }
    return all;
  }

  /// Describes a value's violations under a name, after a heading and the schema's annotations.
  BsonDocument explain(BsonDocument heading, String name, BsonValue value) {
    heading.putAll(
        Values.document(
            "title",
            given.get("title"),
            "description",
            given.get("description"),
            name,
            violations(value)));
    return heading;
  }

  /// Returns the value of a keyword, or null if the schema does not have it.
  <T extends BsonValue> @Nullable T keyword(String name, Class<T> type) {
    BsonValue value = given.get(name);
    if (value != null && !type.isInstance(value)) {
      throw Code.TYPE_MISMATCH.of(
          "the $jsonSchema keyword '"
              + name
              + "' cannot be of type "
              + Values.typeName(value.getBsonType()));
    }
    return type.cast(value);
  }

  static void require(boolean holds, String keyword, String requirement) {
    Code.FAILED_TO_PARSE.unless(holds, "the $jsonSchema keyword '" + keyword + "' " + requirement);
  }

  /// Adds a rule that applies only to the values of one type.
  <T extends BsonValue> void add(
      String keyword, Class<T> type, Predicate<T> holds, Function<T, BsonDocument> explanation) {
    context.memory().reserve(RULE_BYTES);
    rules.add(
        new Rule(
            keyword,
            value -> !type.isInstance(value) || holds.test(type.cast(value)),
            value -> explanation.apply(type.cast(value))));
  }

  /// Starts an explanation that quotes a keyword.
  BsonDocument quote(String keyword, @Nullable String reason, @Nullable BsonValue considered) {
    return Values.document(
        "specifiedAs", Values.document(keyword, given.get(keyword)),
        "reason", reason,
        "consideredValue", considered);
  }

  /// Adds a rule for a keyword that begins with `min` or `max`, if the schema has it.
  <T extends BsonValue> void size(
      String keyword, Class<T> type, ToIntFunction<T> size, Function<T, BsonDocument> explanation) {
    BsonValue bound = given.get(keyword);
    if (bound != null) {
      require(
          bound instanceof BsonNumber && Numbers.real(bound) >= 0 && Numbers.real(bound) % 1 == 0,
          keyword,
          "must be a non-negative integer");
      long limit = Numbers.count(bound);
      add(
          keyword,
          type,
          keyword.startsWith("min")
              ? value -> size.applyAsInt(value) >= limit
              : value -> size.applyAsInt(value) <= limit,
          explanation);
    }
  }

  private void strings() {
    BsonString pattern = keyword("pattern", BsonString.class);
    if (pattern != null) {
      add(
          "pattern",
          BsonString.class,
          new Filters(context).regex(pattern, Values.MISSING)::test,
          text -> quote("pattern", "regular expression did not match", text));
    }
    for (String keyword : List.of("maxLength", "minLength")) {
      size(
          keyword,
          BsonString.class,
          text -> {
            Operation.progress(Values.length(text));
            return text.getValue().codePointCount(0, Values.length(text));
          },
          text -> quote(keyword, "specified string length was not satisfied", text));
    }
  }

  private void numbers() {
    BsonNumber divisor = keyword("multipleOf", BsonNumber.class);
    if (divisor != null) {
      require(
          Numbers.isFinite(divisor) && divisor.doubleValue() > 0, "multipleOf", "must be positive");
      add(
          "multipleOf",
          BsonNumber.class,
          number -> {
            // Decimals with distant exponents are expanded to thousands of digits.
            Operation.check();
            return Numbers.isFinite(number)
                && Decimals.operand(number).remainder(Decimals.operand(divisor)).signum() == 0;
          },
          number ->
              quote(
                  "multipleOf",
                  "considered value is not a multiple of the specified value",
                  number));
    }
    bound("maximum", "exclusiveMaximum", -1);
    bound("minimum", "exclusiveMinimum", 1);
  }

  /// @param side the sign of the comparison of a valid number with the bound
  private void bound(String keyword, String exclusiveKeyword, int side) {
    BsonNumber bound = keyword(keyword, BsonNumber.class);
    BsonBoolean exclusive = keyword(exclusiveKeyword, BsonBoolean.class);
    require(bound != null || exclusive == null, exclusiveKeyword, "requires " + keyword);
    if (bound != null) {
      int least = BsonBoolean.TRUE.equals(exclusive) ? 1 : 0;
      add(
          keyword,
          BsonNumber.class,
          number ->
              Numbers.isNaN(number) == Numbers.isNaN(bound)
                  && side * Integer.signum(Collation.SIMPLE.compare(number, bound)) >= least,
          number ->
              quote(keyword, "comparison failed", number)
                  .append(
                      "specifiedAs", Values.document(keyword, bound, exclusiveKeyword, exclusive)));
    }
  }

  private void alternatives() {
    combine("allOf", (schemas, value) -> schemas.stream().allMatch(each -> each.matches(value)));
    combine("anyOf", (schemas, value) -> schemas.stream().anyMatch(each -> each.matches(value)));
    combine("oneOf", (schemas, value) -> matching(schemas, value).size() == 1);
    if (given.containsKey("not")) {
      JsonSchema excluded = new JsonSchema(given.get("not", Values.MISSING), context);
      add(
          "not",
          BsonValue.class,
          value -> !excluded.matches(value),
          _ -> Values.document("reason", "child expression matched"));
    }
    BsonArray listed = keyword("enum", BsonArray.class);
    if (listed != null) {
      Set<BsonValue> values =
          Collation.SIMPLE.set(
              listed.stream().map(each -> context.memory().hold(withSortedFields(each))).toList());
      require(
          !listed.isEmpty() && values.size() == listed.size(),
          "enum",
          "must have at least one value, and no duplicates");
      add(
          "enum",
          BsonValue.class,
          value -> values.contains(withSortedFields(value)),
          value -> quote("enum", "value was not found in enum", value));
    }
  }

  private void combine(String keyword, BiPredicate<List<JsonSchema>, BsonValue> holds) {
    BsonArray listed = keyword(keyword, BsonArray.class);
    if (listed == null) {
      return;
    }
    Code.BAD_VALUE.unless(
        !listed.isEmpty(), "the $jsonSchema keyword '" + keyword + "' must not be empty");
    List<JsonSchema> schemas = listed.stream().map(each -> new JsonSchema(each, context)).toList();
    add(
        keyword,
        BsonValue.class,
        value -> holds.test(schemas, value),
        value ->
            keyword.equals("oneOf") && !matching(schemas, value).isEmpty()
                ? Values.document(
                    "reason",
                    "more than one subschema matched",
                    "matchingSchemaIndexes",
                    matching(schemas, value))
                : Values.document(
                    "schemasNotSatisfied",
                    IntStream.range(0, schemas.size())
                        .filter(at -> !schemas.get(at).matches(value))
                        .mapToObj(
                            at ->
                                Values.document(
                                    "index", at, "details", schemas.get(at).violations(value)))
                        .toList()));
  }

  private static List<Integer> matching(List<JsonSchema> schemas, BsonValue value) {
    return IntStream.range(0, schemas.size())
        .filter(at -> schemas.get(at).matches(value))
        .boxed()
        .toList();
  }

  /// Returns a form of a value for comparisons that ignore the order of fields.
  static BsonValue withSortedFields(BsonValue value) {
    Operation.progress(Operation.STEP);
    if (value instanceof BsonDocument document) {
      BsonDocument sorted = new BsonDocument();
      new TreeMap<>(document).forEach((name, field) -> sorted.put(name, withSortedFields(field)));
      return sorted;
    }
    return value instanceof BsonArray array
        ? new BsonArray(array.stream().map(JsonSchema::withSortedFields).toList())
        : value;
  }

  private void types() {
    boolean isJson = given.containsKey("type");
    require(!isJson || !given.containsKey("bsonType"), "type", "cannot be used with bsonType");
    String keyword = isJson ? "type" : "bsonType";
    BsonValue listed = given.get(keyword);
    if (listed == null) {
      return;
    }
    List<BsonValue> names = listed.isArray() ? listed.asArray() : List.of(listed);
    require(
        !names.isEmpty() && Collation.SIMPLE.set(names).size() == names.size(),
        keyword,
        "must name at least one type, and none twice");
    Predicate<BsonValue> hasType =
        Filters.ofTypes(names.stream().map(name -> bsonType(Values.text(name), isJson)).toList());
    add(
        keyword,
        BsonValue.class,
        hasType,
        value ->
            quote(keyword, "type did not match", value)
                .append("consideredType", Values.of(Values.typeName(value.getBsonType()))));
  }

  private static BsonValue bsonType(String name, boolean isJson) {
    require(
        !name.equals("integer"), "type", "does not support integer: use bsonType with int or long");
    Code.BAD_VALUE.unless(!isJson || JSON_TYPES.contains(name), "unknown JSON type: " + name);
    return Values.of(isJson && name.equals("boolean") ? "bool" : name);
  }
}
