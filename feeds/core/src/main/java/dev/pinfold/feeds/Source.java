package dev.pinfold.feeds;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Rows by key, and which keys have changed. Rows are read as they are now, so carrying a change
/// twice or late does no harm.
///
/// Safe for use by many threads.
public interface Source {
  /// The weight of rows behind which a page or a batch ends.
  int BYTES_MAX = 8 << 20;

  /// Names the store, its branch, and what is taken from it. A position holds under one name only.
  String history();

  /// The position of the last change in the feed.
  long last();

  /// A position behind all changes that can have been read so far; may wait for other nodes.
  long settled();

  /// Keys that have changed behind a position, by whole commits.
  ///
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  Changes changes(long after, int max);

  /// A page of changes.
  ///
  /// @param keys with the time of their last change
  /// @param last the position to go on behind
  record Changes(Map<String, Instant> keys, long last) {}

  /// The rows of the first keys, in their order: of one at least, and no more than fit in memory.
  /// Null stands for a key without a row, whatever text it is.
  List<@Nullable Row> read(List<String> keys);

  /// Rows in the store's order.
  ///
  /// @param after null to begin
  Page<Row> page(@Nullable String after, int max);

  /// How many rows there are at most.
  long count();
}
