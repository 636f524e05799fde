package dev.pinfold.feeds.carrier;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a feed is. Times are milliseconds since 1970.
///
/// @param position of the last change that was carried
/// @param walked rows of the source that the copy, check or rebuild under way has passed
/// @param carried rows that were written or removed since the start
/// @param failures of calls since the start
/// @param refused rows that are set aside
/// @param moved when something last went well
/// @param current when the sink last had all changes; the start if it has not since
/// @param checked when all rows were last compared or copied; 0 if never
/// @param answered the last order to check that is fulfilled
/// @param differences that were found and mended then
/// @param failure why the last step failed; null if it did not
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
    /// It would remove all that the sink has, and waits for a yes.
    HELD;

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

  /// What needs somebody, by its name. It goes by the clock, so a call that hangs is noticed too.
  public Map<String, String> alerts(FeedPlan plan, long now) {
    Map<String, String> alerts = new LinkedHashMap<>();
    long limit = plan.stalledAfter().toMillis();
    if (state == State.HELD) {
      alerts.put(
          "held",
          "the store has hardly any of the rows in the sink; if they are to go: pinfold feed resume "
              + plan.name()
              + " --yes");
    } else if (state != State.PAUSED && now - moved > limit) {
      alerts.put(
          "stalled",
          "nothing has moved for "
              + (now - moved) / 1_000
              + " s"
              + (failure == null ? "" : ": " + failure));
    } else if (state != State.PAUSED && state != State.COPYING && now - current > limit) {
      alerts.put("lagging", "changes come faster than the sink takes them");
    }
    if (refused > 0) {
      alerts.put(
          "refused", "the sink refuses " + refused + " rows: pinfold feed status " + plan.name());
    }
    if (differences > 0) {
      alerts.put(
          "differed",
          "the last check mended "
              + differences
              + " rows: the sink has lost them, or others write to it");
    }
    return alerts;
  }
}
