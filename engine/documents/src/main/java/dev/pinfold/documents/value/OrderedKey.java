package dev.pinfold.documents.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;

/// The total order of values, as bytes: values compare as the unsigned bytes of their keys do.
/// Sorting, comparing and indexing all use it, so they cannot disagree.
///
/// The order of types is MongoDB's: missing, null, numbers, strings, objects, arrays, booleans.
/// Numbers compare by value, whatever their notation (1, 1.0 and 1e0 have one key); strings by code
/// point; arrays element by element; objects member by member, in indexes in the order of names.
/// Only the first [#TEXT_BYTES_MAX] bytes of a string count in the order, and of an object or array
/// the first [#CONTAINER_BYTES_MAX] bytes of its key. Longer ones with a common prefix are
/// distinguished by a hash, whose order means nothing.
///
/// Keys are self-delimiting: none is a prefix of another, so they can be concatenated. Numbers
/// follow the scheme of SQLite4's key encoding: sign, decimal exponent, then digits in base 100,
/// each byte but the last odd.
public final class OrderedKey {

  /// Sorts before every value: a path that a document lacks.
  public static final int MISSING = 0x08;

  static final int NULL = 0x10;
  static final int NUMBER = 0x20;
  static final int STRING = 0x30;
  static final int OBJECT = 0x40;
  static final int ARRAY = 0x50;
  static final int FALSE = 0x60;
  static final int TRUE = 0x61;

  /// Bytes of a string that count in its order.
  public static final int TEXT_BYTES_MAX = 512;

  /// Bytes of a container's key that count in its order.
  public static final int CONTAINER_BYTES_MAX = 1024;

  private static final int NEGATIVE = 0x01;
  private static final int ZERO = 0x02;
  private static final int POSITIVE = 0x03;
  private static final int EXPONENT_BIAS = 1 << 20;

  /// Digits of the largest `long`.
  private static final int LONG_DIGITS_MAX = 19;

  /// What keys are made for.
  private enum Use {
    /// Indexes: on disk, so it never changes.
    INDEX(TEXT_BYTES_MAX, CONTAINER_BYTES_MAX, false),
    /// Sorts: like an index, but objects compare in the order of their members.
    SORT(TEXT_BYTES_MAX, CONTAINER_BYTES_MAX, true),
    /// Comparisons: every byte counts.
    COMPARISON(Integer.MAX_VALUE, Integer.MAX_VALUE, true);

    private final int textBytesMax;
    private final int containerBytesMax;
    private final boolean inOrder;

    Use(int textBytesMax, int containerBytesMax, boolean inOrder) {
      this.textBytesMax = textBytesMax;
      this.containerBytesMax = containerBytesMax;
      this.inOrder = inOrder;
    }
  }

  private final PackedBuffer out;
  private final NodeNames names;
  private final Use use;

  private OrderedKey(NodeNames names, Use use) {
    this(names, use, new PackedBuffer(96));
  }

  private OrderedKey(NodeNames names, Use use, PackedBuffer out) {
    this.out = out;
    this.names = names;
    this.use = use;
  }

  /// The key of the value at `pos`.
  ///
  /// @param node the value's schema node
  public static byte[] of(byte[] b, int pos, int node, NodeNames names) {
    return of(b, pos, node, names, Use.INDEX);
  }

  /// Appends that key to a buffer.
  public static void append(byte[] b, int pos, int node, NodeNames names, PackedBuffer out) {
    new OrderedKey(names, Use.INDEX, out).value(b, pos, node);
  }

  /// The key by which the value at `pos` is sorted. As in MongoDB, objects compare member by member
  /// in the order that they have: first the types of the values, then the names, then the values.
  public static byte[] forSort(byte[] b, int pos, int node, NodeNames names) {
    return of(b, pos, node, names, Use.SORT);
  }

  /// The key of the value at `pos` for a comparison: like [#forSort], and never shortened.
  public static byte[] whole(byte[] b, int pos, int node, NodeNames names) {
    return of(b, pos, node, names, Use.COMPARISON);
  }

  private static byte[] of(byte[] b, int pos, int node, NodeNames names, Use use) {
    OrderedKey key = new OrderedKey(names, use);
    key.value(b, pos, node);
    return key.out.toBytes();
  }

