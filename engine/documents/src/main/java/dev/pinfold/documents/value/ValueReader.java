package dev.pinfold.documents.value;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Reads a stored value directly, without converting it to JSON. Parts that the caller does not
/// request are skipped.
///
/// ```java
/// for (ValueReader member = document.children(); member.next(); ) {
///   if (member.name().equals("size")) {
///     size = member.integer();
///   }
/// }
/// ```
///
/// Requesting the wrong type throws IllegalStateException. A reader holds no database resources and
/// remains valid indefinitely. Not safe for use by several threads.
public final class ValueReader {
  private final byte[] b;
  private final NodeNames names;
  private final Packed.@Nullable Members members;
  private final Packed.@Nullable Elements elements;
  private final int parent;

  /// The offset of the value; negative before the first child and after the last.
  private int at;

  /// A reader that stands at a whole document.
  public ValueReader(byte[] packed, NodeNames names) {
    this.b = packed;
    this.names = names;
    this.members = null;
    this.elements = null;
    this.parent = NodeNames.NONE;
  }

  private ValueReader(ValueReader container) {
    boolean array = container.type() == ValueType.ARRAY;
    this.b = container.b;
    this.names = container.names;
    this.parent = container.node();
    this.members = array ? null : new Packed.Members(b, container.at(ValueType.OBJECT), parent);
    this.elements = array ? new Packed.Elements(b, container.at) : null;
    this.at = -1;
  }

  private int node() {
    if (members != null) {
      return members.isEntry() ? names.findEntry(parent) : members.node();
    }
    return elements == null ? NodeNames.ROOT : names.findElement(parent);
  }

  /// A reader that stands before the first member of this object, or element of this array.
  public ValueReader children() {
    return new ValueReader(this);
  }

  /// Moves to the next member or element, if there is one.
  public boolean next() {
    if (members != null) {
      at = members.next() ? members.value() : -1;
    } else {
      at = elements != null && elements.next() ? elements.value() : -1;
    }
    return at >= 0;
  }

  /// The name of this member.
  public String name() {
    if (members == null || at < 0) {
      throw new IllegalStateException("the reader is not positioned on a field");
    }
    return members.isEntry()
        ? new String(b, members.nameStart(), members.nameLength(), StandardCharsets.UTF_8)
        : names.name(members.node());
  }

  public ValueType type() {
    return Packed.type(b, at());
  }

  public long integer() {
    return Packed.integerAt(b, at(ValueType.INTEGER));
  }

  /// Returns a [ValueType#DECIMAL] as the JSON text that it was written with.
  public String decimal() {
    int start = Packed.textStart(b, at(ValueType.DECIMAL));
    return new String(b, start, Packed.textLength(b, at), StandardCharsets.US_ASCII);
  }

  public boolean bool() {
    return Packed.booleanAt(b, at(ValueType.BOOLEAN));
  }

  public String string() {
    int start = Packed.textStart(b, at(ValueType.STRING));
    return new String(b, start, Packed.textLength(b, at), StandardCharsets.UTF_8);
  }

  /// Gives the string as it lies.
  public void string(Utf8 to) {
    to.text(b, Packed.textStart(b, at(ValueType.STRING)), Packed.textLength(b, at));
  }

  /// Takes a text in well-formed UTF-8, and does not change the array.
  @FunctionalInterface
  public interface Utf8 {
    void text(byte[] bytes, int start, int length);
  }

  /// The value as JSON, of whatever type it is.
  public byte[] json() {
    return JsonWriter.toJson(b, at(), node(), names);
  }

  /// The value in a form that needs no schema, see [Portable].
  public byte[] portable() {
    return Portable.of(b, at(), node(), names);
  }

  /// Writes the value as it is: the elements of its arrays keep their ids.
  public void copyTo(ValueWriter out) {
    out.copy(b, at(), node(), names);
  }

  /// The bytes that the value takes, without the names that the schema has.
  public int size() {
    return Packed.skip(b, at()) - at;
  }

  private int at() {
    if (at < 0) {
      throw new IllegalStateException("the reader is not positioned on a value");
    }
    return at;
  }

  private int at(ValueType expected) {
    if (type() != expected) {
      throw new IllegalStateException(
          "the value is of type " + type().label() + ", not " + expected.label());
    }
    return at;
  }
}
