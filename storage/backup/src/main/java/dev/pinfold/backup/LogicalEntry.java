package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdInputStream;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An entry in the journal of a logical archive: the documents that changed since the previous
/// restore point, as one read view shows them.
///
/// The checksum of its position is a random number, which links it to the next entry. Changes that
/// do not fit into one entry are preceded by *partial* entries, which are not restore points. Those
/// have an odd checksum, and the time and commit number of the previous restore point.
///
/// @param before the checksum of the preceding entry, or 0 after a gap
/// @param feed the position in the change feed from which the next entry continues
/// @param contents the [Contents], or no bytes if they are those of an earlier entry
/// @param records see [DocumentRecords]
@SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
record LogicalEntry(Position position, long before, String feed, byte[] contents, byte[] records) {

  private static final int FORMAT = 1;

  /// The streams of a base backup: [DocumentRecords], and its last entry without records.
  static final String DOCUMENTS_FILE = "documents";

  static final String ENTRY_FILE = "entry";

  static boolean isPartial(Position position) {
    return (position.checksum() & 1) == 1;
  }

  /// Returns a checksum for a new entry.
  static long link(RandomGenerator random, boolean partial) {
    return random.nextLong(1, Long.MAX_VALUE >> 1) << 1 | (partial ? 1 : 0);
  }

  byte[] encode() {
    byte[] text = feed.getBytes(UTF_8);
    return ByteBuffer.allocate(
            4 * Integer.BYTES + 6 * Long.BYTES + text.length + contents.length + records.length)
        .putInt(FORMAT)
        .putLong(position.entry())
        .putLong(position.branch())
        .putLong(position.checksum())
        .putLong(position.commit())
        .putLong(position.time())
        .putLong(before)
        .putInt(text.length)
        .put(text)
        .putInt(contents.length)
        .put(contents)
        .putInt(records.length)
        .put(records)
        .array();
  }

  /// Returns a segment with only this entry.
  PackedSegment pack(long term) {
    byte[] content = Zstd.compress(encode());
    return new PackedSegment(
        new JournalSegment(
            term, position.entry(), before, position.time(), position, content.length),
        content);
  }

  private static LogicalEntry decode(DataInputStream in) throws IOException {
    if (in.readInt() != FORMAT) {
      throw Contents.newer();
    }
    return new LogicalEntry(
        new Position(in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readLong()),
        in.readLong(),
        new String(bytes(in, in.readInt()), UTF_8),
        bytes(in, in.readInt()),
        bytes(in, in.readInt()));
  }

  static byte[] bytes(DataInputStream in, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }

  /// Reads the entries of a segment, also if it has been merged into another since the listing.
  static void read(Archive archive, JournalSegment segment, Consumer<LogicalEntry> each) {
    PackedSegment packed = new Restoration(archive).read(segment);
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new ZstdInputStream(new ByteArrayInputStream(packed.content()))))) {
      for (long number = packed.segment().first(); number <= segment.end().entry(); number++) {
        LogicalEntry entry = decode(in);
        if (number >= segment.first()) {
          each.accept(entry);
        }
      }
    } catch (IOException e) {
      throw Archive.damaged("cannot read " + segment.name() + ": " + e);
    }
  }

  /// Reads the last entry of a base backup or a segment.
  static LogicalEntry lastOf(Archive archive, Part part) {
    if (part instanceof JournalSegment segment) {
      AtomicReference<LogicalEntry> last = new AtomicReference<>();
      read(archive, segment, last::set);
      return Objects.requireNonNull(last.get());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ((BaseBackup) part)
        .chunks(archive).stream()
            .filter(chunk -> chunk.file().equals(ENTRY_FILE))
            .forEach(
                chunk ->
                    bytes.writeBytes(
                        Zstd.decompress(archive.require(chunk.name()), chunk.length())));
    try {
      return decode(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    } catch (IOException e) {
      throw Archive.damaged("cannot read " + part.name() + ": " + e);
    }
  }

  /// Decodes the contents, which this entry must have.
  Contents described() {
    try {
      return Contents.read(new DataInputStream(new ByteArrayInputStream(contents)));
    } catch (IOException e) {
      throw Archive.damaged("cannot read the collections of entry " + position.entry() + ": " + e);
    }
  }
}
