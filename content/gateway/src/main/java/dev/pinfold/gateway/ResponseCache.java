package dev.pinfold.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.jspecify.annotations.Nullable;

/// Keeps small immutable responses in memory. Callers check access and takedowns on every hit, so
/// nothing is ever invalidated.
///
/// Thread-safe.
final class ResponseCache {

  private static final int BODY_BYTES_MAX = 256 << 10;
  private static final int ENTRY_BYTES = 1_024;
  private static final int MISS_BUCKETS = 16_381;
  private static final int ITEM_BYTES = 128;

  /// Limits the time for which a response from a damaged replica is repeated.
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  @SuppressWarnings("ArrayRecordComponent") // The body is sent, and never compared.
  record Entry(Resolved response, byte[] body) {}

  private final Cache<HolderRequest, Entry> entries;

  /// The hashes of recent misses.
  private final AtomicLongArray missed = new AtomicLongArray(MISS_BUCKETS);

  private final boolean enabled;
  private final LongAdder hits = new LongAdder();

  ResponseCache(long bytes) {
    this.enabled = bytes > 0;
    this.entries =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher(ResponseCache::weight)
            .expireAfterWrite(LIFETIME)
            .executor(Runnable::run)
            .build();
  }

  private static int weight(HolderRequest request, Entry entry) {
    Target target = request.target();
    int chars =
        target.name().length()
            + 2 * target.path().length()
            + request.query().length()
            + request.accept().length()
            + request.ifRange().length();
    for (HttpField field : entry.response().head().fields()) {
      chars += ITEM_BYTES / 2 + field.getValue().length();
    }
    return ENTRY_BYTES
        + 2 * chars
        + ITEM_BYTES * (target.segments().size() + entry.response().roots().size())
        + entry.body().length;
  }

  @Nullable Entry get(HolderRequest request) {
    Entry entry = enabled ? entries.getIfPresent(request) : null;
    if (entry != null) {
      hits.increment();
    }
    return entry;
  }

  boolean accepts(HolderRequest request, ResponseHead head) {
    return enabled
        && request.range().isEmpty()
        && head.status() == 200
        && head.length() >= 0
        && head.length() <= BODY_BYTES_MAX
        && head.get(HttpHeader.CACHE_CONTROL).contains("immutable")
        && isRepeated(request);
  }

  /// Most content is read once, and is not worth a copy. Two requests can share a bucket.
  private boolean isRepeated(HolderRequest request) {
    int hash = request.hashCode();
    long last =
        missed.getAndUpdate(
            Math.floorMod(hash, MISS_BUCKETS), pair -> pair << 32 | Integer.toUnsignedLong(hash));
    return (int) last == hash || (int) (last >>> 32) == hash;
  }

  void put(HolderRequest request, Entry entry) {
    entries.put(request, entry);
  }

  long hits() {
    return hits.sum();
  }
}
