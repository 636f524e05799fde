package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Decimals;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.UnaryOperator;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// Arithmetic operators.
final class NumberFunctions {
  private NumberFunctions() {}

  static void define(Functions functions) {
    functions.inOrder(
        "$add",
        value -> value instanceof BsonNumber || value.isDateTime(),
        a -> fold(a.all(), Numbers.ZERO, DateFunctions::add));
    functions.inOrder("$multiply", BsonNumber.class::isInstance, a -> product(a.all()));
    functions.strict("$subtract", 2, 2, a -> DateFunctions.subtract(a.get(0), a.get(1)));
    functions.strict("$divide", 2, 2, a -> Numbers.divide(a.get(0), a.get(1)));
    functions.strict("$mod", 2, 2, a -> Numbers.remainder(a.get(0), a.get(1)));
    functions.strict("$abs", 1, 1, a -> abs(a.get(0)));
    functions.strict("$floor", 1, 1, a -> whole(a.get(0), RoundingMode.FLOOR));
    functions.strict("$ceil", 1, 1, a -> whole(a.get(0), RoundingMode.CEILING));
    functions.total("$round", 1, 2, Functions.ofSomething(a -> round(a, RoundingMode.HALF_EVEN)));
    functions.total("$trunc", 1, 2, Functions.ofSomething(a -> round(a, RoundingMode.DOWN)));
    functions.strict("$pow", 2, 2, a -> pow(a.get(0), a.get(1)));
    functions.strict("$exp", 1, 1, a -> apply(a.get(0), Math::exp, Decimals::exp));
    functions.strict("$ln", 1, 1, a -> log(a.get(0), false));
    functions.strict("$log10", 1, 1, a -> log(a.get(0), true));
    functions.strict(
        "$sqrt",
        1,
        1,
        a -> {
          Code.NEGATIVE_SQUARE_ROOT.unless(
              Numbers.isNaN(a.get(0)) || sign(a.get(0)) >= 0,
              "$sqrt requires a non-negative number");
          return apply(a.get(0), Math::sqrt, Decimals::sqrt);
        });
  }

  /// Returns a logarithm. That of a decimal NaN is a double, as in MongoDB.
  private static BsonValue log(BsonValue number, boolean baseTen) {
    return Numbers.isNaN(number)
        ? Values.of(Double.NaN)
        : apply(positive(number), baseTen ? Math::log10 : Math::log, x -> Decimals.log(x, baseTen));
  }

  /// Combines operands in order. The result for ints is an int whenever it fits.
  private static BsonValue fold(
      List<BsonValue> operands, BsonValue neutral, BinaryOperator<BsonValue> operation) {
    BsonValue result = operands.stream().reduce(neutral, operation);
    return result.isInt64() && operands.stream().allMatch(BsonValue::isInt32)
        ? Numbers.narrow(result.asInt64().getValue())
        : result;
  }

  /// Multiplies numbers. If the result is a double, so are all intermediate results.
  private static BsonValue product(List<BsonValue> factors) {
    BsonValue product = fold(factors, Values.of(1), Numbers::multiply);
    return product.isDouble() ? fold(factors, Values.of(1.0), Numbers::multiply) : product;
  }

  private static BsonValue apply(
      BsonValue number, DoubleUnaryOperator real, UnaryOperator<BsonValue> decimal) {
    return number.isDecimal128()
        ? decimal.apply(number)
        : Values.of(real.applyAsDouble(Numbers.real(number)));
  }

  private static int sign(BsonValue number) {
    return Collation.SIMPLE.compare(Numbers.of(number), Numbers.ZERO);
  }

  private static BsonValue positive(BsonValue number) {
    Code.BAD_VALUE.unless(
        Numbers.isNaN(number) || sign(number) > 0, "a logarithm requires a positive number");
    return number;
  }

  private static BsonValue abs(BsonValue number) {
    if (!Numbers.isInteger(number)) {
      return apply(number, Math::abs, Decimals::abs);
    }
    long size = Math.absExact(number.asNumber().longValue());
    return number.isInt32() ? Numbers.narrow(size) : Values.of(size);
  }

  private static BsonValue whole(BsonValue number, RoundingMode mode) {
    // In MongoDB, an infinite decimal has no floor.
    return number.isDecimal128() && !Numbers.isFinite(number)
        ? Numbers.subtract(number, number)
        : Numbers.round(number, 0, mode);
  }

  private static BsonValue round(Functions.Arguments a, RoundingMode mode) {
    BsonValue number = Numbers.of(a.get(0));
    return a.all().size() == 2 && Values.isNothing(a.get(1))
        ? BsonNull.VALUE
        : Numbers.round(number, a.whole(1, 0), mode);
  }

  private static BsonValue pow(BsonValue base, BsonValue exponent) {
    double x = Numbers.real(base);
    double y = Numbers.real(exponent);
    boolean decimal = base.isDecimal128() || exponent.isDecimal128();
    Code.BAD_VALUE.unless(
        x != 0 || !(decimal ? Decimals.isNegative(exponent) : y < 0),
        "$pow cannot raise zero to a negative exponent");
    double real = x == 1 || (x == -1 && Double.isInfinite(y)) ? 1 : Math.pow(x, y);
    if (decimal) {
      return Decimals.pow(base, exponent, real);
    }
    if (base.isDouble() || exponent.isDouble() || (Math.abs(x) > 1 && (y < 0 || y >= Long.SIZE))) {
      return Values.of(real);
    }
    long power = exponent.asNumber().longValue();
    // The powers of -1, 0 and 1 repeat.
    BigInteger exact =
        BigInteger.valueOf(base.asNumber().longValue())
            .pow((int) (Math.abs(x) > 1 || power == 0 ? power : 2 + (power & 1)));
    if (exact.bitLength() >= Long.SIZE) {
      return Values.of(real);
    }
    return base.isInt32() && exponent.isInt32()
        ? Numbers.narrow(exact.longValue())
        : Values.of(exact.longValue());
  }
}
