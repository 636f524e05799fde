package dev.pinfold.cql.pins.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A range is hot if its rate is both high and far above the mean.
class SlotRangeTest {

  @ParameterizedTest
  @CsvSource({
    "0, 0, 99, 9, false",
    "0, 0, 100, 0, true",
    "0, 0, 0, 10, true",
    "1000, 100, 3900, 390, false",
    "1000, 100, 4100, 100, true",
    "1000, 100, 1000, 410, true"
  })
  void oneRangeAmongEqualOnes(int reads, int writes, int ownReads, int ownWrites, boolean hot) {
    SlotRange own = new SlotRange(0, 0, 0, ownReads, ownWrites, null);
    List<SlotRange> all = new ArrayList<>(List.of(own));
    for (int range = 1; range < SlotRange.COUNT; range++) {
      all.add(new SlotRange(range, 0, 0, reads, writes, null));
    }
    assertEquals(hot ? List.of(own) : List.of(), SlotRange.hot(all));
  }
}
