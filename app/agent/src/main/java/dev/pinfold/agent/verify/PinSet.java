package dev.pinfold.agent.verify;

import dev.pinfold.base.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/// A compact set of CIDs, stored as 16-byte hashes in at most 24 bytes each. Each entry records
/// whether the pin is recursive and whether it has been marked. Not thread-safe.
///
/// A set may cover only one hash slice of all CIDs, so that a pin set too large for memory can be
/// processed slice by slice. The hash is salted to prevent deliberate collisions.
final class PinSet {

  /*
   * 256 hash tables with open addressing, by one byte of the hash, so that growing one of them
   * needs little room beside it. An entry is two longs; a free one is zero, which no entry is, as
   * its second long has the bit TAKEN.
   */
  private static final int TABLES = 256;
  private static final int START_ENTRIES = 16;
  private static final double LOAD_MAX = 0.85;
  private static final double GROWTH = 1.25;
  private static final int SALT_BYTES = Long.BYTES;
  private static final long MARK = 1;
  private static final long TAKEN = 2;
  private static final long WHOLE = 4;
  private static final long FLAGS = MARK | TAKEN | WHOLE;
  private static final long LOW_HALF = 0xffff_ffffL;

  private final MessageDigest digest;
  private final byte[] salt = new byte[SALT_BYTES];
  private final long[][] tables = new long[TABLES][];
  private final int[] sizes = new int[TABLES];
  private final int slices;
  private final int slice;
  private int size;
  private int marked;

  private long first;
  private long second;

  /// @param salt must be the same for all slices of one pin set
  /// @param slices the number of slices, a power of two
  /// @param slice the index of the slice that this set covers
  PinSet(long salt, int slices, int slice) {
    if (Integer.bitCount(slices) != 1 || slice < 0 || slice >= slices) {
      throw new IllegalArgumentException("Invalid slice " + slice + " of " + slices);
    }
    digest = Sha256.newDigest();
    ByteBuffer.wrap(this.salt).putLong(salt);
    this.slices = slices;
    this.slice = slice;
    for (int i = 0; i < TABLES; i++) {
      tables[i] = new long[2 * START_ENTRIES];
    }
  }

  /// Whether the CID belongs to the slice of this set.
  boolean covers(String cid) {
    hash(cid);
    return mine();
  }

  /// Adds a CID, unless it belongs to another slice.
  ///
  /// @param whole whether the pin is recursive; if a CID is added twice, recursive wins
  void add(String cid, boolean whole) {
    hash(cid);
    if (!mine()) {
      return;
    }
    int table = table();
    if (sizes[table] >= LOAD_MAX * tables[table].length / 2) {
      grow(table);
    }
    if (put(tables[table], first, whole ? second | WHOLE : second)) {
      sizes[table]++;
      size++;
    }
  }

  /// Marks a CID. Returns false if it is not in the set.
  ///
  /// @param whole whether only a recursive entry matches
  boolean mark(String cid, boolean whole) {
    int at = find(cid);
    if (at < 0) {
      return false;
    }
    long[] entries = tables[table()];
    if (whole && (entries[at + 1] & WHOLE) == 0) {
      return false;
    }
    if ((entries[at + 1] & MARK) == 0) {
      entries[at + 1] |= MARK;
      marked++;
    }
    return true;
  }

  /// Whether a CID is in the set.
  boolean contains(String cid) {
    return find(cid) >= 0;
  }

  /// Whether a CID is in the set.
  ///
  /// @param whole whether only a recursive entry matches
  boolean contains(String cid, boolean whole) {
    int at = find(cid);
    return at >= 0 && (!whole || (tables[table()][at + 1] & WHOLE) != 0);
  }

  /// Whether a CID is in the set and not marked.
  boolean unmarked(String cid) {
    int at = find(cid);
    return at >= 0 && (tables[table()][at + 1] & MARK) == 0;
  }

  int size() {
    return size;
  }

  int unmarked() {
    return size - marked;
  }

  /// Returns the memory used by the entries.
  long bytes() {
    long bytes = 0;
    for (long[] table : tables) {
      bytes += (long) Long.BYTES * table.length;
    }
    return bytes;
  }

  private void hash(String cid) {
    digest.update(salt);
    ByteBuffer hash = ByteBuffer.wrap(digest.digest(cid.getBytes(StandardCharsets.UTF_8)));
    first = hash.getLong();
    second = (hash.getLong() & ~FLAGS) | TAKEN;
  }

  private boolean mine() {
    // Uses other bits than the table and the position. Slice 3 of 4 equals slices 6 and 7 of 8.
    return (int) (((first & LOW_HALF) * slices) >>> Integer.SIZE) == slice;
  }

  /// Selects a table by the highest byte of the hash.
  private int table() {
    return (int) (first >>> (Long.SIZE - Byte.SIZE));
  }

  /// Returns the entry's position, or a negative number if it is absent.
  private int find(String cid) {
    hash(cid);
    if (!mine()) {
      return -1;
    }
    long[] entries = tables[table()];
    int at = start(entries, first);
    while (entries[at + 1] != 0) {
      if (entries[at] == first && same(entries[at + 1], second)) {
        return at;
      }
      at = after(entries, at);
    }
    return -1;
  }

  private static boolean put(long[] entries, long first, long second) {
    int at = start(entries, first);
    while (entries[at + 1] != 0) {
      if (entries[at] == first && same(entries[at + 1], second)) {
        entries[at + 1] |= second & WHOLE;
        return false;
      }
      at = after(entries, at);
    }
    entries[at] = first;
    entries[at + 1] = second;
    return true;
  }

  private static boolean same(long one, long other) {
    return (one & ~FLAGS) == (other & ~FLAGS);
  }

  /// Computes the first probe position from the hash bits that vary within a table and slice.
  private static int start(long[] entries, long first) {
    return 2 * (int) Math.unsignedMultiplyHigh(first << Byte.SIZE, entries.length / 2);
  }

  private static int after(long[] entries, int at) {
    return at + 2 == entries.length ? 0 : at + 2;
  }

  private void grow(int table) {
    long[] small = tables[table];
    long[] large = new long[2 * (int) Math.ceil(GROWTH * small.length / 2)];
    for (int i = 0; i < small.length; i += 2) {
      if (small[i + 1] != 0) {
        put(large, small[i], small[i + 1]);
      }
    }
    tables[table] = large;
  }
}
