package dev.pinfold.pins.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RevisitScheduleTest {

  private final RevisitSchedule schedule = new RevisitSchedule();
  private final FailedMoves failedMoves = new FailedMoves();

  @Test
  void advance_correctClock_doublesTheIntervalUpToSixHours() {
    assertEquals(List.of(10, 20, 40, 80, 160, 320, 640, 1_000, 1_360), visits(0, 0, 1_400));
  }

  @Test
  void advance_clockWasAhead_restartsTheIntervals() {
    assertEquals(List.of(60), visits(0, 60, 61));
    assertEquals(List.of(12, 22, 42), visits(0, 2, 60));
  }

  @Test
  void advance_clockWasBehind_countsTheJumpAsOneInterval() {
    assertEquals(List.of(), visits(-1_440, -1_440, -1_439));
    assertEquals(List.of(2, 12, 32), visits(-1_440, 2, 60));
  }

  @Test
  void advance_pinsAreMisplacedAgain_restartsTheIntervals() {
    assertEquals(List.of(10, 20, 40, 80), visits(0, 0, 90));
    assertEquals(List.of(110, 120, 140), visits(100, 100, 170));
  }

  @Test
  void advance_moveIsBackingOff_addsOneVisitAfterTheBackoff() {
    failedMoves.add(Cid.parse("bafkqaaa"), "peer", minute(5));
    assertEquals(List.of(10, 14, 20, 40), visits(0, 5, 60));
  }

  /// Returns the minutes of a range in which a visit is due.
  private List<Integer> visits(int since, int first, int last) {
    return IntStream.rangeClosed(first, last)
        .filter(now -> schedule.advance(minute(since), minute(now), failedMoves))
        .boxed()
        .toList();
  }

  private static Instant minute(int number) {
    return Instant.parse("2030-01-01T00:00:00Z").plus(Duration.ofMinutes(number));
  }
}
