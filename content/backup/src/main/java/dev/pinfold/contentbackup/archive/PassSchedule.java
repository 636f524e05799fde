package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.SteadyClock;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;

/// Spaces out the full scans of the archive.
///
/// Not thread-safe.
final class PassSchedule {

  private final InstantSource timer;
  private final long interval;
  private long started;
  private long ended;
  private long duration;
  private boolean first;

  /// @param lastEnded the time at which the last pass ended, or 0 if the first is due at once
  PassSchedule(Clock clock, Duration interval, long lastEnded) {
    this.timer = SteadyClock.timer(clock);
    this.interval = interval.toMillis();
    this.started = timer.millis();
    this.first = lastEnded == 0;
    this.ended = started - Math.abs(clock.millis() - lastEnded);
  }

  /// Even a requested pass waits for as long as the previous one took, up to the interval.
  boolean isDue(boolean requested) {
    return first || timer.millis() - ended >= (requested ? Math.min(duration, interval) : interval);
  }

  void start() {
    first = false;
    started = timer.millis();
  }

  void end() {
    ended = timer.millis();
    duration = ended - started;
  }
}
