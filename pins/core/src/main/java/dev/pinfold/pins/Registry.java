package dev.pinfold.pins;

import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A key-value store for small records, such as owners, tokens, peers and sweep progress. The key
/// is a kind and an id.
///
/// A write is durable when the call returns. Thread-safe.
public interface Registry {

  /// How many records [#forEach] reads at a time.
  int PAGE = 1_000;

  /// A record as JSON, or null.
  byte @Nullable [] get(String kind, String id);

  /// Stores a record; replaces an existing one.
  void put(String kind, String id, byte[] json);

  /// Changes a record atomically.
  ///
  /// @param change maps the record or null to the new one or null; it may run more than once
  /// @return the new record, or null
  byte @Nullable [] update(String kind, String id, UnaryOperator<byte @Nullable []> change);

  /// Removes a record.
  ///
  /// @return whether there was one
  boolean remove(String kind, String id);

  /// Records of a kind with ids after `after`, in the order of their ids.
  default SortedMap<String, byte[]> list(String kind, String after, int max) {
    return list(kind, "", after, max);
  }

  /// Lists like [#list(String, String, int)], but only ids that start with `prefix`. The cost does
  /// not depend on the number of other records.
  SortedMap<String, byte[]> list(String kind, String prefix, String after, int max);

  /// A page of a [#scan].
  ///
  /// @param next the token of the next page; null on the last page
  record Page(Map<String, byte[]> records, @Nullable String next) {}

  /// Reads a range's share of the records of a kind, in no particular order. Unlike a list, it also
  /// serves the kinds that are [scattered][dev.pinfold.pins.records.RecordKind#isScattered]. A page
  /// may be empty without being the last.
  ///
  /// @param token of the previous page of this range or of a larger one; null for the first page
  default Page scan(String kind, KeyRange range, @Nullable String token, int max) {
    SortedMap<String, byte[]> page = list(kind, token == null ? "" : token, max);
    String next = page.size() < max ? null : page.lastKey();
    page.keySet().removeIf(id -> range.level() > 0 && !range.contains(KeyRange.keyOf(id)));
    return new Page(page, next);
  }

  /// Visits every record of a kind. Unless the kind is scattered, it does so in the order of the
  /// ids.
  default void forEach(String kind, BiConsumer<String, byte[]> each) {
    forEach(kind, KeyRange.ALL, each);
  }

  /// Visits a range's share of the records of a kind.
  default void forEach(String kind, KeyRange range, BiConsumer<String, byte[]> each) {
    String token = null;
    do {
      Page page = scan(kind, range, token, PAGE);
      page.records().forEach(each);
      token = page.next();
    } while (token != null);
  }
}