  /// The key of an array for a comparison, from the keys of its elements.
  public static byte[] wholeArray(List<byte[]> elements) {
    PackedBuffer out = new PackedBuffer(32);
    out.putByte(ARRAY);
    for (byte[] element : elements) {
      escaped(out, element, 0, element.length);
    }
    out.putByte(0);
    return out.toBytes();
  }

  /// The key of a missing value.
  public static byte[] missing() {
    return new byte[] {MISSING};
  }

  /// The key of an integer.
  public static byte[] ofInteger(long value) {
    PackedBuffer out = new PackedBuffer(16);
    out.putByte(NUMBER);
    integer(out, value);
    return out.toBytes();
  }

  /// The key of a boolean.
  public static byte[] ofBoolean(boolean value) {
    return new byte[] {(byte) (value ? TRUE : FALSE)};
  }

  /// The key of null or of a missing value.
  public static byte[] of(Special special) {
    return switch (special) {
      case MISSING -> missing();
      case NULL -> new byte[] {NULL};
      case SHORTENED -> throw new IllegalArgumentException("a truncated value has no exact key");
    };
  }

  /// A key's content where it is not a value.
  public enum Special {
    /// The path reaches nothing.
    MISSING,
    /// JSON's null.
    NULL,
    /// An object or array, or a string of more than [#TEXT_BYTES_MAX] bytes: the key has only a
    /// part of it, or lacks its types.
    SHORTENED
  }

  /// Decodes the key at `pos`: a `String`, a `Boolean`, a `Long`, a `BigDecimal` for a number that
  /// is no 64-bit integer, or a [Special].
  public static Object value(byte[] key, int pos) {
    return switch (key[pos] & 0xFF) {
      case MISSING -> Special.MISSING;
      case NULL -> Special.NULL;
      case FALSE -> false;
      case TRUE -> true;
      case NUMBER -> numberValue(key, pos + 1);
      case STRING -> stringValue(key, pos + 1);
      case OBJECT, ARRAY -> Special.SHORTENED;
      default ->
          throw new IllegalArgumentException("invalid ordered key at " + pos + ": " + key[pos]);
    };
  }

  private static Object stringValue(byte[] key, int pos) {
    int end = textEnd(key, pos) - 1;
    byte[] text = new byte[end - pos];
    int length = 0;
    for (int i = pos; i < end; i++) {
      text[length++] = key[i];
      if (key[i] == 0) {
        i++;
      }
    }
    // Longer strings end with a hash.
    return length > TEXT_BYTES_MAX
        ? Special.SHORTENED
        : new String(text, 0, length, StandardCharsets.UTF_8);
  }

  private static Object numberValue(byte[] key, int pos) {
    if (key[pos] == ZERO) {
      return 0L;
    }
    boolean negative = key[pos] == NEGATIVE;
    int flip = negative ? 0xFF : 0;
    int exponent =
        (((key[pos + 1] ^ flip) & 0xFF) << 16
                | ((key[pos + 2] ^ flip) & 0xFF) << 8
                | ((key[pos + 3] ^ flip) & 0xFF))
            - EXPONENT_BIAS;
    StringBuilder digits = new StringBuilder();
    int at = pos + 4;
    int last;
    do {
      last = (key[at++] ^ flip) & 0xFF;
      int pair = last >>> 1;
      digits.append((char) ('0' + pair / 10)).append((char) ('0' + pair % 10));
    } while ((last & 1) != 0);
    if (digits.charAt(digits.length() - 1) == '0') {
      digits.setLength(digits.length() - 1);
    }
    // ±0.digits × 10^exponent
    if (exponent >= digits.length() && exponent <= LONG_DIGITS_MAX) {
      String integer = digits + "0".repeat(exponent - digits.length());
      if (integer.length() < LONG_DIGITS_MAX) {
        long magnitude = Long.parseLong(integer);
        return negative ? -magnitude : magnitude;
      }
      BigInteger value = new BigInteger(negative ? "-" + integer : integer);
      if (value.bitLength() < Long.SIZE) {
        return value.longValue();
      }
    }
    BigDecimal value =
        new BigDecimal(new BigInteger(digits.toString()), digits.length() - exponent);
    return negative ? value.negate() : value;
  }

  /// Returns whether a key is that of a number.
  public static boolean isNumber(byte[] key) {
    return key[0] == NUMBER;
  }

  /// The type of a key as a number. Keys of different types are never equal, and comparisons such
  /// as `$lt` hold only within one type.
  public static int typeOf(byte[] key) {
    int type = key[0] & 0xFF;
    return type == TRUE ? FALSE : type;
  }

