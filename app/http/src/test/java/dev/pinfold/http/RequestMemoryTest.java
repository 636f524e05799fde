package dev.pinfold.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// What requests share: nobody has all of it.
class RequestMemoryTest {

  @Test
  void oneHasHalfAndThereIsAlwaysSomeForTheNext() {
    FairShareLimiter shares = new FairShareLimiter(12);
    assertTrue(shares.take("a", 6));
    assertFalse(shares.take("a", 1));
    assertTrue(shares.take("b", 3));
    assertFalse(shares.take("b", 1));
    assertTrue(shares.take("c", 1));
    assertTrue(shares.take("d", 1));
    assertEquals(11, shares.taken());
    shares.give("a", 6);
    assertTrue(shares.take("a", 3));
    shares.give("a", 3);
    shares.give("b", 3);
    shares.give("c", 1);
    shares.give("d", 1);
    assertEquals(0, shares.taken());
  }

  @Test
  void theOnlyPlaceIsTaken() {
    FairShareLimiter one = new FairShareLimiter(1);
    assertTrue(one.take("a", 1));
    assertFalse(one.take("b", 1));
  }

  @Test
  void whoFindsNoneWaitsUntilSomeIsGivenBack() throws Exception {
    RequestMemory memory = new RequestMemory(100, Duration.ofSeconds(20));
    memory.take("a", 50);
    CompletableFuture<Void> more = CompletableFuture.runAsync(() -> memory.take("a", 40));
    memory.take("b", 20);
    assertFalse(more.isDone());
    memory.give("a", 50);
    more.get(20, TimeUnit.SECONDS);
    assertEquals(60, memory.taken());
  }

  @Test
  void whoWaitsForTooLongIsRefusedAndHasTakenNothing() {
    RequestMemory memory = new RequestMemory(100, Duration.ofMillis(10));
    memory.take("a", 50);
    Failure failure = assertThrows(FailureException.class, () -> memory.take("a", 10)).failure();
    assertEquals(503, failure.status());
    assertEquals("Retry-After", failure.headers().getFirst().name());
    memory.give("a", 50);
    assertEquals(0, memory.taken());
  }
}
