package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalField;
import java.time.temporal.TemporalQueries;
import java.time.temporal.WeekFields;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Formats and parses dates with MongoDB's format specifiers, such as `%Y-%m-%d`.
final class DateFormats {
  private static final int FORMAT_CHARS_MAX = 1_000;

  /// A specifier for a number, which is padded with zeros to a width.
  private record Digits(TemporalField field, int width) {}

  private static final Map<Character, Digits> NUMBERS =
      Map.ofEntries(
          Map.entry('Y', new Digits(ChronoField.YEAR, 4)),
          Map.entry('m', new Digits(ChronoField.MONTH_OF_YEAR, 2)),
          Map.entry('d', new Digits(ChronoField.DAY_OF_MONTH, 2)),
          Map.entry('H', new Digits(ChronoField.HOUR_OF_DAY, 2)),
          Map.entry('M', new Digits(ChronoField.MINUTE_OF_HOUR, 2)),
          Map.entry('S', new Digits(ChronoField.SECOND_OF_MINUTE, 2)),
          Map.entry('L', new Digits(ChronoField.MILLI_OF_SECOND, 3)),
          Map.entry('j', new Digits(ChronoField.DAY_OF_YEAR, 3)),
          Map.entry('G', new Digits(IsoFields.WEEK_BASED_YEAR, 4)),
          Map.entry('V', new Digits(IsoFields.WEEK_OF_WEEK_BASED_YEAR, 2)),
          Map.entry('u', new Digits(ChronoField.DAY_OF_WEEK, 1)),
          Map.entry('w', new Digits(WeekFields.SUNDAY_START.dayOfWeek(), 1)),
          Map.entry('U', new Digits(WeekFields.of(DayOfWeek.SUNDAY, 7).weekOfYear(), 2)));

  /// The specifiers that are parsed. MongoDB reads the others with rules of its own.
  private static final String PARSED = "YmdHMSLGVuzbB%";

  private DateFormats() {}

  static String format(ZonedDateTime time, String format) {
    Code.BAD_VALUE.unless(
        (time.getYear() >= 0 && time.getYear() <= 9_999) || !format.contains("%Y"),
        "cannot format a year outside 0 to 9999");
    String minutes = String.valueOf(time.getOffset().getTotalSeconds() / 60);
    return formatter(format, minutes).format(time);
  }

  /// Parses a date.
  ///
  /// @param zone the time zone, or null for UTC unless the text has an offset
  /// @throws DateTimeException if the text does not match the format
  static Instant parse(String text, String format, @Nullable ZoneId zone) {
    TemporalAccessor parsed = formatter(format, null).parse(text);
    LocalDate date = parsed.query(TemporalQueries.localDate());
    ZoneOffset offset = parsed.query(TemporalQueries.offset());
    Code.NOT_IMPLEMENTED.unless(
        date != null,
        "a date format must have a year, month and day, or an ISO year, week and weekday");
    Code.CONVERSION_FAILURE.unless(
        DateFunctions.isUtc(zone) || offset == null,
        "a date with an offset cannot also be given a time zone");
    return DateFunctions.instant(
        Objects.requireNonNull(date)
            .atTime(
                Objects.requireNonNullElse(
                    parsed.query(TemporalQueries.localTime()), LocalTime.MIDNIGHT)),
        offset != null ? offset : Objects.requireNonNullElse(zone, ZoneOffset.UTC));
  }

  /// @param offsetMinutes the text of `%Z`, or null for a parser
  private static DateTimeFormatter formatter(String format, @Nullable String offsetMinutes) {
    boolean parses = offsetMinutes == null;
    Code.BAD_VALUE.unless(
        format.length() <= FORMAT_CHARS_MAX,
        "a date format can have at most " + FORMAT_CHARS_MAX + " characters");
    Operation.progress((long) Operation.STEP * format.length());
    DateTimeFormatterBuilder builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
    for (int at = 0; at < format.length(); at++) {
      if (format.charAt(at) != '%') {
        builder.appendLiteral(format.charAt(at));
        continue;
      }
      char specifier = ++at < format.length() ? format.charAt(at) : ' ';
      Code.NOT_IMPLEMENTED.unless(
          !parses || PARSED.indexOf(specifier) >= 0,
          "cannot parse the date format specifier %" + specifier);
      Digits number = NUMBERS.get(specifier);
      if (specifier == 'Z') {
        builder.appendLiteral(Objects.requireNonNull(offsetMinutes));
      } else if (number == null) {
        appendText(builder, specifier, parses);
      } else if (parses && specifier == 'L') {
        builder.appendFraction(ChronoField.NANO_OF_SECOND, 1, 3, false);
      } else if (parses
          && !format.startsWith("%", at + 1)
          && !(at >= 3 && format.charAt(at - 3) == '%')) {
        builder.appendValue(number.field(), 1, number.width(), SignStyle.NOT_NEGATIVE);
      } else {
        builder.appendValue(number.field(), number.width());
      }
    }
    return builder.toFormatter(Locale.ENGLISH).withResolverStyle(ResolverStyle.STRICT);
  }

  private static void appendText(DateTimeFormatterBuilder builder, char specifier, boolean parses) {
    switch (specifier) {
      case '%' -> builder.appendLiteral('%');
      case 'b' -> builder.appendText(ChronoField.MONTH_OF_YEAR, TextStyle.SHORT);
      case 'B' -> builder.appendText(ChronoField.MONTH_OF_YEAR, TextStyle.FULL);
      case 'z' -> builder.appendPattern(parses ? "[XXX][XX][X]" : "xx");
      default -> throw Code.BAD_VALUE.of("unsupported date format specifier: %" + specifier);
    }
  }
}
