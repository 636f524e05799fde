package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Decimals;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonBoolean;
import org.bson.BsonDateTime;
import org.bson.BsonNumber;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonType;
import org.bson.BsonValue;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/// `$convert` and its short forms.
final class Conversions {
  /// Longer strings are rejected as numbers, because parsing them would be slow.
  private static final int NUMBER_CHARS_MAX = 400;

  private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");
  private static final Pattern NUMBER =
      Pattern.compile("(?i)[+-]?(([0-9]+[.]?[0-9]*|[.][0-9]+)(e[+-]?[0-9]{1,6})?|inf(inity)?|nan)");

  /// The types that can be converted to a string. Recent versions of MongoDB convert others too.
  private static final Set<BsonType> WITH_TEXT =
      Set.of(
          BsonType.INT32,
          BsonType.INT64,
          BsonType.DOUBLE,
          BsonType.DECIMAL128,
          BsonType.BOOLEAN,
          BsonType.DATE_TIME,
          BsonType.OBJECT_ID);

  private Conversions() {}

  static void define(Functions functions) {
    for (String type :
        List.of("string", "int", "long", "double", "decimal", "bool", "date", "objectId")) {
      BsonType to = type(Values.of(type));
      functions.strict(
          "$to" + Character.toUpperCase(type.charAt(0)) + type.substring(1),
          1,
          1,
          a -> convert(a.get(0), to, null));
    }
    functions.named(
        "$convert",
        "input to onError onNull",
        a ->
            Values.isNothing(a.get(0))
                ? a.onNull(3)
                : convert(a.get(0), type(a.get(1)), a.fallback(2)));
  }

  /// Returns the BSON type with a given name or number.
  static BsonType type(BsonValue name) {
    return Stream.of(BsonType.values())
        .filter(
            type ->
                name.isString()
                    ? Values.typeName(type).equals(Values.text(name))
                    : (byte) type.getValue() == Numbers.whole(name))
        .findAny()
        .orElseThrow(() -> Code.BAD_VALUE.of("unknown BSON type"));
  }

  private static Object convert(BsonValue value, BsonType to, @Nullable BsonValue onError) {
    try {
      return value.getBsonType() == to ? value : convert(value, to);
    } catch (IllegalArgumentException
        | ArithmeticException
        | DateTimeException
        | BSONException
        | CommandException e) {
      if (e instanceof CommandException refusal && refusal.code() == Code.NOT_IMPLEMENTED) {
        // MongoDB may succeed here, so onError would be a wrong result.
        throw refusal;
      }
      if (onError == null) {
        throw Code.CONVERSION_FAILURE.of(
            "this "
                + Values.typeName(value.getBsonType())
                + " cannot be converted to "
                + Values.typeName(to));
      }
      return onError;
    }
  }

  private static Object convert(BsonValue value, BsonType to) {
    Code.NOT_IMPLEMENTED.unless(
        switch (to) {
          case BOOLEAN, DATE_TIME, OBJECT_ID, DECIMAL128 -> true;
          case INT32, INT64, DOUBLE -> !value.isBinary();
          case STRING -> WITH_TEXT.contains(value.getBsonType());
          default -> false;
        },
        "conversion from "
            + Values.typeName(value.getBsonType())
            + " to "
            + Values.typeName(to)
            + " is not supported");
    return switch (to) {
      case STRING -> text(value);
      case BOOLEAN -> Values.isTrue(value);
      case OBJECT_ID -> new BsonObjectId(new ObjectId(Values.text(value)));
      case INT32 -> Math.toIntExact(whole(value.isDateTime() ? Values.MISSING : value));
      case INT64 -> whole(value);
      case DOUBLE -> real(number(value));
      case DECIMAL128 -> Decimals.of(number(value));
      default -> date(value);
    };
  }

