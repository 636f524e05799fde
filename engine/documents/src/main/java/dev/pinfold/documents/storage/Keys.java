package dev.pinfold.documents.storage;

import dev.pinfold.base.SipHash;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Step;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Layout of record keys. Integers are big-endian, so byte order is numeric order.
///
/// ```
/// document   collection:4 slot:3 id 00
/// run        document steps 10 number:4      members or elements number·32 … number·32+31
/// own value  document steps 08
/// order      document steps 09               of a spread object's members, if it is not natural
/// step       20 node:4 | 21 name 00 | 22 element:4
/// ```
///
/// Ids and names are UTF-8 with `00` escaped as `00 FF`; `FF` never follows their closing `00`. So
/// no document's key is a prefix of another document's records, whatever its id.
///
/// A value's *prefix* is the common prefix of the keys of all its records.
public final class Keys {

  private static final int RUN = 0x10;
  static final int OWN = 0x08;
  private static final int ORDER = 0x09;
  private static final int FIELD = 0x20;
  private static final int ENTRY = 0x21;
  private static final int ELEMENT = 0x22;

  /// Binary logarithm of the size of a run.
  static final int RUN_SHIFT = 5;

  private Keys() {}

  /// The slot of a document: the first 24 bits of the keyed hash of its id.
  public static int slot(long k0, long k1, byte[] id) {
    return (int) (SipHash.hash(k0, k1, id, 0, id.length) >>> 40);
  }

  /// The key of a document's first record, the prefix of all its records.
  public static byte[] document(int collection, int slot, byte[] id) {
    int zeros = zeros(id);
    byte[] key = new byte[8 + id.length + zeros];
    putInt(key, 0, collection);
    key[4] = (byte) (slot >>> 16);
    key[5] = (byte) (slot >>> 8);
    key[6] = (byte) slot;
    escape(id, key, 7);
    return key;
  }

  /// Length of the document's key within the key of any of its records.
  public static int documentEnd(byte[] key) {
    return OrderedKey.textEnd(key, 7);
  }

  /// The id of the document that a record belongs to.
  public static String id(byte[] key) {
    return id(key, 4);
  }

  /// The id in a document key without its collection, which begins at `start`.
  public static String id(byte[] key, int start) {
    int text = start + 3;
    int zero = text;
    while (key[zero] != 0) {
      zero++;
    }
    int end = OrderedKey.textEnd(key, zero) - 1;
    return end == zero
        ? new String(key, text, end - text, StandardCharsets.UTF_8)
        : new String(unescape(key, text, end), StandardCharsets.UTF_8);
  }

  static byte[] unescape(byte[] key, int start, int end) {
    byte[] text = new byte[end - start];
    int length = 0;
    for (int i = start; i < end; i++) {
      text[length++] = key[i];
      if (key[i] == 0) {
        i++;
      }
    }
    return Arrays.copyOf(text, length);
  }

  public static int collection(byte[] key) {
    return getInt(key, 0);
  }

  public static int slot(byte[] key) {
    return slotAt(key, 4);
  }

  /// The slot in a document key without its collection, which begins at `start`.
  public static int slotAt(byte[] key, int start) {
    return ((key[start] & 0xFF) << 16) | ((key[start + 1] & 0xFF) << 8) | (key[start + 2] & 0xFF);
  }

  /// The prefix of all keys of a collection.
  public static byte[] collectionStart(int collection) {
    byte[] key = new byte[4];
    putInt(key, 0, collection);
    return key;
  }

  /// Number of slots.
  public static final int SLOTS = 1 << 24;

  /// The lower bound of the documents from a slot on.
  ///
  /// @param slot from 0 to [#SLOTS]
  public static byte[] slotStart(int collection, int slot) {
    if (slot == SLOTS) {
      return after(collectionStart(collection));
    }
    byte[] key = new byte[7];
    putInt(key, 3, slot);
    putInt(key, 0, collection);
    return key;
  }

