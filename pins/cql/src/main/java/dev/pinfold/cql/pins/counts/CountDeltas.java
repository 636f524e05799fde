package dev.pinfold.cql.pins.counts;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.usage.PeerBytes;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The increments and decrements that one pin change makes to the counts.
public final class CountDeltas {

  private final Map<CountSubject, long[]> deltas;

  private CountDeltas(Map<CountSubject, long[]> deltas) {
    this.deltas = Collections.unmodifiableMap(deltas);
  }

  /// Computes the differences between two states of a pin, without those of the digests, whose
  /// absolute values are meaningless.
  ///
  /// @param before null if there was no pin
  /// @param after null if the pin is removed
  public static CountDeltas of(@Nullable Pin before, @Nullable Pin after) {
    return of(before, after, null, new TreeMap<>());
  }

  /// Computes the differences that a change makes.
  ///
  /// @param at the time of a command, or null if the pin comes from another store
  public static CountDeltas of(@Nullable Pin before, @Nullable Pin after, @Nullable Instant at) {
    Map<CountSubject, long[]> deltas = new TreeMap<>();
    PinDigests.differences(
        before,
        after,
        (peer, bucket, delta) ->
            add(deltas, CountSubject.digests(peer, bucket), bucket % CountSubject.DIGESTS, delta));
    return of(before, after, at, deltas);
  }

  private static CountDeltas of(
      @Nullable Pin before,
      @Nullable Pin after,
      @Nullable Instant at,
      Map<CountSubject, long[]> deltas) {
    add(deltas, CountSubject.BYTES, 0, Usage.storedBytes(after) - Usage.storedBytes(before));
    Usage.counterDifferences(before, after)
        .forEach((owner, usage) -> {
          deltas.put(CountSubject.usage(owner), new long[] {usage.pins(), usage.bytes()});
          if (at != null) {
            deltas.put(
                CountSubject.usage(owner, UsageChange.dayOf(at)),
                UsageChange.of(usage, at).values());
          }
        });
    count(deltas, before, -1);
    count(deltas, after, 1);
    for (RequestChange change : RequestChange.between(before, after)) {
      count(deltas, change.id(), change.had(), -1);
      count(deltas, change.id(), change.has(), 1);
    }
    deltas.values().removeIf(values -> Arrays.stream(values).allMatch(value -> value == 0));
    return new CountDeltas(deltas);
  }

  /// Computes the correction from one set of counts to another.
  public static CountDeltas correcting(
      Map<CountSubject, long[]> from, Map<CountSubject, long[]> to) {
    Map<CountSubject, long[]> deltas = new TreeMap<>();
    from.forEach((subject, counts) -> add(deltas, subject, counts, -1));
    to.forEach((subject, counts) -> add(deltas, subject, counts, 1));
    deltas.values().removeIf(values -> Arrays.stream(values).allMatch(value -> value == 0));
    return new CountDeltas(deltas);
  }

  private static void add(
      Map<CountSubject, long[]> deltas, CountSubject subject, long[] counts, long by) {
    for (int i = 0; i < counts.length; i++) {
      add(deltas, subject, i, by * counts[i]);
    }
  }

  /// Adds the differences to sums.
  public void addTo(Map<CountSubject, long[]> sums) {
    deltas.forEach((subject, counts) -> add(sums, subject, counts, 1));
  }

  private static void count(Map<CountSubject, long[]> deltas, @Nullable Pin pin, long by) {
    if (pin == null) {
      return;
    }
    add(deltas, CountSubject.PINS, 0, by);
    PeerBytes.count(
        pin, by, (peer, index, delta) -> add(deltas, CountSubject.peerBytes(peer), index, delta));
    for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
      int status = entry.getValue().status().number();
      add(deltas, CountSubject.PLACEMENTS, status, by);
      add(deltas, CountSubject.peer(entry.getKey()), status, by);
    }
  }

  private static void count(
      Map<CountSubject, long[]> deltas, RequestId id, @Nullable PinStatus status, long by) {
    if (status != null) {
      add(deltas, CountSubject.owner(id.owner()), status.number(), by);
    }
  }

  private static void add(Map<CountSubject, long[]> deltas, CountSubject subject, int at, long by) {
    deltas.computeIfAbsent(subject, one -> new long[one.size()])[at] += by;
  }

  /// Returns whether no count changes.
  public boolean isEmpty() {
    return deltas.isEmpty();
  }

  /// Differences by subject; none consists of zeros only.
  public Map<CountSubject, long[]> bySubject() {
    return deltas;
  }
}