  private static Instant date(BsonValue value) {
    if (value.isString()) {
      return DateFunctions.parse(Values.text(value), null);
    }
    return value instanceof BsonNumber && !value.isInt32()
        ? Instant.ofEpochMilli(whole(value))
        : DateFunctions.zoned(value, Values.MISSING).toInstant();
  }

  private static long whole(BsonValue value) {
    if (!value.isString()) {
      return Numbers.exact(number(value)).toBigInteger().longValueExact();
    }
    Code.CONVERSION_FAILURE.unless(INTEGER.matcher(Values.text(value)).matches(), "not an integer");
    return Long.parseLong(Values.text(value));
  }

  private static double real(BsonValue number) {
    double real = Numbers.real(number);
    Code.CONVERSION_FAILURE.unless(
        !Numbers.isFinite(number)
            || (Double.isFinite(real) && (real != 0 || Numbers.exact(number).signum() == 0)),
        "out of range");
    return real;
  }

  private static BsonNumber number(BsonValue value) {
    return Numbers.of(
        switch (value) {
          case BsonString text -> parse(text.getValue());
          case BsonBoolean truth -> Values.of(truth.getValue() ? 1 : 0);
          case BsonDateTime date -> Values.of(date.getValue());
          default -> value;
        });
  }

  private static BsonValue parse(String text) {
    Code.CONVERSION_FAILURE.unless(
        text.length() < NUMBER_CHARS_MAX && NUMBER.matcher(text).matches(), "not a number");
    String lower = text.toLowerCase(Locale.ROOT);
    if (lower.contains("n")) {
      return Values.of(
          lower.contains("nan")
              ? Double.NaN
              : text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY);
    }
    BsonValue decimal = Decimals.of(new BigDecimal(text), text.startsWith("-"));
    Code.CONVERSION_FAILURE.unless(Numbers.isFinite(decimal), "out of range");
    return decimal;
  }

  private static String text(BsonValue value) {
    return switch (value.getBsonType()) {
      case OBJECT_ID -> value.asObjectId().getValue().toHexString();
      case BOOLEAN -> String.valueOf(value.asBoolean().getValue());
      case DOUBLE ->
          Numbers.isFinite(value)
              ? digits(Numbers.real(value), BigDecimal.valueOf(Numbers.real(value)), 16)
              : String.valueOf(Numbers.real(value));
      default -> coerced(value);
    };
  }

  /// Converts the argument of a string operator, which accepts fewer types than `$toString` and
  /// gives a double six digits.
  static String coerced(BsonValue value) {
    return switch (value.getBsonType()) {
      case NULL, UNDEFINED -> "";
      case DATE_TIME ->
          DateFunctions.format(DateFunctions.zoned(value, Values.MISSING), Values.MISSING);
      case DECIMAL128 -> value.asDecimal128().getValue().toString();
      case INT32, INT64 -> String.valueOf(value.asNumber().longValue());
      case DOUBLE ->
          Numbers.isFinite(value)
              ? digits(
                  Numbers.real(value),
                  Numbers.exact(value).round(new MathContext(6, RoundingMode.HALF_EVEN)),
                  6)
              : String.valueOf(Numbers.real(value)).replace("inity", "").toLowerCase(Locale.ROOT);
      case TIMESTAMP ->
          throw Code.NOT_IMPLEMENTED.of("conversion from timestamp to string is not supported");
      default -> Values.text(value);
    };
  }

  /// Formats a double as C does, with an exponent if it is below -4 or reaches a limit.
  private static String digits(double real, BigDecimal rounded, int exponentLimit) {
    BigDecimal size = rounded.abs().stripTrailingZeros();
    int exponent = size.precision() - size.scale() - 1;
    return (Math.copySign(1, real) < 0 ? "-" : "")
        + (exponent >= -4 && exponent < exponentLimit
            ? size.toPlainString()
            : size.scaleByPowerOfTen(-exponent).toPlainString()
                + String.format(Locale.ROOT, "e%+03d", exponent));
  }
}
