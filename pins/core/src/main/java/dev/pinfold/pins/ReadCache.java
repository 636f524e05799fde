package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches values read from a store. Each value belongs to a subject and is invalidated when that
/// subject changes. Missing values are never cached.
///
/// Thread-safe.
public interface ReadCache {
  /// Keeps nothing.
  ReadCache NONE =
      new ReadCache() {
        @Override
        public <T extends Record> @Nullable T get(
            String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read) {
          return read.get();
        }

        @Override
        public void changed(Collection<String> subjects) {}
      };

  /// The value of a key, which is read if none is kept.
  <T extends Record> @Nullable T get(
      String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read);

  /// Called after a write, whatever became of it.
  void changed(Collection<String> subjects);

  /// The subject of a pin and its requests.
  static String ofPin(Cid cid) {
    return "pin-" + cid;
  }

  /// The subject of an owner's lists.
  static String ofLists(int owner) {
    return "lists-" + owner;
  }
}
