package dev.pinfold.contentbackup.archive;

import java.time.Clock;
import java.time.Duration;

/// Spaces out the full scans of the archive. The first pass is due at once.
///
/// Not thread-safe.
final class PassSchedule {

  private final Clock clock;
  private final long interval;
  private long started;
  private long ended;
  private long duration;
  private boolean first = true;

  PassSchedule(Clock clock, Duration interval) {
    this.clock = clock;
    this.interval = interval.toMillis();
    this.started = clock.millis();
  }

  /// Even a requested pass waits for as long as the previous one took, up to the interval.
  boolean isDue(boolean requested) {
    return first
        || Math.abs(clock.millis() - ended)
            >= (requested ? Math.min(duration, interval) : interval);
  }

  void start() {
    first = false;
    started = clock.millis();
  }

  void end() {
    ended = clock.millis();
    duration = ended - started;
  }
}
