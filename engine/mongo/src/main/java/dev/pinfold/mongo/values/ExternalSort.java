package dev.pinfold.mongo.values;

import dev.pinfold.base.Operation;
import dev.pinfold.base.sort.SortRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.bson.BsonBinaryReader;
import org.bson.BsonBinaryWriter;
import org.bson.BsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.codecs.DecoderContext;
import org.bson.codecs.EncoderContext;
import org.bson.io.BasicOutputBuffer;
import org.jspecify.annotations.Nullable;

/// A stable sort of documents by [SortKey]s. It keeps them encoded, writes sorted runs to a
/// temporary file when its buffer is full, and merges the runs on reading.
///
/// For use by one thread at a time.
public final class ExternalSort implements AutoCloseable {
  /// MongoDB's limit for a stage that may not use the disk.
  private static final long NO_DISK_BYTES_MAX = 100 << 20;

  /// If less memory than this is available, the sort fails instead of writing tiny runs.
  private static final int RUN_BYTES_MIN = 128 << 10;

  private static final int ENTRY_BYTES = 72;

  private static final int ESCAPE = 0xFF;
  private static final BsonDocumentCodec CODEC = new BsonDocumentCodec();
  private static final EncoderContext ENCODING = EncoderContext.builder().build();
  private static final DecoderContext DECODING = DecoderContext.builder().build();

  /// @param prefix the first bytes of the key, which decide most comparisons without a cache miss
  @SuppressWarnings("ArrayRecordComponent") // Entries are never tested for equality.
  private record Entry(long prefix, byte[] key, byte[] value)
      implements SortRecord, Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      return prefix == other.prefix
          ? Arrays.compareUnsigned(key, other.key)
          : Long.compareUnsigned(prefix, other.prefix);
    }

    long bytes() {
      return (long) ENTRY_BYTES + key.length + value.length;
    }
  }

  private final MemoryBudget memory;
  private final long wanted;

  private final Deque<Entry> sorted = new ArrayDeque<>();
  private List<Entry> buffer = new ArrayList<>();
  private SpillFiles.@Nullable File file;
  private long reserved;
  private boolean reading;

  /// @param wanted the maximum number of documents that the caller reads
  public ExternalSort(MemoryBudget memory, long wanted) {
    this.memory = memory;
    this.wanted = wanted;
  }

  public void add(String sortKey, BsonDocument document) {
    byte[] key = bytesOf(sortKey);
    Entry entry =
        new Entry(ByteBuffer.wrap(Arrays.copyOf(key, Long.BYTES)).getLong(), key, encode(document));
    Operation.progress(Operation.STEP + entry.bytes());
    if ((reserved >= RUN_BYTES_MIN && isFull()) || !memory.tryReserve(entry.bytes())) {
      if (reserved >= RUN_BYTES_MIN || !memory.files().isAllowed()) {
        spill();
      }
      memory.reserve(entry.bytes());
    }
    reserved += entry.bytes();
    buffer.add(entry);
  }

  private boolean isFull() {
    return memory.isShort()
        || reserved
            > (memory.files().isAllowed()
                ? memory.bufferBytes()
                : NO_DISK_BYTES_MAX + (long) ENTRY_BYTES * buffer.size());
  }

  /// Converts a key to bytes in the same order. Its characters are only slightly above 255.
  private static byte[] bytesOf(String key) {
    int length = key.length();
    for (int at = 0; at < key.length(); at++) {
      length += key.charAt(at) < ESCAPE ? 0 : 1;
    }
    byte[] bytes = new byte[length];
    for (int at = 0, to = 0; at < key.length(); at++) {
      char each = key.charAt(at);
      bytes[to++] = (byte) Math.min(each, ESCAPE);
      if (each >= ESCAPE) {
        bytes[to++] = (byte) (each - ESCAPE);
      }
    }
    return bytes;
  }

  private static byte[] encode(BsonDocument document) {
    try (BasicOutputBuffer out = new BasicOutputBuffer(256);
        BsonBinaryWriter writer = new BsonBinaryWriter(out)) {
      CODEC.encode(writer, document, ENCODING);
      if (document instanceof Scored scored) {
        out.writeDouble(scored.score());
      }
      return Arrays.copyOf(out.getInternalBuffer(), out.getPosition());
    }
  }

  private static BsonDocument decode(byte[] bytes) {
    Operation.progress(Operation.STEP + bytes.length);
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    try (BsonBinaryReader reader = new BsonBinaryReader(in)) {
      BsonDocument document = CODEC.decode(reader, DECODING);
      return in.hasRemaining() ? new Scored(document, in.getDouble()) : document;
    }
  }

  private List<Entry> takeSorted() {
    List<Entry> all = buffer;
    buffer = new ArrayList<>();
    all.sort(null);
    Operation.check();
    return all;
  }

  private void spill() {
    if (file == null) {
      file = memory.files().create();
    }
    file.runs().append(takeSorted().stream().limit(wanted).iterator());
    release(reserved);
  }

  private void account(long change) {
    if (change > 0) {
      memory.reserve(change);
      reserved += change;
    } else {
      release(-change);
    }
  }

  private void release(long bytes) {
    memory.release(bytes);
    reserved -= bytes;
  }

  /// Returns the next document in key order. After the last one, closes the sort and returns null.
  public @Nullable BsonDocument next() {
    if (!reading) {
      reading = true;
      if (file == null) {
        sorted.addAll(takeSorted());
      } else {
        spill();
        file.runs().startMerge(memory.bufferBytes(), this::account);
      }
    }
    Entry entry = sorted.poll();
    if (entry != null) {
      release(entry.bytes());
      return memory.carry(decode(entry.value()));
    }
    SortRecord merged = file == null ? null : file.runs().next();
    if (merged == null) {
      close();
      return null;
    }
    return memory.carry(decode(merged.value()));
  }

  @Override
  public void close() {
    buffer = new ArrayList<>();
    sorted.clear();

    release(reserved);
    if (file != null) {
      file.close();
    }
  }
}
