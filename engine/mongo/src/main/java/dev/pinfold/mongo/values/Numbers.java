package dev.pinfold.mongo.values;

import dev.pinfold.base.Operation;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import org.bson.BsonDecimal128;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.bson.types.Decimal128;

/// Arithmetic on BSON numbers. The result has the wider type of the operands, or a wider one if it
/// would overflow. The order is int, long, double, decimal.
public final class Numbers {
  public static final BsonValue ZERO = new BsonInt32(0);

  private Numbers() {}

  public static BsonValue add(BsonValue a, BsonValue b) {
    return combine(a, b, Double::sum, BigDecimal::add);
  }

  public static BsonValue subtract(BsonValue a, BsonValue b) {
    return combine(a, b, (x, y) -> x - y, BigDecimal::subtract);
  }

  public static BsonValue multiply(BsonValue a, BsonValue b) {
    return combine(a, b, (x, y) -> x * y, BigDecimal::multiply);
  }

  public static BsonValue divide(BsonValue a, BsonValue b) {
    Code.BAD_VALUE.unless(real(b) != 0, "cannot divide by zero");
    return a.isDecimal128() || b.isDecimal128()
        ? combine(a, b, (x, y) -> x / y, (x, y) -> x.divide(y, MathContext.DECIMAL128))
        : new BsonDouble(real(a) / real(b));
  }

  public static BsonValue remainder(BsonValue a, BsonValue b) {
    Code.BAD_VALUE.unless(real(b) != 0, "cannot divide by zero");
    return combine(a, b, (x, y) -> x % y, BigDecimal::remainder);
  }

  private static BsonValue combine(
      BsonValue a, BsonValue b, DoubleBinaryOperator reals, BinaryOperator<BigDecimal> exact) {
    double real = reals.applyAsDouble(real(a), real(b));
    if (a.isDecimal128() || b.isDecimal128()) {
      // Decimals with distant exponents are expanded to thousands of digits.
      Operation.check();
      return isFinite(a) && isFinite(b)
          ? decimal(exact.apply(toDecimal(a), toDecimal(b)))
          : new BsonDecimal128(Decimal128.parse(Double.toString(real)));
    }
    return a.isDouble() || b.isDouble()
        ? new BsonDouble(real)
        : integer(exact.apply(exact(a), exact(b)), a.isInt32() && b.isInt32());
  }

  private static BsonValue integer(BigDecimal value, boolean narrow) {
    if (value.toBigInteger().bitLength() >= Long.SIZE) {
      return new BsonDouble(value.doubleValue());
    }
    return narrow ? narrow(value.longValue()) : new BsonInt64(value.longValue());
  }

  /// Returns an int if the value fits, and otherwise a long.
  public static BsonValue narrow(long value) {
    return value == (int) value ? new BsonInt32((int) value) : new BsonInt64(value);
  }

  public static BsonValue decimal(BigDecimal value) {
    return new BsonDecimal128(new Decimal128(value.round(MathContext.DECIMAL128)));
  }

  /// Rounds to a number of decimal places, keeping the type.
  public static BsonValue round(BsonValue value, long places, RoundingMode mode) {
    Code.BAD_VALUE.unless(
        places >= -20 && places <= 100, "the number of decimal places must be between -20 and 100");
    if (!isFinite(value)) {
      return value;
    }
    BigDecimal rounded = exact(value).setScale((int) places, mode);
    if (value.isDouble()) {
      return new BsonDouble(Math.copySign(rounded.doubleValue(), real(value)));
    }
    return value.isDecimal128() ? decimal(rounded) : integer(rounded, value.isInt32());
  }

  public static double real(BsonValue value) {
    if (value instanceof BsonNumber number) {
      return number.doubleValue();
    }
    throw Code.TYPE_MISMATCH.of(
        "expected a number, but found a value of type " + Values.typeName(value.getBsonType()));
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

  /// Converts a finite number for decimal arithmetic, in which a double has 15 significant digits.
  public static BigDecimal toDecimal(BsonValue value) {
    BigDecimal exact = exact(value);
    return value.isDouble() && exact.signum() != 0
        ? exact.setScale(exact.scale() + 15 - exact.precision(), RoundingMode.HALF_EVEN)
        : exact;
  }

  public static long whole(BsonValue value) {
    Code.BAD_VALUE.unless(real(value) % 1 == 0, "expected an integer");
    return ((BsonNumber) value).longValue();
  }

  /// Converts a value that must be a non-negative integer.
  public static long count(BsonValue value) {
    Code.BAD_VALUE.unless(whole(value) >= 0, "expected a non-negative number");
    return whole(value);
  }

  static int compare(BsonNumber a, BsonNumber b) {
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
