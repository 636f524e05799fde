package dev.pinfold.feeds;

import dev.pinfold.base.MemoryPool;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /// A position in the source's changes.
  ///
  /// @param token locates the position in a source whose changes have no single order, such as a
  ///     sharded database; otherwise null
  record Position(long number, @Nullable String token) {}

  /// The keys that changed after a position.
  ///
  /// @param keys with the time of their last change
  /// @param last the position to resume after
  /// @param more whether further changes were waiting
  record Delta(Map<String, Instant> keys, Position last, boolean more) {}

  /// Returns the position of the last change. A source whose positions have tokens overrides this
  /// method, [#since] and [#unchanged], which are the only ones that a feed calls for changes.
  default Position end() {
    return new Position(last(), null);
  }

  /// Returns the keys that changed after a position, in whole commits, until there are `max`.
  ///
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  default Delta since(Position after, int max) {
    long end = last();
    long position = after.number();
    Map<String, Instant> keys = new LinkedHashMap<>();
    boolean more;
    do {
      Changes changes = changes(position, max);
      keys.putAll(changes.keys());
      more = changes.last() > position && changes.last() < end;
      position = changes.last();
    } while (more && keys.size() < max);
    return new Delta(keys, new Position(position, null), more);
  }

  /// Returns the given keys that have not changed after a position.
  ///
  /// @throws dev.pinfold.base.ProblemException `changes_gone`
  default Set<String> unchanged(List<String> keys, Position after) {
    int page = 10_000;
    Set<String> left = new HashSet<>(keys);
    long end = left.isEmpty() ? after.number() : settled();
    for (long at = after.number(); at < end && !left.isEmpty(); ) {
      Changes changes = changes(at, page);
      left.removeAll(changes.keys().keySet());
      at = changes.last() > at ? changes.last() : end;
    }
    return left;
  }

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
