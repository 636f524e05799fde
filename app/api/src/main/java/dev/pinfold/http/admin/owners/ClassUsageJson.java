package dev.pinfold.http.admin.owners;

import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.service.UsageDay;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.usage.Usage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes an owner's usage per class and per tier. Each part is the difference between two rounded
/// running sums, so the parts add up to exactly the owner's rounded total.
final class ClassUsageJson {

  private static final BigDecimal HOUR_SECONDS = BigDecimal.valueOf(3_600);

  private ClassUsageJson() {}

  static void write(UsageLedger.Breakdown usage, LocalDate last, JsonWriter json) {
    Map<String, List<UsageDay>> tiers = new LinkedHashMap<>();
    usage.tiers().forEach((tier, days) -> tiers.put(tier.word(), days));
    writeParts("class", usage.classes(), usage.total(), last, json.beginArray("classes"));
    writeParts("tier", tiers, usage.total(), last, json.beginArray("tiers"));
  }

  /// Writes the items of an open array, and closes it.
  private static void writeParts(
      String field,
      Map<String, List<UsageDay>> parts,
      List<UsageDay> whole,
      LocalDate last,
      JsonWriter json) {
    UsageDay before = new UsageDay(last, Usage.ZERO, 0, BigInteger.ZERO);
    UsageDay total = plus(before, whole);
    for (Map.Entry<String, List<UsageDay>> each : parts.entrySet()) {
      // A concurrent command can be included in only one of the readings.
      UsageDay after = min(plus(before, each.getValue()), total);
      writeDifference(field, each.getKey(), before, after, json);
      before = after;
    }
    writeDifference(field, null, before, total, json);
    json.endArray();
  }

  /// Adds days to a sum, whose own day is the last of the period.
  private static UsageDay plus(UsageDay start, List<UsageDay> days) {
    UsageDay sum = start;
    for (UsageDay day : days) {

      sum =
          new UsageDay(
              sum.day(),
              day.day().equals(sum.day()) ? sum.end().plus(day.end()) : sum.end(),
              sum.pinSeconds() + day.pinSeconds(),
              sum.byteSeconds().add(day.byteSeconds()));
    }
    return sum;
  }

  private static UsageDay min(UsageDay a, UsageDay b) {
    Usage end =
        new Usage(
            Math.min(a.end().pins(), b.end().pins()), Math.min(a.end().bytes(), b.end().bytes()));
    return new UsageDay(
        a.day(),
        end,
        Math.min(a.pinSeconds(), b.pinSeconds()),
        a.byteSeconds().min(b.byteSeconds()));
  }

  private static void writeDifference(
      String field, @Nullable String name, UsageDay before, UsageDay after, JsonWriter json) {
    if (!after.equals(before)) {
      Usage end = after.end().minus(before.end());
      json.beginObject()
          .text(field, name)
          .number("pins", end.pins())
          .number("bytes", end.bytes())
          .name("byte_hours")
          .value(byteHours(after.byteSeconds()).subtract(byteHours(before.byteSeconds())))
          .name("pin_hours")
          .value(pinHours(after.pinSeconds()).subtract(pinHours(before.pinSeconds())))
          .endObject();
    }
  }

  static BigDecimal byteHours(BigInteger seconds) {
    return new BigDecimal(seconds).divide(HOUR_SECONDS, 0, RoundingMode.HALF_UP);
  }

  static BigDecimal pinHours(long seconds) {
    return BigDecimal.valueOf(seconds).divide(HOUR_SECONDS, 3, RoundingMode.HALF_UP);
  }
}
