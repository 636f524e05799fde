package dev.pinfold.pins.reconcile;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/// A model of the eligible peers' utilization, which is allocated bytes divided by capacity.
///
/// A move helps only if it lowers the sum of `allocated² / capacity`, so no sequence of moves can
/// return to an earlier state. Not thread-safe.
public final class Balance {

  /// The allowed deviation, relative to the mean.
  private static final double TOLERANCE = 0.1;

  /// One peer's bytes.
  public record Load(String peer, long capacity, long allocated) {

    double utilization(double added) {
      return ((double) allocated + added) / (double) capacity;
    }
  }

  private final Map<String, Load> loads = new TreeMap<>();

  /// The emptiest peer first.
  private final TreeSet<Load> ordered =
      new TreeSet<>(
          Comparator.<Load>comparingDouble(load -> load.utilization(0)).thenComparing(Load::peer));

  private double capacity;
  private double allocated;

  Balance(List<Load> peers) {
    for (Load load : peers) {
      loads.put(load.peer(), load);
      ordered.add(load);
      capacity += (double) load.capacity();
      allocated += (double) load.allocated();
    }
  }

  /// Returns the peers by id.
  public List<Load> loads() {
    return List.copyOf(loads.values());
  }

  public double mean() {
    return loads.isEmpty() ? 0 : allocated / capacity;
  }

  public boolean isBalanced() {
    return loads.isEmpty() || (!isLow(ordered.first(), 0) && !isHigh(ordered.last(), 0));
  }

  private boolean isLow(Load load, double added) {
    return load.utilization(added) < (1 - TOLERANCE) * mean();
  }

  private boolean isHigh(Load load, double added) {
    return load.utilization(added) > (1 + TOLERANCE) * mean();
  }

  /// Returns the fewest bytes that must move to balance the peers.
  public long necessaryBytes() {
    double excess = 0;
    double lack = 0;
    for (Load load : ordered) {
      excess +=
          Math.max(0, load.utilization(0) - (1 + TOLERANCE) * mean()) * (double) load.capacity();
      lack +=
          Math.max(0, (1 - TOLERANCE) * mean() - load.utilization(0)) * (double) load.capacity();
    }
    return Math.round(Math.max(excess, lack));
  }

  /// Changes a peer's bytes. Peers that are not eligible are ignored.
  void add(String peer, long bytes) {
    Load old = loads.get(peer);
    if (old != null) {
      Load next = new Load(peer, old.capacity(), old.allocated() + bytes);
      ordered.remove(old);
      ordered.add(next);
      loads.put(peer, next);
      allocated += (double) bytes;
    }
  }

  /// Returns the peers from which a small enough move would help, the fullest first.
  List<String> sources(boolean direct) {
    return ordered.descendingSet().stream()
        .filter(source -> helps(source, ordered.first(), 0, direct))
        .map(Load::peer)
        .toList();
  }

  /// Returns the peers to which a move would help, the emptiest first.
  ///
  /// @param direct allows only moves across the mean, whose bytes never have to move again
  List<String> targets(String source, long bytes, boolean direct) {
    Load from = Objects.requireNonNull(loads.get(source));
    return ordered.stream()
        .takeWhile(to -> helps(from, to, 0, direct))
        .filter(to -> helps(from, to, (double) bytes, direct))
        .map(Load::peer)
        .toList();
  }

  private boolean helps(Load from, Load to, double bytes, boolean direct) {
    if (!(isHigh(from, 0) || isLow(to, 0))
        || from.utilization(-bytes / 2) <= to.utilization(bytes / 2)) {
      return false;
    }
    return direct
        ? from.utilization(0) > mean()
            && to.utilization(0) < mean()
            && !isLow(from, -bytes)
            && !isHigh(to, bytes)
        : from.utilization(0) - to.utilization(0) > TOLERANCE / 2 * mean();
  }
}
