package dev.pinfold.pins.records;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Creates the in-process caches of registry records.
public final class RecordCache {

  /// The time within which a server sees a change that another server has made.
  public static final Duration TTL = Duration.ofSeconds(10);

  private static final int ENTRIES_MAX = 20_000;

  private RecordCache() {}

  public static <K, V extends @Nullable Object> Cache<K, V> create() {
    return Caffeine.newBuilder().maximumSize(ENTRIES_MAX).expireAfterWrite(TTL).build();
  }
}
