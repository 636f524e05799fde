package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.time.temporal.Temporal;
import java.time.temporal.TemporalAdjusters;
import java.time.temporal.TemporalField;
import java.time.temporal.TemporalUnit;
import java.time.temporal.WeekFields;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDateTime;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonObjectId;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Operators on dates.
final class DateFunctions {
  static final String ISO = "%Y-%m-%dT%H:%M:%S.%LZ";

  private static final Pattern DATE =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) ?(?:UTC|GMT)?(Z|[+-]\\d\\d(?::?\\d\\d)?)?)?");

  /// MongoDB reads dates in many formats, but each has a year of four digits or three numbers.
  private static final Pattern MAYBE_DATE = Pattern.compile("\\d{4}|\\d[-./]\\d{1,2}[-./]\\d");

  /// The start of the first bin of `$dateTrunc`.
  private static final LocalDate REFERENCE = LocalDate.of(2000, 1, 1);

  private static final int PART_MAX = 32_767;
  private static final Map<String, TemporalUnit> UNITS =
      Map.of(
          "year",
          ChronoUnit.YEARS,
          "quarter",
          IsoFields.QUARTER_YEARS,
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
        (name, field) -> functions.named(name, "date timezone", partOf(time -> time.get(field)));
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
        "$isoWeekYear", "date timezone", partOf(time -> time.getLong(IsoFields.WEEK_BASED_YEAR)));
    functions.named(
        "$dateToString",
        "date timezone format onNull",
        a ->
            Values.isNothing(a.get(0))
                ? a.onNull(3)
                : a.isGivenAsNothing(1) || a.isGivenAsNothing(2)
                    ? BsonNull.VALUE
                    : format(zoned(a.get(0), a.get(1)), a.get(2)));
    functions.named(
        "$dateFromString", "dateString timezone format onError onNull", DateFunctions::fromString);
    functions.named(
        "$dateFromParts",
        "year timezone month day hour minute second millisecond isoWeekYear isoWeek isoDayOfWeek",
        DateFunctions::fromParts);
    functions.named(
        "$dateTrunc",
        "date timezone unit binSize startOfWeek",
        Functions.ofSomething(DateFunctions::binned));
    functions.named("$dateAdd", "startDate timezone unit amount", a -> moved(a, 1));
    functions.named("$dateSubtract", "startDate timezone unit amount", a -> moved(a, -1));
    functions.named(
        "$dateDiff",
        "startDate timezone unit endDate startOfWeek",
        inZone(DateFunctions::difference));
  }

  private static Object moved(Functions.Arguments a, int direction) {
    if (Values.isNothing(a.get(2))) {
      return BsonNull.VALUE;
    }
    TemporalUnit unit = unit(a);
    if (Values.isNothing(a.get(0)) || a.isGivenAsNothing(1) || Values.isNothing(a.get(3))) {
      return BsonNull.VALUE;
    }
    Code.BAD_VALUE.unless(
        Math.abs(Numbers.real(a.get(3))) < Long.MAX_VALUE, "the amount is out of range");
    long amount = direction * Numbers.whole(a.get(3));
    ZonedDateTime time = zoned(a.get(0), a.get(1));
    return unit.isTimeBased()
        ? time.plus(amount, unit).toInstant()
        : instant(plus(time.toLocalDateTime(), amount, unit), time.getZone());
  }

  /// Adds quarters as months, because the JDK would clamp the day of the month twice.
  private static LocalDateTime plus(LocalDateTime time, long amount, TemporalUnit unit) {
    return unit.equals(IsoFields.QUARTER_YEARS)
        ? time.plusMonths(Math.multiplyExact(amount, 3))
        : time.plus(amount, unit);
  }

  static boolean isUtc(@Nullable ZoneId zone) {
    return zone == null || zone.normalized().equals(ZoneOffset.UTC);
  }

  /// Counts the boundaries of a unit between two dates.
  private static Object difference(Functions.Arguments a) {
    if (Values.isNothing(a.get(2))
        || Values.isNothing(a.get(3))
        || (unit(a) == ChronoUnit.WEEKS && a.isGivenAsNothing(4))) {
      return BsonNull.VALUE;
    }
    return unit(a).between(truncated(a.get(0), a), truncated(a.get(3), a));
  }

  /// Resolves a local time as MongoDB does. A time that occurs twice gets the offset that is in
  /// effect when UTC shows that time.
  static Instant instant(LocalDateTime local, ZoneId zone) {
    return ZonedDateTime.ofLocal(
            local, zone, zone.getRules().getOffset(local.toInstant(ZoneOffset.UTC)))
        .toInstant();
  }

  private static Object fromString(Functions.Arguments a) {
    if (Values.isNothing(a.get(0))) {
      return a.onNull(4);
    }
    if (a.isGivenAsNothing(1) || a.isGivenAsNothing(2)) {
      return BsonNull.VALUE;
    }
    ZoneId zone = Values.isMissing(a.get(1)) ? null : ZoneId.of(a.text(1));
    try {
      Code.CONVERSION_FAILURE.unless(a.get(0).isString(), "dateString must be a string");
      return Values.isMissing(a.get(2))
          ? parse(a.text(0), zone)
          : DateFormats.parse(a.text(0), a.text(2), zone);
    } catch (DateTimeException | CommandException e) {
      if (e instanceof CommandException other && other.code() != Code.CONVERSION_FAILURE) {
        throw other;
      }
      Code.CONVERSION_FAILURE.unless(
          a.fallback(3) != null, "cannot parse a date: " + e.getMessage());
      return a.get(3);
    }
  }

  /// Builds a date. A part outside its usual range carries over to the next larger one.
  private static Object fromParts(Functions.Arguments a) {
    boolean iso = !Values.isMissing(a.get(8));
    Code.BAD_VALUE.unless(
        iso == Values.isMissing(a.get(0))
            && (iso ? IntStream.of(2, 3) : IntStream.of(9, 10))
                .mapToObj(a::get)
                .allMatch(Values::isMissing),
        "$dateFromParts requires either calendar parts with year, or ISO parts with isoWeekYear");
    // In MongoDB's order, the first part that is null or invalid decides the result.
    for (int part : List.of(4, 5, 6, 7, 1, 0, 2, 3, 8, 9, 10)) {
      if (a.get(part).isNull()) {
        return BsonNull.VALUE;
      }
      Code.BAD_VALUE.unless(
          switch (part) {
            case 1 -> true;
            case 0, 8 -> a.whole(part, 1) >= 1 && a.whole(part, 1) <= 9_999;
            default ->
                (a.whole(part, 0) >= -PART_MAX - 1 && a.whole(part, 0) <= PART_MAX)
                    || part == 6
                    || part == 7;
          },
          "a part of the date is out of range");
    }
    long year = a.whole(iso ? 8 : 0, 0);
    LocalDate day =
        iso
            ? LocalDate.of((int) year, 1, 4)
                .with(DayOfWeek.MONDAY)
                .plusWeeks(a.whole(9, 1) - 1)
                .plusDays(a.whole(10, 1) - 1)
            : LocalDate.of((int) year, 1, 1)
                .plusMonths(a.whole(2, 1) - 1)
                .plusDays(a.whole(3, 1) - 1);
    return instant(
        day.atStartOfDay()
            .plusHours(a.whole(4, 0))
            .plusMinutes(a.whole(5, 0))
            .plusSeconds(a.whole(6, 0))
            .plus(a.whole(7, 0), ChronoUnit.MILLIS),
        Values.isMissing(a.get(1)) ? ZoneOffset.UTC : ZoneId.of(a.text(1)));
  }

  /// Returns the start of the bin that a date falls into.
  private static Object binned(Functions.Arguments a) {
    if (Values.isNothing(a.get(2))
        || a.isGivenAsNothing(3)
        || (a.text(2).equals("week") && a.isGivenAsNothing(4))) {
      return BsonNull.VALUE;
    }
    TemporalUnit unit = unit(a);
    long size = a.whole(3, 1);
    Code.BAD_VALUE.unless(size > 0, "binSize must be positive");
    if (a.isGivenAsNothing(1)) {
      return BsonNull.VALUE;
    }
    ZonedDateTime time = zoned(a.get(0), a.get(1));
    if (unit.isTimeBased()) {
      long start = REFERENCE.atStartOfDay(time.getZone()).toInstant().toEpochMilli();
      long millis = time.toInstant().toEpochMilli();
      return Instant.ofEpochMilli(
          millis
              - Math.floorMod(
                  Math.subtractExact(millis, start),
                  Math.multiplyExact(size, unit.getDuration().toMillis())));
    }
    LocalDate start =
        unit == ChronoUnit.WEEKS
            ? REFERENCE.with(TemporalAdjusters.nextOrSame(startOfWeek(a.get(4))))
            : REFERENCE;
    long units = unit.between(start, time.toLocalDate());
    units -= start.plus(units, unit).isAfter(time.toLocalDate()) ? 1 : 0;
    return start
        .plus(units - Math.floorMod(units, size), unit)
        .atStartOfDay(time.getZone())
        .toInstant();
  }

  private static DayOfWeek startOfWeek(BsonValue given) {
    String name = Values.isMissing(given) ? "SUN" : Values.text(given).toUpperCase(Locale.ROOT);
    return Stream.of(DayOfWeek.values())
        .filter(day -> day.name().equals(name) || day.name().substring(0, 3).equals(name))
        .findAny()
        .orElseThrow(() -> Code.BAD_VALUE.of("startOfWeek must be a day of the week"));
  }

  /// Returns an operator for a part of a date. An invalid date fails even if the zone is null.
  private static Functions.Body partOf(Function<ZonedDateTime, Object> part) {
    return Functions.ofSomething(
        a -> {
          ZonedDateTime time = zoned(a.get(0), a.get(1));
          return a.isGivenAsNothing(1) ? BsonNull.VALUE : part.apply(time);
        });
  }

  /// Wraps an operator on a date and a time zone to return null if either is null.
  private static Functions.Body inZone(Functions.Body body) {
    return Functions.ofSomething(a -> a.isGivenAsNothing(1) ? BsonNull.VALUE : body.apply(a));
  }

  private static TemporalUnit unit(Functions.Arguments arguments) {
    return Optional.ofNullable(UNITS.get(arguments.text(2)))
        .orElseThrow(() -> Code.BAD_VALUE.of("unsupported time unit: " + arguments.text(2)));
  }

  private static Temporal truncated(BsonValue date, Functions.Arguments arguments) {
    ZonedDateTime time = zoned(date, arguments.get(1));
    LocalDate day = time.toLocalDate();
    return switch (arguments.text(2)) {
      case "year" -> day.withDayOfYear(1);
      case "quarter" -> day.with(IsoFields.DAY_OF_QUARTER, 1);
      case "month" -> day.withDayOfMonth(1);
      case "week" -> day.with(TemporalAdjusters.previousOrSame(startOfWeek(arguments.get(4))));
      case "day" -> day;
      default -> time.truncatedTo(unit(arguments));
    };
  }

  static ZonedDateTime zoned(BsonValue date, BsonValue zone) {
    Instant time =
        switch (date) {
          // MongoDB reads the seconds of an ObjectId as a signed number.
          case BsonObjectId id -> Instant.ofEpochSecond(id.getValue().getTimestamp());
          case BsonTimestamp stamp ->
              Instant.ofEpochSecond(Integer.toUnsignedLong(stamp.getTime()));
          default -> Instant.ofEpochMilli(date.asDateTime().getValue());
        };
    return time.atZone(Values.isNothing(zone) ? ZoneOffset.UTC : ZoneId.of(Values.text(zone)));
  }

  static String format(ZonedDateTime time, BsonValue format) {
    String usual = isUtc(time.getZone()) ? ISO : ISO.replace("Z", "");
    return DateFormats.format(time, Values.isMissing(format) ? usual : Values.text(format));
  }

  /// Parses an ISO 8601 date with an optional time and an optional zone offset.
  ///
  /// @param zone the time zone, or null for UTC unless the text has an offset
  /// @throws CommandException with `NOT_IMPLEMENTED` for other text that MongoDB may read as a date
  static Instant parse(String text, @Nullable ZoneId zone) {
    Matcher parts = DATE.matcher(text);
    if (!parts.matches()) {
      throw (MAYBE_DATE.matcher(text).find() ? Code.NOT_IMPLEMENTED : Code.CONVERSION_FAILURE)
          .of("cannot parse a date that is not in ISO 8601 format");
    }
    LocalTime time = parts.group(2) == null ? LocalTime.MIDNIGHT : LocalTime.parse(parts.group(2));
    Code.CONVERSION_FAILURE.unless(
        isUtc(zone) || (parts.group(3) == null && !text.endsWith("UTC") && !text.endsWith("GMT")),
        "a date with an offset cannot also be given a time zone");
    return instant(
        LocalDate.parse(parts.group(1)).atTime(time),
        parts.group(3) == null
            ? Objects.requireNonNullElse(zone, ZoneOffset.UTC)
            : ZoneOffset.of(parts.group(3)));
  }

  /// Adds two numbers, or a number of milliseconds to a date.
  static BsonValue add(BsonValue a, BsonValue b) {
    if (a.isDateTime()) {
      return new BsonDateTime(Math.addExact(a.asDateTime().getValue(), millis(b)));
    }
    return b.isDateTime() ? add(b, a) : Numbers.add(a, b);
  }

  static BsonValue subtract(BsonValue a, BsonValue b) {
    if (!a.isDateTime()) {
      return Numbers.subtract(a, b);
    }
    return b.isDateTime()
        ? new BsonInt64(a.asDateTime().getValue() - b.asDateTime().getValue())
        : new BsonDateTime(Math.subtractExact(a.asDateTime().getValue(), millis(b)));
  }

  private static long millis(BsonValue number) {
    Code.BAD_VALUE.unless(Numbers.isFinite(number), "the result is not a valid date");
    return Numbers.exact(number)
        .setScale(0, number.isDecimal128() ? RoundingMode.HALF_EVEN : RoundingMode.HALF_UP)
        .longValueExact();
  }
}
