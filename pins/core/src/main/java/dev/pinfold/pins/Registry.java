package dev.pinfold.pins;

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

  /// Lists like [#list(String, String, int)], but only ids that start with `prefix`. The cost
  /// does not depend on the number of other records.
  SortedMap<String, byte[]> list(String kind, String prefix, String after, int max);

  /// Hands over every record of a kind, in the order of their ids.
  default void forEach(String kind, BiConsumer<String, byte[]> each) {
    String after = "";
    SortedMap<String, byte[]> records;
    do {
      records = list(kind, after, PAGE);
      records.forEach(each);
      after = records.isEmpty() ? after : records.lastKey();
    } while (records.size() == PAGE);
  }
}
