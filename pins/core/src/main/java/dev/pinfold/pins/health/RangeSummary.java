package dev.pinfold.pins.health;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Topology;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The health of one range, as its holder publishes it.
///
/// @param pins the rows by health; empty until the first scan is complete
/// @param complete whether `pins` also counts every healthy pin
/// @param current false while changes of pins or peers are waiting to be counted
/// @param lists null until the holder has [stored][SharedLists] its lists
record RangeSummary(
    KeyRange range,
    Map<PinHealth, Long> pins,
    boolean complete,
    boolean current,
    @Nullable String failure,
    @Nullable Lists lists) {

  /// The summaries of one server.
  record Report(List<RangeSummary> ranges) {}

  /// The state of the stored lists of a range.
  ///
  /// @param levels the [level][KeyRange#level] of the parts of each list that is not empty
  /// @param position the number up to which the lists reflect all changes
  record Lists(Map<PinHealth, Integer> levels, long position, Outages outages) {}

  /// The peers whose replicas did not count at some time, in a form that stays small.
  ///
  /// @param fleet a hash of the ids of all peers
  record Outages(int fleet, Set<String> peers) {

    static Outages of(Set<String> counted, Topology topology) {
      Set<String> all = topology.nodes().keySet();
      return new Outages(
          Stream.concat(all.stream(), counted.stream()).distinct().sorted().toList().hashCode(),
          all.stream()
              .filter(peer -> !counted.contains(peer))
              .collect(Collectors.toUnmodifiableSet()));
    }

    boolean includes(Outages other) {
      return fleet == other.fleet && peers.containsAll(other.peers);
    }
  }

  static RangeSummary unknown(KeyRange range) {
    return new RangeSummary(range, Map.of(), false, false, null, null);
  }

  /// Returns the same counts, which no server keeps current now.
  RangeSummary outdated(@Nullable String reason) {
    return new RangeSummary(range, pins, complete, false, reason, null);
  }
}
