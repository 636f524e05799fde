package dev.pinfold.feeds;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How a system likes to be written to.
///
/// @param least rows of a batch while more are waiting
/// @param most rows of a batch
/// @param pause between batches that are not full
/// @param heartbeat how often progress is saved, and the sink is asked whether it still has it
public record Pace(int least, int most, Duration pause, Duration heartbeat) {
  /// The same with another heartbeat; null for this one.
  public Pace every(@Nullable Duration other) {
    return other == null
        ? this
        : new Pace(least, most, other.compareTo(pause) < 0 ? other : pause, other);
  }
}
