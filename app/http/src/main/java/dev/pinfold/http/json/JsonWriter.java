package dev.pinfold.http.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A streaming JSON writer. It buffers documents in memory or emits them in chunks.
///
/// ```java
/// out.beginObject().text("cid", cid).number("max_depth", -1).nul("reference").endObject();
/// ```
///
/// Call sequences that do not form valid JSON throw IllegalStateException. Not thread-safe.
///
/// It is hand-written because the whole pinset is streamed through it. A general-purpose generator
/// must be created for each document and takes twice as long.
public final class JsonWriter {

  private static final byte[] NULL = ascii("null");
  private static final byte[] TRUE = ascii("true");
  private static final byte[] FALSE = ascii("false");

  /// The maximum number of bytes written for one character.
  private static final int CHARACTER_BYTES_MAX = 6;

  private static final int NUMBER_BYTES_MAX = 20;

  /// A cache of encoded field names by hash. Most names are constants and make up half of a pin's
  /// JSON. Entries are immutable, so threads share the cache without a lock.
  private static final @Nullable Name[] NAMES = new Name[1 << 10];

  private static final int NAME_CHARS_MAX = 32;

  /// A field name and its encoding, with quotes and colon.
  private record Name(String text, byte[] written) {}

  /// The minimum chunk size.
  private static final int PART_BYTES = 64 << 10;

  private final @Nullable Parts parts;

  private byte[] bytes = new byte[512];
  private int length;

  /// For each nesting level, true for an object and false for an array.
  private boolean[] objects = new boolean[8];

  private int depth;

  /// Whether nothing was written at this level yet.
  private boolean empty = true;

  /// Whether a name awaits its value.
  private boolean named;

  /// Receives the chunks of a document while it is written.
  @FunctionalInterface
  public interface Parts {

    /// Receives the first `length` bytes of a buffer, which is reused afterwards.
    void part(byte[] bytes, int length);
  }

  /// Creates a writer that buffers whole documents.
  public JsonWriter() {
    this.parts = null;
  }

  /// Creates a writer for large documents. [#take] returns the bytes that `parts` has not received.
  public JsonWriter(Parts parts) {
    this.parts = parts;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(ISO_8859_1);
  }

  // ---- documents

  /// Ends a document with a line feed; another may follow.
  public void endDocument() {
    check(depth == 0 && !empty);
    put('\n');
    empty = true;
  }

  /// Returns the number of buffered bytes.
  public int size() {
    return length;
  }

  /// Returns and clears the buffer. No document may be unfinished.
  public byte[] take() {
    check(depth == 0 && empty);
    byte[] taken = Arrays.copyOf(bytes, length);
    length = 0;
    return taken;
  }

  // ---- objects and arrays

  /// `{` as a document, an element, or the value of the last [#name].
  public JsonWriter beginObject() {
    return begin('{', true);
  }

  /// Starts an object as a field.
  public JsonWriter beginObject(String name) {
    return name(name).beginObject();
  }

  /// `}`
  public JsonWriter endObject() {
    return end('}', true);
  }

  /// `[` as a document, an element, or the value of the last [#name].
  public JsonWriter beginArray() {
    return begin('[', false);
  }

  /// Starts an array as a field.
  public JsonWriter beginArray(String name) {
    return name(name).beginArray();
  }

  /// `]`
  public JsonWriter endArray() {
    return end(']', false);
  }

  private JsonWriter begin(char bracket, boolean object) {
    value();
    put(bracket);
    if (depth == objects.length) {
      objects = Arrays.copyOf(objects, 2 * depth);
    }
    objects[depth++] = object;
    empty = true;
    return this;
  }

  private JsonWriter end(char bracket, boolean object) {
    check(depth > 0 && objects[depth - 1] == object && !named);
    put(bracket);
    depth--;
    empty = false;
    return this;
  }

  /// Begins a value.
  private void value() {
    if (named) {
      named = false;
      return;
    }
    check(depth == 0 ? empty : !objects[depth - 1]);
    separate();
  }

  private void separate() {
    if (!empty) {
      put(',');
    }
    empty = false;
  }

  private static void check(boolean possible) {
    if (!possible) {
      throw new IllegalStateException("The call sequence does not form valid JSON.");
    }
  }

  /// Writes a field name. The next call writes its value.
  public JsonWriter name(String name) {
    check(depth > 0 && objects[depth - 1] && !named);
    separate();
    named = true;
    if (name.length() > NAME_CHARS_MAX) {
      quoted(name);
      put(':');
      return this;
    }
    int place = name.hashCode() & (NAMES.length - 1);
    Name known = NAMES[place];
    if (known != null && known.text().equals(name)) {
      return literal(known.written());
    }
    // Reserve space first, so that no chunk is emitted in the middle of the name.
    room(CHARACTER_BYTES_MAX * (name.length() + 1));
    int start = length;
    quoted(name);
    put(':');
    NAMES[place] = new Name(name, Arrays.copyOfRange(bytes, start, length));
    return this;
  }

