package dev.pinfold.mongo.language;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.RoundingMode;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonUndefined;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The expression operators that evaluate all their arguments.
final class Functions {
  static final int ANY = 1_000;

  /// The characters that MongoDB trims by default.
  private static final String WHITESPACE =
      "\0 \t\n\013\f\r\u00A0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A";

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
    arithmetic();
    texts();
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

  private void arithmetic() {
    strict("$add", 0, ANY, a -> a.all().stream().reduce(Numbers.ZERO, DateFunctions::add));
    strict("$subtract", 2, 2, a -> DateFunctions.subtract(a.get(0), a.get(1)));
    strict("$multiply", 0, ANY, a -> a.all().stream().reduce(Values.of(1), Numbers::multiply));
    strict("$divide", 2, 2, a -> Numbers.divide(a.get(0), a.get(1)));
    strict("$mod", 2, 2, a -> Numbers.remainder(a.get(0), a.get(1)));
    strict(
        "$abs",
        1,
        1,
        a -> Numbers.real(a.get(0)) <= 0 ? Numbers.subtract(Numbers.ZERO, a.get(0)) : a.get(0));
    Map.of(
            "$round",
            RoundingMode.HALF_EVEN,
            "$trunc",
            RoundingMode.DOWN,
            "$floor",
            RoundingMode.FLOOR,
            "$ceil",
            RoundingMode.CEILING)
        .forEach(
            (name, mode) -> strict(name, 1, 2, a -> Numbers.round(a.get(0), a.whole(1, 0), mode)));
    Map.<String, DoubleUnaryOperator>of(
            "$sqrt",
            x -> {
              Code.NEGATIVE_SQUARE_ROOT.unless(
                  x >= 0 || Double.isNaN(x), "$sqrt requires a non-negative number");
              return Math.sqrt(x);
            },
            "$ln",
            x -> Math.log(positive(x)),
            "$log10",
            x -> Math.log10(positive(x)),
            "$exp",
            Math::exp)
        .forEach(
            (name, function) ->
                strict(name, 1, 1, a -> function.applyAsDouble(Numbers.real(a.get(0)))));
    strict(
        "$pow",
        2,
        2,
        a ->
            a.get(1) instanceof BsonInt32 power
                    && power.getValue() >= 0
                    && power.getValue() < Long.SIZE
                    && !a.get(0).isDouble()
                ? Collections.nCopies(power.getValue(), a.get(0)).stream()
                    .reduce(Values.of(1), Numbers::multiply)
                : Math.pow(Numbers.real(a.get(0)), Numbers.real(a.get(1))));
  }

  private static double positive(double number) {
    Code.BAD_VALUE.unless(
        number > 0 || Double.isNaN(number), "a logarithm requires a positive number");
    return number;
  }

  private void texts() {
    strict(
        "$concat",
        0,
        ANY,
        a ->
            Expressions.array(a.all().stream(), a.context()).stream()
                .map(Values::text)
                .collect(Collectors.joining()));
    total("$toLower", 1, 1, a -> shifted(a.get(0), 'A', 'a'));
    total("$toUpper", 1, 1, a -> shifted(a.get(0), 'a', 'A'));
    total("$strLenCP", 1, 1, a -> (int) a.text(0).codePoints().count());
    total("$strLenBytes", 1, 1, a -> a.text(0).getBytes(UTF_8).length);
    total(
        "$substrCP",
        3,
        3,
        a ->
            text(
                Conversions.text(a.get(0))
                    .codePoints()
                    .skip(Numbers.count(a.get(1)))
                    .limit(Numbers.count(a.get(2)))));
    for (String name : List.of("$substr", "$substrBytes")) {
      total(
          name,
          3,
          3,
          a -> {
            byte[] bytes = Conversions.text(a.get(0)).getBytes(UTF_8);
            int from = Math.clamp(Numbers.count(a.get(1)), 0, bytes.length);
            int to =
                from
                    + Math.clamp(
                        a.whole(2, 0) < 0 ? bytes.length : a.whole(2, 0), 0, bytes.length - from);
            Code.SUBSTRING_STARTS_IN_CHARACTER.unless(
                isBoundary(bytes, from), name + " starts in the middle of a UTF-8 character");
            Code.SUBSTRING_ENDS_IN_CHARACTER.unless(
                isBoundary(bytes, to), name + " ends in the middle of a UTF-8 character");
            return new String(bytes, from, to - from, UTF_8);
          });
    }
    strict(
        "$split",
        2,
        2,
        a -> {
          Code.BAD_VALUE.unless(!a.text(1).isEmpty(), "$split requires a non-empty separator");
          return Expressions.array(parts(a.text(0), a.text(1)).map(Values::of), a.context());
        });
    strict(
        "$indexOfCP",
        2,
        2,
        a -> {
          int at = new Substring(a.text(1)).in(a.text(0), 0);
          return at < 0 ? -1 : a.text(0).codePointCount(0, at);
        });
    named("$replaceOne", "input find replacement", a -> replaced(a, 1));
    named("$replaceAll", "input find replacement", a -> replaced(a, Integer.MAX_VALUE));
    named("$trim", "input chars", ofSomething(a -> trimmed(a, true, true)));
    named("$ltrim", "input chars", ofSomething(a -> trimmed(a, true, false)));
    named("$rtrim", "input chars", ofSomething(a -> trimmed(a, false, true)));
    named(
        "$regexMatch",
        "input regex options",
        a ->
            !Values.isNothing(a.get(0))
                && new Filters(a.context()).regex(a.get(1), a.get(2)).test(a.get(0).asString()));
  }

