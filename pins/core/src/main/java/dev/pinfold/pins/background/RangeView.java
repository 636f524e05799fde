package dev.pinfold.pins.background;

import dev.pinfold.pins.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The servers of a store and their ranges, as one of them has read them.
///
/// @param servers by id
record RangeView(RangeTable table, SortedMap<String, RangeView.Server> servers) {

  static final RangeView EMPTY = new RangeView(new RangeTable(List.of()), new TreeMap<>());

  /// The record of a running server.
  ///
  /// @param name stays the same across restarts
  /// @param renewals changes with each write
  /// @param duties the names of the offered [Duty]s
  /// @param standbys those of them that it performs only if no other server offers them fully
  /// @param reports JSON by topic
  record Server(
      String name,
      long renewals,
      List<String> duties,
      List<String> standbys,
      Map<String, String> reports) {}

  /// Returns the server that has a duty in each range, or an empty string where none has it.
  RangeTable holders(Duty duty) {
    List<String> full =
        offering(server ->
            server.duties().contains(duty.name()) && !server.standbys().contains(duty.name()));
    List<String> able =
        full.isEmpty() ? offering(server -> server.duties().contains(duty.name())) : full;

    Set<String> offering = Set.copyOf(able);
    List<String> holders = new ArrayList<>();
    int substitutes = 0;
    for (String holder : table.holders()) {
      holders.add(
          offering.contains(holder)
              ? holder
              : able.isEmpty() ? "" : able.get(substitutes++ % able.size()));
    }
    return new RangeTable(holders);
  }

  private List<String> offering(Predicate<Server> condition) {
    return servers.entrySet().stream()
        .filter(server -> condition.test(server.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the ranges in which a server performs a duty. A range of another running server
  /// follows one view later, when that server has stopped working on it.
  List<KeyRange> held(String self, Duty duty, RangeView previous) {
    RangeTable now = holders(duty);
    RangeTable before = previous.holders(duty);
    return KeyRange.ALL.at(table.level()).stream()
        .filter(range -> now.holder(range.first()).equals(self))
        .filter(range -> {
          String former = before.holder(range.first());
          return former.equals(self) || !servers.containsKey(former);
        })
        .toList();
  }
}
