package dev.pinfold.mongo.language;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The limits of `$setWindowFields`. `AgainstMongoTest` checks its results.
final class WindowFieldsTest {
  private static List<BsonValue> run(String function, Stream<?> values, int memoryBytes) {
    try (MemoryBudget memory = new MemoryBudget(new MemoryPool(memoryBytes), "");
        Stream<BsonDocument> results =
            new WindowFields(
                    Cases.value("{sortBy: {}, output: {v: " + function + "}}"),
                    Context.of(Collation.SIMPLE, new BsonDocument(), Instant.EPOCH, memory))
                .first(Selection.ALL)
                .apply(values.map(value -> Values.document("a", value)))) {
      return results.map(result -> result.get("v")).toList();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {$shift: {output: '$a', by: 1}} | $shift
          {$sum: 1, window: {range: [-1, 0], unit: 'day'}} | range
          {$sum: 1, window: {documents: [0, {$add: [1, 1]}]}} | bounds
          """)
  void unsupportedFeatureIsRejectedByName(String function, String name) {
    CommandException e =
        assertThrows(CommandException.class, () -> run(function, Stream.empty(), 1 << 20));
    assertEquals(Code.NOT_IMPLEMENTED, e.code());
    assertTrue(e.getMessage().contains(name), e.getMessage());
  }

  @Test
  void slidingSumIsExactAfterALargeValueLeaves() {
    assertEquals(
        Cases.value("[1e300, 1e300, 3, 2.5]").asArray().getValues(),
        run("{$sum: '$a', window: {documents: [-1, 0]}}", Stream.of(1e300, 1, 2, 0.5), 1 << 20));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$max: '$a', window: {documents: [-5000, 0]}}",
        "{$max: '$a', window: {documents: ['unbounded', -5000]}}",
        "{$count: {}, window: {documents: ['unbounded', 5000]}}",
        "{$push: '$a'}"
      })
  void windowThatExceedsTheMemoryLimitFails(String function) {
    Stream<String> values = Stream.generate(() -> "x".repeat(5_000)).limit(300);
    assertEquals(
        Code.EXCEEDED_MEMORY_LIMIT,
        assertThrows(CommandException.class, () -> run(function, values, 2 << 20)).code());
  }

  @ParameterizedTest
  @ValueSource(strings = {"$sum", "$min", "$addToSet"})
  void workDoesNotGrowWithTheWindow(String operator) {
    int narrow = work(operator, "[-1, 0]");
    for (String bounds : List.of("['unbounded', 0]", "[-500, 500]", "[0, 'unbounded']")) {
      assertTrue(work(operator, bounds) < 3 * narrow, bounds);
    }
  }

  /// Counts the cancellation checks, of which there is one per fixed amount of reported work.
  private static int work(String operator, String bounds) {
    AtomicInteger checks = new AtomicInteger();
    new Operation() {
      @Override
      public RuntimeException cancellation() {
        checks.incrementAndGet();
        return null;
      }
    }.execute(
        () ->
            run(
                "{%s: '$a', window: {documents: %s}}".formatted(operator, bounds),
                IntStream.range(0, 1_500).mapToObj(i -> i % 3),
                64 << 20));
    return checks.get();
  }
}
