package dev.pinfold.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.MemoryPool;
import org.junit.jupiter.api.Test;

class ReservationTest {

  @Test
  void add_readerExceedsItsShare_rejectsOnlyThatReader() {
    MemoryPool budget = new MemoryPool(1_000);
    try (Reservation greedy = new Reservation(budget, "a");
        Reservation other = new Reservation(budget, "b")) {
      greedy.add(750);
      assertEquals(503, assertThrows(Rejection.class, () -> greedy.add(100)).status);
      other.add(100);
      assertEquals(850, budget.reserved());
    }
    assertEquals(0, budget.reserved());
  }
}
