package dev.pinfold.cli.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The timer of `--wait-timeout`. While it runs, it also limits the command's requests, so that an
/// unresponsive server cannot prolong the wait.
///
/// Not thread-safe.
public final class WaitTimeout {

  /// The minimum read timeout, which lets a working server respond to the last poll.
  private static final Duration READ_MIN = Duration.ofSeconds(5);

  private @Nullable Duration limit;
  private long startNanos;

  /// Starts or restarts the timer.
  ///
  /// @param timeout null for no timeout
  public void start(@Nullable Duration timeout) {
    limit = timeout;
    startNanos = System.nanoTime();
  }

  /// Removes the timeout, for the requests that follow a wait.
  public void stop() {
    limit = null;
  }

  public boolean hasExpired() {
    return limit != null && !remaining(limit).isPositive();
  }

  /// Returns the read timeout for the next request, or zero for none.
  ///
  /// @param configured the read timeout outside a wait, or zero for none
  Duration readTimeout(Duration configured) {
    if (limit == null) {
      return configured;
    }
    Duration timeout = Collections.max(List.of(remaining(limit), READ_MIN));
    return configured.isZero() || timeout.compareTo(configured) < 0 ? timeout : configured;
  }

  private Duration remaining(Duration timeout) {
    return timeout.minusNanos(System.nanoTime() - startNanos);
  }
}
