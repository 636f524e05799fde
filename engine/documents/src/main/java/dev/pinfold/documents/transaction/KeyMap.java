package dev.pinfold.documents.transaction;

import dev.pinfold.base.sort.RadixSort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A map from record keys to values. Hashed at first, as most transactions never read a range of
/// their own writes; sorted from the first range on. Keys must not be modified. Not safe for use by
/// several threads.
final class KeyMap<V> {

  /// Linked, so that a visit costs what is in it.
  private final Map<Key, V> hashed = new LinkedHashMap<>();

  /// The sorted form, since the first range was read.
  private @Nullable TreeMap<byte[], V> ordered;

  /// A key with equality by content.
  private record Key(byte[] bytes) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key(byte[] theirs) && Arrays.equals(bytes, theirs);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(bytes);
    }
  }

  boolean isEmpty() {
    return hashed.isEmpty();
  }

  int size() {
    return hashed.size();
  }

  @Nullable V get(byte[] key) {
    return hashed.isEmpty() ? null : hashed.get(new Key(key));
  }

  void put(byte[] key, V value) {
    hashed.put(new Key(key), value);
    if (ordered != null) {
      ordered.put(key, value);
    }
  }

  void remove(byte[] key) {
    if (!hashed.isEmpty() && hashed.remove(new Key(key)) != null && ordered != null) {
      ordered.remove(key);
    }
  }

  void clear() {
    hashed.clear();
    ordered = null;
  }

  /// The entries from `from` (inclusive) to `to` (exclusive), in order.
  NavigableMap<byte[], V> between(byte[] from, byte[] to) {
    TreeMap<byte[], V> all = ordered;
    if (all == null) {
      all = new TreeMap<>(Arrays::compareUnsigned);
      for (Map.Entry<Key, V> entry : hashed.entrySet()) {
        all.put(entry.getKey().bytes(), entry.getValue());
      }
      ordered = all;
    }
    return all.subMap(from, true, to, false);
  }

  /// Visits all entries in order.
  void forEach(BiConsumer<byte[], V> action) {
    if (ordered != null) {
      ordered.forEach(action);
      return;
    }
    byte[][] keys = new byte[hashed.size()][];
    List<V> values = new ArrayList<>(keys.length);
    for (Map.Entry<Key, V> entry : hashed.entrySet()) {
      keys[values.size()] = entry.getKey().bytes();
      values.add(entry.getValue());
    }
    for (int place : RadixSort.order(keys)) {
      action.accept(keys[place], values.get(place));
    }
  }
}
