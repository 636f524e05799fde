package dev.pinfold.node.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.node.doctor.ClockCheck.OtherClock;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockCheckTest {

  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  /// A clock that goes at the pace that a test sets.
  private static final class SetClock extends Clock {

    private Instant now;
    private long nanos;
    private final Duration step;

    SetClock(Instant now, Duration step) {
      this.now = now;
      this.step = step;
    }

    void pass(Duration time) {
      nanos += time.toNanos();
      now = now.plus(time).plus(step);
    }

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  private static List<String> examine(Instant now, Duration step, OtherClock... others) {
    SetClock clock = new SetClock(now, step);
    return new ClockCheck(clock, () -> clock.nanos, clock::pass)
        .examine(List.of(others)).stream()
            .map(finding -> finding.status() + " " + finding.found())
            .toList();
  }

  @Test
  void believesAClockThatGoesEvenly() {
    assertEquals(
        List.of("OK system clock is stable (" + NOW + ")"),
        examine(
            NOW,
            Duration.ofMillis(20),
            new OtherClock("a peer", NOW.minusSeconds(2), NOW),
            new OtherClock("a silent one", null, NOW)));
  }

  @Test
  void findsClocksThatAreWrong() {
    assertEquals(
        List.of("FAILED system time 1970-01-01T00:00:00Z is implausible"),
        examine(Instant.EPOCH, Duration.ZERO));
    assertEquals(
        List.of("WARNING system clock jumped: it advanced 700 ms in 200 ms"),
        examine(NOW, Duration.ofMillis(500)));
    assertEquals(
        List.of("WARNING system clock jumped: it advanced -800 ms in 200 ms"),
        examine(NOW, Duration.ofSeconds(-1)));
    assertEquals(
        List.of(
            "WARNING system clock is 10 seconds ahead of the clock of one",
            "WARNING system clock is 10 seconds behind the clock of another"),
        examine(
            NOW,
            Duration.ZERO,
            new OtherClock("one", NOW.minusSeconds(10), NOW),
            new OtherClock("another", NOW.plusSeconds(10), NOW)));
  }
}
