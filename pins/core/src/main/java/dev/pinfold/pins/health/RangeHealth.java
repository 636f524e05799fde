package dev.pinfold.pins.health;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.background.Pacer;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts the pins of one range that this server holds.
///
/// One thread calls [#step]. The other methods are thread-safe.
final class RangeHealth implements AutoCloseable {

  final KeyRange range;
  private final TableUpdater updater;
  private final SharedLists lists;
  private volatile RangeSummary summary;

  /// The counted peers as of the last step that left no work.
  private volatile Set<String> settledPeers = Set.of();

  private RangeSummary.@Nullable Outages settledOutages;

  RangeHealth(KeyRange range, TableUpdater updater, SharedLists lists) {
    this.range = range;
    this.updater = updater;
    this.lists = lists;
    this.summary = RangeSummary.unknown(range);
  }

  HealthTable table() {
    return updater.table();
  }

  RangeSummary summary() {
    return summary;
  }

  boolean isScanned() {
    return updater.isScanned();
  }

  /// Returns whether changes were missed, so that a new table is needed.
  boolean isOutdated() {
    return updater.isOutdated();
  }

  /// Returns whether the table reflects every outage of a peer that is not counted now.
  boolean hasCounted(Set<String> counted) {
    return counted.containsAll(settledPeers);
  }

  /// Does a limited amount of work, and returns whether more is waiting.
  ///
  /// @param shared whether other servers need the lists
  boolean step(Set<String> counted, Topology topology, Pacer pacer, boolean shared) {
    boolean more = updater.step(counted, topology, pacer);
    if (!updater.isScanned() || updater.isOutdated()) {
      return more;
    }
    if (!more) {
      settledPeers = counted;
      settledOutages = shared ? RangeSummary.Outages.of(counted, topology) : null;
    }
    RangeSummary.Outages outages = settledOutages;
    boolean writing = outages != null && lists.step(updater.position(), outages);
    Map<PinHealth, Long> pins = new EnumMap<>(PinHealth.class);
    for (PinHealth health : PinHealth.values()) {
      pins.put(health, table().count(health));
    }
    summary =
        new RangeSummary(
            range,
            pins,
            updater.hasAllPins(),
            !more,
            null,
            outages == null ? null : lists.stored());
    return more || writing;
  }

  @Override
  public void close() {
    table().close();
  }
}
