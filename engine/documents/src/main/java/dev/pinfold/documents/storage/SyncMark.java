package dev.pinfold.documents.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/// A small file that records how far the write-ahead log was synced, without which a truncated log
/// would look complete. It also records whether the database continues its timeline in this
/// directory.
///
/// ```
/// sequence:8 commit:8 checksum:4 (file:8 device:8 boot:16 open:1 checksum:4)
/// ```
///
/// The first part is written after each sync, and not synced itself. It is therefore exact after a
/// process crash and may lag by half a minute after a power failure; it is never ahead. A database
/// without the file opens, and gets one.
///
/// The second part exists once the database has been written in this directory. It identifies its
/// own file, which reveals a copy, and the boot during which the database was open, which reveals
/// that a reboot may have lost unsynced commits.
///
/// Safe for use by many threads.
final class SyncMark implements AutoCloseable {

  static final String NAME = "SYNCED";

  private static final int BYTES = 20;
  private static final int HOME_BYTES = 37;

  private static final int PLACE_BYTES = 16;
  private static final int BOOT_BYTES = 16;
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");

  /// @param sequence RocksDB's number of the last write that was synced
  /// @param commit the last commit that was
  /// @param readable false if the file is damaged: then nothing is known
  record Position(long sequence, long commit, boolean readable) {}

  // Not a channel: an interrupted thread would close it.
  private final RandomAccessFile file;
  private final byte[] bytes = new byte[BYTES];

  /// The file, the device and the boot, as they are now.
  private final byte[] here;

  private long last = -1;
  private boolean home;
  private boolean complete;

  /// Marks all up to here as synced. The last commit is taken over from an earlier mark.
  SyncMark(Path directory, long sequence) throws IOException {
    Path path = directory.resolve(NAME);
    byte[] found = content(path);
    this.file = new RandomAccessFile(path.toFile(), "rw");
    this.here = here(path);
    this.home = isHome(found);
    write(sequence, position(found).commit());
    writeHome(true);
  }

  /// Reads the mark in a directory. A missing file yields an empty mark.
  static Position read(Path directory) throws IOException {
    return position(content(directory.resolve(NAME)));
  }

  private static Position position(byte[] found) {
    // An empty one was being made when the power went.
    if (found.length == 0) {
      return new Position(0, 0, true);
    }
    if (found.length != BYTES && found.length != BYTES + HOME_BYTES) {
      return new Position(0, 0, false);
    }
    ByteBuffer in = ByteBuffer.wrap(found);
    Position position = new Position(in.getLong(), in.getLong(), true);
    return in.getInt() == checksum(found, 0, BYTES) ? position : new Position(0, 0, false);
  }

  private static byte[] content(Path file) throws IOException {
    if (!Files.exists(file)) {
      return new byte[0];
    }
    try (var in = Files.newInputStream(file)) {
      return in.readNBytes(BYTES + HOME_BYTES + 1);
    }
  }

  private static int checksum(byte[] bytes, int from, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, from, length - Integer.BYTES);
    return (int) checksum.getValue();
  }

  /// Whether what was last written to this database was written here, and nothing of it can be
  /// lost.
  synchronized boolean isAtHome() {
    return home;
  }

  /// Notes that the database is written here from now on. Durable when it returns.
  synchronized void settle() throws IOException {
    home = true;
    writeHome(true);
  }

  /// Lets the database in a directory begin a branch.
  static void unsettle(Path directory) throws IOException {
    Path path = directory.resolve(NAME);
    if (Files.exists(path)) {
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.setLength(Math.min(file.length(), BYTES));
        file.getFD().sync();
      }
    }
  }

  private boolean isHome(byte[] found) {
    if (found.length != BYTES + HOME_BYTES) {
      return false;
    }
    int boot = BYTES + PLACE_BYTES;
    int open = BYTES + here.length;
    boolean sameBoot =
        Arrays.equals(found, boot, open, here, PLACE_BYTES, here.length)
            && !Arrays.equals(found, boot, open, new byte[BOOT_BYTES], 0, BOOT_BYTES);
    return ByteBuffer.wrap(found).getInt(open + 1) == checksum(found, BYTES, HOME_BYTES)
        && Arrays.equals(found, BYTES, boot, here, 0, PLACE_BYTES)
        && (found[open] == 0 || sameBoot);
  }

  /// Which file that is, and what tells this boot of the machine from all others; zeros for what
  /// the system does not say.
  private static byte[] here(Path path) throws IOException {
    ByteBuffer here = ByteBuffer.allocate(PLACE_BYTES + BOOT_BYTES);
    if (path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      here.putLong((Long) Files.getAttribute(path, "unix:ino"));
      here.putLong((Long) Files.getAttribute(path, "unix:dev"));
    }
    if (Files.exists(BOOT)) {
      String digits = Files.readString(BOOT).strip().replace("-", "");
      here.position(PLACE_BYTES).put(HexFormat.of().parseHex(digits));
    }
    return here.array();
  }

  private void writeHome(boolean open) throws IOException {
    if (home) {
      byte[] written = new byte[HOME_BYTES];
      ByteBuffer out = ByteBuffer.wrap(written).put(here).put((byte) (open ? 1 : 0));
      out.putInt(checksum(written, 0, HOME_BYTES));
      file.seek(BYTES);
      file.write(written);
    } else {
      file.setLength(BYTES);
    }
    file.getFD().sync();
  }

  /// All up to here is on the device.
  synchronized void advance(long sequence, long commit) {
    if (sequence > last) {
      try {
        write(sequence, commit);
      } catch (IOException _) {
        // It stays behind, and so says less, but nothing wrong.
        last = sequence;
      }
    }
  }

  /// RocksDB's number of the last write that is on the device.
  synchronized long sequence() {
    return last;
  }

  private void write(long sequence, long commit) throws IOException {
    ByteBuffer.wrap(bytes).putLong(sequence).putLong(commit);
    ByteBuffer.wrap(bytes).putInt(BYTES - Integer.BYTES, checksum(bytes, 0, BYTES));
    file.seek(0);
    file.write(bytes);
    last = sequence;
  }

  /// What the file has now, for copies that have at least as much.
  synchronized byte[] content() {
    return bytes.clone();
  }

  /// Notes that all that was written is on the device, and nothing more will be.
  synchronized void complete() {
    complete = true;
  }

  @Override
  public synchronized void close() throws IOException {
    try {
      writeHome(!complete);
    } finally {
      file.close();
    }
  }
}
