package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.pins.Registry;
import java.time.Clock;
import java.time.Duration;

/// The wait for peers that imported pins name, and that have never joined. Agents are started one
/// by one: the first must not be given the pins of all others.
///
/// It is on record, for restarts and other servers. Safe for use by many threads.
record Latecomers(Registry registry, Clock clock) {
  private static final String KIND = "server";
  private static final String ID = "latecomers";
  private static final Duration PATIENCE = Duration.ofHours(1);

  /// How the wait stands.
  enum Wait {
    NONE,
    GOING_ON,
    OVER
  }

  /// Begins it anew, as one of those peers has joined.
  void expect() {
    registry.put(KIND, ID, Long.toString(clock.millis()).getBytes(UTF_8));
  }

  Wait state() {
    byte[] since = registry.get(KIND, ID);
    if (since == null) {
      return Wait.NONE;
    }
    // It may have been noted by a clock that was ahead.
    long waited = Math.abs(clock.millis() - Long.parseLong(new String(since, UTF_8)));
    return waited < PATIENCE.toMillis() ? Wait.GOING_ON : Wait.OVER;
  }

  void forget() {
    registry.remove(KIND, ID);
  }
}
