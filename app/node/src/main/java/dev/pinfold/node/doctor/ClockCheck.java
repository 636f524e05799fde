package dev.pinfold.node.doctor;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Checks the system clock, which determines pin expiry and the order of requests in lists.
final class ClockCheck {

  /// Any earlier time predates Pinfold and must be wrong.
  private static final Instant EARLIEST = Instant.parse("2025-01-01T00:00:00Z");

  private static final Duration LATEST_AHEAD = Duration.ofDays(365L * 100);
  private static final Duration WATCHED = Duration.ofMillis(200);
  private static final Duration STEP_MAX = Duration.ofMillis(100);

  /// Allows for the one-second resolution of the `Date` header and for network latency.
  private static final Duration SKEW_MAX = Duration.ofSeconds(3);

  private static final String SET_IT =
      "synchronize the clock with NTP, for example with chrony or systemd-timesyncd";

  private final Clock clock;
  private final LongSupplier nanos;
  private final Pause pause;

  /// Sleeps.
  @FunctionalInterface
  interface Pause {
    void of(Duration time) throws InterruptedException;
  }

  /// @param nanos a monotonic clock
  ClockCheck(Clock clock, LongSupplier nanos, Pause pause) {
    this.clock = clock;
    this.nanos = nanos;
    this.pause = pause;
  }

  /// A reading of a remote clock.
  /// @param told the remote time
  /// @param asked the local time of the reading
  record OtherClock(String whose, @Nullable Instant told, Instant asked) {}

  List<Finding> examine(List<OtherClock> others) {
    List<Finding> findings = new ArrayList<>();
    Instant now = clock.instant();
    if (now.isBefore(EARLIEST) || now.isAfter(EARLIEST.plus(LATEST_AHEAD))) {
      findings.add(
          Finding.failed(
              "clock",
              "system time " + now.truncatedTo(ChronoUnit.SECONDS) + " is implausible",
              "set the system clock"));
    }
    Finding steps = steps();
    if (steps != null) {
      findings.add(steps);
    }
    for (OtherClock other : others) {
      Instant told = other.told();
      if (told != null) {
        Duration skew = Duration.between(told, other.asked());
        if (skew.abs().compareTo(SKEW_MAX) > 0) {
          findings.add(
              Finding.warning(
                  "clock",
                  "system clock is "
                      + skew.abs().toSeconds()
                      + " seconds "
                      + (skew.isNegative() ? "behind" : "ahead of")
                      + " the clock of "
                      + other.whose(),
                  SET_IT));
        }
      }
    }
    if (findings.isEmpty()) {
      findings.add(
          Finding.ok(
              "clock", "system clock is stable (" + now.truncatedTo(ChronoUnit.SECONDS) + ")"));
    }
    return findings;
  }

  /// Returns a warning if the system clock jumps during a short observation, or null.
  private @Nullable Finding steps() {
    Instant start = clock.instant();
    long startNanos = nanos.getAsLong();
    try {
      pause.of(WATCHED);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
    Duration passed = Duration.ofNanos(nanos.getAsLong() - startNanos);
    Duration shown = Duration.between(start, clock.instant());
    Duration step = shown.minus(passed);
    return step.abs().compareTo(STEP_MAX) > 0
        ? Finding.warning(
            "clock",
            "system clock jumped: it advanced "
                + shown.toMillis()
                + " ms in "
                + passed.toMillis()
                + " ms",
            SET_IT)
        : null;
  }
}
