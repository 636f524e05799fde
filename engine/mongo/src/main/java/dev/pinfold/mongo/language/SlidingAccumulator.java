package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// An accumulator whose values are removed in the order in which they were added, in amortized
/// constant or logarithmic time. The caller accounts for their memory, so `add` returns 0.
///
/// Result types and the choice among equal values are those of MongoDB's sliding windows, which
/// differ from those of `$group`.
interface SlidingAccumulator extends Accumulator {
  /// Removes the oldest value, which the caller passes.
  void remove(BsonValue oldest);

  static SlidingAccumulator of(String name, Collation order) {
    return switch (name) {
      case "$sum", "$avg", "$stdDevPop", "$stdDevSamp" -> new TwoStacks(name);
      case "$min", "$max", "$addToSet" -> new Multiset(name, new TreeMap<>(order));
      case "$first", "$last", "$push" -> new Sequence(name, new ArrayDeque<>());
      default -> throw new IllegalArgumentException("not a sliding accumulator: " + name);
    };
  }

  /// Keeps the values in their order.
  record Sequence(String name, Deque<BsonValue> values) implements SlidingAccumulator {
    private boolean keeps(BsonValue value) {
      return !name.equals("$push") || !Values.isMissing(value);
    }

    @Override
    public long add(BsonValue value) {
      if (keeps(value)) {
        values.add(Values.orNull(value));
      }
      return 0;
    }

    @Override
    public void remove(BsonValue oldest) {
      if (keeps(oldest)) {
        values.removeFirst();
      }
    }

    @Override
    public BsonValue result() {
      if (name.equals("$push")) {
        return Values.of(values);
      }
      return Objects.requireNonNullElse(
          name.equals("$first") ? values.peekFirst() : values.peekLast(), BsonNull.VALUE);
    }
  }

  /// Keeps the values sorted, and equal values in their order.
  record Multiset(String name, NavigableMap<BsonValue, Deque<BsonValue>> values)
      implements SlidingAccumulator {
    private boolean keeps(BsonValue value) {
      return name.equals("$addToSet") ? !Values.isMissing(value) : !Values.isNothing(value);
    }

    @Override
    public long add(BsonValue value) {
      if (keeps(value)) {
        values.computeIfAbsent(value, _ -> new ArrayDeque<>(1)).add(value);
      }
      return 0;
    }

    @Override
    public void remove(BsonValue oldest) {
      if (keeps(oldest)) {
        Deque<BsonValue> equal = Objects.requireNonNull(values.remove(oldest));
        equal.removeFirst();
        if (!equal.isEmpty()) {
          values.put(equal.getFirst(), equal);
        }
      }
    }

    @Override
    public BsonValue result() {
      if (name.equals("$addToSet")) {
        return Values.of(values.keySet());
      }
      if (values.isEmpty()) {
        return BsonNull.VALUE;
      }
      return name.equals("$min") ? values.firstKey() : values.lastEntry().getValue().getLast();
    }
  }

  /// Computes [Moments] with a queue of two stacks. It never subtracts, so a large or infinite
  /// value has no effect after its removal.
  final class TwoStacks implements SlidingAccumulator {
    private final String name;

    /// For each of the older values, the moments from that value to the last of the older values.
    private final Deque<Moments> older = new ArrayDeque<>();

    private final Deque<BsonValue> newer = new ArrayDeque<>();
    private Moments ofNewer;

    TwoStacks(String name) {
      this.name = name;
      this.ofNewer = new Moments(name);
    }

    @Override
    public long add(BsonValue value) {
      newer.add(value);
      return ofNewer.add(value);
    }

    @Override
    public void remove(BsonValue oldest) {
      if (older.isEmpty()) {
        while (!newer.isEmpty()) {
          Moments suffix = ofOlder();
          suffix.add(newer.removeLast());
          older.push(suffix);
        }
        ofNewer = new Moments(name);
      }
      older.pop();
    }

    private Moments ofOlder() {
      Moments copy = new Moments(name);
      if (!older.isEmpty()) {
        copy.addAll(older.element());
      }
      return copy;
    }

    @Override
    public BsonValue result() {
      Moments all = ofOlder();
      all.addAll(ofNewer);
      BsonValue result = all.result();
      if ((name.equals("$stdDevPop") || name.equals("$stdDevSamp")) && result.isDouble()) {
        if (Numbers.isNaN(result)) {
          return BsonNull.VALUE;
        }
        return all.count() == 1 ? Numbers.ZERO : result;
      }
      return result.isInt64() ? Numbers.narrow(result.asInt64().getValue()) : result;
    }
  }
}
