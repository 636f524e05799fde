package dev.pinfold.volumes.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GridTest {

  @Test
  void itsPartsAreCountSpanAndHowManyAreKept() {
    assertEquals(
        List.of(
            new Grid.Rule(1, Duration.ofHours(1), Integer.MAX_VALUE),
            new Grid.Rule(24, Duration.ofHours(1), 1),
            new Grid.Rule(5, Duration.ofDays(7), 3)),
        Grid.parse("1x1h(keep=all) | 24x60m | 5x1w(keep=3)").rules());
    assertEquals(
        "1x1h(keep=all) | 24x1h | 5x7d(keep=3) | 6x30d",
        Grid.parse("1x1h(keep=all) | 24x60m | 5x1w(keep=3)|6x30d").toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "''; a rule is COUNTxINTERVAL",
        "24; a rule is COUNTxINTERVAL",
        "24x1y; a rule is COUNTxINTERVAL",
        "24x1h |; a rule is COUNTxINTERVAL",
        "24x1h(keep=some); a rule is COUNTxINTERVAL",
        "0x1h; the count must be from 1 to 100000",
        "1x0h; the interval must be from 1s to",
        "1x1h(keep=0); keep must be at least 1",
        "35x1d | 24x1h; from fine to coarse, but this interval is shorter than that of 35x1d",
        "9999x999d; exceeds 36600 days",
        "1x4000d; the interval must be from 1s to 3660d"
      })
  void whatIsWrongIsSaidWithItsPlace(String text, String why) {
    ProblemException wrong = assertThrows(ProblemException.class, () -> Grid.parse(text));
    assertEquals("invalid_grid", wrong.problem().code());
    assertTrue(wrong.problem().message().contains(why), wrong.problem().message());
  }

  @Test
  void partsHaveABound() {
    assertThrows(ProblemException.class, () -> Grid.parse("1x1h|".repeat(16) + "1x1h"));
  }
}