  /// Replaces the first occurrences of a string. An empty one occurs before each character and at
  /// the end.
  private static Object replaced(Arguments arguments, int count) {
    List<BsonValue> given = List.of(arguments.get(0), arguments.get(1), arguments.get(2));
    Code.TYPE_MISMATCH.unless(
        given.stream().allMatch(each -> each.isString() || Values.isNothing(each)),
        "the input, the search string and the replacement must be strings");
    if (given.stream().anyMatch(Values::isNothing)) {
      return BsonNull.VALUE;
    }
    String text = arguments.text(0);
    String wanted = arguments.text(1);
    String replacement = arguments.text(2);
    Substring search = new Substring(wanted);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int at = search.in(text, 0), done = 0; at >= 0 && done < count; done++) {
      Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
          result.length() + replacement.length() <= Values.DOCUMENT_BYTES_MAX,
          "a string exceeds the maximum document size");
      arguments.context().memory().reserve(4L * replacement.length());
      result.append(text, copied, at).append(replacement);
      copied = at + wanted.length();
      at =
          !wanted.isEmpty()
              ? search.in(text, copied)
              : at < text.length() ? text.offsetByCodePoints(at, 1) : -1;
    }
    return result.append(text, copied, text.length()).toString();
  }

  /// Splits a text lazily, so that too many parts are refused before they exist.
  private static Stream<String> parts(String text, String separator) {
    AtomicInteger next = new AtomicInteger();
    Substring search = new Substring(separator);
    return LazyStreams.stream(
        () -> {
          int from = next.get();
          if (from > text.length()) {
            return null;
          }
          int found = search.in(text, from);
          int to = found < 0 ? text.length() : found;
          next.set(to + separator.length());
          return text.substring(from, to);
        });
  }

  private static boolean isBoundary(byte[] utf8, int at) {
    return at == utf8.length || (utf8[at] & 0xC0) != 0x80;
  }

  private static Object trimmed(Arguments arguments, boolean left, boolean right) {
    if (arguments.isGivenAsNothing(1)) {
      return BsonNull.VALUE;
    }
    BitSet removed = new BitSet();
    (Values.isMissing(arguments.get(1)) ? WHITESPACE : arguments.text(1))
        .codePoints()
        .forEach(removed::set);
    String text = arguments.text(0);
    int from = 0;
    int to = text.length();
    while (left && from < to && removed.get(text.codePointAt(from))) {
      from = text.offsetByCodePoints(from, 1);
    }
    while (right && from < to && removed.get(text.codePointBefore(to))) {
      to = text.offsetByCodePoints(to, -1);
    }
    return text.substring(from, to);
  }

  /// Changes the case of ASCII letters only, as MongoDB does.
  private static String shifted(BsonValue text, char from, char to) {
    return text(
        Conversions.text(text)
            .codePoints()
            .map(c -> c >= from && c < from + 26 ? c - from + to : c));
  }

  private static String text(IntStream codePoints) {
    return codePoints
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
