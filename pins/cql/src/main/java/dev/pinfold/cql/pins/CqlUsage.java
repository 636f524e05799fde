package dev.pinfold.cql.pins;

import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.lists.Coverage;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import dev.pinfold.pins.usage.UsageCounters;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// The usage counters of the CQL store. They are subjects of [Counts], so they are written in its
/// rounds, without conditional statements, and recovered with the other counts.
///
/// A keyspace that predates them is counted by the [Check] with repair.
final class CqlUsage implements UsageCounters {

  private final Counts counts;
  private final CountsCheck corrections;
  private final Coverage coverage;
  private final Runnable awaitSettled;
  private final UsageRetention retention;

  CqlUsage(
      Counts counts,
      CountsCheck corrections,
      Coverage coverage,
      Runnable awaitSettled,
      UsageRetention retention) {
    this.retention = retention;
    this.counts = counts;
    this.corrections = corrections;
    this.coverage = coverage;
    this.awaitSettled = awaitSettled;
  }

  private Usage current(int owner) {
    long[] values = counts.signed(CountSubject.usage(owner));
    return new Usage(values[0], values[1]);
  }

  private UsageChange change(int owner, LocalDate day) {
    return UsageChange.of(counts.signed(CountSubject.usage(owner, day)));
  }

  @Override
  public Usage of(int owner) {
    return current(owner).atLeastZero();
  }

  @Override
  public long totalBytes() {
    return counts.of(CountSubject.BYTES)[0];
  }

  /// The subjects are in different partitions, so a second read detects concurrent commands.
  @Override
  public Reading read(int owner, LocalDate first, LocalDate last) {
    Usage current = current(owner);
    List<UsageChange> changes = new ArrayList<>();
    for (LocalDate day = first; !day.isAfter(last); day = day.plusDays(1)) {
      changes.add(change(owner, day));
    }
    boolean unchanged =
        current.equals(current(owner))
            && (changes.isEmpty() || changes.getLast().equals(change(owner, last)));
    return new Reading(current, changes, unchanged);
  }

  @Override
  public void install(int owner, LocalDate day, UsageChange change) {
    CountSubject subject = CountSubject.usage(owner, day);
    CountDeltas difference =
        CountDeltas.correcting(
            Map.of(subject, counts.signed(subject)), Map.of(subject, change.values()));
    if (!difference.isEmpty()) {
      corrections.correct(difference);
    }
  }

  @Override
  public boolean isComplete() {
    return coverage.isWhole();
  }

  @Override
  public void settle(BooleanSupplier cancelled) {
    if (isComplete()) {
      awaitSettled.run();
    }
  }

  @Override
  public void forget(LocalDate day) {
    retention.forget(day);
  }
}
