package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests which callers share a round. The round of item 0 stalls until the test releases it.
class RoundCombinerTest {

  private final List<List<Integer>> rounds = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();

  /// Runs a task on a new thread, and returns when that thread waits or has ended.
  private static CompletableFuture<Void> call(RoundCombiner<Integer> combiner, int item) {
    return CompletableFuture.runAsync(
        () -> combiner.run(item),
        task -> {
          Thread thread = Thread.ofPlatform().start(task);
          while (thread.isAlive() && thread.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
          }
        });
  }

  private RoundCombiner<Integer> stalled(Duration timeout) {
    RoundCombiner<Integer> combiner =
        new RoundCombiner<>(
            items -> {
              rounds.add(items);
              if (items.contains(0)) {
                release.join();
              }
              if (items.contains(-1)) {
                throw new OutOfMemoryError("injected");
              }
            },
            _ -> 1,
            3,
            timeout);
    assertFalse(call(combiner, 0).isDone());
    return combiner;
  }

  @AfterEach
  void end() {
    release.complete(true);
  }

  @Test
  void run_duringARound_sharesTheNextOne() {
    RoundCombiner<Integer> combiner = stalled(Duration.ofDays(1));
    CompletableFuture<Void> both = CompletableFuture.allOf(call(combiner, 1), call(combiner, 2));
    release.complete(true);
    both.join();
    combiner.run(3);
    assertEquals(List.of(List.of(0), List.of(1, 2), List.of(3)), rounds);
  }

  @Test
  void run_fullRound_overtakesAStalledOne() {
    RoundCombiner<Integer> combiner = stalled(Duration.ofDays(1));
    CompletableFuture.allOf(call(combiner, 1), call(combiner, 2), call(combiner, 3)).join();
    assertEquals(List.of(List.of(0), List.of(1, 2, 3)), rounds);
  }

  @Test
  void run_afterTheTimeout_overtakesAStalledRound() {
    stalled(Duration.ofMillis(1)).run(1);
    assertEquals(List.of(List.of(0), List.of(1)), rounds);
  }

  @Test
  void run_errorInASharedRound_reachesEveryCaller() {
    RoundCombiner<Integer> combiner = stalled(Duration.ofDays(1));
    List<CompletableFuture<Void>> calls = List.of(call(combiner, 1), call(combiner, -1));
    release.complete(true);
    for (CompletableFuture<Void> call : calls) {
      assertInstanceOf(
          OutOfMemoryError.class, assertThrows(CompletionException.class, call::join).getCause());
    }
    combiner.run(2);
    assertEquals(List.of(2), rounds.getLast());
  }
}
