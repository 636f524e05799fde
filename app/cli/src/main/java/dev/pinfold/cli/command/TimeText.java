package dev.pinfold.cli.command;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Formats timestamps as relative or exact times.
final class TimeText {

  private static final Duration DAYS_SHOWN = Duration.ofDays(100);

  private TimeText() {}

  /// Returns a form such as `3m ago` or `in 5h`, the date for distant times, or an empty string for
  /// Go's zero time.
  ///
  /// @param time in RFC 3339; any other string is returned unchanged
  static String relative(String time, Instant now) {
    Instant then = read(time);
    if (then == null) {
      return time.startsWith("0001-") ? "" : time;
    }
    Duration away = Duration.between(then, now);
    if (away.abs().compareTo(DAYS_SHOWN) >= 0) {
      return then.toString().substring(0, "2026-01-31".length());
    }
    String length = length(away.abs());
    return away.isNegative() ? "in " + length : length + " ago";
  }

  /// To the second, in UTC; empty for Go's zero time.
  static String exact(String time) {
    Instant then = read(time);
    return then != null
        ? then.truncatedTo(ChronoUnit.SECONDS).toString()
        : time.startsWith("0001-") ? "" : time;
  }

  private static @Nullable Instant read(String time) {
    try {
      return time.startsWith("0001-") ? null : Instant.parse(time);
    } catch (DateTimeException _) {
      return null;
    }
  }

  private static String length(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays() + "d";
    }
    if (time.toHours() > 0) {
      return time.toHours() + "h";
    }
    return time.toMinutes() > 0 ? time.toMinutes() + "m" : time.toSeconds() + "s";
  }
}
