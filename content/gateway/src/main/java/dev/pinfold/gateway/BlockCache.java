package dev.pinfold.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Multihash;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// Keeps small verified blocks in memory: directories, and the whole of small files. Callers check
/// access and takedowns on every hit, so nothing is ever invalidated.
///
/// Thread-safe.
final class BlockCache {

  /// A chunk of 256 KiB with its DAG-PB envelope, or the largest directory that Kubo does not
  /// shard.
  private static final int BLOCK_BYTES_MAX = 320 << 10;

  private static final int ENTRY_BYTES = 256;
  private static final int MISS_BUCKETS = 16_381;

  /// Limits the time for which a removed block stays in memory.
  private static final Duration LIFETIME = Duration.ofMinutes(5);

  private final Cache<Multihash, byte[]> blocks;

  /// The hashes of recent misses.
  private final AtomicLongArray missed = new AtomicLongArray(MISS_BUCKETS);

  private final boolean enabled;

  BlockCache(long bytes) {
    this.enabled = bytes > 0;
    this.blocks =
        Caffeine.newBuilder()
            .maximumWeight(bytes)
            .weigher((Multihash _, byte[] block) -> ENTRY_BYTES + block.length)
            .expireAfterWrite(LIFETIME)
            .executor(Runnable::run)
            .build();
  }

  byte @Nullable [] get(Multihash hash) {
    return enabled ? blocks.getIfPresent(hash) : null;
  }

  /// Keeps a block if it was also offered recently. Most content is read only once.
  void offer(Multihash hash, byte[] block) {
    if (enabled && block.length <= BLOCK_BYTES_MAX && isRepeated(hash.hashCode())) {
      blocks.put(hash, block);
    }
  }

  /// Two blocks can share a bucket.
  private boolean isRepeated(int hash) {
    long last =
        missed.getAndUpdate(
            Math.floorMod(hash, MISS_BUCKETS), pair -> pair << 32 | Integer.toUnsignedLong(hash));
    return (int) last == hash || (int) (last >>> 32) == hash;
  }
}
