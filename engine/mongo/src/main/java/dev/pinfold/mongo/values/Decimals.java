package dev.pinfold.mongo.values;

import dev.pinfold.base.Operation;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.DoubleBinaryOperator;
import org.bson.BsonDecimal128;
import org.bson.BsonValue;
import org.bson.types.Decimal128;

/// IEEE 754 decimal arithmetic, which unlike [BigDecimal] has signed zeros, infinities, NaN and a
/// limited exponent. Operands may be numbers of any type.
public final class Decimals {
  private static final int DIGITS = 34;
  private static final int SCALE_MAX = 6_176;
  private static final int SCALE_MIN = -6_111;

  /// The digits of a double that a decimal operation uses.
  private static final int DOUBLE_DIGITS = 15;

  /// The precision of the intermediate results of logarithms and powers.
  private static final MathContext WIDE = new MathContext(50);

  /// The exponential function overflows or underflows beyond this argument.
  private static final BigDecimal EXPONENT_MAX = BigDecimal.valueOf(15_000);

  private static final BigDecimal LN_10 =
      new BigDecimal("2.3025850929940456840179914546843642076011014886287730");

  private Decimals() {}

  /// Rounds a number to a decimal.
  ///
  /// @param negative the sign, if the result is zero
  public static BsonValue of(BigDecimal value, boolean negative) {
    BigDecimal rounded = value.round(MathContext.DECIMAL128);
    if (rounded.signum() != 0
        && (long) rounded.precision() - rounded.scale() > DIGITS - SCALE_MIN) {
      return special(rounded.signum() * Double.POSITIVE_INFINITY);
    }
    int scale = Math.clamp(rounded.scale(), SCALE_MIN, SCALE_MAX);
    if (rounded.signum() == 0 || (long) rounded.scale() - rounded.precision() > SCALE_MAX) {
      boolean minus = value.signum() == 0 ? negative : value.signum() < 0;
      return new BsonDecimal128(Decimal128.parse((minus ? "-0E" : "0E") + -scale));
    }
    return new BsonDecimal128(new Decimal128(rounded.setScale(scale, RoundingMode.HALF_EVEN)));
  }

  /// Converts a number of any type.
  public static BsonValue of(BsonValue number) {
    return Numbers.isFinite(number)
        ? of(operand(number), isNegative(number))
        : special(Numbers.real(number));
  }

  /// Converts an infinity or NaN.
  private static BsonValue special(double value) {
    return new BsonDecimal128(Decimal128.parse(Double.toString(value)));
  }

  /// Converts a finite number for decimal arithmetic, in which a double has 15 significant digits.
  public static BigDecimal operand(BsonValue number) {
    BigDecimal exact = Numbers.exact(number);
    if (!number.isDouble() || exact.signum() == 0) {
      return exact;
    }
    return widened(
        exact.round(new MathContext(DOUBLE_DIGITS, RoundingMode.HALF_EVEN)), DOUBLE_DIGITS);
  }

  /// Appends zeros up to a number of digits.
  private static BigDecimal widened(BigDecimal value, int digits) {
    return value.signum() == 0 || value.precision() >= digits
        ? value
        : value.setScale(value.scale() + digits - value.precision());
  }

  /// Returns whether a number has a minus sign, even if it is zero.
  public static boolean isNegative(BsonValue number) {
    return number instanceof BsonDecimal128 decimal
        ? decimal.getValue().isNegative()
        : Math.copySign(1, Numbers.real(number)) < 0;
  }

  /// Returns a double that behaves like a number beside infinities and NaN, and has its sign.
  private static double sign(BsonValue number) {
    return Numbers.isFinite(number)
        ? Math.copySign(Numbers.exact(number).signum(), isNegative(number) ? -1.0 : 1.0)
        : Numbers.real(number);
  }

  /// @param signs the same operation on doubles, which decides special results and the sign of zero
  static BsonValue combine(
      BsonValue a, BsonValue b, DoubleBinaryOperator signs, BinaryOperator<BigDecimal> exact) {
    // Operands with distant exponents are expanded to thousands of digits.
    Operation.check();
    double sign = signs.applyAsDouble(sign(a), sign(b));
    boolean negative = Math.copySign(1, sign) < 0;
    if (!Double.isFinite(sign)) {
      return special(sign);
    }
    return Numbers.isFinite(b)
        ? of(exact.apply(operand(a), operand(b)), negative)
        : of(BigDecimal.valueOf(0, SCALE_MAX), negative);
  }

