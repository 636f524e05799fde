package dev.pinfold.feeds.carrier;

import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The status of a feed. Times are Unix milliseconds.
///
/// @param position the position of the last delivered change
/// @param walked the source rows scanned by the running copy, check or rebuild
/// @param carried the rows written or deleted since startup
/// @param failures the failed calls since startup
/// @param refused the number of dead-lettered rows
/// @param moved the time of the last successful step
/// @param current when the sink was last up to date; initially the startup time
/// @param checked when all rows were last compared or copied; 0 if never
/// @param answered the id of the last completed check command
/// @param differences the rows that the last check repaired
/// @param failure why the last step failed; null if it succeeded
public record FeedStatus(
    State state,
    long position,
    long walked,
    long carried,
    long failures,
    long refused,
    long moved,
    long current,
    long checked,
    long answered,
    long differences,
    @Nullable String failure) {
  /// The names of all alerts.
  public static final List<String> ALERTS =
      List.of("stalled", "lagging", "held", "refused", "differed");

  /// What a feed does.
  public enum State {
    STARTING,
    COPYING,
    FOLLOWING,
    CHECKING,
    REBUILDING,
    PAUSED,
    /// The feed would delete nearly all rows in the sink, and waits for confirmation.
    HELD;

    /// Returns the name in stored records.
    @JsonValue
    String stored() {
      return name();
    }

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static FeedStatus starting(long now) {
    return new FeedStatus(State.STARTING, 0, 0, 0, 0, 0, now, now, 0, 0, 0, null);
  }

  FeedStatus with(State other, @Nullable String why) {
    return new FeedStatus(
        other,
        position,
        walked,
        carried,
        failures,
        refused,
        moved,
        current,
        checked,
        answered,
        differences,
        why);
  }

  /// For how long the sink may have lacked a change.
  public Duration lag(long now) {
    return Duration.ofMillis(Math.max(0, now - current));
  }

  /// Returns the firing alerts by name. They depend on the clock, so a hanging call is detected
  /// too.
  public Map<String, String> alerts(FeedPlan plan, long now) {
    Map<String, String> alerts = new LinkedHashMap<>();
    long limit = plan.stalledAfter().toMillis();
    if (state == State.HELD) {
      alerts.put(
          "held",
          "almost none of the sink's rows exist in the store; to delete them, run: pinfold feed resume "
              + plan.name()
              + " --yes");
    } else if (state != State.PAUSED && now - moved > limit) {
      alerts.put(
          "stalled",
          "no progress for "
              + (now - moved) / 1_000
              + " s"
              + (failure == null ? "" : ": " + failure));
    } else if (state != State.PAUSED && state != State.COPYING && now - current > limit) {
      alerts.put("lagging", "changes arrive faster than the sink accepts them");
    }
    if (refused > 0) {
      alerts.put(
          "refused",
          "the sink rejected "
              + refused
              + " rows; list them with: pinfold feed status "
              + plan.name());
    }
    if (differences > 0) {
      alerts.put(
          "differed",
          "the last check repaired "
              + differences
              + " rows: the sink lost them, or another client writes to it");
    }
    return alerts;
  }
}
