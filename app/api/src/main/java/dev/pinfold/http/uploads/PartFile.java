package dev.pinfold.http.uploads;

import dev.pinfold.http.form.BulkInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/// The received bytes of a resumable upload.
///
/// ```
/// synced:8 written:8 checksum:4 padding to 4096, then the bytes
/// ```
///
/// The header is rewritten after each append. The checksum is the CRC-32C of the bytes from
/// `synced` to `written`. Those bytes therefore survive a killed process, and are discarded if a
/// power failure has damaged them. The class avoids channels, which an interrupt would close.
///
/// Not thread-safe.
final class PartFile implements Closeable {

  static final int HEADER_BYTES = 4096;
  static final int BUFFER_BYTES = 64 << 10;

  private static final int FIELD_BYTES = 20;

  /// Limits the bytes that are checked after a crash, and the duration of one sync.
  private static final long UNSYNCED_BYTES_MAX = 64 << 20;

  private final RandomAccessFile file;
  private final CRC32C checksum = new CRC32C();
  private long synced;
  private long written;

  private PartFile(RandomAccessFile file) {
    this.file = file;
  }

  /// Opens an existing file for appending. An empty file has no bytes.
  static PartFile open(Path path) throws IOException {
    long length = validLength(path);
    PartFile part = new PartFile(new RandomAccessFile(path.toFile(), "rw"));
    try {
      part.file.getFD().sync();
      part.synced = length;
      part.written = length;
      return part;
    } catch (IOException e) {
      part.close();
      throw e;
    }
  }

  /// Returns the number of intact bytes in a file, which may not be synced.
  static long validLength(Path path) throws IOException {
    long present = Files.size(path) - HEADER_BYTES;
    if (present <= 0) {
      return 0;
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
      long synced = Math.clamp(file.readLong(), 0, present);
      long written = file.readLong();
      int expected = file.readInt();
      if (written < synced || written > present) {
        return synced;
      }
      CRC32C actual = new CRC32C();
      byte[] buffer = new byte[BUFFER_BYTES];
      file.seek(HEADER_BYTES + synced);
      for (long left = written - synced; left > 0; left -= BUFFER_BYTES) {
        int count = (int) Math.min(left, BUFFER_BYTES);
        file.readFully(buffer, 0, count);
        actual.update(buffer, 0, count);
      }
      return (int) actual.getValue() == expected ? written : synced;
    }
  }

  /// Reads the first `length` bytes of a file.
  static InputStream read(Path path, long length) throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");
    return new BulkInputStream() {
      private long position;

      @Override
      public int read(byte[] bytes, int offset, int wanted) throws IOException {
        if (position == length) {
          return -1;
        }
        int count = (int) Math.min(wanted, length - position);
        file.seek(HEADER_BYTES + position);
        file.readFully(bytes, offset, count);
        position += count;
        return count;
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }

  /// Returns the number of bytes, including those that are not synced.
  long length() {
    return written;
  }

  void append(byte[] bytes, int count) throws IOException {
    file.seek(HEADER_BYTES + written);
    file.write(bytes, 0, count);
    written += count;
    checksum.update(bytes, 0, count);
    file.seek(0);
    file.write(
        ByteBuffer.allocate(FIELD_BYTES)
            .putLong(synced)
            .putLong(written)
            .putInt((int) checksum.getValue())
            .array());
    if (written - synced >= UNSYNCED_BYTES_MAX) {
      sync();
    }
  }

  /// Syncs all bytes, and returns their number.
  long sync() throws IOException {
    if (synced < written) {
      file.getFD().sync();
      synced = written;
      checksum.reset();
    }
    return synced;
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
