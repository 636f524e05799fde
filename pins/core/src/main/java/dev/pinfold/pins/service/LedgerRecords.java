package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.classes.ClassRecords;
import dev.pinfold.pins.records.AsText;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.usage.LedgerClock;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The closed days of the [UsageLedger] in the registry. There is one record per owner and month:
///
/// ```
/// 2026-11/42    {"days": {"2026-11-01": [pins, bytes, pin-seconds, "byte-seconds", generation]}}
/// ```
///
/// Days without usage are omitted. Reopening days starts a new generation. Their entries are
/// ignored while they are open, and are replaced when they close again. No other entry ever
/// changes.
public final class LedgerRecords {

  private static final String PROGRESS = "usage-ledger";

  /// The extent of the ledger.
  ///
  /// @param since the first day of the ledger
  /// @param firstOpen the first day that is not closed for all owners
  public record Progress(LocalDate since, LocalDate firstOpen) {}

  /// The stored state of the ledger.
  ///
  /// @param generation the number of times that days were reopened
  /// @param reopened the time of the last reopening, or null
  /// @param closingThrough the last open day that may be recorded for some owners, or null
  record State(
      Progress progress,
      LedgerClock clock,
      int generation,
      @Nullable Instant reopened,
      @Nullable LocalDate closingThrough) {
    State with(LedgerClock changed) {
      return new State(progress, changed, generation, reopened, closingThrough);
    }

    /// Returns whether a day may be recorded for some owners.
    boolean isRecorded(LocalDate day) {
      return day.isBefore(progress.firstOpen())
          || (closingThrough != null && !day.isAfter(closingThrough));
    }

    /// Accepts an earlier time, and reopens its day and all later ones.
    State returnTo(Instant now) {
      LocalDate today = UsageChange.dayOf(now);
      if (!isRecorded(today)) {
        return with(clock.returnTo(now));
      }
      LocalDate since = today.isBefore(progress.since()) ? today : progress.since();
      LocalDate firstOpen = Collections.min(List.of(today, progress.firstOpen()));
      return new State(
          new Progress(since, firstOpen), clock.returnTo(now), generation + 1, now, null);
    }
  }

  /// The stored form of a [State].
  private record Stored(
      @JsonUnwrapped Progress progress,
      int generation,
      @AsText @Nullable Instant seen,
      List<Gap> gaps,
      @Nullable LocalDate aheadThrough,
      @AsText @Nullable Instant reopened,
      @Nullable LocalDate closingThrough) {

    static Stored of(State state) {
      LedgerClock clock = state.clock;
      return new Stored(
          state.progress,
          state.generation,
          clock.seen(),
          clock.gaps().stream().map(gap -> new Gap(gap.from(), gap.earliest(), gap.to())).toList(),
          clock.aheadThrough(),
          state.reopened,
          state.closingThrough);
    }

    State state() {
      Instant time =
          seen == null ? progress.firstOpen.atStartOfDay().toInstant(ZoneOffset.UTC) : seen;
      return new State(
          progress,
          new LedgerClock(
              time,
              gaps.stream()
                  .map(gap -> new LedgerClock.Gap(gap.from, gap.earliest, gap.to))
                  .toList(),
              aheadThrough),
          generation,
          reopened,
          closingThrough);
    }
  }

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Gap(@AsText Instant from, @AsText Instant earliest, @AsText Instant to) {}

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Day(
      long pins, long bytes, long pinSeconds, @AsText BigInteger byteSeconds, int generation) {}

  /// The part of a monthly record that this class owns.
  private record Month(Map<String, Day> days) {}

  /// The days that are recorded for the owners of one range.
  ///
  /// @param from the first open day at the time, in days since 1970, as is `to`
  private record Closed(long from, long to, int generation) {}

  private static final RecordTable<Closed> RANGES =
      RecordTable.of(RecordKind.LEDGER_RANGES, Closed.class);
  private static final RecordTable<Stored> STATE = RecordTable.of(RecordKind.SERVER, Stored.class);
  private static final RecordTable<Month> MONTHS = RecordTable.of(RecordKind.USAGE, Month.class);

  /// Receives an owner's change on an open day.
  @FunctionalInterface
  public interface OpenChange {
    void accept(int owner, LocalDate day, UsageChange change);
  }

  private final Registry registry;

  public LedgerRecords(Registry registry) {
    this.registry = registry;
  }

  /// Returns the extent of the ledger, or null if it has not been started.
  public @Nullable Progress progress() {
    State state = state();
    return state == null ? null : state.progress();
  }

  @Nullable State state() {
    Stored stored = STATE.get(registry, PROGRESS);
    return stored == null ? null : stored.state();
  }

  /// Returns the state, and first starts the ledger at this time if necessary.
  State startAt(Instant now) {
    State stored = state();
    if (stored != null) {
      return stored;
    }
    LocalDate today = UsageChange.dayOf(now);
    State first = new State(new Progress(today, today), LedgerClock.startingAt(now), 0, null, null);
    return STATE.putIfAbsent(registry, PROGRESS, Stored.of(first)).state();
  }

