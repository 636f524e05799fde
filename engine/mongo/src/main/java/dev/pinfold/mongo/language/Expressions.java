package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/// Compiles aggregation expressions: paths, variables, and the operators that evaluate their
/// arguments lazily. All other operators are in [Functions].
final class Expressions {
  static final Map<String, IntPredicate> COMPARISONS =
      Map.of(
          "$eq",
          order -> order == 0,
          "$ne",
          order -> order != 0,
          "$gt",
          order -> order > 0,
          "$gte",
          order -> order >= 0,
          "$lt",
          order -> order < 0,
          "$lte",
          order -> order <= 0);

  private Expressions() {}

  /// Compiles an expression that releases the memory of its intermediate results when it returns.
  static Expression compile(BsonValue given, Context context) {
    Expression expression = nested(given, context);
    return document -> {
      Operation.progress(Operation.STEP);
      return context.memory().scoped(() -> expression.of(document));
    };
  }

  /// Compiles an operand. What it builds stays charged to the memory budget until the caller
  /// releases it.
  static Expression nested(BsonValue given, Context context) {
    Operation.progress(Operation.STEP);
    if (Values.isOperator(given)) {
      String name = Values.onlyName(given);
      return operator(name, given.asDocument().get(name, Values.MISSING), context);
    }
    return switch (given) {
      case BsonString text when text.getValue().startsWith("$") ->
          path(Values.path(text.getValue().substring(1)), context);
      case BsonArray array -> {
        List<Expression> elements = array.stream().map(each -> compile(each, context)).toList();
        yield document -> array(elements.stream().map(each -> each.of(document)), context);
      }
      case BsonDocument members -> object(members, context);
      default -> _ -> given;
    };
  }

