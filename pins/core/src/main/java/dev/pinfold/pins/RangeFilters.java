package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Implements the reads of one [KeyRange] for a store that can only read all pins.
final class RangeFilters {

  private RangeFilters() {}

  static <T> List<T> within(PinStore store, KeyRange range, List<T> items, Function<T, Cid> cid) {
    return range.level() == 0
        ? items
        : items.stream().filter(item -> range.contains(store.keyOf(cid.apply(item)))).toList();
  }

  static List<Pin> page(PinStore store, KeyRange range, @Nullable Cid after, int max) {
    List<Pin> found = new ArrayList<>();
    for (Cid last = after; found.size() < max; ) {
      int wanted = max - found.size();
      List<Pin> page = store.page(last, wanted);
      found.addAll(within(store, range, page, Pin::cid));
      if (page.size() < wanted) {
        break;
      }
      last = page.getLast().cid();
    }
    return found;
  }
}
