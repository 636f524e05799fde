package dev.pinfold.pins.usage;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The usage ledger's record of time, which distinguishes a corrected clock from a wrong one.
///
/// A clock that jumps ahead looks like an outage: both leave a gap in the observed time. A clock
/// that later falls back into the gap shows that it was a jump. A clock that falls back into
/// observed time is wrong itself.
///
/// @param seen the latest accepted clock reading
/// @param gaps the gaps into which the clock can still fall back, oldest first
/// @param aheadThrough the last day that may have changes from a clock that was ahead, or null
public record LedgerClock(Instant seen, List<Gap> gaps, @Nullable LocalDate aheadThrough) {
  /// The interval at which a reading is stored.
  public static final Duration TICK = Duration.ofMinutes(10);

  /// The longest step between two stored readings that is not a gap.
  public static final Duration STEP_MAX = TICK.multipliedBy(2);

  private static final Duration GAP_KEPT = Duration.ofDays(30);
  private static final int GAPS_MAX = 64;

  /// A period in which no server read the clock.
  ///
  /// @param earliest the earliest possible real time if the gap was a jump: `from` plus the time
  ///   observed since
  public record Gap(Instant from, Instant earliest, Instant to) {}

  public static LedgerClock startingAt(Instant now) {
    return new LedgerClock(now, List.of(), null);
  }

  /// Returns whether this clock records nothing but its latest reading.
  public boolean isPlain() {
    return gaps.isEmpty() && aheadThrough == null;
  }

  /// Returns whether a reading would leave a gap.
  public boolean skipsTo(Instant now) {
    return now.isAfter(seen.plus(STEP_MAX));
  }

  /// Returns whether a reading shows that the clock was ahead.
  public boolean isCorrectedBy(Instant now) {
    return now.isBefore(seen.minus(TICK))
        && gaps.stream()
            .anyMatch(gap ->
                !now.isBefore(gap.from)
                    && now.isAfter(gap.earliest.minus(STEP_MAX))
                    && now.isBefore(gap.to));
  }

  /// Accepts a later reading.
  public LedgerClock advanceTo(Instant now) {
    Duration observed = skipsTo(now) ? Duration.ZERO : Duration.between(seen, now);
    List<Gap> kept = new ArrayList<>();
    for (Gap gap : gaps) {
      Instant earliest = gap.earliest.plus(observed);
      if (earliest.isBefore(gap.to) && earliest.isBefore(gap.from.plus(GAP_KEPT))) {
        kept.add(new Gap(gap.from, earliest, gap.to));
      }
    }
    if (skipsTo(now)) {
      kept.add(new Gap(seen, seen, now));
    }
    return new LedgerClock(
        now,
        List.copyOf(kept.subList(Math.max(0, kept.size() - GAPS_MAX), kept.size())),
        aheadThrough);
  }

  /// Accepts an earlier reading.
  public LedgerClock returnTo(Instant now) {
    List<Gap> kept =
        gaps.stream()
            .filter(gap -> gap.earliest.isBefore(now))
            .map(gap -> gap.to.isAfter(now) ? new Gap(gap.from, gap.earliest, now) : gap)
            .toList();
    return new LedgerClock(now, kept, aheadThrough).withChangesAt(seen);
  }

  /// Notes that changes around this time may come from a clock that is ahead.
  public LedgerClock withChangesAt(Instant ahead) {
    LocalDate day = UsageChange.dayOf(ahead.plus(STEP_MAX));
    return aheadThrough != null && aheadThrough.isAfter(day)
        ? this
        : new LedgerClock(seen, gaps, day);
  }

  /// Notes that the changes of future days up to this one have been discarded.
  public LedgerClock withoutChangesThrough(LocalDate day) {
    return day.equals(aheadThrough) ? new LedgerClock(seen, gaps, null) : this;
  }

  /// Returns the first day that a corrected clock can reopen.
  public LocalDate firstUncertainDay() {
    return UsageChange.dayOf(gaps.isEmpty() ? seen : gaps.getFirst().from);
  }
}
