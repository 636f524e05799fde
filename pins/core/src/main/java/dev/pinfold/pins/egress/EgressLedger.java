package dev.pinfold.pins.egress;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;

/// The egress of each owner and UTC day.
///
/// An owner's recent days share one record with the [BatchMark]s, so a batch counts once even if
/// its retry falls on another day. Closed days move to the monthly records of the usage ledger.
/// Both have the field `"egress": [[day, bytes, requests]]`. The values are totals, and the recent
/// record takes precedence.
///
/// Thread-safe.
public final class EgressLedger {
  private static final String FIELD = "egress";

  /// How long a day accepts batches after its end. The usage ledger closes it later than that.
  private static final Duration LATE_MAX = Duration.ofMinutes(5);

  /// An owner's bytes in one month, and the last batch of one meter that they include.
  public record Billed(long bytes, long sequence) {}

  private final Registry registry;

  public EgressLedger(Registry registry) {
    this.registry = registry;
  }

  /// Returns an owner's days with egress from `first` to `last` inclusive.
  public SortedMap<LocalDate, Egress> days(int owner, LocalDate first, LocalDate last) {
    return days(owner, first, last, recent(owner));
  }

  private SortedMap<LocalDate, Egress> days(
      int owner, LocalDate first, LocalDate last, ObjectNode recent) {
    SortedMap<LocalDate, Egress> days = new TreeMap<>();
    if (recent.isEmpty()) {
      return days;
    }
    for (YearMonth month = YearMonth.from(first);
        !month.isAfter(YearMonth.from(last));
        month = month.plusMonths(1)) {
      days.putAll(closed(owner, month));
    }
    days.putAll(decode(recent));
    return days.subMap(first, last.plusDays(1));
  }

  /// Returns an owner's bytes in the current month.
  public long monthBytes(int owner, Instant now) {
    return billed(owner, now, "").bytes();
  }

  /// Returns an owner's bytes in the current month, and how far they include a meter's batches.
  public Billed billed(int owner, Instant now, String meter) {
    YearMonth month = YearMonth.from(UsageChange.dayOf(now));
    ObjectNode recent = recent(owner);
    return new Billed(
        Egress.sum(days(owner, month.atDay(1), month.atEndOfMonth(), recent).values()).bytes(),
        BatchMark.last(recent, meter));
  }

  /// Adds an owner's charges. A charge for a closed or future day counts on the nearest open day.
  void add(int owner, List<EgressBatch.Charge> charges, LocalDate firstOpen, BatchMark mark) {
    long first =
        Math.max(
            firstOpen.toEpochDay(), UsageChange.dayOf(mark.now().minus(LATE_MAX)).toEpochDay());
    long last = Math.max(first, UsageChange.dayOf(mark.now()).toEpochDay());
    // A reopened day continues from the total with which it was closed.
    Map<LocalDate, Egress> before =
        days(owner, LocalDate.ofEpochDay(first), LocalDate.ofEpochDay(last));
    RecordKind.EGRESS.update(
        registry,
        Integer.toString(owner),
        json ->
            mark.addOnce(
                json,
                record ->
                    edit(
                        record,
                        days -> {
                          for (EgressBatch.Charge charge : charges) {
                            LocalDate day =
                                LocalDate.ofEpochDay(Math.clamp(charge.epochDay(), first, last));
                            days.put(
                                day,
                                days.getOrDefault(day, before.getOrDefault(day, Egress.NONE))
                                    .plus(charge.egress()));
                          }
                        })));
  }

  /// Copies the days before `firstOpen` to the monthly records. They leave the recent record at the
  /// next closing, when no batch can still be adding to them.
  ///
  /// @param wasFirstOpen the first open day before this closing
  public void close(int owner, LocalDate wasFirstOpen, LocalDate firstOpen) {
    SortedMap<LocalDate, Egress> ended = decode(recent(owner)).headMap(firstOpen);
    BinaryOperator<Egress> later =
        BinaryOperator.maxBy(
            Comparator.comparingLong(Egress::bytes).thenComparingLong(Egress::requests));
    ended.forEach(
        (day, total) ->
            update(
                RecordKind.USAGE,
                id(owner, YearMonth.from(day)),
                days -> days.merge(day, total, later)));
    if (!ended.isEmpty()) {
      update(
          RecordKind.EGRESS,
          Integer.toString(owner),
          days ->
              days.headMap(wasFirstOpen)
                  .entrySet()
                  .removeIf(day -> day.getValue().equals(ended.get(day.getKey()))));
    }
  }

  private ObjectNode recent(int owner) {
    return RecordJson.readOrEmpty(RecordKind.EGRESS.get(registry, Integer.toString(owner)));
  }

  private SortedMap<LocalDate, Egress> closed(int owner, YearMonth month) {
    return decode(RecordJson.readOrEmpty(RecordKind.USAGE.get(registry, id(owner, month))));
  }

  private static String id(int owner, YearMonth month) {
    return month + "/" + owner;
  }

  private void update(RecordKind kind, String id, Consumer<SortedMap<LocalDate, Egress>> change) {
    kind.update(registry, id, json -> RecordJson.write(edit(RecordJson.readOrEmpty(json), change)));
  }

  private static ObjectNode edit(ObjectNode record, Consumer<SortedMap<LocalDate, Egress>> change) {
    SortedMap<LocalDate, Egress> days = decode(record);
    change.accept(days);
    ArrayNode rows = record.putArray(FIELD);
    days.forEach(
        (day, total) ->
            rows.addArray().add(day.toString()).add(total.bytes()).add(total.requests()));
    return record;
  }

  private static SortedMap<LocalDate, Egress> decode(ObjectNode record) {
    SortedMap<LocalDate, Egress> days = new TreeMap<>();
    for (JsonNode row : record.path(FIELD)) {
      days.put(
          LocalDate.parse(row.path(0).asText()),
          new Egress(row.path(1).asLong(), row.path(2).asLong()));
    }
    return days;
  }
}
