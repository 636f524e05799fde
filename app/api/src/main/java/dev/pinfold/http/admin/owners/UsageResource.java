package dev.pinfold.http.admin.owners;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.LedgerRecords;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageDay;
import dev.pinfold.pins.service.UsageLedger;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Serves the usage ledger.
public final class UsageResource {

  private static final int DAYS_MAX = 3_660;
  private static final int PAGE = 100;
  private static final int PAGE_MAX = 1_000;

  /// A page ends early once this many owner-days have been examined.
  private static final int PAGE_DAYS_MAX = 20_000;

  private final Services services;
  private final Owners owners;
  private final UsageLedger ledger;
  private final EgressLedger egressLedger;

  public UsageResource(Services services) {
    this.services = services;
    this.owners = services.owners();
    this.ledger = new UsageLedger(services);
    this.egressLedger = new EgressLedger(services.registry());
  }

  public void list(Exchange exchange) {
    Parameters parameters =
        Parameters.of(exchange, "from", "to", "owner", "daily", "after", "limit");
    LocalDate today = UsageChange.dayOf(services.clock().instant());
    LocalDate asked = day(parameters, "to", today);
    LocalDate to = asked.isAfter(today) ? today : asked;
    LocalDate from = day(parameters, "from", to.withDayOfMonth(1));
    long length = ChronoUnit.DAYS.between(from, to) + 1;
    if (length < 1 || length > DAYS_MAX) {
      throw Parameters.invalid(
          "from",
          from.toString(),
          "a day that is neither after \"to\" nor in the future, and at most ten years before \"to\"");
    }
    boolean daily = parameters.flag("daily");
    int limit = (int) parameters.number("limit", PAGE, 1, PAGE_MAX);
    int after = (int) parameters.number("after", 0, 0, Integer.MAX_VALUE - 1);
    int only =
        Scope.of(exchange, owners)
            .number(Objects.requireNonNullElse(parameters.text("owner"), "*"));
    int size = (int) Math.min(limit, PAGE_DAYS_MAX / length);
    int[] numbers =
        (only == RequestSearch.EVERYBODY ? owners.numbers() : IntStream.of(only))
            .filter(number -> number > after)
            .limit(size + 1L)
            .toArray();

    LedgerRecords.Progress progress = ledger.progress();
    boolean complete = services.store().usage().isComplete();
    exchange.json(
        json -> {
          json.beginObject()
              .text("from", from.toString())
              .text("to", to.toString())
              .text("ledger_since", progress.since().toString())
              .text(
                  "closed_through",
                  progress.firstOpen().isAfter(progress.since())
                      ? progress.firstOpen().minusDays(1).toString()
                      : null)
              .bool("complete", complete)
              .beginArray("owners");
          for (int owner : Arrays.copyOf(numbers, Math.min(size, numbers.length))) {
            UsageLedger.Breakdown usage = ledger.breakdown(owner, from, to, progress);
            SortedMap<LocalDate, Egress> egress = egressLedger.days(owner, from, to);
            List<UsageDay> days = including(egress.keySet(), usage.total());
            if (!days.isEmpty()) {
              totals(owner, days, to, length, json.beginObject());
              egress(Egress.sum(egress.values()), json);
              ClassUsageJson.write(usage, to, json);
              if (daily) {
                days(days, egress, json);
              }
              json.endObject();
            }
          }
          json.endArray()
              .name("next")
              .value(numbers.length > size ? numbers[size - 1] : null)
              .endObject();
        });
  }

  public void reopen(Exchange exchange) {
    Parameters.of(exchange);
    boolean reopened = ledger.reopen();
    if (reopened) {
      new Audit(services.audit())
          .note(
              exchange,
              AuditEvent.Kind.SETTINGS_CHANGED,
              null,
              "reopened the usage ledger from today");
    }
    exchange.json(Json.document(json -> json.beginObject().bool("reopened", reopened).endObject()));
  }

  private static LocalDate day(Parameters parameters, String name, LocalDate otherwise) {
    String text = parameters.text(name);
    try {
      return text == null ? otherwise : LocalDate.parse(text);
    } catch (DateTimeParseException _) {
      throw Parameters.invalid(name, Objects.requireNonNull(text), "a day such as 2026-11-30");
    }
  }

  private void totals(int owner, List<UsageDay> days, LocalDate to, long length, JsonWriter json) {
    long peak = 0;
    long pinDays = 0;
    long pinSeconds = 0;
    BigInteger byteDays = BigInteger.ZERO;
    BigInteger byteSeconds = BigInteger.ZERO;
    for (UsageDay day : days) {
      peak = Math.max(peak, day.end().bytes());
      pinDays += day.end().pins();
      pinSeconds += day.pinSeconds();
      byteDays = byteDays.add(BigInteger.valueOf(day.end().bytes()));
      byteSeconds = byteSeconds.add(day.byteSeconds());
    }
    Usage end = days.getLast().day().equals(to) ? days.getLast().end() : Usage.ZERO;
    String former = owners.formerName(owner);
    json.text("owner", former == null ? owners.nameOf(owner) : former)
        .number("owner_id", owner)
        .bool("removed", former != null)
        .number("pins", end.pins())
        .number("bytes", end.bytes())
        .number("peak_bytes", peak)
        .number("mean_bytes", byteDays.divide(BigInteger.valueOf(length)).longValueExact())
        .number("pin_days", pinDays);
    hours(byteSeconds, pinSeconds, json);
  }

  /// Adds the days on which an owner had egress but stored nothing.
  private static List<UsageDay> including(Set<LocalDate> egressDays, List<UsageDay> stored) {
    SortedMap<LocalDate, UsageDay> days = new TreeMap<>();
    egressDays.forEach(day -> days.put(day, new UsageDay(day, Usage.ZERO, 0, BigInteger.ZERO)));
    stored.forEach(day -> days.put(day.day(), day));
    return List.copyOf(days.values());
  }

  private static void egress(Egress egress, JsonWriter json) {
    json.number("egress_bytes", egress.bytes()).number("egress_requests", egress.requests());
  }

  private static void days(List<UsageDay> days, Map<LocalDate, Egress> egress, JsonWriter json) {
    json.beginArray("days");
    for (UsageDay day : days) {
      json.beginObject()
          .text("day", day.day().toString())
          .number("pins", day.end().pins())
          .number("bytes", day.end().bytes());
      hours(day.byteSeconds(), day.pinSeconds(), json);
      egress(egress.getOrDefault(day.day(), Egress.NONE), json);
      json.endObject();
    }
    json.endArray();
  }

  private static void hours(BigInteger byteSeconds, long pinSeconds, JsonWriter json) {
    json.name("byte_hours")
        .value(ClassUsageJson.byteHours(byteSeconds))
        .name("pin_hours")
        .value(ClassUsageJson.pinHours(pinSeconds));
  }
}
