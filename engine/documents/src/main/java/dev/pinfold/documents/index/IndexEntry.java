package dev.pinfold.documents.index;

import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.value.OrderedKey;
import java.util.Arrays;

/// Layout of index entries. An entry is a key; its record has no value.
///
/// ```
/// key        index:4 position
/// position   values 04 slot:3 id 00
/// ```
///
/// `values` are [OrderedKey]s, one for each field of the index. The separator `04` is followed by
/// the document key without its collection. So entries of one index sort by their values, then by
/// document key. A *position* is an entry without the index id, as in cursors and page tokens; a
/// prefix of one is a bound of a range.
public final class IndexEntry {

  private static final int INDEX_BYTES = 4;

  /// Length of the collection in a document's key.
  private static final int COLLECTION_BYTES = 4;

  /// Ends the values. It is less than the first byte of every [OrderedKey], and not `FF`, which
  /// behind the closing `00` of a string would make that an escaped zero.
  private static final byte BORDER = 0x04;

  private IndexEntry() {}

  // ---- making

  /// The entry of a document.
  ///
  /// @param values as `IndexDefinition` makes them
  /// @param document the key of the document's first record
  public static byte[] key(int index, byte[] values, byte[] document) {
    int border = INDEX_BYTES + values.length;
    byte[] key = new byte[border + 1 + document.length - COLLECTION_BYTES];
    putIndex(key, index);
    System.arraycopy(values, 0, key, INDEX_BYTES, values.length);
    key[border] = BORDER;
    System.arraycopy(
        document, COLLECTION_BYTES, key, border + 1, document.length - COLLECTION_BYTES);
    return key;
  }

  /// The key at a position of an index.
  public static byte[] key(int index, byte[] position) {
    byte[] key = new byte[INDEX_BYTES + position.length];
    putIndex(key, index);
    System.arraycopy(position, 0, key, INDEX_BYTES, position.length);
    return key;
  }

  private static void putIndex(byte[] key, int index) {
    key[0] = (byte) (index >>> 24);
    key[1] = (byte) (index >>> 16);
    key[2] = (byte) (index >>> 8);
    key[3] = (byte) index;
  }

  /// The lower bound of all entries of an index.
  public static byte[] start(int index) {
    return key(index, new byte[0]);
  }

  /// The upper bound, exclusive, of all entries of an index.
  public static byte[] end(int index) {
    return Keys.after(start(index));
  }

  /// The lower bound of the entries with those values. [Keys#after] it is the upper one.
  ///
  /// @param values one for each field of the index
  public static byte[] startOf(int index, byte[] values) {
    byte[] start = new byte[INDEX_BYTES + values.length + 1];
    putIndex(start, index);
    System.arraycopy(values, 0, start, INDEX_BYTES, values.length);
    start[INDEX_BYTES + values.length] = BORDER;
    return start;
  }

  /// The position of an entry with the given values and [#documentKey].
  public static byte[] positionOf(byte[] values, byte[] document) {
    byte[] position = Arrays.copyOf(values, values.length + 1 + document.length);
    position[values.length] = BORDER;
    System.arraycopy(document, 0, position, values.length + 1, document.length);
    return position;
  }

  // ---- reading keys

  /// The position of an entry: its key without the index id.
  public static byte[] position(byte[] key) {
    return Arrays.copyOfRange(key, INDEX_BYTES, key.length);
  }

  /// One of the values, see [OrderedKey#value].
  public static Object value(byte[] key, int field) {
    return OrderedKey.value(key, skip(key, INDEX_BYTES, field));
  }

  /// The id of the document.
  ///
  /// @param fields how many values an entry of the index has
  public static String documentId(byte[] key, int fields) {
    return Keys.id(key, skip(key, INDEX_BYTES, fields) + 1);
  }

  // ---- reading positions

  /// The values.
  ///
  /// @param fields how many values an entry of the index has
  public static byte[] values(byte[] position, int fields) {
    return Arrays.copyOf(position, skip(position, 0, fields));
  }

  /// The document key without its collection.
  ///
  /// @param fields how many values an entry of the index has
  public static byte[] documentKey(byte[] position, int fields) {
    return Arrays.copyOfRange(position, skip(position, 0, fields) + 1, position.length);
  }

  private static int skip(byte[] entry, int start, int values) {
    int at = start;
    for (int i = 0; i < values; i++) {
      at = OrderedKey.skip(entry, at);
    }
    return at;
  }
}
