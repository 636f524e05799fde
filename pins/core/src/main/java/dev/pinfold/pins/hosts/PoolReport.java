package dev.pinfold.pins.hosts;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An agent's report on the ZFS pool under its daemon. The numbers are those of the last successful
/// measurement, or -1 if there was none.
///
/// @param detail the reason why the pool is not online
/// @param dataErrors the errors that the pool could not correct
public record PoolReport(
    String dataset,
    Health health,
    String detail,
    long readErrors,
    long writeErrors,
    long checksumErrors,
    long dataErrors,
    long usedBytes,
    long availableBytes,
    double compressionRatio,
    long fragmentationPercent,
    long scrubAgeSeconds) {

  /// The states of a pool. Only an online pool receives new replicas.
  public enum Health {
    ONLINE,
    /// The pool has lost redundancy, so each of its pins needs a replica elsewhere.
    DEGRADED,
    /// The agent also reports its daemon as down.
    FAULTED,
    /// The measurement fails or hangs.
    UNKNOWN;

    /// Returns the name in the API and in stored records.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /// Returns [#UNKNOWN] for a state of a later version.
    @JsonCreator
    public static Health parse(String word) {
      return Stream.of(values()).filter(each -> each.word().equals(word)).findAny().orElse(UNKNOWN);
    }
  }

  /// Returns whether reads have failed since an earlier report. A lower count also means that,
  /// unless it is 0, because `zpool clear` and a reboot reset the counters.
  public boolean hasNewErrors(@Nullable PoolReport before) {
    return (readErrors > 0 && (before == null || readErrors != before.readErrors))
        || (checksumErrors > 0 && (before == null || checksumErrors != before.checksumErrors))
        || (dataErrors > 0 && (before == null || dataErrors != before.dataErrors));
  }
}