  /// The upper bound, exclusive, of all keys with a prefix.
  public static byte[] after(byte[] prefix) {
    byte[] end = prefix.clone();
    for (int i = end.length - 1; i >= 0; i--) {
      if (++end[i] != 0) {
        return Arrays.copyOf(end, i + 1);
      }
    }
    throw new IllegalArgumentException(
        "a prefix of " + prefix.length + " FF bytes has no upper bound");
  }

  /// The upper bound, exclusive, of all records of a document.
  public static byte[] afterDocument(byte[] document) {
    byte[] end = Arrays.copyOf(document, document.length + 1);
    end[document.length] = (byte) 0xFF;
    return end;
  }

  /// The prefix of all records of the part that one step leads to.
  static byte[] below(byte[] prefix, Step step) {
    switch (step) {
      case Step.Field(int node) -> {
        byte[] key = Arrays.copyOf(prefix, prefix.length + 5);
        key[prefix.length] = FIELD;
        putInt(key, prefix.length + 1, node);
        return key;
      }
      case Step.Entry(int _, String name) -> {
        byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
        byte[] key = Arrays.copyOf(prefix, prefix.length + 2 + utf8.length + zeros(utf8));
        key[prefix.length] = ENTRY;
        escape(utf8, key, prefix.length + 1);
        return key;
      }
      case Step.Element(int _, int id) -> {
        byte[] key = Arrays.copyOf(prefix, prefix.length + 5);
        key[prefix.length] = ELEMENT;
        putInt(key, prefix.length + 1, id);
        return key;
      }
    }
  }

  /// The key of the record that a value has to itself.
  static byte[] own(byte[] prefix) {
    return then(prefix, OWN);
  }

  /// The key of the order of a spread object's members.
  static byte[] order(byte[] prefix) {
    return then(prefix, ORDER);
  }

  /// The run that holds the member or element with that number.
  static byte[] run(byte[] prefix, int number) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + 5);
    key[prefix.length] = RUN;
    putInt(key, prefix.length + 1, number >>> RUN_SHIFT);
    return key;
  }

  /// The least number that a run may hold.
  static int firstOfRun(byte[] key) {
    return getInt(key, key.length - 4) << RUN_SHIFT;
  }

  /// The number that the first distance in a run of members is counted from.
  ///
  /// @param number of any member of the run
  static int beforeRun(int number) {
    return (number >>> RUN_SHIFT << RUN_SHIFT) - 1;
  }

  /// The prefix of all runs of a container.
  static byte[] runs(byte[] prefix) {
    return then(prefix, RUN);
  }

  /// The prefix of all members of a map.
  static byte[] entries(byte[] prefix) {
    return then(prefix, ENTRY);
  }

  private static byte[] then(byte[] prefix, int tag) {
    byte[] key = Arrays.copyOf(prefix, prefix.length + 1);
    key[prefix.length] = (byte) tag;
    return key;
  }

  private static int zeros(byte[] text) {
    int zeros = 0;
    for (byte c : text) {
      if (c == 0) {
        zeros++;
      }
    }
    return zeros;
  }

  private static void escape(byte[] text, byte[] to, int start) {
    int at = start;
    for (byte c : text) {
      to[at++] = c;
      if (c == 0) {
        to[at++] = (byte) 0xFF;
      }
    }
  }

  static void putInt(byte[] to, int at, int value) {
    to[at] = (byte) (value >>> 24);
    to[at + 1] = (byte) (value >>> 16);
    to[at + 2] = (byte) (value >>> 8);
    to[at + 3] = (byte) value;
  }

  static int getInt(byte[] from, int at) {
    return ((from[at] & 0xFF) << 24)
        | ((from[at + 1] & 0xFF) << 16)
        | ((from[at + 2] & 0xFF) << 8)
        | (from[at + 3] & 0xFF);
  }
}
