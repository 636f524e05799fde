package dev.pinfold.shards.map;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The operator's rules for placing shards in regions.
///
/// @param shares the relative share of each region in the shards without a home. If it is empty,
///     regions are filled in proportion to their capacity
public record Regions(List<Home> homes, Map<String, Integer> shares) {
  public static final Regions NONE = new Regions(List.of(), Map.of());

  public Regions {
    homes = List.copyOf(homes);
    shares = Collections.unmodifiableMap(new TreeMap<>(shares));
  }

  public @Nullable Home home(String name) {
    return homes.stream().filter(home -> home.name().equals(name)).findFirst().orElse(null);
  }

  /// Returns the home that contains all of the slots, or null.
  public @Nullable Home covering(Slots slots) {
    for (Home home : homes) {
      if (!slots.isEmpty() && home.slots().covers(slots)) {
        return home;
      }
    }
    return null;
  }

  /// Returns the highest slot at which a home's boundary divides the range, or 0 if none does.
  public int lastBoundaryIn(Slots slots) {
    int last = 0;
    for (Home home : homes) {
      int end = home.firstSlot() + Home.SLOTS;
      int boundary = end < slots.to() ? end : home.firstSlot();
      if (boundary > slots.from() && boundary < slots.to()) {
        last = Math.max(last, boundary);
      }
    }
    return last;
  }
}
