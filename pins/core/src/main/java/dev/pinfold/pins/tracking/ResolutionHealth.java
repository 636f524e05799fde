package dev.pinfold.pins.tracking;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.Resolution;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts resolutions, and detects that they fail as a whole. One owner's broken names are not
/// enough for that, unless the daemon is at fault.
///
/// Not thread-safe.
final class ResolutionHealth {

  private static final long GRACE_MILLIS = Duration.ofMinutes(10).toMillis();
  private static final int NAMES_MIN = 3;
  private static final Set<String> DAEMON_FAULTS =
      Set.of(
          ErrorCodes.DAEMON_UNREACHABLE,
          ErrorCodes.DAEMON_FORBIDDEN,
          ErrorCodes.DAEMON_LACKS_COMMAND,
          ErrorCodes.NO_IPFS_DAEMON);

  long successes;
  long failures;

  /// Some of the names that used to resolve, and have failed since the last success of any name.
  private final Set<String> regressed = new HashSet<>();

  private @Nullable NameError outage;
  private long outageSince;

  void record(String id, Resolution result, long now) {
    NameError error = result.error();
    if (error == null) {
      successes++;
      reset();
      return;
    }
    failures++;
    if (result.succeeded() != null && regressed.size() < NAMES_MIN) {
      regressed.add(id);
    }
    if (DAEMON_FAULTS.contains(error.code()) || regressed.size() == NAMES_MIN) {
      outageSince = outage == null ? now : outageSince;
      outage = error;
    } else {
      outage = null;
    }
  }

  void reset() {
    regressed.clear();
    outage = null;
  }

  /// Returns the last error if no resolution has succeeded for ten minutes, and otherwise null.
  @Nullable NameError outage(long now) {
    return now - outageSince >= GRACE_MILLIS ? outage : null;
  }
}
