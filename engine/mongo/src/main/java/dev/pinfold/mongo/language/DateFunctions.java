package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.RoundingMode;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.temporal.TemporalAdjusters;
import java.time.temporal.TemporalField;
import java.time.temporal.WeekFields;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonDateTime;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;

/// Operators on dates.
final class DateFunctions {
  static final String ISO = "%Y-%m-%dT%H:%M:%S.%LZ";

  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(?:UTC|GMT)?(Z|[+-]\\d\\d(?::?\\d\\d)?)?)?");

  /// MongoDB reads dates in many formats, but each has a year of four digits or three numbers.
  private static final Pattern MAYBE_DATE = Pattern.compile("\\d{4}|\\d[-./]\\d{1,2}[-./]\\d");

  private static final Pattern SPECIFIER = Pattern.compile("%(.?)");
  private static final Map<String, String> PATTERNS =
      Map.of(
          "Y", "uuuu", "m", "MM", "d", "dd", "H", "HH", "M", "mm", "S", "ss", "L", "SSS", "j",
          "DDD", "z", "xx", "%", "'%'");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of(
          "year",
          ChronoUnit.YEARS,
          "month",
          ChronoUnit.MONTHS,
          "week",
          ChronoUnit.WEEKS,
          "day",
          ChronoUnit.DAYS,
          "hour",
          ChronoUnit.HOURS,
          "minute",
          ChronoUnit.MINUTES,
          "second",
          ChronoUnit.SECONDS,
          "millisecond",
          ChronoUnit.MILLIS);

  private DateFunctions() {}

  static void define(Functions functions) {
    BiConsumer<String, TemporalField> part =
        (name, field) ->
            functions.named(
                name, "date timezone", inZone(a -> zoned(a.get(0), a.get(1)).get(field)));
    part.accept("$year", ChronoField.YEAR);
    part.accept("$month", ChronoField.MONTH_OF_YEAR);
    part.accept("$dayOfMonth", ChronoField.DAY_OF_MONTH);
    part.accept("$dayOfYear", ChronoField.DAY_OF_YEAR);
    part.accept("$dayOfWeek", WeekFields.SUNDAY_START.dayOfWeek());
    part.accept("$week", WeekFields.of(DayOfWeek.SUNDAY, 7).weekOfYear());
    part.accept("$isoDayOfWeek", ChronoField.DAY_OF_WEEK);
    part.accept("$isoWeek", IsoFields.WEEK_OF_WEEK_BASED_YEAR);
    part.accept("$hour", ChronoField.HOUR_OF_DAY);
    part.accept("$minute", ChronoField.MINUTE_OF_HOUR);
    part.accept("$second", ChronoField.SECOND_OF_MINUTE);
    part.accept("$millisecond", ChronoField.MILLI_OF_SECOND);
    functions.named(
        "$dateToString",
        "date timezone format onNull",
        a ->
            Values.isNothing(a.get(0))
                ? Values.orNull(a.get(3))
                : a.isGivenAsNothing(1) || a.isGivenAsNothing(2)
                    ? BsonNull.VALUE
                    : format(zoned(a.get(0), a.get(1)), a.get(2)));
    functions.named("$dateFromString", "dateString", Functions.ofSomething(a -> parse(a.text(0))));
    functions.named(
        "$dateTrunc", "date timezone unit", inZone(a -> truncated(a.get(0), a).toInstant()));
    functions.named(
        "$dateAdd",
        "startDate timezone unit amount",
        inZone(a -> zoned(a.get(0), a.get(1)).plus(Numbers.whole(a.get(3)), unit(a)).toInstant()));
    functions.named(
        "$dateSubtract",
        "startDate timezone unit amount",
        inZone(a -> zoned(a.get(0), a.get(1)).minus(Numbers.whole(a.get(3)), unit(a)).toInstant()));
    functions.named(
        "$dateDiff",
        "startDate timezone unit endDate",
        inZone(
            a ->
                Values.isNothing(a.get(3))
                    ? BsonNull.VALUE
                    : unit(a).between(truncated(a.get(0), a), truncated(a.get(3), a))));
  }

  /// Wraps an operator on a date and a time zone to return null if either is null.
  private static Functions.Body inZone(Functions.Body body) {
    return Functions.ofSomething(a -> a.isGivenAsNothing(1) ? BsonNull.VALUE : body.apply(a));
  }

  private static ChronoUnit unit(Functions.Arguments arguments) {
    return Optional.ofNullable(UNITS.get(arguments.text(2)))
        .orElseThrow(() -> Code.BAD_VALUE.of("unsupported time unit: " + arguments.text(2)));
  }

  private static ZonedDateTime truncated(BsonValue date, Functions.Arguments arguments) {
    ZonedDateTime time = zoned(date, arguments.get(1));
    ZonedDateTime day = time.truncatedTo(ChronoUnit.DAYS);
    return switch (unit(arguments)) {
      case YEARS -> day.withDayOfYear(1);
      case MONTHS -> day.withDayOfMonth(1);
      case WEEKS -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.SUNDAY));
      default -> time.truncatedTo(unit(arguments));
    };
  }

  static ZonedDateTime zoned(BsonValue date, BsonValue zone) {
    Instant time =
        switch (date) {
          case BsonObjectId id ->
              Instant.ofEpochSecond(Integer.toUnsignedLong(id.getValue().getTimestamp()));
          case BsonTimestamp stamp ->
              Instant.ofEpochSecond(Integer.toUnsignedLong(stamp.getTime()));
          default -> Instant.ofEpochMilli(date.asDateTime().getValue());
        };
    return time.atZone(Values.isNothing(zone) ? ZoneOffset.UTC : ZoneId.of(Values.text(zone)));
  }

  static String format(ZonedDateTime time, BsonValue format) {
    String usual = time.getZone().normalized().equals(ZoneOffset.UTC) ? ISO : ISO.replace("Z", "");
    return SPECIFIER
        .matcher(Values.isMissing(format) ? usual : Values.text(format))
        .replaceAll(
            found -> {
              Operation.progress(4 * Operation.STEP);
              Code.BAD_VALUE.unless(
                  PATTERNS.containsKey(found.group(1)),
                  "unsupported date format specifier: " + found.group());
              return DateTimeFormatter.ofPattern(
                      PATTERNS.getOrDefault(found.group(1), ""), Locale.ROOT)
                  .format(time);
            });
  }

  /// Parses an ISO 8601 date with an optional time and an optional zone offset.
  ///
  /// @throws CommandException with `NOT_IMPLEMENTED` for other text that MongoDB may read as a date
  static Instant parse(String text) {
    Matcher parts = DATE.matcher(text);
    if (!parts.matches()) {
      throw (MAYBE_DATE.matcher(text).find() ? Code.NOT_IMPLEMENTED : Code.CONVERSION_FAILURE)
          .of("cannot parse a date that is not in ISO 8601 format");
    }
    LocalTime time = parts.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(2));
    return LocalDate.parse(parts.group(1))
        .atTime(time)
        .toInstant(parts.group(3) == null ? ZoneOffset.UTC : ZoneOffset.of(parts.group(3)));
  }

  /// Adds two numbers, or a number of milliseconds to a date.
  static BsonValue add(BsonValue a, BsonValue b) {
    if (a.isDateTime()) {
      return new BsonDateTime(
          Math.addExact(
              a.asDateTime().getValue(), Numbers.whole(Numbers.round(b, 0, RoundingMode.HALF_UP))));
    }
    return b.isDateTime() ? add(b, a) : Numbers.add(a, b);
  }

  static BsonValue subtract(BsonValue a, BsonValue b) {
    if (!a.isDateTime()) {
      return Numbers.subtract(a, b);
    }
    return b.isDateTime()
        ? new BsonInt64(a.asDateTime().getValue() - b.asDateTime().getValue())
        : add(a, Numbers.subtract(Numbers.ZERO, b));
  }
}
