package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Sum;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// An aggregation accumulator, which reduces many values to one.
///
/// Not thread-safe.
interface Accumulator {
  /// Adds a value, and returns by how many bytes the retained values have grown or shrunk.
  long add(BsonValue value);

  BsonValue result();

  static Accumulator of(String name, Collation order) {
    return switch (name) {
      case "$sum", "$avg", "$stdDevPop", "$stdDevSamp" -> new Moments(name);
      case "$count" -> new Folded(_ -> true, _ -> Values.of(1), Numbers::add);
      case "$min" ->
          new Folded(
              value -> !Values.isNothing(value), value -> value, BinaryOperator.minBy(order));
      case "$max" ->
          new Folded(
              value -> !Values.isNothing(value), value -> value, BinaryOperator.maxBy(order));
      case "$first" -> new Folded(_ -> true, Values::orNull, (first, _) -> first);
      case "$last" -> new Folded(_ -> true, Values::orNull, (_, last) -> last);
      case "$push" -> new Gathered(new ArrayList<>());
      case "$addToSet" -> new Gathered(new TreeSet<>(order));
      case "$mergeObjects" -> new Merged(new BsonDocument());
      default -> throw Code.INVALID_PIPELINE_OPERATOR.of("unsupported accumulator: " + name);
    };
  }

  /// Collects the values into an array.
  record Gathered(Collection<BsonValue> values) implements Accumulator {
    @Override
    public long add(BsonValue value) {
      return !Values.isMissing(value) && values.add(value) ? MemoryBudget.sizeOf(value) : 0;
    }

    @Override
    public BsonValue result() {
      return Values.of(values);
    }
  }

  /// Merges the fields of all documents.
  record Merged(BsonDocument result) implements Accumulator {
    @Override
    public long add(BsonValue value) {
      long growth = 0;
      if (!Values.isNothing(value)) {
        for (Map.Entry<String, BsonValue> field : value.asDocument().entrySet()) {
          BsonValue old = result.put(field.getKey(), field.getValue());
          growth +=
              MemoryBudget.sizeOf(field.getValue())
                  + (old == null
                      ? MemoryBudget.FIELD_BYTES + field.getKey().length()
                      : -MemoryBudget.sizeOf(old));
        }
      }
      return growth;
    }
  }

  /// Folds the values with a binary operator.
  final class Folded implements Accumulator {
    private final Predicate<BsonValue> counts;
    private final UnaryOperator<BsonValue> taken;
    private final BinaryOperator<BsonValue> fold;
    private BsonValue kept = Values.MISSING;
    private long bytes;

    Folded(
        Predicate<BsonValue> counts,
        UnaryOperator<BsonValue> taken,
        BinaryOperator<BsonValue> fold) {
      this.counts = counts;
      this.taken = taken;
      this.fold = fold;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // Identity avoids measuring a retained value again.
    public long add(BsonValue value) {
      if (!counts.test(value)) {
        return 0;
      }
      BsonValue old = kept;
      kept = Values.isMissing(old) ? taken.apply(value) : fold.apply(old, taken.apply(value));
      long oldBytes = bytes;

      bytes = kept == old ? bytes : MemoryBudget.sizeOf(kept);
      return bytes - oldBytes;
    }

    @Override
    public BsonValue result() {
      return Values.orNull(kept);
    }
  }

  /// Computes the sum, mean and standard deviation of the numeric values. Uses compensated
  /// summation for doubles and Welford's algorithm for the deviation.
  final class Moments implements Accumulator {
    private final String name;
    private final Sum total = new Sum();
    private long count;
    private double mean;
    private double squares;

    Moments(String name) {
      this.name = name;
    }

    @Override
    public long add(BsonValue value) {
      Operation.progress(Operation.STEP);
      if (value instanceof BsonNumber number) {
        total.add(number);
        double off = number.doubleValue() - mean;
        mean += off / ++count;
        squares += off * (number.doubleValue() - mean);
      }
      return 0;
    }

    /// Adds the values of another instance.
    void addAll(Moments other) {
      if (other.count > 0) {
        total.addAll(other.total);
        double off = other.mean - mean;
        double weight = (double) other.count / (count + other.count);
        squares += other.squares + count * weight * off * off;
        mean += off * weight;
        count += other.count;
      }
    }

    long count() {
      return count;
    }

    @Override
    public BsonValue result() {
      BsonValue sum = total.result();
      long divisor = name.equals("$stdDevSamp") ? count - 1 : count;
      if (name.equals("$sum")) {
        return sum;
      }
      if (divisor <= 0) {
        return BsonNull.VALUE;
      }
      return name.equals("$avg")
          ? Numbers.divide(sum, Values.of(count))
          : Values.of(Math.sqrt(squares / divisor));
    }
  }
}
