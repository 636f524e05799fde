package dev.pinfold.base;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses and formats durations such as `10s`, `1h30m`, `1.5h` and `7d`. Also parses `PT10S`.
public final class DurationText {

  private static final Pattern PART = Pattern.compile("(\\d{1,18}(?:\\.\\d{1,9})?)(ms|[smhdw])");
  private static final int LENGTH_MAX = 64;

  private static final Map<String, Duration> UNITS = new LinkedHashMap<>();

  static {
    UNITS.put("w", Duration.ofDays(7));
    UNITS.put("d", Duration.ofDays(1));
    UNITS.put("h", Duration.ofHours(1));
    UNITS.put("m", Duration.ofMinutes(1));
    UNITS.put("s", Duration.ofSeconds(1));
    UNITS.put("ms", Duration.ofMillis(1));
  }

  private DurationText() {}

  /// Parses a duration. Returns null if the string is invalid.
  public static @Nullable Duration parse(String text) {
    if (text.isEmpty() || text.length() > LENGTH_MAX) {
      return null;
    }
    try {
      if (text.startsWith("P")) {
        Duration duration = Duration.parse(text);
        return duration.isNegative() ? null : duration;
      }
      return parts(text);
    } catch (ArithmeticException | DateTimeParseException _) {
      return null;
    }
  }

  private static @Nullable Duration parts(String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    Duration sum = Duration.ZERO;
    Matcher matcher = PART.matcher(text);
    int end = 0;
    while (end < text.length() && matcher.find(end) && matcher.start() == end) {
      Duration unit = UNITS.getOrDefault(matcher.group(2), Duration.ZERO);
      BigDecimal nanos =
          new BigDecimal(matcher.group(1)).multiply(BigDecimal.valueOf(unit.toNanos()));
      sum = sum.plusNanos(nanos.toBigInteger().longValueExact());
      end = matcher.end();
    }
    return end == text.length() ? sum : null;
  }

  /// Formats a duration with millisecond precision, in a form that [#parse] accepts.
  public static String print(Duration duration) {
    StringBuilder text = new StringBuilder();
    Duration left = duration;
    for (Map.Entry<String, Duration> unit : UNITS.entrySet()) {
      long count = unit.getKey().equals("w") ? 0 : left.dividedBy(unit.getValue());
      if (count > 0) {
        text.append(count).append(unit.getKey());
        left = left.minus(unit.getValue().multipliedBy(count));
      }
    }
    return text.isEmpty() ? "0s" : text.toString();
  }
}
