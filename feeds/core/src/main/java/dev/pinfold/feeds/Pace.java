package dev.pinfold.feeds;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The batch sizes and write intervals that suit a sink.
///
/// @param least the minimum rows per batch while more are waiting
/// @param most the maximum rows per batch
/// @param pause the delay between batches that are not full
/// @param heartbeat the interval at which the progress is verified in the sink and saved
public record Pace(int least, int most, Duration pause, Duration heartbeat) {
  /// Returns this pace with another heartbeat interval, or unchanged if the argument is null.
  public Pace every(@Nullable Duration other) {
    return other == null
        ? this
        : new Pace(least, most, other.compareTo(pause) < 0 ? other : pause, other);
  }
}