  // ---- values

  /// Writes a string. Unpaired surrogates become U+FFFD.
  public JsonWriter text(String value) {
    value();
    quoted(value);
    return this;
  }

  /// A string, given in UTF-8.
  public JsonWriter text(byte[] utf8, int start, int count) {
    if (!GoFormat.isPlain(utf8, start, count)) {
      return text(new String(utf8, start, count, UTF_8));
    }
    value();
    room(count + 2);
    bytes[length] = '"';
    System.arraycopy(utf8, start, bytes, length + 1, count);
    length += count + 2;
    bytes[length - 1] = '"';
    return this;
  }

  /// Writes a field with a string or `null`.
  public JsonWriter text(String name, @Nullable String value) {
    return value == null ? nul(name) : name(name).text(value);
  }

  /// A whole number.
  public JsonWriter number(long value) {
    value();
    if (value < 0) {
      return literal(ascii(Long.toString(value)));
    }
    room(NUMBER_BYTES_MAX);
    int end = length + 1;
    for (long rest = value / 10; rest > 0; rest /= 10) {
      end++;
    }
    long rest = value;
    for (int at = end - 1; at >= length; at--) {
      bytes[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    length = end;
    return this;
  }

  /// Writes a field with a whole number.
  public JsonWriter number(String name, long value) {
    return name(name).number(value);
  }

  /// Writes a double with the fewest digits that round-trip.
  /// @throws IllegalArgumentException if the value is not finite
  public JsonWriter fraction(double value) {
    byte[] digits = ascii(GoFormat.fraction(value));
    value();
    return literal(digits);
  }

  /// `true` or `false`
  public JsonWriter bool(boolean value) {
    value();
    return literal(value ? TRUE : FALSE);
  }

  /// Writes a boolean field.
  public JsonWriter bool(String name, boolean value) {
    return name(name).bool(value);
  }

  /// `null`
  public JsonWriter nul() {
    value();
    return literal(NULL);
  }

  /// Writes a `null` field.
  public JsonWriter nul(String name) {
    return name(name).nul();
  }

  /// Writes a field with an array of strings, or `null`.
  public JsonWriter texts(String name, @Nullable Iterable<String> values) {
    if (values == null) {
      return nul(name);
    }
    beginArray(name);
    values.forEach(this::text);
    return endArray();
  }

  /// Writes a field with an object of strings in the map's order, or `null`.
  public JsonWriter texts(String name, @Nullable Map<String, String> values) {
    if (values == null) {
      return nul(name);
    }
    beginObject(name);
    values.forEach(this::text);
    return endObject();
  }

  /// Writes a value by its runtime type: null, a string, a number, a boolean, or a map or
  /// collection of these. Other objects are written as strings.
  public JsonWriter value(@Nullable Object value) {
    return switch (value) {
      case null -> nul();
      case CharSequence text -> text(text.toString());
      case Boolean bool -> bool(bool);
      case Double fraction -> fraction(fraction);
      case Float fraction -> fraction(fraction);
      case BigDecimal number -> {
        value();
        yield literal(ascii(number.toString()));
      }
      case Number number -> number(number.longValue());
      case Instant instant -> text(instant.toString());
      case Map<?, ?> map -> {
        beginObject();
        map.forEach((name, member) -> name(String.valueOf(name)).value(member));
        yield endObject();
      }
      case Collection<?> elements -> {
        beginArray();
        elements.forEach(this::value);
        yield endArray();
      }
      default -> text(value.toString());
    };
  }

  // ---- bytes

  private void quoted(String text) {
    int chars = text.length();
    room(chars + 2);
    byte[] to = bytes;
    int at = length + 1;
    to[length] = '"';
    int plain = 0;
    for (; plain < chars; plain++) {
      char c = text.charAt(plain);
      if (!GoFormat.isPlain(c)) {
        break;
      }
      to[at + plain] = (byte) c;
    }
    length = at + plain;
    if (plain < chars) {
      escaped(text, plain);
    }
    put('"');
  }

  private void escaped(String text, int from) {
    int i = from;
    while (i < text.length()) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      room(CHARACTER_BYTES_MAX);
      length = GoFormat.putCharacter(point, bytes, length);
    }
  }

  private JsonWriter literal(byte[] ascii) {
    room(ascii.length);
    System.arraycopy(ascii, 0, bytes, length, ascii.length);
    length += ascii.length;
    return this;
  }

  private void put(char ascii) {
    room(1);
    bytes[length++] = (byte) ascii;
  }

  private void room(int more) {
    if (bytes.length - length >= more) {
      return;
    }
    if (parts != null && length >= PART_BYTES) {
      parts.part(bytes, length);
      length = 0;
    }
    if (bytes.length - length < more) {
      bytes =
          Arrays.copyOf(bytes, Math.max(length + more, Math.addExact(bytes.length, bytes.length)));
    }
  }
}
