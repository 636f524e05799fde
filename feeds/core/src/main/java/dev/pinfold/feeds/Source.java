package dev.pinfold.feeds;

import dev.pinfold.base.MemoryPool;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Provides rows by key, and the keys that have changed. Rows are read in their current state, so
/// delivering a change twice or late is harmless.
///
/// Safe for use by many threads.
public interface Source {
  /// The upper limit of [#batchBytes].
  int BYTES_MAX = 8 << 20;

  /// Returns the total row weight at which a page or batch ends.
  static long batchBytes() {
    return Math.min(BYTES_MAX, MemoryPool.batchBytes());
  }

  /// Identifies the store, its timeline and the selected rows. A position is valid within one
  /// history only.
  String history();

  /// The position of the last change in the feed.
  long last();

  /// Returns a position that covers every change readable so far. May wait for other nodes.
  long settled();

  /// Returns the keys that changed after a position, in whole commits.
  ///
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  Changes changes(long after, int max);

  /// A page of changes.
  ///
  /// @param keys with the time of their last change
  /// @param last the position to resume after
  record Changes(Map<String, Instant> keys, long last) {}

  /// Returns the rows for a prefix of the keys, in order: at least one, and no more than fit in
  /// memory. The element is null for a key that has no row or is malformed.
  List<@Nullable Row> read(List<String> keys);

  /// Rows in the store's order.
  ///
  /// @param after null to begin
  Page<Row> page(@Nullable String after, int max);

  /// Returns an upper bound on the number of rows.
  long count();
}
