package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.Sha256;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/// Tracks the blocks of a DAG that are linked, and those that have arrived. It is a hash table with
/// open addressing, which moves from the heap to a mapped temporary file as it grows.
///
/// A slot has 126 bits of a salted SHA-256 of the CID, so a client cannot construct collisions.
///
/// Not thread-safe.
final class BlockTable implements AutoCloseable {

  private static final int HEAP_SLOTS_MAX = 1 << 16;
  private static final int SLOT_BYTES = 2 * Long.BYTES;

  /// The flags in the first word of a slot.
  private static final long USED = 1;
  private static final long ARRIVED = 2;

  private final Path scratch;
  private final byte[] salt;
  private final MessageDigest digest = Sha256.newDigest();
  private MemorySegment table = MemorySegment.ofArray(new long[32]);
  private @Nullable Arena mapping;
  private long size;
  private long missing;

  private record Key(long first, long second) {}

  BlockTable(Path scratch, byte[] salt) {
    this.scratch = scratch;
    this.salt = salt;
  }

  /// Records a link to a block.
  void expect(Cid cid) {
    Key key = key(cid);
    long slot = find(key);
    if (word(slot) == 0) {
      set(slot, key);
      missing++;
      if (++size > table.byteSize() / SLOT_BYTES / 2) {
        grow();
      }
    }
  }

  /// Records a block, and returns whether it was expected and has not arrived before.
  boolean arrive(Cid cid) {
    Key key = key(cid);
    long slot = find(key);
    if (word(slot) != key.first()) {
      return false;
    }
    table.set(ValueLayout.JAVA_LONG, slot, key.first() | ARRIVED);
    missing--;
    return true;
  }

  /// Returns the number of expected blocks that have not arrived.
  long missing() {
    return missing;
  }

  private Key key(Cid cid) {
    digest.update(salt);
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(CidVersions.v1(cid).bytes()));
    return new Key((hash.getLong() | USED) & ~ARRIVED, hash.getLong());
  }

  /// Returns the offset of the key's slot, or of the free slot for it.
  private long find(Key key) {
    long mask = table.byteSize() - SLOT_BYTES;
    long slot = key.second() & mask;
    while (word(slot) != 0
        && ((word(slot) & ~ARRIVED) != key.first() || word(slot + Long.BYTES) != key.second())) {
      slot = (slot + SLOT_BYTES) & mask;
    }
    return slot;
  }

  private long word(long offset) {
    return table.get(ValueLayout.JAVA_LONG, offset);
  }

  private void set(long slot, Key key) {
    table.set(ValueLayout.JAVA_LONG, slot, key.first());
    table.set(ValueLayout.JAVA_LONG, slot + Long.BYTES, key.second());
  }

  private void grow() {
    MemorySegment old = table;
    long bytes = 2 * old.byteSize();
    try (Arena _ = mapping) {
      table =
          bytes / SLOT_BYTES <= HEAP_SLOTS_MAX
              ? MemorySegment.ofArray(new long[(int) (bytes / Long.BYTES)])
              : map(bytes);
      for (long slot = 0; slot < old.byteSize(); slot += SLOT_BYTES) {
        Key key =
            new Key(
                old.get(ValueLayout.JAVA_LONG, slot),
                old.get(ValueLayout.JAVA_LONG, slot + Long.BYTES));
        if (key.first() != 0) {
          set(find(key), key);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a temporary file in " + scratch, e);
    }
  }

  private MemorySegment map(long bytes) throws IOException {
    Arena arena = Arena.ofConfined();
    mapping = arena;
    Path path = Files.createTempFile(Files.createDirectories(scratch), "blocks", null);
    try (FileChannel file =
        FileChannel.open(
            path,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE)) {
      // With a sparse file, a full disk would fail a memory access instead of this write.
      ByteBuffer zeros = ByteBuffer.allocate(64 << 10);
      while (file.position() < bytes) {
        file.write(zeros.clear());
      }
      return file.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    }
  }

  @Override
  public void close() {
    if (mapping != null) {
      mapping.close();
    }
  }
}
