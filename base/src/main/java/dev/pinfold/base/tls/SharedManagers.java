package dev.pinfold.base.tls;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Keeps one key or trust manager per list of files, for as long as something uses it. All
/// connections of a process therefore use the same certificates, and monitoring reports those.
///
/// Thread-safe.
final class SharedManagers<T> {
  private final Map<List<Path>, WeakReference<T>> managers = new HashMap<>();

  synchronized T get(List<Path> files, Supplier<T> factory) {
    managers.values().removeIf(reference -> reference.refersTo(null));
    WeakReference<T> known = managers.get(files);
    T manager = known == null ? null : known.get();
    if (manager == null) {
      manager = factory.get();
      managers.put(files, new WeakReference<>(manager));
    }
    return manager;
  }
}