  static BsonValue remainder(BsonValue a, BsonValue b) {
    return Numbers.isFinite(a) && Double.isInfinite(sign(b))
        ? of(a)
        : combine(
            a,
            b,
            (x, y) -> x % y,
            (x, y) -> x.remainder(y).setScale(Math.max(x.scale(), y.scale())));
  }

  public static BsonValue abs(BsonValue number) {
    return Numbers.isFinite(number)
        ? of(Numbers.exact(number).abs(), false)
        : special(Math.abs(Numbers.real(number)));
  }

  /// Rounds a finite number to a number of decimal places.
  static BsonValue round(BsonValue number, int places, RoundingMode mode) {
    return of(Numbers.exact(number).setScale(places, mode), isNegative(number));
  }

  public static BsonValue sqrt(BsonValue number) {
    if (!Numbers.isFinite(number)) {
      return number;
    }
    BigDecimal exact = Numbers.exact(number);
    BigDecimal root = exact.sqrt(MathContext.DECIMAL128);
    boolean isExact = root.multiply(root).compareTo(exact) == 0;
    return of(
        isExact
            ? root.setScale(
                Math.max(Math.ceilDiv(exact.scale(), 2), root.stripTrailingZeros().scale()))
            : widened(root, DIGITS),
        isNegative(number));
  }

  /// Returns the natural or the decimal logarithm of a positive number.
  public static BsonValue log(BsonValue number, boolean decimal) {
    if (!Numbers.isFinite(number)) {
      return number;
    }
    BigDecimal natural = ln(Numbers.exact(number));
    return approximate(decimal ? natural.divide(LN_10, WIDE) : natural);
  }

  public static BsonValue exp(BsonValue number) {
    if (Numbers.isFinite(number)) {
      return approximate(exp(Numbers.exact(number)));
    }
    return Numbers.real(number) < 0 ? of(BigDecimal.ZERO, false) : number;
  }

  /// Returns a power, which in MongoDB always has 34 digits.
  ///
  /// @param real the power of the operands as doubles, which decides special cases
  public static BsonValue pow(BsonValue base, BsonValue exponent, double real) {
    BigDecimal power;
    if (Numbers.isFinite(base)
        && Numbers.isFinite(exponent)
        && sign(base) != 0
        && !Double.isNaN(real)) {
      power = exp(ln(operand(base).abs()).multiply(operand(exponent), WIDE));
      power = Math.copySign(1, real) < 0 ? power.negate() : power;
    } else if (Double.isFinite(real)) {
      power = new BigDecimal(real);
    } else {
      return special(real);
    }
    return of(
        power.signum() == 0 ? BigDecimal.valueOf(0, SCALE_MAX) : widened(power, DIGITS), false);
  }

  private static BsonValue approximate(BigDecimal value) {
    BigDecimal shortest = value.round(MathContext.DECIMAL128).stripTrailingZeros();
    return of(
        shortest.scale() < 0 && shortest.precision() - shortest.scale() <= DIGITS
            ? shortest.setScale(0)
            : shortest,
        false);
  }

  /// Sums the Taylor series for the remainder after the powers of ten.
  private static BigDecimal exp(BigDecimal given) {
    Operation.check();
    BigDecimal x = given.min(EXPONENT_MAX).max(EXPONENT_MAX.negate());
    int tens = x.divide(LN_10, WIDE).intValue();
    BigDecimal rest = x.subtract(LN_10.multiply(BigDecimal.valueOf(tens)), WIDE);
    BigDecimal sum = BigDecimal.ONE;
    for (int n = WIDE.getPrecision() + 5; n > 0; n--) {
      sum = BigDecimal.ONE.add(sum.multiply(rest, WIDE).divide(BigDecimal.valueOf(n), WIDE), WIDE);
    }
    return sum.scaleByPowerOfTen(tens);
  }

  /// Refines the logarithm of a double with Halley's method, which triples the correct digits.
  private static BigDecimal ln(BigDecimal x) {
    int tens = x.precision() - x.scale() - 1;
    BigDecimal digits = x.scaleByPowerOfTen(-tens);
    BigDecimal y = BigDecimal.valueOf(Math.log(digits.doubleValue()));
    for (int round = 0; round < 2; round++) {
      BigDecimal power = exp(y);
      y = y.add(BigDecimal.TWO.multiply(digits.subtract(power)).divide(digits.add(power), WIDE));
    }
    return y.add(LN_10.multiply(BigDecimal.valueOf(tens)), WIDE);
  }
}
