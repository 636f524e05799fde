package dev.pinfold.documents.storage;

/// Cursor over records in key order. Not safe for use by several threads; holds native memory until
/// closed.
public interface RecordCursor extends AutoCloseable {

  /// Moves to the next record; the first call moves to the first.
  boolean next();

  byte[] key();

  byte[] value();

  /// Returns the length of the value, without copying the value if possible.
  default int valueLength() {
    return value().length;
  }

  /// Counts up to `max` further records. The cursor can only be closed afterwards.
  default int countRemaining(int max) {
    int count = 0;
    while (count < max && next()) {
      count++;
    }
    return count;
  }

  /// Repositions the cursor: [#next] moves to the first record whose key is not less than `key`.
  void seek(byte[] key);

  @Override
  void close();
}