  /// Collects values into an array, charging each to the memory budget, and fails as soon as it is
  /// too large.
  static BsonArray array(Stream<? extends BsonValue> values, Context context) {
    BsonArray array = new BsonArray();
    AtomicLong size = new AtomicLong();
    values.forEachOrdered(
        value -> {
          Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
              size.addAndGet(Values.size(value)) <= Values.DOCUMENT_BYTES_MAX,
              "an array exceeds the maximum document size");
          Operation.progress(Operation.STEP);
          array.add(Values.orNull(context.memory().hold(value)));
        });
    return array;
  }

  static Expression object(BsonDocument given, Context context) {
    Map<String, Expression> members = new LinkedHashMap<>();
    given.forEach((name, value) -> members.put(name, nested(value, context)));
    return document -> {
      BsonDocument made = new BsonDocument();
      members.forEach((name, value) -> Values.put(made, name, value.of(document)));
      Values.size(made);
      context.memory().reserve((1L + made.size()) * MemoryBudget.FIELD_BYTES);
      return made;
    };
  }

  static List<Expression> list(BsonValue given, Context context) {
    return (given.isArray() ? given.asArray().stream() : Stream.of(given))
        .map(each -> nested(each, context))
        .toList();
  }

  private static Expression path(List<String> path, Context context) {
    String first = path.getFirst();
    Code.FAILED_TO_PARSE.unless(
        !path.contains(""), "a field path must not contain an empty field name");
    if (!first.startsWith("$")) {
      return document -> follow(document, path, 0, context);
    }
    if (first.equals("$ROOT") || first.equals("$CURRENT")) {
      return document -> follow(document, path, 1, context);
    }
    Context.Variable variable = context.variable(first.substring(1));
    return _ -> follow(variable.value, path, 1, context);
  }

  private static BsonValue follow(BsonValue value, List<String> path, int depth, Context context) {
    Operation.progress(Operation.STEP);
    if (depth == path.size()) {
      return value;
    }
    return switch (value) {
      case BsonDocument document ->
          follow(document.get(path.get(depth), Values.MISSING), path, depth + 1, context);
      case BsonArray array -> {
        context.memory().reserve((long) array.size() * Long.BYTES);
        yield new BsonArray(
            array.stream()
                .filter(BsonValue::isDocument)
                .map(each -> follow(each, path, depth, context))
                .filter(each -> !Values.isMissing(each))
                .toList());
      }
      default -> Values.MISSING;
    };
  }

  private static Expression operator(String name, BsonValue given, Context context) {
    return switch (name) {
      case "$literal" -> _ -> given;
      case "$meta" -> {
        boolean _ = Scored.isRequestedBy(Values.document(name, given));
        yield Scored::scoreOf;
      }
      case "$and", "$or" -> {
        List<Expression> parts = list(given, context);
        boolean decides = name.equals("$or");
        yield document ->
            Values.of(parts.stream().anyMatch(part -> part.holds(document) == decides) == decides);
      }
      case "$ifNull" -> {
        List<Expression> parts = list(given, context);
        Code.FAILED_TO_PARSE.unless(parts.size() > 1, "$ifNull requires at least two arguments");
        List<Expression> optional = parts.subList(0, parts.size() - 1);
        yield document ->
            optional.stream()
                .map(part -> part.of(document))
                .filter(value -> !Values.isNothing(value))
                .findFirst()
                .orElseGet(() -> parts.getLast().of(document));
      }
      case "$cond" ->
          condition(
              given.isArray()
                  ? given
                  : new BsonArray(
                      Stream.of("if", "then", "else")
                          .map(Fields.of(name, given, "if then else")::value)
                          .toList()),
              context);
      case "$getField" -> Functions.ALL.compile(name, withInput(given), context);
      case "$switch" -> choice(Fields.of(name, given, "branches default"), context);
      case "$let" -> let(Fields.of(name, given, "vars in"), context);
      case "$map" -> loop(Fields.of(name, given, "input as in"), "in", context);
      case "$filter" -> loop(Fields.of(name, given, "input as cond limit"), "cond", context);
      case "$reduce" -> reduce(Fields.of(name, given, "input initialValue in"), context);
      default -> Functions.ALL.compile(name, given, context);
    };
  }

  /// Expands the short form of `$getField`, which names a field of the current document.
  private static BsonValue withInput(BsonValue given) {
    return given.isDocument() && !Values.isOperator(given)
        ? given
        : Values.document("field", given, "input", "$$CURRENT");
  }

  private static Expression condition(BsonValue given, Context context) {
    List<Expression> parts = list(given, context);
    Code.FAILED_TO_PARSE.unless(parts.size() == 3, "$cond requires three arguments");
    return document -> parts.get(parts.getFirst().holds(document) ? 1 : 2).of(document);
  }

  private static Expression choice(Fields given, Context context) {
    List<List<Expression>> branches = new ArrayList<>();
    for (BsonValue branch : given.array("branches")) {
      branches.add(
          Stream.of("case", "then")
              .map(Fields.of("$switch", branch, "case then")::value)
              .map(part -> nested(part, context))
              .toList());
    }
    if (given.all().containsKey("default")) {
      branches.add(List.of(_ -> BsonBoolean.TRUE, nested(given.value("default"), context)));
    }
    return document ->
        branches.stream()
            .filter(branch -> branch.getFirst().holds(document))
            .findFirst()
            .orElseThrow(() -> Code.BAD_VALUE.of("$switch has no matching branch and no default"))
            .getLast()
            .of(document);
  }

  private static Expression let(Fields given, Context context) {
    Set<String> names = given.document("vars").keySet();
    Context inner = context.with(names);
    Expression values = object(given.document("vars"), context);
    Expression body = nested(given.value("in"), inner);
    return document -> {
      BsonDocument bound = values.of(document).asDocument();
      names.forEach(name -> inner.set(name, bound.get(name, Values.MISSING)));
      return body.of(document);
    };
  }

  private static Expression overInput(
      Fields given, Context context, BiFunction<BsonArray, BsonDocument, BsonValue> work) {
    Expression input = nested(given.value("input"), context);
    return document -> {
      BsonValue array = input.of(document);
      return Values.isNothing(array) ? BsonNull.VALUE : work.apply(array.asArray(), document);
    };
  }

  private static Expression loop(Fields given, String part, Context context) {
    String name = given.has("as") ? given.text("as") : "this";
    Context inner = context.with(List.of(name));
    Expression body = compile(given.value(part), inner);
    Expression limit = nested(given.all().get("limit", Values.MISSING), context);
    return overInput(
        given,
        context,
        (array, document) -> {
          UnaryOperator<BsonValue> each =
              element -> {
                inner.set(name, element);
                return body.of(document);
              };
          return array(
              part.equals("in")
                  ? array.stream().map(each)
                  : array.stream()
                      .filter(element -> Values.isTrue(each.apply(element)))
                      .limit(array.isEmpty() ? 0 : limit(limit.of(document))),
              context);
        });
  }

  private static int limit(BsonValue given) {
    int limit = Values.isNothing(given) ? Integer.MAX_VALUE : Numbers.small(given);
    Code.BAD_VALUE.unless(limit > 0, "the limit of $filter must be positive");
    return limit;
  }

  private static Expression reduce(Fields given, Context context) {
    Context inner = context.with(List.of("this", "value"));
    Expression first = nested(given.value("initialValue"), context);
    Expression body = nested(given.value("in"), inner);
    return overInput(
        given,
        context,
        (array, document) -> {
          MemoryBudget memory = context.memory();
          long before = memory.held();
          BsonValue value = first.of(document);
          for (BsonValue element : array) {
            inner.set("value", value);
            inner.set("this", element);
            long held = memory.held();
            value = body.of(document);
            if (memory.held() != held) {
              // Only the latest value is retained.
              memory.releaseTo(before);
              memory.hold(value);
            }
          }
          return value;
        });
  }
}