  /// Changes the state of a started ledger atomically, and returns the result.
  State update(UnaryOperator<State> change) {
    return Objects.requireNonNull(
            STATE.update(
                registry,
                PROGRESS,
                old -> Stored.of(change.apply(Objects.requireNonNull(old).state()))))
        .state();
  }

  /// Announces that days will be recorded, so that a clock that returns to one reopens them.
  /// Returns false if days were reopened since this generation.
  boolean beginClosing(LocalDate last, int generation) {
    return update(old ->
            old.generation() == generation && !old.isRecorded(last)
                ? new State(old.progress(), old.clock(), generation, old.reopened(), last)
                : old)
            .generation()
        == generation;
  }

  /// Records that the owners of a range have their days before `firstOpen`.
  void markClosed(KeyRange range, State state, LocalDate firstOpen) {
    RANGES.put(
        registry,
        range.toString(),
        new Closed(
            state.progress().firstOpen().toEpochDay(), firstOpen.toEpochDay(), state.generation()));
  }

  /// Returns the first day that is not recorded for the owners of all of some ranges.
  LocalDate firstUnrecorded(List<KeyRange> ranges, State state) {
    long open = state.progress().firstOpen().toEpochDay();
    Map<String, Closed> marks = RANGES.list(registry, "", Integer.MAX_VALUE);
    return LocalDate.ofEpochDay(
        ranges.stream()
            .map(range -> RANGES.orDefault(marks.get(range.toString())))
            .mapToLong(mark ->
                mark.from() == open && mark.generation() == state.generation() ? mark.to() : open)
            .min()
            .orElse(open));
  }

  /// Moves the first open day forward, unless days were reopened since this generation.
  State advance(LocalDate firstOpen, int generation) {
    return update(old ->
        old.generation() == generation && old.progress().firstOpen().isBefore(firstOpen)
            ? new State(
                new Progress(old.progress().since(), firstOpen),
                old.clock(),
                generation,
                old.reopened(),
                old.isRecorded(firstOpen) ? old.closingThrough() : null)
            : old);
  }

  /// Visits the changes of all owners on all open days, including empty changes. A copy of the
  /// ledger needs them in addition to the records. Does nothing if the ledger has not been started.
  public void forEachOpenChange(PinStore store, LocalDate today, OpenChange visitor) {
    forEachOpenChange(store, numbers(), today, visitor);
  }

  /// Visits the changes of some owners and accounts on all open days.
  public void forEachOpenChange(PinStore store, int[] owners, LocalDate today, OpenChange visitor) {
    Progress progress = progress();
    if (progress == null) {
      return;
    }
    LocalDate first = progress.firstOpen();
    for (int owner : owners) {
      LocalDate day = first;
      for (UsageChange change : store.usage().read(owner, first, today).changes()) {
        visitor.accept(owner, day, change);
        day = day.plusDays(1);
      }
    }
  }

  /// Returns a value that changes whenever the ledger starts, reopens days or discards changes. A
  /// copy of the open days is then outdated for all owners.
  public String revision() {
    State state = state();
    return state == null ? "" : state.generation() + " " + state.clock().aheadThrough();
  }

  /// Returns the numbers of all owners and of their storage class accounts.
  public int[] numbers() {
    return IntStream.concat(OwnerNumbers.assigned(registry), new ClassRecords(registry).accounts())
        .toArray();
  }

  private static String id(int owner, YearMonth month) {
    return month + "/" + owner;
  }

  /// Returns an owner's recorded days of a month.
  List<UsageDay> days(int owner, YearMonth month) {
    List<UsageDay> days = new ArrayList<>();
    MONTHS
        .getOrDefault(registry, id(owner, month))
        .days
        .forEach((date, day) ->
            days.add(
                new UsageDay(
                    LocalDate.parse(date),
                    new Usage(day.pins, day.bytes),
                    day.pinSeconds,
                    day.byteSeconds)));
    return days;
  }

  /// Records days of one month, except those that another server has already recorded.
  ///
  /// @param state the state from which the days were computed
  void add(int owner, YearMonth month, List<UsageDay> days, State state) {
    if (days.isEmpty()
        && (state.generation() == 0
            || days(owner, month).stream()
                .allMatch(day -> day.day().isBefore(state.progress().firstOpen())))) {
      return;
    }
    MONTHS.update(
        registry,
        id(owner, month),
        old -> {
          Map<String, Day> recorded = new LinkedHashMap<>(MONTHS.orDefault(old).days);
          recorded
              .entrySet()
              .removeIf(day ->
                  day.getValue().generation < state.generation()
                      && !LocalDate.parse(day.getKey()).isBefore(state.progress().firstOpen()));
          for (UsageDay day : days) {
            recorded.putIfAbsent(
                day.day().toString(),
                new Day(
                    day.end().pins(),
                    day.end().bytes(),
                    day.pinSeconds(),
                    day.byteSeconds(),
                    state.generation()));
          }
          return new Month(recorded);
        });
  }
}
