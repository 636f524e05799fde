package dev.pinfold.documents.storage;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A write-through cache of small records and of their absence, outside the heap.
///
/// A *version* is the number of batches that the store has written. A batch is announced with its
/// version before it becomes visible, and a reader notes the version before it takes its snapshot.
/// A reader uses or fills a slot only if no later version has been announced for it. The record is
/// then the same in every state that the reader can see.
///
/// Thread-safe.
final class RecordCache implements AutoCloseable {
  /// The result for a key that has no record.
  private static final byte[] ABSENT = {};

  private static final int STRIPES = 16;
  private static final int CHUNK = 16 << 10;
  private static final int ENTRY_MAX = 4 << 10;
  private static final int BYTES_PER_SLOT = 128;
  private static final long BYTES_MAX = 64 << 20;

  /// An entry starts with its table and the lengths of its key and value.
  private static final int HEADER = 5;

  private final Arena memory = Arena.ofShared();
  private final Stripe[] stripes = new Stripe[STRIPES];

  RecordCache(long bytes) {
    Arrays.setAll(stripes, _ -> new Stripe((int) Math.max(1, bytes / STRIPES / CHUNK)));
  }

  /// Returns the part of the configured cache size that records use instead of blocks.
  static long share(StoreOptions options) {
    return Math.min(BYTES_MAX, options.blockCacheBytes() / 16);
  }

  static boolean covers(Table table) {
    return table == Table.DOCUMENTS || table == Table.CATALOG;
  }

  /// Returns the record of a hit, or null if the key has none.
  @SuppressWarnings("ReferenceEquality") // An empty record is a different array.
  static byte @Nullable [] recordOf(byte[] hit) {
    return hit == ABSENT ? null : hit;
  }

  /// Returns a hit for [#recordOf], or null on a miss.
  byte @Nullable [] get(Table table, byte[] key, long version) {
    int hash = hash(key);
    return stripes[hash % STRIPES].get(hash / STRIPES, table, key, version);
  }

  /// Stores the result of a read that began at `version`.
  void fill(Table table, byte[] key, byte @Nullable [] value, long version) {
    int hash = hash(key);
    stripes[hash % STRIPES].fill(hash / STRIPES, table, key, value, version);
  }

  /// Announces a write, or a deletion if the value is null.
  void write(Table table, byte[] key, byte @Nullable [] value, long version) {
    int hash = hash(key);
    stripes[hash % STRIPES].write(hash / STRIPES, table, key, value, version);
  }

  /// Announces that any record may change.
  void invalidate(long version) {
    for (Stripe stripe : stripes) {
      stripe.invalidate(version);
    }
  }

  @Override
  public void close() {
    invalidate(Long.MAX_VALUE);
    memory.close();
  }

  private static int hash(byte[] key) {
    CRC32C crc = new CRC32C();
    crc.update(key);
    return (int) (crc.getValue() >>> 1);
  }

  /// A ring buffer of entries with a direct-mapped index. New entries overwrite the oldest ones.
  private final class Stripe {
    private final @Nullable ByteBuffer[] chunks;

    /// Each slot has two adjacent values: its last announced version, and its entry's position.
    private final long[] slots;

    /// Positions count all bytes that were ever appended, so 0 is never valid.
    private long end = 1;

    private long validFrom = 1;
    private long invalidated;

    Stripe(int chunkCount) {
      this.chunks = new ByteBuffer[chunkCount];
      this.slots = new long[2 * chunkCount * (CHUNK / BYTES_PER_SLOT)];
    }

    private int slot(int hash) {
      return hash % (slots.length / 2) * 2;
    }

    synchronized byte @Nullable [] get(int hash, Table table, byte[] key, long version) {
      int slot = slot(hash);
      long position = slots[slot + 1];
      if (position < validFrom || version < Math.max(slots[slot], invalidated)) {
        return null;
      }
      ByteBuffer chunk = chunk(position);
      int at = (int) (position % CHUNK);
      if (chunk.get(at) != table.ordinal()
          || !Arrays.equals(key, read(chunk, at + HEADER, chunk.getShort(at + 1)))) {
        return null;
      }
      int length = chunk.getShort(at + 3);
      return length < 0 ? ABSENT : read(chunk, at + HEADER + key.length, length);
    }

    private static byte[] read(ByteBuffer chunk, int at, int length) {
      byte[] bytes = new byte[length];
      chunk.get(at, bytes);
      return bytes;
    }

    synchronized void write(
        int hash, Table table, byte[] key, byte @Nullable [] value, long version) {
      int slot = slot(hash);
      slots[slot] = version;
      slots[slot + 1] = 0;
      fill(hash, table, key, value, version);
    }

    synchronized void fill(
        int hash, Table table, byte[] key, byte @Nullable [] value, long version) {
      int slot = slot(hash);
      long size = (long) HEADER + key.length + (value == null ? 0 : value.length);
      if (size > ENTRY_MAX || version < Math.max(slots[slot], invalidated)) {
        return;
      }
      long position = end % CHUNK + size > CHUNK ? Math.ceilDiv(end, CHUNK) * CHUNK : end;
      end = position + size;
      validFrom = Math.max(validFrom, end - (long) chunks.length * CHUNK);
      int at = (int) (position % CHUNK);
      ByteBuffer chunk =
          chunk(position)
              .put(at, (byte) table.ordinal())
              .putShort(at + 1, (short) key.length)
              .putShort(at + 3, (short) (value == null ? -1 : value.length))
              .put(at + HEADER, key);
      if (value != null) {
        chunk.put(at + HEADER + key.length, value);
      }
      slots[slot + 1] = position;
    }

    private ByteBuffer chunk(long position) {
      int index = (int) (position / CHUNK % chunks.length);
      ByteBuffer chunk = chunks[index];
      if (chunk == null) {
        chunk = memory.allocate(CHUNK).asByteBuffer();
        chunks[index] = chunk;
      }
      return chunk;
    }

    synchronized void invalidate(long version) {
      invalidated = Math.max(invalidated, version);
      validFrom = end;
    }
  }
}
