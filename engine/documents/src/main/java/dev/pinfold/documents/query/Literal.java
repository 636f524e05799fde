package dev.pinfold.documents.query;

import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.value.JsonWriter;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A constant in a filter.
public final class Literal {

  private static final NodeNames NO_NAMES = new Schema("constants", 1, 1);

  private final ValueType type;
  private final byte[] key;
  private final byte[] wholeKey;
  private final byte[] packed;
  private final int node;
  private final NodeNames names;
  private final String text;
  private final @Nullable String wrapper;

  /// @param node the value's node in the filter's own schema
  Literal(byte[] b, int pos, int node, NodeNames names) {
    this.node = node;
    this.names = names;
    this.type = Packed.type(b, pos);
    this.key = OrderedKey.of(b, pos, node, names);
    this.wholeKey = OrderedKey.whole(b, pos, node, names);
    this.packed = Packed.copy(b, pos);
    this.text = new String(JsonWriter.toJson(b, pos, node, names), StandardCharsets.UTF_8);
    this.wrapper =
        type == ValueType.OBJECT ? wrapper(b, new Packed.Members(b, pos, node), names) : null;
  }

  private static @Nullable String wrapper(byte[] b, Packed.Members members, NodeNames names) {
    if (!members.next() || Packed.type(b, members.value()) != ValueType.STRING) {
      return null;
    }
    String name =
        members.isEntry()
            ? new String(members.name(), StandardCharsets.UTF_8)
            : names.name(members.node());
    return members.next() ? null : name;
  }

  /// Whether it is an object with nothing but a string of that name.
  boolean isWrappedIn(@Nullable String name) {
    return name != null && name.equals(wrapper);
  }

  /// The constant that [#portable] has given.
  static Literal of(byte[] portable) {
    return new Literal(portable, 0, NodeNames.ROOT, Portable.NAMES);
  }

  byte[] portable() {
    return Portable.of(packed, 0, node, names);
  }

  /// A string.
  static Literal of(String text) {
    return new Literal(Packed.string(text), 0, NodeNames.NONE, NO_NAMES);
  }

  ValueType type() {
    return type;
  }

  /// The key that an index has for it.
  byte[] key() {
    return key;
  }

  /// The key for comparisons.
  byte[] wholeKey() {
    return wholeKey;
  }

  boolean isNull() {
    return type == ValueType.NULL;
  }

  /// The text of a string.
  String string() {
    return new String(
        packed, Packed.textStart(packed, 0), Packed.textLength(packed, 0), StandardCharsets.UTF_8);
  }

  /// Compares the value at `pos` with this one.
  ///
  /// @return less than, equal to, or greater than 0; [Integer#MIN_VALUE] for values of different
  ///     types
  int compare(byte[] b, int pos, int node, NodeNames names) {
    ValueType other = Packed.type(b, pos);
    if (other == ValueType.STRING && type == ValueType.STRING) {
      int start = Packed.textStart(b, pos);
      int mine = Packed.textStart(packed, 0);
      return Integer.signum(
          Arrays.compareUnsigned(
              b,
              start,
              start + Packed.textLength(b, pos),
              packed,
              mine,
              mine + Packed.textLength(packed, 0)));
    }
    if (other == ValueType.INTEGER && type == ValueType.INTEGER) {
      return Long.compare(Packed.integerAt(b, pos), Packed.integerAt(packed, 0));
    }
    if (!sameOrder(other, type)) {
      return Integer.MIN_VALUE;
    }
    return Integer.signum(Arrays.compareUnsigned(OrderedKey.whole(b, pos, node, names), wholeKey));
  }

  private static boolean sameOrder(ValueType a, ValueType b) {
    return a == b || (isNumber(a) && isNumber(b));
  }

  private static boolean isNumber(ValueType type) {
    return type == ValueType.INTEGER || type == ValueType.DECIMAL;
  }

  /// As JSON.
  @Override
  public String toString() {
    return text;
  }
}
