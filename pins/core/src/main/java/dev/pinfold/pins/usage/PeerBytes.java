package dev.pinfold.pins.usage;

import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import java.util.Arrays;
import java.util.Collection;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The counters of one peer's placements and their known sizes. Immutable.
///
/// Pending bytes are counted per size class. A reader can thus leave out the pins that are too
/// large for the peer, whose size may be another peer's false report.
public final class PeerBytes {
  private static final int REPLICAS = 0;
  private static final int PINNED = 1;

  /// The first size class. Class `n` has the pins of at least 4^n bytes.
  private static final int PENDING = 2;

  /// The number of counters. Their indexes are stored.
  public static final int VALUES = PENDING + 26;

  public static final PeerBytes NONE = new PeerBytes(new long[VALUES]);

  /// Receives an increment of one counter.
  public interface Sink {
    void add(String peer, int index, long delta);
  }

  private final long[] values;

  public PeerBytes(long[] values) {
    this.values = Arrays.copyOf(values, VALUES);
  }

  /// Passes on the share of a pin in the counters of its peers, multiplied by `sign`.
  public static void count(@Nullable Pin pin, long sign, Sink sink) {
    if (pin == null) {
      return;
    }
    long size = pin.size();
    int sizeClass = (Long.SIZE - 1 - Long.numberOfLeadingZeros(size)) / 2;
    pin.placements()
        .forEach(
            (peer, placement) -> {
              PlacementStatus status = placement.status();
              if (status == PlacementStatus.PINNED) {
                sink.add(peer, REPLICAS, sign);
                sink.add(peer, PINNED, sign * size);
              } else if (size > 0 && isPending(placement)) {
                sink.add(peer, Math.min(PENDING + sizeClass, VALUES - 1), sign * size);
              }
            });
  }

  /// A peer that has declined a pin outside its classes needs no space for it. Stored counters
  /// include the suspended placements without an attempt, so those must still count.
  private static boolean isPending(Placement placement) {
    PlacementStatus status = placement.status();
    return (status == PlacementStatus.QUEUED || status == PlacementStatus.PINNING)
        && (placement.due() != null || placement.attempts() == 0);
  }

  /// Counts one peer's placements of some pins.
  public static PeerBytes of(String peer, Collection<Pin> pins) {
    long[] sums = new long[VALUES];
    for (Pin pin : pins) {
      count(pin, 1, (id, index, delta) -> sums[index] += id.equals(peer) ? delta : 0);
    }
    return new PeerBytes(sums);
  }

  /// Returns the number of pinned placements that the counters include.
  public long replicas() {
    return values[REPLICAS];
  }

  /// Returns the size of the pinned placements.
  public long pinned() {
    return Math.max(0, values[PINNED]);
  }

  /// Returns the size of the queued and running placements, without the size classes above a limit.
  public long pending(long pinBytesMax) {
    long sum = 0;
    for (int i = PENDING; i < VALUES && 1L << (2 * (i - PENDING)) <= pinBytesMax; i++) {
      sum += Math.max(0, values[i]);
    }
    return sum;
  }

  public PeerBytes plus(PeerBytes other) {
    return new PeerBytes(
        IntStream.range(0, VALUES).mapToLong(i -> values[i] + other.values[i]).toArray());
  }

  public PeerBytes minus(PeerBytes other) {
    return new PeerBytes(
        IntStream.range(0, VALUES).mapToLong(i -> values[i] - other.values[i]).toArray());
  }

  public long[] values() {
    return values.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PeerBytes bytes && Arrays.equals(values, bytes.values);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(values);
  }

  @Override
  public String toString() {
    return Arrays.toString(values);
  }
}
