package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.records.CamelCase;
import org.jspecify.annotations.Nullable;

/// The state of the webhooks of one server or of all.
///
/// @param failing the number of enabled webhooks whose attempts have all failed for an hour
/// @param overflowing the number of enabled webhooks that dropped messages and have not caught up
/// @param gapAt the Unix time in milliseconds of the last gap in the change log, or 0
/// @param stalled why events have not been collected for a minute; otherwise null
@CamelCase
public record DispatcherStatus(
    long enabled,
    long disabled,
    long failing,
    long overflowing,
    long pending,
    long gapAt,
    @Nullable String stalled) {

  static final DispatcherStatus IDLE = new DispatcherStatus(0, 0, 0, 0, 0, 0, null);

  DispatcherStatus plus(DispatcherStatus other) {
    return new DispatcherStatus(
        enabled + other.enabled,
        disabled + other.disabled,
        failing + other.failing,
        overflowing + other.overflowing,
        pending + other.pending,
        Math.max(gapAt, other.gapAt),
        stalled == null ? other.stalled : stalled);
  }
}
