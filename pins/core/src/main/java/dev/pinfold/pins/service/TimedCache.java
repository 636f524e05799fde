package dev.pinfold.pins.service;

import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.records.RecordCache;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cache whose keys are also its subjects. Entries expire after the maximum time that a server
/// may take to see another server's change.
public final class TimedCache implements ReadCache {
  private final Cache<String, @Nullable Record> kept = RecordCache.create();

  @Override
  public <T extends Record> @Nullable T get(
      String key, Class<T> type, Function<T, String> subject, Supplier<@Nullable T> read) {
    return type.cast(kept.get(key, _ -> read.get()));
  }

  @Override
  public void changed(Collection<String> subjects) {
    kept.invalidateAll(subjects);
  }
}
