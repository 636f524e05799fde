package dev.pinfold.cql.session;

import java.time.Duration;

/// The circuit breaker's settings. While it is open, calls fail immediately.
///
/// @param failures the number of consecutive failed attempts that opens it
/// @param silence the minimum time without a response before it opens
/// @param pause the initial backoff, which doubles after each failed probe
/// @param pauseLongest the maximum backoff
public record Breaking(int failures, Duration silence, Duration pause, Duration pauseLongest) {

  public static final Breaking DEFAULT =
      new Breaking(32, Duration.ofSeconds(2), Duration.ofMillis(500), Duration.ofSeconds(5));

  public Breaking {
    Unsuitable.check("breaker.failures", failures, 1, 1_000_000);
    Patience.check("breaker.silence", silence, Duration.ZERO);
    Patience.check("breaker.pause", pause, Patience.SHORTEST);
    Patience.check("breaker.pause-longest", pauseLongest, Patience.SHORTEST);
    if (pause.compareTo(pauseLongest) > 0) {
      throw Unsuitable.setting("breaker.pause", pause, "at most breaker.pause-longest");
    }
  }
}