  /// The first byte behind all keys of a type.
  public static int typeEnd(int type) {
    return type + (type == FALSE ? 2 : 1);
  }

  /// The key of a string.
  public static byte[] ofString(String text) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    PackedBuffer out = new PackedBuffer(utf8.length + 2);
    string(out, utf8, 0, utf8.length, TEXT_BYTES_MAX);
    return out.toBytes();
  }

  /// The prefix of the keys of all strings that begin with `prefix`.
  public static byte[] stringPrefix(String prefix) {
    byte[] utf8 = prefix.getBytes(StandardCharsets.UTF_8);
    PackedBuffer out = new PackedBuffer(utf8.length + 2);
    out.putByte(STRING);
    escaped(out, utf8, 0, Math.min(utf8.length, TEXT_BYTES_MAX));
    return out.toBytes();
  }

  /// Returns whether a key is shortened: different values may have it.
  public static boolean isShortened(byte[] key) {
    return key.length > TEXT_BYTES_MAX;
  }

  /// The end of the key that begins at `pos`.
  public static int skip(byte[] key, int pos) {
    return switch (key[pos] & 0xFF) {
      case MISSING, NULL, FALSE, TRUE -> pos + 1;
      case NUMBER -> skipNumber(key, pos + 1);
      case STRING, OBJECT, ARRAY -> textEnd(key, pos + 1);
      default ->
          throw new IllegalArgumentException("invalid ordered key at " + pos + ": " + key[pos]);
    };
  }

  private static int skipNumber(byte[] key, int pos) {
    if (key[pos] == ZERO) {
      return pos + 1;
    }
    boolean negative = key[pos] == NEGATIVE;
    int at = pos + 4;
    // Digits: odd bytes go on, an even one is the last; a negative number's are complemented.
    while (((negative ? ~key[at] : key[at]) & 1) != 0) {
      at++;
    }
    return at + 1;
  }

  /// Returns the end of the escaped text at `pos`, including its closing `00`.
  public static int textEnd(byte[] key, int pos) {
    int at = pos;
    while (true) {
      if (key[at] == 0) {
        if (at + 1 == key.length || key[at + 1] != (byte) 0xFF) {
          return at + 1;
        }
        at++;
      }
      at++;
    }
  }

  private void value(byte[] b, int pos, int node) {
    switch (Packed.type(b, pos)) {
      case NULL -> out.putByte(NULL);
      case BOOLEAN -> out.putByte(Packed.booleanAt(b, pos) ? TRUE : FALSE);
      case INTEGER -> {
        out.putByte(NUMBER);
        integer(out, Packed.integerAt(b, pos));
      }
      case DECIMAL -> {
        out.putByte(NUMBER);
        number(
            out,
            new BigDecimal(
                new String(
                    b,
                    Packed.textStart(b, pos),
                    Packed.textLength(b, pos),
                    StandardCharsets.US_ASCII)));
      }
      case STRING ->
          string(out, b, Packed.textStart(b, pos), Packed.textLength(b, pos), use.textBytesMax);
      case OBJECT -> {
        out.putByte(OBJECT);
        OrderedKey inner = new OrderedKey(names, use);
        if (use.inOrder) {
          inner.membersInOrder(b, pos, node);
        } else {
          inner.members(b, pos, node);
        }
        container(inner.out.toBytes());
      }
      case ARRAY -> {
        out.putByte(ARRAY);
        OrderedKey inner = new OrderedKey(names, use);
        Packed.Elements elements = new Packed.Elements(b, pos);
        int element = names.findElement(node);
        while (elements.next()) {
          inner.value(b, elements.value(), element);
        }
        container(inner.out.toBytes());
      }
    }
  }

  private void members(byte[] b, int pos, int node) {
    TreeMap<String, int[]> ordered = new TreeMap<>(CodePoints.ORDER);
    Packed.Members members = new Packed.Members(b, pos, node);
    while (members.next()) {
      if (members.isEntry()) {
        ordered.put(
            new String(members.name(), StandardCharsets.UTF_8),
            new int[] {members.value(), names.findEntry(node)});
      } else {
        ordered.put(names.name(members.node()), new int[] {members.value(), members.node()});
      }
    }
    ordered.forEach(
        (name, at) -> {
          byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
          string(out, utf8, 0, utf8.length, use.textBytesMax);
          value(b, at[0], at[1]);
        });
  }

  private void membersInOrder(byte[] b, int pos, int node) {
    Packed.Members members = new Packed.Members(b, pos, node);
    while (members.next()) {
      boolean entry = members.isEntry();
      byte[] name =
          entry ? members.name() : names.name(members.node()).getBytes(StandardCharsets.UTF_8);
      out.putByte(typeOf(Packed.type(b, members.value())));
      string(out, name, 0, name.length, use.textBytesMax);
      value(b, members.value(), entry ? names.findEntry(node) : members.node());
    }
  }

  private static int typeOf(ValueType type) {
    return switch (type) {
      case NULL -> NULL;
      case BOOLEAN -> FALSE;
      case INTEGER, DECIMAL -> NUMBER;
      case STRING -> STRING;
      case OBJECT -> OBJECT;
      case ARRAY -> ARRAY;
    };
  }

  private void container(byte[] inner) {
    int length = Math.min(inner.length, use.containerBytesMax);
    escaped(out, inner, 0, length);
    if (length < inner.length) {
      hash(out, inner, 0, inner.length);
    }
    out.putByte(0);
  }

  private static void string(PackedBuffer out, byte[] b, int start, int length, int bytesMax) {
    out.putByte(STRING);
    int kept = Math.min(length, bytesMax);
    escaped(out, b, start, kept);
    if (kept < length) {
      hash(out, b, start, length);
    }
    out.putByte(0);
  }

  private static void escaped(PackedBuffer out, byte[] b, int start, int length) {
    int from = start;
    int end = start + length;
    for (int i = start; i < end; i++) {
      if (b[i] == 0) {
        out.putBytes(b, from, i);
        out.putByte(0);
        out.putByte(0xFF);
        from = i + 1;
      }
    }
    out.putBytes(b, from, end);
  }

  /// 64 bits of FNV-1a as eight bytes none of which is 0.
  private static void hash(PackedBuffer out, byte[] b, int start, int length) {
    long h = 0xcbf29ce484222325L;
    for (int i = start; i < start + length; i++) {
      h = (h ^ (b[i] & 0xFF)) * 0x100000001b3L;
    }
    for (int i = 0; i < 8; i++) {
      out.putByte(((int) (h >>> (i * 8)) & 0xFF) | 1);
    }
  }

  private static void integer(PackedBuffer out, long value) {
    if (value == 0) {
      out.putByte(ZERO);
      return;
    }
    if (value == Long.MIN_VALUE) {
      number(out, BigDecimal.valueOf(value));
      return;
    }
    long magnitude = Math.abs(value);
    byte[] digits = new byte[20];
    int count = 0;
    for (long rest = magnitude; rest != 0; rest /= 10) {
      digits[count++] = (byte) (rest % 10);
    }
    // Least significant first so far; trailing zeros do not count.
    int low = 0;
    while (digits[low] == 0) {
      low++;
    }
    byte[] significant = new byte[count - low];
    for (int i = 0; i < significant.length; i++) {
      significant[i] = digits[count - 1 - i];
    }
    digits(out, value < 0, count, significant);
  }

  private static void number(PackedBuffer out, BigDecimal value) {
    if (value.signum() == 0) {
      out.putByte(ZERO);
      return;
    }
    String text = value.unscaledValue().abs().toString();
    int end = text.length();
    while (text.charAt(end - 1) == '0') {
      end--;
    }
    byte[] significant = new byte[end];
    for (int i = 0; i < end; i++) {
      significant[i] = (byte) (text.charAt(i) - '0');
    }
    digits(out, value.signum() < 0, text.length() - value.scale(), significant);
  }

  /// Writes ±0.d₁d₂d₃… × 10^exponent, d₁ and the last digit not 0.
  private static void digits(PackedBuffer out, boolean negative, int exponent, byte[] digits) {
    int flip = negative ? 0xFF : 0;
    out.putByte(negative ? NEGATIVE : POSITIVE);
    int biased = exponent + EXPONENT_BIAS;
    out.putByte(((biased >>> 16) & 0xFF) ^ flip);
    out.putByte(((biased >>> 8) & 0xFF) ^ flip);
    out.putByte((biased & 0xFF) ^ flip);
    for (int i = 0; i < digits.length; i += 2) {
      int pair = digits[i] * 10 + (i + 1 < digits.length ? digits[i + 1] : 0);
      boolean more = i + 2 < digits.length;
      out.putByte((pair * 2 + (more ? 1 : 0)) ^ flip);
    }
  }
}
