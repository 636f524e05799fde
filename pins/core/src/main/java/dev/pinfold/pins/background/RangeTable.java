package dev.pinfold.pins.background;

import dev.pinfold.pins.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;

/// The stored assignment of ranges to servers.
///
/// @param holders the id of each range's server, by [KeyRange#index]; empty before the first server
record RangeTable(List<String> holders) {

  int level() {
    return holders.isEmpty() ? 0 : Integer.numberOfTrailingZeros(holders.size());
  }

  /// Returns the server of the range that contains a key, or an empty string.
  String holder(long key) {
    return holders.isEmpty() ? "" : holders.get(KeyRange.of(key, level()).index());
  }

  /// Returns an even assignment that moves as few ranges as possible. Ranges split when there are
  /// too few of them, and never merge.
  RangeTable balanced(SortedSet<String> servers) {
    List<KeyRange> ranges = KeyRange.ALL.at(KeyRange.levelFor(servers.size(), level()));
    int share = ranges.size() / servers.size();
    int spare = ranges.size() % servers.size();
    Map<String, Integer> counts = new TreeMap<>();
    servers.forEach(server -> counts.put(server, 0));
    List<String> next = new ArrayList<>();
    for (KeyRange range : ranges) {
      String holder = holder(range.first());
      int count = counts.getOrDefault(holder, Integer.MAX_VALUE);
      boolean kept = count < share || (count == share && spare-- > 0);
      if (kept) {
        counts.put(holder, count + 1);
      }
      next.add(kept ? holder : "");
    }
    next.replaceAll(holder -> holder.isEmpty() ? assignToIdlest(counts) : holder);
    return new RangeTable(List.copyOf(next));
  }

  private static String assignToIdlest(Map<String, Integer> counts) {
    String server = Collections.min(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    counts.merge(server, 1, Integer::sum);
    return server;
  }
}
