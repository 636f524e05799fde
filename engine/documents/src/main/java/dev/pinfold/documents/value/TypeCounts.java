package dev.pinfold.documents.value;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Multiset of values that a write adds to a collection or removes from it: schema node and type of
/// each. A large multiset uses memory only for distinct entries. Not safe for use by several
/// threads.
public final class TypeCounts {

  /// At this number of entries, equal ones are merged before the buffer grows.
  private static final int MERGED_FROM = 4096;

  private int[] codes = new int[32];

  /// How often each code counts; null while each counts once.
  private int @Nullable [] repeats;

  private int size;

  /// Adds one value.
  void add(int node, ValueType type) {
    if (size == codes.length) {
      makeRoom(1);
    }
    codes[size] = (node << 3) | type.code();
    if (repeats != null) {
      repeats[size] = 1;
    }
    size++;
  }

  /// Adds the values of `other`.
  public void addAll(TypeCounts other) {
    if (codes.length - size < other.size) {
      makeRoom(other.size);
    }
    if (other.repeats != null && repeats == null) {
      repeats = ones();
    }
    System.arraycopy(other.codes, 0, codes, size, other.size);
    for (int i = 0; repeats != null && i < other.size; i++) {
      repeats[size + i] = other.count(i);
    }
    size += other.size;
  }

  private int[] ones() {
    int[] ones = new int[codes.length];
    Arrays.fill(ones, 0, size, 1);
    return ones;
  }

  private void makeRoom(int more) {
    if (size >= MERGED_FROM) {
      merge();
    }
    // Merging pays only if it leaves some room until the next time.
    if (codes.length - size < Math.max(more, codes.length / 2)) {
      int length = Math.max(size + more, codes.length * 2);
      codes = Arrays.copyOf(codes, length);
      repeats = repeats == null ? null : Arrays.copyOf(repeats, length);
    }
  }

  private void merge() {
    long[] sorted = new long[size];
    for (int i = 0; i < size; i++) {
      sorted[i] = (long) codes[i] << 32 | count(i);
    }
    Arrays.sort(sorted);
    int[] merged = new int[codes.length];
    int last = -1;
    for (long entry : sorted) {
      int code = (int) (entry >>> 32);
      if (last < 0 || codes[last] != code) {
        codes[++last] = code;
      }
      merged[last] += (int) entry;
    }
    size = last + 1;
    repeats = merged;
  }

  /// Adds the value at `pos` and all below it.
  public void addAll(byte[] b, int pos, int node, NodeNames names) {
    ValueType type = Packed.type(b, pos);
    add(node, type);
    if (type == ValueType.OBJECT) {
      Packed.Members members = new Packed.Members(b, pos, node);
      while (members.next()) {
        int child = members.isEntry() ? names.findEntry(node) : members.node();
        addAll(b, members.value(), child, names);
      }
    } else if (type == ValueType.ARRAY) {
      Packed.Elements elements = new Packed.Elements(b, pos);
      int child = names.findElement(node);
      while (elements.next()) {
        addAll(b, elements.value(), child, names);
      }
    }
  }

  /// Number of entries; one stands for [#count] values.
  public int size() {
    return size;
  }

  /// How many values an entry stands for.
  public int count(int i) {
    return repeats == null ? 1 : repeats[i];
  }

  /// Number of values.
  public long total() {
    long total = 0;
    for (int i = 0; i < size; i++) {
      total += count(i);
    }
    return total;
  }

  public int node(int i) {
    return nodeOf(codes[i]);
  }

  public ValueType type(int i) {
    return typeOf(codes[i]);
  }

  /// Node and type of a value as one number.
  public int code(int i) {
    return codes[i];
  }

  /// The node in a [#code].
  public static int nodeOf(int code) {
    return code >>> 3;
  }

  /// The type in a [#code].
  public static ValueType typeOf(int code) {
    return ValueType.of(code & 7);
  }
}
