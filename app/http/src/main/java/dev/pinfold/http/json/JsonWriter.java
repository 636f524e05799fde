package dev.pinfold.http.json;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes JSON documents, member by member, in the order of the calls, and keeps them in memory, or
/// gives them away in parts.
///
/// ```java
/// out.beginObject().text("cid", cid).number("max_depth", -1).nul("reference").endObject();
/// ```
///
/// Calls that do not make a document are a defect, and throw IllegalStateException. Used by one
/// thread.
///
/// Written by hand, as the pinset is streamed through it: a general generator is made anew for each
/// document, and takes twice the time.
public final class JsonWriter {

  private static final byte[] NULL = ascii("null");
  private static final byte[] TRUE = ascii("true");
  private static final byte[] FALSE = ascii("false");

  /// What is written at most for one character.
  private static final int CHARACTER_BYTES_MAX = 6;

  private static final int NUMBER_BYTES_MAX = 20;

  /// Names that were written before, by their hashes: most are constants, and half of a pin. Shared
  /// by all threads without a lock, as its members are immutable.
  private static final @Nullable Name[] NAMES = new Name[1 << 10];

  private static final int NAME_CHARS_MAX = 32;

  /// A name, and the same with its quotes and colon.
  private record Name(String text, byte[] written) {}

  /// How long a part is at least.
  private static final int PART_BYTES = 64 << 10;

  private final @Nullable Parts parts;

  private byte[] bytes = new byte[512];
  private int length;

  /// For each level whether it is an object, or else an array.
  private boolean[] objects = new boolean[8];

  private int depth;

  /// Whether nothing was written at this level yet.
  private boolean empty = true;

  /// Whether a name awaits its value.
  private boolean named;

  /// Takes what is written, before it is whole.
  @FunctionalInterface
  public interface Parts {

    /// Takes `length` bytes from the beginning of an array, which is used again afterwards.
    void part(byte[] bytes, int length);
  }

  /// A writer of documents that are taken as a whole.
  public JsonWriter() {
    this.parts = null;
  }

  /// A writer of long documents: [#take] gives what `parts` was not given.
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

  /// How many bytes there are, without those that were given away.
  public int size() {
    return length;
  }

  /// Gives what was written, whole documents only, and begins again without them.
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

  /// `{` as a member.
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

  /// `[` as a member.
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
      throw new IllegalStateException("The calls do not make JSON documents.");
    }
  }

  /// The name of a member, whose value is the next call.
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
    // So that no part is given away meanwhile.
    room(CHARACTER_BYTES_MAX * (name.length() + 1));
    int start = length;
    quoted(name);
    put(':');
    NAMES[place] = new Name(name, Arrays.copyOfRange(bytes, start, length));
    return this;
  }

  // ---- values

  /// A string. Halves of surrogate pairs become U+FFFD.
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

  /// A member: a string, or `null`.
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

  /// A member: a whole number.
  public JsonWriter number(String name, long value) {
    return name(name).number(value);
  }

  /// A fraction, in the shortest digits that read back as the same.
  ///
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

  /// A member: `true` or `false`.
  public JsonWriter bool(String name, boolean value) {
    return name(name).bool(value);
  }

  /// `null`
  public JsonWriter nul() {
    value();
    return literal(NULL);
  }

  /// A member: `null`.
  public JsonWriter nul(String name) {
    return name(name).nul();
  }

  /// An array of strings as a member, or `null`.
  public JsonWriter texts(String name, @Nullable Iterable<String> values) {
    if (values == null) {
      return nul(name);
    }
    beginArray(name);
    values.forEach(this::text);
    return endArray();
  }

  /// An object of strings as a member, in the map's own order, or `null`.
  public JsonWriter texts(String name, @Nullable Map<String, String> values) {
    if (values == null) {
      return nul(name);
    }
    beginObject(name);
    values.forEach(this::text);
    return endObject();
  }

  /// A value of a type that is known only now: null, a string, a number, a boolean, a map, or a
  /// collection of these; anything else as its own text.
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
