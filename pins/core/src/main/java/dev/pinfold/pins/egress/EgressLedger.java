package dev.pinfold.pins.egress;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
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
/// The values are totals, and the recent record takes precedence.
///
/// Thread-safe.
public final class EgressLedger {

  /// How long a day accepts batches after its end. The usage ledger closes it later than that.
  private static final Duration LATE_MAX = Duration.ofMinutes(5);

  /// An owner's bytes in one month, and the last batch of one meter that they include.
  public record Billed(long bytes, long sequence) {}

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Day(LocalDate day, long bytes, long requests) {}

  private record Recent(List<Day> egress, List<BatchMark.Entry> meters) {}

  /// The part of a monthly record that this class owns.
  private record Month(List<Day> egress) {}

  private static final RecordTable<Recent> RECENT = RecordTable.of(RecordKind.EGRESS, Recent.class);
  private static final RecordTable<Month> MONTHS = RecordTable.of(RecordKind.USAGE, Month.class);

  private final Registry registry;

  public EgressLedger(Registry registry) {
    this.registry = registry;
  }

  /// Returns an owner's days with egress from `first` to `last` inclusive.
  public SortedMap<LocalDate, Egress> days(int owner, LocalDate first, LocalDate last) {
    return days(owner, first, last, recent(owner));
  }

  private SortedMap<LocalDate, Egress> days(
      int owner, LocalDate first, LocalDate last, Recent recent) {
    SortedMap<LocalDate, Egress> days = new TreeMap<>();
    if (recent.egress().isEmpty() && recent.meters().isEmpty()) {
      return days;
    }
    for (YearMonth month = YearMonth.from(first);
        !month.isAfter(YearMonth.from(last));
        month = month.plusMonths(1)) {
      days.putAll(closed(owner, month));
    }
    days.putAll(byDay(recent.egress()));
    return days.subMap(first, last.plusDays(1));
  }

  /// Returns an owner's bytes in the current month.
  public long monthBytes(int owner, Instant now) {
    return billed(owner, now, "").bytes();
  }

  /// Returns an owner's bytes in the current month, and how far they include a meter's batches.
  public Billed billed(int owner, Instant now, String meter) {
    YearMonth month = YearMonth.from(UsageChange.dayOf(now));
    Recent recent = recent(owner);
    return new Billed(
        Egress.sum(days(owner, month.atDay(1), month.atEndOfMonth(), recent).values()).bytes(),
        BatchMark.last(recent.meters(), meter));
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
    Consumer<SortedMap<LocalDate, Egress>> addition =
        days -> {
          for (EgressBatch.Charge charge : charges) {
            LocalDate day = LocalDate.ofEpochDay(Math.clamp(charge.epochDay(), first, last));
            days.put(
                day,
                days.getOrDefault(day, before.getOrDefault(day, Egress.NONE))
                    .plus(charge.egress()));
          }
        };
    RECENT.edit(
        registry,
        Integer.toString(owner),
        old ->
            mark.isIn(old.meters())
                ? old
                : new Recent(edit(old.egress(), addition), mark.addTo(old.meters())));
  }

  /// Copies the days before `firstOpen` to the monthly records. They leave the recent record at the
  /// next closing, when no batch can still be adding to them.
  ///
  /// @param wasFirstOpen the first open day before this closing
  public void close(int owner, LocalDate wasFirstOpen, LocalDate firstOpen) {
    SortedMap<LocalDate, Egress> ended = byDay(recent(owner).egress()).headMap(firstOpen);
    BinaryOperator<Egress> later =
        BinaryOperator.maxBy(
            Comparator.comparingLong(Egress::bytes).thenComparingLong(Egress::requests));
    ended.forEach(
        (day, total) ->
            MONTHS.edit(
                registry,
                id(owner, YearMonth.from(day)),
                old -> new Month(edit(old.egress(), days -> days.merge(day, total, later)))));
    if (!ended.isEmpty()) {
      Consumer<SortedMap<LocalDate, Egress>> removal =
          days -> days.headMap(wasFirstOpen).entrySet().removeAll(ended.entrySet());
      RECENT.edit(
          registry,
          Integer.toString(owner),
          old -> new Recent(edit(old.egress(), removal), old.meters()));
    }
  }

  private Recent recent(int owner) {
    return RECENT.getOrDefault(registry, Integer.toString(owner));
  }

  private SortedMap<LocalDate, Egress> closed(int owner, YearMonth month) {
    return byDay(MONTHS.getOrDefault(registry, id(owner, month)).egress());
  }

  private static String id(int owner, YearMonth month) {
    return month + "/" + owner;
  }

  private static List<Day> edit(List<Day> old, Consumer<SortedMap<LocalDate, Egress>> change) {
    SortedMap<LocalDate, Egress> days = byDay(old);
    change.accept(days);
    return days.entrySet().stream()
        .map(day -> new Day(day.getKey(), day.getValue().bytes(), day.getValue().requests()))
        .toList();
  }

  private static SortedMap<LocalDate, Egress> byDay(List<Day> stored) {
    SortedMap<LocalDate, Egress> days = new TreeMap<>();
    stored.forEach(day -> days.put(day.day(), new Egress(day.bytes(), day.requests())));
    return days;
  }
}
