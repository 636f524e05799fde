package dev.pinfold.feeds;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Changes of different keys.
///
/// @param removed keys without a row, and since when
/// @param stamp greater than that of all batches before, also over restarts and restores; a sink
///     that has versions uses it to pass over a write that arrives late
public record Batch(List<Row> rows, Map<String, Instant> removed, long stamp) {
  public int size() {
    return rows.size() + removed.size();
  }

  /// Those of the rows, then the removed ones.
  public List<String> keys() {
    return Stream.concat(rows.stream().map(Row::key), removed.keySet().stream()).toList();
  }

  /// The changes of some of its keys.
  public Batch only(Set<String> keys) {
    Map<String, Instant> gone = new LinkedHashMap<>(removed);
    gone.keySet().retainAll(keys);
    return new Batch(rows.stream().filter(row -> keys.contains(row.key())).toList(), gone, stamp);
  }
}
