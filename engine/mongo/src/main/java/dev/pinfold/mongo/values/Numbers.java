package dev.pinfold.mongo.values;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;
import org.bson.BsonDecimal128;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// Arithmetic on BSON numbers. The result has the wider type of the operands, or a wider one if it
/// would overflow. The order is int, long, double, decimal.
public final class Numbers {
  public static final BsonValue ZERO = new BsonInt32(0);

  private Numbers() {}

  public static BsonValue add(BsonValue a, BsonValue b) {
    return combine(a, b, Math::addExact, Double::sum, BigDecimal::add);
  }

  public static BsonValue subtract(BsonValue a, BsonValue b) {
    return combine(a, b, Math::subtractExact, (x, y) -> x - y, BigDecimal::subtract);
  }

  public static BsonValue multiply(BsonValue a, BsonValue b) {
    return combine(a, b, Math::multiplyExact, (x, y) -> x * y, BigDecimal::multiply);
  }

  public static BsonValue divide(BsonValue a, BsonValue b) {
    requireDivisor(b);
    return a.isDecimal128() || b.isDecimal128()
        ? Decimals.combine(a, b, (x, y) -> x / y, (x, y) -> x.divide(y, MathContext.DECIMAL128))
        : new BsonDouble(real(a) / real(b));
  }

  public static BsonValue remainder(BsonValue a, BsonValue b) {
    requireDivisor(b);
    return a.isDecimal128() || b.isDecimal128()
        ? Decimals.remainder(a, b)
        : combine(a, b, (x, y) -> x % y, (x, y) -> x % y, BigDecimal::remainder);
  }

  private static void requireDivisor(BsonValue value) {
    Code.BAD_VALUE.unless(compare(of(value), of(ZERO)) != 0, "cannot divide by zero");
  }

  private static BsonValue combine(
      BsonValue a,
      BsonValue b,
      LongBinaryOperator integers,
      DoubleBinaryOperator reals,
      BinaryOperator<BigDecimal> decimals) {
    if (a.isDecimal128() || b.isDecimal128()) {
      return Decimals.combine(a, b, reals, decimals);
    }
    if (!isInteger(a) || !isInteger(b)) {
      return new BsonDouble(reals.applyAsDouble(real(a), real(b)));
    }
    try {
      long result = integers.applyAsLong(of(a).longValue(), of(b).longValue());
      return a.isInt32() && b.isInt32() ? narrow(result) : new BsonInt64(result);
    } catch (ArithmeticException _) {
      return new BsonDouble(reals.applyAsDouble(real(a), real(b)));
    }
  }

  /// Returns whether a value is an int or a long.
  public static boolean isInteger(BsonValue value) {
    return value.isInt32() || value.isInt64();
  }

  /// Returns an int if the value fits, and otherwise a long.
  public static BsonValue narrow(long value) {
    return value == (int) value ? new BsonInt32((int) value) : new BsonInt64(value);
  }

  /// Rounds to a number of decimal places, keeping the type.
  public static BsonValue round(BsonValue value, long places, RoundingMode mode) {
    Code.BAD_VALUE.unless(
        places >= -20 && places <= 100, "the number of decimal places must be between -20 and 100");
    if (!isFinite(value)) {
      return value;
    }
    if (value.isDecimal128()) {
      return Decimals.round(value, (int) places, mode);
    }
    BigDecimal rounded = exact(value).setScale((int) places, mode);
    if (value.isDouble()) {
      return new BsonDouble(Math.copySign(rounded.doubleValue(), real(value)));
    }
    return value.isInt32() ? narrow(rounded.longValue()) : new BsonInt64(rounded.longValueExact());
  }

  /// Returns a value that must be a number.
  public static BsonNumber of(BsonValue value) {
    if (value instanceof BsonNumber number) {
      return number;
    }
    throw Code.TYPE_MISMATCH.of(
        "expected a number, but found a value of type " + Values.typeName(value.getBsonType()));
  }

  public static double real(BsonValue value) {
    return of(value).doubleValue();
  }

  public static boolean isFinite(BsonValue value) {
    return value instanceof BsonDecimal128 decimal
        ? decimal.getValue().isFinite() && !decimal.getValue().isNaN()
        : Double.isFinite(real(value));
  }

  public static boolean isNaN(BsonValue value) {
    return value instanceof BsonNumber number && Double.isNaN(number.doubleValue());
  }

  /// Converts a finite number exactly.
  public static BigDecimal exact(BsonValue value) {
    return switch (value) {
      case BsonDecimal128 decimal -> new BigDecimal(decimal.getValue().toString());
      case BsonDouble real -> new BigDecimal(real.getValue());
      default -> BigDecimal.valueOf(value.asNumber().longValue());
    };
  }

  public static long whole(BsonValue value) {
    Code.BAD_VALUE.unless(real(value) % 1 == 0, "expected an integer");
    return ((BsonNumber) value).longValue();
  }

  /// Converts a value that must be an integer in the range of an int.
  public static int small(BsonValue value) {
    long whole = whole(value);
    Code.BAD_VALUE.unless(whole == (int) whole, "expected a 32-bit integer");
    return (int) whole;
  }

  /// Converts a value that must be a non-negative integer.
  public static long count(BsonValue value) {
    Code.BAD_VALUE.unless(whole(value) >= 0, "expected a non-negative number");
    return whole(value);
  }

  static int compare(BsonNumber a, BsonNumber b) {
    if (isInteger(a) && isInteger(b)) {
      return Long.compare(a.longValue(), b.longValue());
    }
    double x = a.doubleValue();
    double y = b.doubleValue();
    if (Double.isNaN(x) || Double.isNaN(y)) {
      return Boolean.compare(Double.isNaN(y), Double.isNaN(x));
    }
    if (x != y) {
      return x < y ? -1 : 1;
    }
    // A finite decimal can be too large for a double.
    if (!isFinite(a) || !isFinite(b)) {
      return (int) Math.signum(x) * Boolean.compare(isFinite(b), isFinite(a));
    }
    return a.equals(b) ? 0 : exact(a).compareTo(exact(b));
  }
}
