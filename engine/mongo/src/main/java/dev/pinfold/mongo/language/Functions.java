package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonUndefined;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The expression operators that evaluate all their arguments.
final class Functions {
  static final int ANY = 1_000;

  /// The named arguments that have a default.
  private static final Set<String> OPTIONS =
      Set.of(
          "timezone format chars binSize startOfWeek year month day hour minute second millisecond isoWeekYear isoWeek isoDayOfWeek"
              .split(" ", -1));

  /// The value of `onError` or `onNull` that was specified, but refers to a missing field.
  private static final BsonValue GIVEN_AS_MISSING = new BsonUndefined();

  static final Functions ALL = new Functions();

  /// The positional arguments of a call.
  record Arguments(List<BsonValue> all, Context context) {
    BsonValue get(int place) {
      return place < all.size() ? all.get(place) : Values.MISSING;
    }

    /// Returns whether an optional argument was specified, but is null or refers to a missing
    /// field.
    boolean isGivenAsNothing(int place) {
      return get(place).isNull();
    }

    /// Returns the argument `onError` or `onNull`, which may be the missing value, or null if it
    /// was omitted.
    @SuppressWarnings("ReferenceEquality") // All missing values are equal.
    @Nullable BsonValue fallback(int place) {
      return Values.isMissing(get(place)) && get(place) != GIVEN_AS_MISSING ? null : get(place);
    }

    BsonValue onNull(int place) {
      return Objects.requireNonNullElse(fallback(place), BsonNull.VALUE);
    }

    String text(int place) {
      return Values.text(get(place));
    }

    BsonArray array(int place) {
      return get(place).asArray();
    }

    /// Returns a positional argument that must be a non-negative int, or the default if it was
    /// omitted.
    int index(int place, int otherwise) {
      int index = place < all.size() ? Numbers.small(get(place)) : otherwise;
      Code.BAD_VALUE.unless(index >= 0, "an index or a length must not be negative");
      return index;
    }

    long whole(int place, long otherwise) {
      return Values.isMissing(get(place)) ? otherwise : Numbers.whole(get(place));
    }
  }

  /// An operator's implementation, which returns a Java or BSON value.
  interface Body extends Function<Arguments, Object> {}

  private final Map<String, BiFunction<BsonValue, Context, Expression>> byName = new HashMap<>();

  private Functions() {
    Expressions.COMPARISONS.forEach(
        (name, holds) ->
            total(
                name, 2, 2, a -> holds.test(a.context().collation().compare(a.get(0), a.get(1)))));
    total("$cmp", 2, 2, a -> Integer.signum(a.context().collation().compare(a.get(0), a.get(1))));
    total("$not", 1, 1, a -> !Values.isTrue(a.get(0)));
    total("$type", 1, 1, a -> Values.typeName(a.get(0).getBsonType()));
    total("$isNumber", 1, 1, a -> a.get(0) instanceof BsonNumber);
    total("$rand", 0, 1, _ -> ThreadLocalRandom.current().nextDouble());
    NumberFunctions.define(this);
    StringFunctions.define(this);
    ArrayFunctions.define(this);
    DateFunctions.define(this);
    Conversions.define(this);
  }

  Set<String> names() {
    return byName.keySet();
  }

  Expression compile(String name, BsonValue given, Context context) {
    BiFunction<BsonValue, Context, Expression> compiler = byName.get(name);
    if (compiler == null) {
      throw Code.INVALID_PIPELINE_OPERATOR.of("unsupported expression operator: " + name);
    }
    return compiler.apply(given, context);
  }

  /// Defines an operator that also receives null and missing arguments.
  void total(String name, int least, int most, Body body) {
    byName.put(
        name,
        (given, context) -> {
          List<Expression> arguments = Expressions.list(given, context);
          Code.FAILED_TO_PARSE.unless(
              arguments.size() >= least && arguments.size() <= most,
              name + " requires " + least + " to " + most + " arguments");
          return call(arguments, context, body);
        });
  }

  /// Defines an operator that returns null if any argument is null or missing.
  void strict(String name, int least, int most, Body body) {
    total(
        name,
        least,
        most,
        a -> a.all().stream().anyMatch(Values::isNothing) ? BsonNull.VALUE : body.apply(a));
  }

  /// Defines an operator on any number of arguments, which are checked in order. It returns null
  /// at the first one that is null or missing.
  void inOrder(String name, Predicate<BsonValue> accepts, Body body) {
    total(
        name,
        0,
        ANY,
        a -> {
          for (BsonValue value : a.all()) {
            if (Values.isNothing(value)) {
              return BsonNull.VALUE;
            }
            if (!accepts.test(value)) {
              throw Code.TYPE_MISMATCH.of(
                  name
                      + " does not accept a value of type "
                      + Values.typeName(value.getBsonType()));
            }
          }
          return body.apply(a);
        });
  }

  /// Defines an operator with named arguments. The first may also be given without its name.
  void named(String name, String names, Body body) {
    byName.put(
        name,
        (given, context) -> {
          if (!given.isDocument() || Values.isOperator(given)) {
            return call(Expressions.list(given, context), context, body);
          }
          BsonDocument all = Fields.of(name, given, names).all();
          return call(
              Stream.of(names.split(" ", -1)).map(each -> argument(each, all, context)).toList(),
              context,
              body);
        });
  }

  /// Compiles a named argument. For an option, only an omitted argument is missing and selects the
  /// default.
  private static Expression argument(String name, BsonDocument all, Context context) {
    Expression value = Expressions.nested(all.get(name, Values.MISSING), context);
    if (all.containsKey(name) && (name.equals("onError") || name.equals("onNull"))) {
      return document -> {
        BsonValue given = value.of(document);
        return Values.isMissing(given) ? GIVEN_AS_MISSING : given;
      };
    }
    return all.containsKey(name) && OPTIONS.contains(name)
        ? document -> Values.orNull(value.of(document))
        : value;
  }

  /// Wraps an implementation to return null if its first argument is null or missing.
  static Body ofSomething(Body body) {
    return a -> Values.isNothing(a.get(0)) ? BsonNull.VALUE : body.apply(a);
  }

  private static Expression call(List<Expression> arguments, Context context, Body body) {
    MemoryBudget memory = context.memory();
    return document -> {
      BsonValue result =
          memory.scoped(
              () -> {
                List<BsonValue> values = arguments.stream().map(each -> each.of(document)).toList();
                long working = 0;
                for (BsonValue value : values) {
                  working += workingBytes(value);
                }
                Operation.progress(Operation.STEP + working);
                memory.reserve(working);
                return Values.of(body.apply(new Arguments(values, context)));
              });
      return result.isString() || result.isArray() || result.isDocument()
          ? memory.hold(result)
          : Values.isMissing(result) ? Values.MISSING : result;
    };
  }

  /// Estimates the temporary copies that an operator makes of an argument. Every call is charged
  /// for them, so an operator whose work is linear needs no accounting of its own.
  private static long workingBytes(BsonValue argument) {
    return switch (argument) {
      case BsonArray array -> (long) array.size() * MemoryBudget.FIELD_BYTES / 2;
      case BsonDocument document -> 4L * document.size() * MemoryBudget.FIELD_BYTES;
      default -> 4L * Values.length(argument);
    };
  }
}
