package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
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
    return switch (to) {
      case STRING -> text(value);
      case BOOLEAN -> Values.isTrue(value);
      case OBJECT_ID -> new BsonObjectId(new ObjectId(Values.text(value)));
      case INT32 -> Math.toIntExact(whole(value));
      case INT64 -> whole(value);
      case DOUBLE -> Numbers.real(number(value));
      case DECIMAL128 -> Numbers.multiply(Numbers.decimal(BigDecimal.ONE), number(value));
      case DATE_TIME -> date(value);
      default -> throw Code.CONVERSION_FAILURE.of("conversion to this type is not supported");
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
    return value.isString()
        ? Long.parseLong(Values.text(value))
        : Numbers.exact(number(value)).toBigInteger().longValueExact();
  }

  private static BsonValue number(BsonValue value) {
    return switch (value) {
      case BsonString text when text.getValue().length() < NUMBER_CHARS_MAX ->
          Numbers.decimal(new BigDecimal(text.getValue()));
      case BsonBoolean truth -> Values.of(truth.getValue() ? 1 : 0);
      case BsonDateTime date -> Values.of(date.getValue());
      default -> value;
    };
  }

  static String text(BsonValue value) {
    return switch (value.getBsonType()) {
      case NULL, UNDEFINED -> "";
      case OBJECT_ID -> value.asObjectId().getValue().toHexString();
      case BOOLEAN -> String.valueOf(value.asBoolean().getValue());
      case DATE_TIME ->
          DateFunctions.format(DateFunctions.zoned(value, Values.MISSING), Values.MISSING);
      case DECIMAL128 -> value.asDecimal128().getValue().toString();
      case INT32, INT64 -> String.valueOf(value.asNumber().longValue());
      case DOUBLE ->
          Numbers.isFinite(value)
              ? BigDecimal.valueOf(Numbers.real(value)).stripTrailingZeros().toPlainString()
              : String.valueOf(Numbers.real(value));
      default -> Values.text(value);
    };
  }
}
