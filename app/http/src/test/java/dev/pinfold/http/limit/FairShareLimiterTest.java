package dev.pinfold.http.limit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/// What requests share: nobody has all of it.
class FairShareLimiterTest {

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
}
