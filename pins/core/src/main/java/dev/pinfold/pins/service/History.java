package dev.pinfold.pins.service;

import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// A fixed-size, in-memory time series of pin metrics for the last hour and day. It starts empty
/// when the server starts.
///
/// Thread-safe.
public final class History {

  /// A stretch of time, and how often a sample is taken in it.
  public enum Span {
    MOMENT(Duration.ofSeconds(5), 2),
    HOUR(Duration.ofSeconds(30), 120),
    DAY(Duration.ofMinutes(10), 144);

    private final Duration step;
    private final int steps;

    Span(Duration step, int steps) {
      this.step = step;
      this.steps = steps;
    }
  }

  /// The metrics at one point in time.
  ///
  /// @param waiting the number of queued and in-progress placements
  /// @param failed the number of placements whose last attempt failed
  /// @param pinned the cumulative number of completed pins that peers reported to this server
  public record Sample(Instant at, long pins, long waiting, long failed, long pinned) {}

  private final PinStore store;
  private final PinWriter writer;
  private final Clock clock;
  private final Map<Span, Deque<Sample>> samples = new EnumMap<>(Span.class);

  History(PinStore store, PinWriter writer, Clock clock) {
    this.store = store;
    this.writer = writer;
    this.clock = clock;
  }

  /// Takes a sample if one is due: a step of [Housekeeping].
  public boolean step() {
    if (isDue(Span.MOMENT, clock.instant())) {
      add(sample());
    }
    return false;
  }

  private Sample sample() {
    Map<PlacementStatus, Long> counts = store.placementCounts(null);
    ToLongFunction<PlacementStatus> count = status -> counts.getOrDefault(status, 0L);
    return new Sample(
        clock.instant(),
        store.pinCount(),
        count.applyAsLong(PlacementStatus.QUEUED) + count.applyAsLong(PlacementStatus.PINNING),
        count.applyAsLong(PlacementStatus.FAILED) + count.applyAsLong(PlacementStatus.UNPIN_FAILED),
        writer.pinned());
  }

  private Deque<Sample> kept(Span span) {
    return samples.computeIfAbsent(span, _ -> new ArrayDeque<>());
  }

  private synchronized boolean isDue(Span span, Instant now) {
    Deque<Sample> kept = kept(span);
    // The clock may have been set back.
    kept.removeIf(sample -> sample.at().isAfter(now));
    return kept.isEmpty() || !now.isBefore(kept.getLast().at().plus(span.step));
  }

  private synchronized void add(Sample sample) {
    for (Span span : Span.values()) {
      if (isDue(span, sample.at())) {
        Instant begin = sample.at().minus(span.step.multipliedBy(span.steps));
        kept(span).removeIf(old -> old.at().isBefore(begin));
        kept(span).add(sample);
      }
    }
  }

  /// Samples of a span, the oldest first, and one of now.
  public List<Sample> of(Span span) {
    Sample now = sample();
    synchronized (this) {
      return Stream.concat(
              kept(span).stream().filter(old -> old.at().isBefore(now.at())), Stream.of(now))
          .toList();
    }
  }

  /// Placements pinned in a second, lately.
  public synchronized double pinnedPerSecond() {
    Sample first = kept(Span.MOMENT).peekFirst();
    return first == null
        ? 0
        : 1e3
            * (writer.pinned() - first.pinned())
            / Math.max(1_000, clock.millis() - first.at().toEpochMilli());
  }
}
