package dev.pinfold.feeds;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// A batch of changes with distinct keys.
///
/// @param removed the deleted keys, each with its deletion time
/// @param stamp the fencing token. It exceeds that of every earlier batch, even across restarts and
///     restores, so a sink with row versions can ignore delayed writes.
public record Batch(List<Row> rows, Map<String, Instant> removed, long stamp) {
  public int size() {
    return rows.size() + removed.size();
  }

  /// Returns the keys of the rows, followed by the deleted keys.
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
