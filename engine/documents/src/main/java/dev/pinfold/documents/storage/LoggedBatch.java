package dev.pinfold.documents.storage;

/// A write batch in the log, in the format of [WriteBuffer].
///
/// @param first RocksDB's number of its first write
/// @param next the number after its last write
/// @param firstCommit the first commit in it; 0 if it has none
/// @param lastCommit the last commit in it; 0 if it has none
/// @param writes the number of writes
/// @param lastTable the greatest number of a table that it writes to
record LoggedBatch(
    long first, long next, long firstCommit, long lastCommit, int writes, long lastTable) {

  private static final int SEQUENCE_BYTES = 8;

  /// Parses a log record.
  ///
  /// @throws IllegalArgumentException if the record is not a batch that Pinfold writes
  static LoggedBatch read(byte[] record, int length) {
    Bytes in = new Bytes(record, length);
    long first = in.fixed(8);
    long count = in.fixed(4);
    long firstCommit = 0;
    long lastCommit = 0;
    int writes = 0;
    long lastTable = 0;
    while (!in.isEmpty()) {
      int tag = (int) in.fixed(1);
      long family = table(tag, in);
      writes++;
      lastTable = Math.max(lastTable, family);
      long key = in.varint();
      if (family == Table.CHANGES.ordinal() && tag == 0x05 && key == SEQUENCE_BYTES) {
        lastCommit = in.bigEndian(SEQUENCE_BYTES);
        firstCommit = firstCommit == 0 ? lastCommit : firstCommit;
      } else {
        in.skip(key);
      }
      if (!deletesKey(tag)) {
        in.skipString();
      }
    }
    return new LoggedBatch(first, first + count, firstCommit, lastCommit, writes, lastTable);
  }

  /// Reads the number of the table of a write, which only some tags are followed by.
  static long table(int tag, Bytes in) {
    return tag == 0x04 || tag == 0x05 || tag == 0x0E ? in.varint() : 0;
  }

  /// Whether a write has a key alone; the others have a value, or the end of a range.
  static boolean deletesKey(int tag) {
    return switch (tag) {
      case 0x00, 0x04 -> true;
      case 0x01, 0x05, 0x0E, 0x0F -> false;
      default -> throw new IllegalArgumentException("unknown write kind " + tag);
    };
  }
}
