package dev.pinfold.base.sort;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// A file of consecutive sorted runs of records.
///
/// ```
/// run      length:4 block…
/// block    length:4 checksum:4 record…
/// record   shared rest length (varints), the rest of the key, the value
/// ```
///
/// Keys are prefix-compressed against the previous key. Safe for use by many threads.
final class RunFile implements AutoCloseable {

  /// What a reader holds of its run.
  static final int BLOCK_BYTES = 32 << 10;

  private static final int HEADER = 2 * Integer.BYTES;

  /// The three varints of a record.
  private static final int LENGTHS_BYTES_MAX = 15;

  private final Path path;

  // Not a channel: an interrupted thread would close it.
  private final RandomAccessFile file;

  /// Where each run begins, and where the last one ends.
  private final List<Long> bounds = new ArrayList<>(List.of(0L));

  /// @param kept how much of the file counts, as [#bytes] gave it behind a [#sync]
  RunFile(Path path, long kept) throws IOException {
    this.path = path;
    this.file = new RandomAccessFile(path.toFile(), "rw");
    boolean opened = false;
    try {
      while (bounds.getLast() < kept) {
        long length = ByteBuffer.wrap(read(bounds.getLast(), Integer.BYTES)).getInt();
        bounds.add(bounds.getLast() + Integer.BYTES + Math.max(0, length));
      }
      if (bounds.getLast() != kept || file.length() < kept) {
        throw damaged();
      }
      file.setLength(kept);
      opened = true;
    } finally {
      if (!opened) {
        file.close();
      }
    }
  }

  synchronized int runs() {
    return bounds.size() - 1;
  }

  /// Adds a run.
  ///
  /// @param records in the order of their keys
  void append(List<SortRecord> records) throws IOException {
    List<byte[]> blocks = new ArrayList<>();
    ByteBuffer block = ByteBuffer.allocate(2 * BLOCK_BYTES).position(HEADER);
    byte[] last = {};
    int length = 0;
    for (int i = 0; i < records.size(); i++) {
      byte[] key = records.get(i).key();
      byte[] value = records.get(i).value();
      int needed = LENGTHS_BYTES_MAX + key.length + value.length;
      if (block.remaining() < needed) {
        block = ByteBuffer.allocate(block.position() + needed).put(block.flip());
      }
      int differs = Arrays.mismatch(last, key);
      int shared = differs < 0 ? key.length : differs;
      putVarint(block, shared);
      putVarint(block, key.length - shared);
      putVarint(block, value.length);
      block.put(key, shared, key.length - shared).put(value);
      last = key;
      if (block.position() >= BLOCK_BYTES || i == records.size() - 1) {
        blocks.add(sealed(Arrays.copyOf(block.array(), block.position())));
        length += block.position();
        block.position(HEADER);
      }
    }
    write(blocks, length);
  }

  private static void putVarint(ByteBuffer block, int number) {
    int rest = number;
    for (; rest > 0x7F; rest >>>= 7) {
      block.put((byte) (rest | 0x80));
    }
    block.put((byte) rest);
  }

  private static byte[] sealed(byte[] block) {
    int length = block.length - HEADER;
    ByteBuffer.wrap(block).putInt(length).putInt(checksum(block, HEADER, length));
    return block;
  }

  private static int checksum(byte[] bytes, int from, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, from, length);
    return (int) checksum.getValue();
  }

  private synchronized void write(List<byte[]> blocks, int length) throws IOException {
    file.seek(bounds.getLast());
    file.write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
    for (byte[] block : blocks) {
      file.write(block);
    }
    bounds.add(bounds.getLast() + Integer.BYTES + length);
  }

  /// Makes all runs durable.
  void sync() throws IOException {
    file.getFD().sync();
  }

  synchronized long bytes() {
    return bounds.getLast();
  }

  private synchronized byte[] read(long from, int length) throws IOException {
    byte[] bytes = new byte[length];
    file.seek(from);
    try {
      file.readFully(bytes);
    } catch (EOFException _) {
      throw damaged();
    }
    return bytes;
  }

  private ProblemException damaged() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CORRUPT,
            ErrorCodes.STORAGE_CORRUPT,
            path + " is damaged: delete " + path.getParent() + " and restart the load"));
  }

  /// A reader for each run, before its first record.
  synchronized List<Reader> readers() {
    List<Reader> readers = new ArrayList<>();
    for (int i = 1; i < bounds.size(); i++) {
      readers.add(new Reader(bounds.get(i - 1) + Integer.BYTES, bounds.get(i)));
    }
    return readers;
  }

  /// The records of one run. Used by one thread.
  final class Reader {

    private final long end;
    private long place;
    private byte[] block = {};
    private int at;
    private byte[] key = {};
    private byte[] value = {};

    private Reader(long place, long end) {
      this.place = place;
      this.end = end;
    }

    /// Moves to the next record, if there is one.
    boolean next() throws IOException {
      if (at == block.length) {
        if (place == end) {
          return false;
        }
        nextBlock();
      }
      int shared = number();
      int rest = number();
      int length = number();
      key = Arrays.copyOf(key, shared + rest);
      System.arraycopy(block, at, key, shared, rest);
      value = Arrays.copyOfRange(block, at + rest, at + rest + length);
      at += rest + length;
      return true;
    }

    private int number() {
      int number = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = block[at++];
        number |= (next & 0x7F) << shift;
        if (next >= 0) {
          return number;
        }
      }
    }

    private void nextBlock() throws IOException {
      ByteBuffer header = ByteBuffer.wrap(read(place, HEADER));
      int length = header.getInt();
      if (length <= 0 || length > end - place - HEADER) {
        throw damaged();
      }
      block = read(place + HEADER, length);
      if (header.getInt() != checksum(block, 0, length)) {
        throw damaged();
      }
      place += HEADER + length;
      at = 0;
    }

    byte[] key() {
      return key;
    }

    byte[] value() {
      return value;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
