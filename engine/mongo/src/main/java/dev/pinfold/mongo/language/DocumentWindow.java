package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonValue;

/// An accumulator of `$setWindowFields` with its `documents` window.
///
/// @param lower the position of the window's first document, relative to the current document
/// @param upper the position of the window's last document, relative to the current document
record DocumentWindow(String operator, Expression input, long lower, long upper) {
  private static final long UNBOUNDED = Long.MAX_VALUE / 2;

  /// The estimated heap size of a value's entry in a [SlidingAccumulator].
  private static final int ENTRY_BYTES = 128;

  private static final Set<String> OPERATORS =
      Set.of(
          "$sum",
          "$count",
          "$avg",
          "$stdDevPop",
          "$stdDevSamp",
          "$min",
          "$max",
          "$first",
          "$last",
          "$push",
          "$addToSet",
          "$mergeObjects");

  /// Compiles an output field, which has the operator and may have a window.
  static DocumentWindow of(String operator, BsonDocument given, boolean sorted, Context context) {
    Code.NOT_IMPLEMENTED.unless(
        OPERATORS.contains(operator), "unsupported window operator: " + operator);
    BsonArray bounds = bounds(given.get("window", new BsonDocument()));
    long lower = bound(bounds.getFirst(), -UNBOUNDED);
    long upper = bound(bounds.getLast(), UNBOUNDED);
    Code.REVERSED_WINDOW_BOUNDS.unless(
        lower <= upper, "the lower bound of a window must not exceed its upper bound");
    Code.WINDOW_WITHOUT_SORT.unless(
        sorted || (lower == -UNBOUNDED && upper == UNBOUNDED), "a bounded window requires sortBy");
    Code.UNSUPPORTED_SLIDING_WINDOW.unless(
        lower == -UNBOUNDED || !operator.equals("$mergeObjects"),
        "$mergeObjects requires the lower bound 'unbounded'");
    BsonValue argument = given.get(operator, Values.MISSING);
    if (operator.equals("$count")) {
      Code.FAILED_TO_PARSE.unless(
          argument.equals(new BsonDocument()), "$count requires the argument {}");
      return new DocumentWindow("$sum", Expressions.compile(Values.of(1), context), lower, upper);
    }
    return new DocumentWindow(operator, Expressions.compile(argument, context), lower, upper);
  }

  private static BsonArray bounds(BsonValue given) {
    Code.FAILED_TO_PARSE.unless(given.isDocument(), "a window must be a document");
    BsonDocument window = given.asDocument();
    if (window.isEmpty()) {
      return new BsonArray(List.of(Values.of("unbounded"), Values.of("unbounded")));
    }
    Code.NOT_IMPLEMENTED.unless(
        !window.containsKey("range") || window.containsKey("documents"),
        "range windows are not supported: use a documents window");
    if (window.size() == 1 && window.get("documents") instanceof BsonArray two && two.size() == 2) {
      return two;
    }
    throw Code.FAILED_TO_PARSE.of("a window must have the form {documents: [lower, upper]}");
  }

  private static long bound(BsonValue given, long unbounded) {
    Code.NOT_IMPLEMENTED.unless(
        !Values.isOperator(given), "expressions are not supported as window bounds");
    if (given.equals(Values.of("unbounded"))) {
      return unbounded;
    }
    if (given.equals(Values.of("current"))) {
      return 0;
    }
    if (given instanceof BsonNumber number && number.doubleValue() == (int) number.doubleValue()) {
      return (int) number.doubleValue();
    }
    throw Code.FAILED_TO_PARSE.of(
        "a window bound must be 'unbounded', 'current' or a 32-bit integer");
  }

  /// Returns whether the window extends to the end of the partition.
  boolean readsToEnd() {
    return upper == UNBOUNDED;
  }

  Frame start(Context context) {
    return new Frame(this, context);
  }

  /// The state of a window in one partition. Each value enters and leaves it at most once.
  static final class Frame {
    private final DocumentWindow window;
    private final MemoryBudget memory;
    private final Accumulator accumulator;

    /// The values after the window.
    private final Deque<BsonValue> waiting = new ArrayDeque<>();

    /// The values in the window, if it has a lower bound.
    private final Deque<BsonValue> inside = new ArrayDeque<>();

    private long entered;
    private long bytes;

    private Frame(DocumentWindow window, Context context) {
      this.window = window;
      this.memory = context.memory();
      this.accumulator =
          window.lower == -UNBOUNDED
              ? Accumulator.of(window.operator, context.collation())
              : SlidingAccumulator.of(window.operator, context.collation());
    }

    DocumentWindow window() {
      return window;
    }

    /// Receives the next document of the partition.
    void offer(BsonDocument document) {
      BsonValue value = window.input.of(document);
      if (window.readsToEnd()) {
        enter(value);
      } else {
        charge(MemoryBudget.sizeOf(value));
        waiting.add(value);
      }
    }

    /// Advances to a position in the partition, after all documents of its window were offered.
    void moveTo(long position) {
      while (!waiting.isEmpty() && entered <= position + window.upper) {
        BsonValue value = waiting.remove();
        charge(-MemoryBudget.sizeOf(value));
        enter(value);
      }
      if (accumulator instanceof SlidingAccumulator sliding) {
        while (!inside.isEmpty() && entered - inside.size() < position + window.lower) {
          BsonValue value = inside.remove();
          charge(-MemoryBudget.sizeOf(value) - ENTRY_BYTES);
          sliding.remove(value);
        }
      }
    }

    private void enter(BsonValue value) {
      entered++;
      charge(accumulator.add(value));
      if (accumulator instanceof SlidingAccumulator) {
        charge(MemoryBudget.sizeOf(value) + ENTRY_BYTES);
        inside.add(value);
      }
    }

    private void charge(long growth) {
      if (growth > 0) {
        memory.reserve(growth);
      } else {
        memory.release(-growth);
      }
      bytes += growth;
    }

    BsonValue result() {
      // $mergeObjects continues to modify its result.
      return accumulator instanceof Accumulator.Merged(BsonDocument merged)
          ? Values.copy(merged)
          : accumulator.result();
    }

    void close() {
      charge(-bytes);
    }
  }
}
