package dev.pinfold.documents.storage;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Reads a file of records as RocksDB writes them: logs and manifests.
///
/// ```
/// file      blocks of 32 KiB; fewer than 7 bytes at the end of a block are left empty
/// record    one or more fragments, each within a block
/// fragment  checksum:4 length:2 kind:1 bytes     kind: 1 whole, 2 first, 3 middle, 4 last
/// ```
///
/// RocksDB defines further kinds for recycled logs, which Pinfold does not enable.
///
/// Used by one thread.
final class LogReader implements AutoCloseable {

  private static final int BLOCK = 32 << 10;
  private static final int HEADER = 7;

  private static final int WHOLE = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;

  private static final int PAGE = 4 << 10;

  /// Zeros before the end of a page that tell that it was not written to its end.
  private static final int ZEROS = 16;

  private final long size;
  private final InputStream in;
  private final CRC32C checksum = new CRC32C();

  private final byte[] block = new byte[BLOCK];
  private long blockStart;
  private int limit;
  private int at;

  private byte[] record = new byte[BLOCK];
  private int length;
  private long end;

  LogReader(Path file) throws IOException {
    this(file, 0);
  }

  /// @param from where a record ends
  LogReader(Path file, long from) throws IOException {
    this.size = Files.size(file);
    // Not a channel: an interrupted thread could not read it.
    this.in = new FileInputStream(file.toFile());
    this.blockStart = from / BLOCK * BLOCK;
    this.end = from;
    in.skipNBytes(blockStart);
    if (from > blockStart && fill()) {
      at = Math.min(limit, (int) (from - blockStart));
    }
  }

  /// Reads the next record.
  ///
  /// @return false at the end, and at what is no record: see [#isComplete]
  boolean next() throws IOException {
    length = 0;
    boolean begun = false;
    while (true) {
      if (limit - at < HEADER) {
        if (!fill()) {
          return false;
        }
        continue;
      }
      int kind = kind();
      boolean begins = kind == WHOLE || kind == FIRST;
      if (kind == 0 || begins == begun) {
        return false;
      }
      begun = true;
      append();
      if (kind == WHOLE || kind == LAST) {
        end = place();
        return true;
      }
    }
  }

  private boolean fill() throws IOException {
    if (limit > 0 && limit < BLOCK) {
      return false;
    }
    int read = in.readNBytes(block, 0, BLOCK);
    if (read == 0) {
      return false;
    }
    blockStart += limit;
    limit = read;
    at = 0;
    return true;
  }

  private int fragmentLength() {
    return (block[at + 4] & 0xFF) | (block[at + 5] & 0xFF) << 8;
  }

  /// Returns the kind of the fragment at the current position; 0 if it is absent or damaged.
  private int kind() {
    int kind = block[at + 6];
    int bytes = fragmentLength();
    if (kind < WHOLE || kind > LAST || HEADER + bytes > limit - at) {
      return 0;
    }
    checksum.reset();
    checksum.update(block, at + 6, bytes + 1);
    int sum = (int) checksum.getValue();
    int masked = ((sum >>> 15) | (sum << 17)) + 0xA282EAD8;
    int stored =
        (block[at] & 0xFF)
            | (block[at + 1] & 0xFF) << 8
            | (block[at + 2] & 0xFF) << 16
            | (block[at + 3] & 0xFF) << 24;
    return masked == stored ? kind : 0;
  }

  private void append() {
    int bytes = fragmentLength();
    if (record.length - length < bytes) {
      record = Arrays.copyOf(record, Math.max(record.length * 2, length + bytes));
    }
    System.arraycopy(block, at + HEADER, record, length, bytes);
    length += bytes;
    at += HEADER + bytes;
  }

  /// Skips damaged bytes up to the next record.
  ///
  /// @return false if no further record exists
  boolean nextReadable() throws IOException {
    // The length may be right, and is not to be trusted.
    if (limit - at >= HEADER && HEADER + fragmentLength() <= limit - at) {
      int damaged = at;
      at += HEADER + fragmentLength();
      if (limit - at < HEADER || kind() == 0) {
        at = damaged;
        skipBlock();
      }
    } else {
      skipBlock();
    }
    while (true) {
      if (limit - at < HEADER) {
        if (!fill()) {
          return false;
        }
      } else {
        int kind = kind();
        if (kind == 0) {
          skipBlock();
        } else if (kind > FIRST) {
          at += HEADER + fragmentLength();
        } else if (next()) {
          return true;
        }
      }
    }
  }

  /// Whether a fragment begins at any later byte of this block: a length that is damaged hides
  /// those.
  boolean hasFragmentBehind() {
    int here = at;
    boolean found = false;
    while (!found && limit - ++at >= HEADER) {
      found = kind() != 0;
    }
    at = here;
    return found;
  }

  private void skipBlock() {
    at = limit;
  }

  /// The record that was read last, valid until the next one is.
  byte[] record() {
    return record;
  }

  /// Its length.
  int length() {
    return length;
  }

  /// Where the last record ends.
  long end() {
    return end;
  }

  /// Returns the current offset: the end of the last record, or the first damaged byte.
  long place() {
    return blockStart + at;
  }

  /// Returns whether the file ends with its last record. Valid once [#next] has returned false.
  boolean isComplete() {
    long read = blockStart + limit;
    return end == read || (read % BLOCK == 0 && read - end < HEADER);
  }

  /// Whether the file ends within the fragment here, as after a crash during a write.
  boolean isCutOff() {
    // Another thread may be appending to the file.
    return blockStart + limit >= size
        && (limit - at < HEADER || HEADER + fragmentLength() > limit - at);
  }

  /// Whether a page here was not written to its end, as after a loss of power: what was not synced
  /// may have reached the disk in any order.
  boolean isUnwritten() {
    for (int page = (at / PAGE + 1) * PAGE; page <= limit; page += PAGE) {
      int zeros = page;
      while (zeros > at && zeros > page - ZEROS && block[zeros - 1] == 0) {
        zeros--;
      }
      if (zeros == Math.max(at, page - ZEROS)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
