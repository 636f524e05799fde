package dev.pinfold.pins.documents;

import dev.pinfold.documents.IndexCursor;
import dev.pinfold.documents.IndexScan;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Counts the entries of a long list in the status index, up to a limit.
///
/// The oldest requests are usually removed first, so a list can start with tens of thousands of
/// tombstones. A count therefore starts at the oldest entry that the previous count found, and
/// reads the part before it last. An outdated start affects only the speed.
///
/// Thread-safe.
final class StatusCounter {

  private static final int LISTS_MAX = 10_000;

  /// The position of the creation time in an entry, after the owner and the status.
  private static final int CREATED = 2;

  private record ListId(int owner, int status) {}

  private final Map<ListId, Long> starts = new ConcurrentHashMap<>();

  /// Counts up to `max` entries.
  ///
  /// @param scan the entries of the owner and status, without a lower bound
  int count(int owner, int status, IndexScan scan, int max) {
    ListId list = new ListId(owner, status);
    long start = starts.getOrDefault(list, 0L);
    try (IndexCursor oldest = scan.atLeast(start).open()) {
      if (oldest.next()) {
        start = ((Number) oldest.value(CREATED)).longValue();
        if (starts.size() >= LISTS_MAX) {
          starts.clear();
        }
        starts.put(list, start);
      }
    }
    int count = scan.atLeast(start).count(max, List.of(), List.of());
    return count == max
        ? count
        : count + scan.lessThan(start).count(max - count, List.of(), List.of());
  }
}
