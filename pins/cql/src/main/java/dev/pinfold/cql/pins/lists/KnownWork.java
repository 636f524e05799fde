package dev.pinfold.cql.pins.lists;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.cql.pins.rows.Found;
import dev.pinfold.model.Pin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/// Remembers the pins of queue entries, so that work which waits in an agent is read only once.
///
/// Thread-safe.
final class KnownWork {
  private static final int ENTRY_BYTES = 256;

  private final CheckedLists checked;
  private final Cache<Entry, Found> known =
      Caffeine.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 16)
          .weigher(KnownWork::bytes)
          .expireAfterAccess(Duration.ofMinutes(5))
          .build();

  KnownWork(CheckedLists checked) {
    this.checked = checked;
  }

  private static int bytes(Entry entry, Found found) {
    return Math.toIntExact(
        ENTRY_BYTES
            + entry.place().id().remaining()
            + Objects.requireNonNull(found.pin()).heapBytes());
  }

  /// Validates entries in their order, except those whose remembered pin is not needed.
  List<CheckedLists.Checked> check(List<SlicedList.Hint> hints, Predicate<Pin> needed) {
    Map<Entry, CheckedLists.Checked> results = new HashMap<>();
    List<SlicedList.Hint> unread = new ArrayList<>();
    for (SlicedList.Hint hint : hints) {
      Found found = known.getIfPresent(hint.entry());
      if (found == null) {
        found = checked.recent(hint.entry());
      }
      if (found == null || needed.test(Objects.requireNonNull(found.pin()))) {
        unread.add(hint);
      } else {
        results.put(hint.entry(), new CheckedLists.Checked(hint.entry(), found, true));
      }
    }
    for (CheckedLists.Checked result : checked.check(unread)) {
      results.put(result.entry(), result);
      Pin pin = result.found().pin();
      if (pin != null && result.holds()) {
        known.put(result.entry(), new Found(null, pin.abridged(), result.found().version()));
      } else {
        known.invalidate(result.entry());
      }
    }
    return hints.stream().map(hint -> Objects.requireNonNull(results.get(hint.entry()))).toList();
  }
}
