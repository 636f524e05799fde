package dev.pinfold.pins.testkit;

import dev.pinfold.pins.Registry;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An in-memory registry for tests of the services. Not thread-safe.
public final class MemoryRegistry implements Registry {

  private final Map<String, TreeMap<String, byte[]>> kinds = new TreeMap<>();

  private TreeMap<String, byte[]> of(String kind) {
    return kinds.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  /// Replaces all records with those of `source`.
  public void restore(MemoryRegistry source) {
    kinds.clear();
    source.kinds.forEach((kind, records) -> of(kind).putAll(records));
  }

  @Override
  public byte @Nullable [] get(String kind, String id) {
    return of(kind).get(id);
  }

  @Override
  public void put(String kind, String id, byte[] json) {
    of(kind).put(id, json);
  }

  @Override
  public byte @Nullable [] update(String kind, String id, UnaryOperator<byte @Nullable []> change) {
    byte[] changed = change.apply(get(kind, id));
    if (changed == null) {
      remove(kind, id);
    } else {
      put(kind, id, changed);
    }
    return changed;
  }

  @Override
  public boolean remove(String kind, String id) {
    return of(kind).remove(id) != null;
  }

  @Override
  public SortedMap<String, byte[]> list(String kind, String prefix, String after, int max) {
    SortedMap<String, byte[]> listed = new TreeMap<>();
    Map<String, byte[]> tail =
        after.compareTo(prefix) < 0
            ? of(kind).tailMap(prefix, true)
            : of(kind).tailMap(after, false);
    for (Map.Entry<String, byte[]> entry : tail.entrySet()) {
      if (listed.size() == max || !entry.getKey().startsWith(prefix)) {
        break;
      }
      listed.put(entry.getKey(), entry.getValue());
    }
    return listed;
  }
}
