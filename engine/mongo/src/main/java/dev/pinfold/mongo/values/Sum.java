package dev.pinfold.mongo.values;

import java.math.BigDecimal;
import java.math.MathContext;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A sum of numbers as `$sum` computes it. Integers and doubles are added with twice the precision
/// of a double, so a long that overflows only in between stays exact.
///
/// Not thread-safe.
public final class Sum {
  private double high;
  private double low;

  /// The plain sum, which is the result if it is not finite.
  private double plain;

  private @Nullable BsonValue decimals;
  private boolean hasLong;
  private boolean hasDouble;

  public void add(BsonNumber number) {
    if (number.isDecimal128()) {
      decimals = Numbers.add(decimals == null ? Numbers.ZERO : decimals, number);
    } else if (number.isInt64()) {
      hasLong = true;
      long lower = number.longValue() % (1L << Integer.SIZE);
      add((double) lower);
      add((double) (number.longValue() - lower));
    } else {
      hasDouble |= number.isDouble();
      add(number.doubleValue());
    }
  }

  private void add(double value) {
    plain += value;
    double corrected = value + low;
    low -= corrected - value;
    double sum = high + corrected;
    double added = sum - high;
    low += (high - (sum - added)) + (corrected - added);
    high = sum;
  }

  /// Adds the numbers of another sum.
  public void addAll(Sum other) {
    double both = plain + other.plain;
    add(other.high);
    add(other.low);
    plain = both;
    hasLong |= other.hasLong;
    hasDouble |= other.hasDouble;
    if (other.decimals != null) {
      decimals = decimals == null ? other.decimals : Numbers.add(decimals, other.decimals);
    }
  }

  public BsonValue result() {
    if (!Double.isFinite(high)) {
      return decimals == null ? Values.of(plain) : Numbers.add(decimals, Values.of(plain));
    }
    if (decimals != null) {
      return Numbers.add(decimals, Numbers.add(decimal(high), decimal(low)));
    }
    if (hasDouble) {
      return Values.of(high);
    }
    if (low == 0 && Math.abs(high) < Long.MAX_VALUE) {
      return hasLong ? Values.of((long) high) : Numbers.narrow((long) high);
    }
    BigDecimal exact = new BigDecimal(high).add(new BigDecimal(low));
    return exact.toBigInteger().bitLength() < Long.SIZE
        ? Values.of(exact.longValue())
        : Values.of(high);
  }

  private static BsonValue decimal(double value) {
    return Decimals.of(new BigDecimal(value, MathContext.DECIMAL128), false);
  }
}
