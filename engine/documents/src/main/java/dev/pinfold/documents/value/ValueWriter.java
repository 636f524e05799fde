package dev.pinfold.documents.value;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Writes a packed value directly from application data, without going through JSON. Allocates a
/// schema node for each new path.
///
/// ```java
/// out.beginObject();
/// out.name("size").integer(7);
/// out.name("tags").beginArray().string("new").end();
/// out.end();
/// ```
///
/// A rejected value leaves the writer unusable. Cost: one growing buffer, and for a document of
/// known shape one look-up by position for each member. Not safe for use by several threads.
public final class ValueWriter {

  private static final int ENTRY = Integer.MAX_VALUE;

  /// Up to so many members are compared each with each, which needs no sort.
  private static final int FEW = 8;

  // Frame of an open container.
  private static final int NODE = 0;
  private static final int MARK = 1;
  private static final int FIRST = 2;
  private static final int LAST = 3;
  private static final int ORDINAL = 4;
  private static final int ORDERED = 5;
  private static final int MEMBER = 6;
  private static final int MEMBER_FROM = 7;
  private static final int FRAME = 8;

  /// Used instead of [#ORDERED] for an array, whose elements have their node in [#MEMBER].
  private static final int ARRAY = 2;

  private final ValueLimits limits;
  private final NodeAllocator nodes;
  private final TypeCounts counts;
  private final PackedBuffer out;
  private final int root;

  private int[] open = new int[4 * FRAME];

  /// The frame of the innermost open container in `open`; negative if none is open.
  private int top = -FRAME;

  /// The members of open objects, three numbers each: node (or [#ENTRY]), start of the value (for
  /// an entry: of its name), and its end. Needed only where they are not in the order of their
  /// nodes.
  private int[] members = new int[96];

  private int memberCount;
  private int paths;

  /// @param node the value's schema node
  /// @param counts receives the counts of its values
  /// @param sizeHint expected size in bytes
  public ValueWriter(
      ValueLimits limits, int node, NodeAllocator nodes, TypeCounts counts, int sizeHint) {
    this.limits = limits;
    this.root = node;
    this.nodes = nodes;
    this.counts = counts;
    this.out = new PackedBuffer(Math.max(64, sizeHint));
  }

  /// The document, which has ended.
  ///
  /// @throws ProblemException `document_too_large`
  public byte[] toDocument() {
    if (out.length() > limits.documentBytesMax()) {
      throw ValueLimits.exceeded(
          ErrorCodes.DOCUMENT_TOO_LARGE,
          "the size of the document",
          out.length(),
          limits.documentBytesMax());
    }
    return toBytes();
  }

  byte[] toBytes() {
    if (top >= 0 || paths == 0) {
      throw new IllegalStateException("the value is incomplete");
    }
    return out.toBytes();
  }

  // ---- containers

  /// Begins an object.
  public ValueWriter beginObject() {
    int node = begin(ValueType.OBJECT);
    push(node, out.begin(Packed.OBJECT));
    open[top + LAST] = node;
    open[top + ORDERED] = 1;
    return this;
  }

  /// Begins a member of the object; its value follows.
  public ValueWriter name(String name) {
    int node = open[top + NODE];
    int child = nodes.field(node, name, open[top + ORDINAL]++);
    if (child == NodeNames.NONE) {
      byte[] utf8 = nameBytes(name);
      if (!lastNameBefore(open[top + FIRST], utf8)) {
        open[top + ORDERED] = 0;
      }
      open[top + LAST] = ENTRY;
      out.putByte(0);
      open[top + MEMBER] = ENTRY;
      open[top + MEMBER_FROM] = out.length();
      out.putVarint(utf8.length).putBytes(utf8);
    } else {
      if (child <= open[top + LAST]) {
        open[top + ORDERED] = 0;
      }
      // A wrong distance is harmless: an object out of order is rewritten when it ends.
      out.putVarint(open[top + ORDERED] == 1 ? child - open[top + LAST] : 1);
      open[top + LAST] = child;
      open[top + MEMBER] = child;
      open[top + MEMBER_FROM] = out.length();
    }
    return this;
  }

  /// Begins an array.
  public ValueWriter beginArray() {
    int node = begin(ValueType.ARRAY);
    push(node, out.begin(Packed.SEQUENCE));
    open[top + ORDERED] = ARRAY;
    open[top + MEMBER] = NodeNames.NONE;
    return this;
  }

  /// Writes a stored value as it is: its elements keep their ids.
  ///
  /// @param node that it has among `names`
  void copy(byte[] b, int pos, int node, NodeNames names) {
    switch (Packed.type(b, pos)) {
      case OBJECT -> {
        beginObject();
        for (Packed.Members each = new Packed.Members(b, pos, node); each.next(); ) {
          name(
              each.isEntry()
                  ? new String(each.name(), StandardCharsets.UTF_8)
                  : names.name(each.node()));
          copy(b, each.value(), each.isEntry() ? names.findEntry(node) : each.node(), names);
        }
        end();
      }
      case ARRAY -> {
        Packed.Elements each = new Packed.Elements(b, pos);
        boolean hasIds = b[pos] == Packed.ARRAY;
        beginArray();
        if (hasIds) {
          out.retag(open[top + MARK], Packed.ARRAY);
          out.putVarint(each.nextId());
        }
        while (each.next()) {
          if (hasIds) {
            out.putVarint(each.id());
          }
          copy(b, each.value(), names.findElement(node), names);
        }
        end();
      }
      case NULL, BOOLEAN, INTEGER, DECIMAL, STRING -> {
        begin(Packed.type(b, pos));
        out.putBytes(b, pos, Packed.skip(b, pos));
        ended();
      }
    }
  }

  /// Ends the innermost object or array.
  ///
  /// @throws ProblemException `duplicate_name`
  public ValueWriter end() {
    if (open[top + ORDERED] == 0) {
      keepOrder(open[top + FIRST], open[top + MARK], open[top + NODE]);
    }
    memberCount = open[top + FIRST];
    out.end(open[top + MARK]);
    top -= FRAME;
    return ended();
  }

  private void push(int node, int mark) {
    top += FRAME;
    if (top / FRAME >= limits.depthMax()) {
      throw ValueLimits.exceeded(
          ErrorCodes.TOO_DEEP, "the depth of nesting", top / FRAME + 1L, limits.depthMax());
    }
    if (top == open.length) {
      open = Arrays.copyOf(open, top * 2);
    }
    open[top + NODE] = node;
    open[top + MARK] = mark;
    open[top + FIRST] = memberCount;
    open[top + ORDINAL] = 0;
  }

  // ---- values

  /// Writes an integer.
  public ValueWriter integer(long value) {
    begin(ValueType.INTEGER);
    out.putInteger(value);
    return ended();
  }

  /// Writes a number by its JSON literal.
  ValueWriter decimal(String literal) {
    begin(ValueType.DECIMAL);
    out.putDecimal(literal);
    return ended();
  }

  /// Writes a boolean.
  public ValueWriter bool(boolean value) {
    begin(ValueType.BOOLEAN);
    out.putByte(value ? Packed.TRUE : Packed.FALSE);
    return ended();
  }

  /// Writes null.
  ValueWriter none() {
    begin(ValueType.NULL);
    out.putByte(Packed.NULL);
    return ended();
  }

  /// Writes a string.
  ///
  /// @throws ProblemException `invalid_text`
  public ValueWriter string(String text) {
    begin(ValueType.STRING);
    if (!out.putString(text)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_TEXT,
              "a string contains an unpaired surrogate"));
    }
    return ended();
  }

  /// Writes a string.
  ///
  /// @return false if it has a lone surrogate; the writer is unusable then
  boolean string(char[] text, int start, int count) {
    begin(ValueType.STRING);
    if (!out.putString(text, start, count)) {
      return false;
    }
    ended();
    return true;
  }

  /// Begins a value: counts it, and allocates its node.
  ///
  /// @return its schema node
  private int begin(ValueType type) {
    if (++paths > limits.pathsMax()) {
      throw ValueLimits.exceeded(
          ErrorCodes.TOO_MANY_PATHS, "the number of values", paths, limits.pathsMax());
    }
    int node = node();
    counts.add(node, type);
    return node;
  }

  private int node() {
    if (top < 0) {
      return root;
    }
    int node = open[top + MEMBER];
    if (open[top + ORDERED] == ARRAY) {
      if (node == NodeNames.NONE) {
        node = nodes.element(open[top + NODE]);
        open[top + MEMBER] = node;
      }
      return node;
    }
    return node == ENTRY ? nodes.entry(open[top + NODE]) : node;
  }

  private ValueWriter ended() {
    if (top >= 0 && open[top + ORDERED] != ARRAY) {
      int i = memberCount * 3;
      if (i == members.length) {
        members = Arrays.copyOf(members, i * 2);
      }
      members[i] = open[top + MEMBER];
      members[i + 1] = open[top + MEMBER_FROM];
      members[i + 2] = out.length();
      memberCount++;
    }
    return this;
  }

  // ---- names

  private byte[] nameBytes(String name) {
    byte[] utf8 = name.getBytes(StandardCharsets.UTF_8);
    if (utf8.length > limits.nameBytesMax()) {
      throw ValueLimits.exceeded(
          ErrorCodes.NAME_TOO_LONG, "the length of a name", utf8.length, limits.nameBytesMax());
    }
    return utf8;
  }

  private boolean lastNameBefore(int first, byte[] name) {
    if (memberCount == first) {
      return true;
    }
    int i = (memberCount - 1) * 3;
    if (members[i] != ENTRY) {
      return true;
    }
    byte[] b = out.array();
    int at = members[i + 1];
    int start = Packed.skipVarint(b, at);
    return Arrays.compareUnsigned(b, start, start + Packed.varint(b, at), name, 0, name.length) < 0;
  }

  /// Rewrites the members since `mark`, which are not in the order of their nodes, so that they
  /// keep their own.
  private void keepOrder(int first, int mark, int node) {
    requireDistinct(first);
    out.retag(mark, Packed.ORDERED_OBJECT);
    byte[] written = Arrays.copyOfRange(out.array(), mark, out.length());
    out.truncate(mark);
    int last = node;
    for (int i = first * 3; i < memberCount * 3; i += 3) {
      if (members[i] == ENTRY) {
        out.putByte(0);
      } else {
        out.putVarint(Packed.zigzag(members[i] - last));
        last = members[i];
      }
      out.putBytes(written, members[i + 1] - mark, members[i + 2] - mark);
    }
  }

  /// Refuses a name that an object has twice. Sorted, such members are neighbours.
  private void requireDistinct(int first) {
    byte[] b = out.array();
    if (memberCount - first <= FEW) {
      for (int i = (first + 1) * 3; i < memberCount * 3; i += 3) {
        for (int k = first * 3; k < i; k += 3) {
          if (compareMembers(b, k, i) == 0) {
            throw duplicate(b, i);
          }
        }
      }
      return;
    }
    if (differInLowBits(first)) {
      return;
    }
    Integer[] order = new Integer[memberCount - first];
    for (int i = 0; i < order.length; i++) {
      order[i] = (first + i) * 3;
    }
    Arrays.sort(order, (x, y) -> compareMembers(b, x, y));
    for (int i = 1; i < order.length; i++) {
      if (compareMembers(b, order[i - 1], order[i]) == 0) {
        throw duplicate(b, order[i]);
      }
    }
  }

  /// Whether all members differ in the low bits of their nodes, as most do.
  private boolean differInLowBits(int first) {
    long seen = 0;
    for (int i = first * 3; i < memberCount * 3; i += 3) {
      seen |= 1L << members[i];
    }
    return Long.bitCount(seen) == memberCount - first;
  }

  private int compareMembers(byte[] b, int x, int y) {
    if (members[x] != ENTRY || members[y] != ENTRY) {
      return Integer.compare(members[x], members[y]);
    }
    int xLength = Packed.varint(b, members[x + 1]);
    int xStart = Packed.skipVarint(b, members[x + 1]);
    int yLength = Packed.varint(b, members[y + 1]);
    int yStart = Packed.skipVarint(b, members[y + 1]);
    return Arrays.compareUnsigned(b, xStart, xStart + xLength, b, yStart, yStart + yLength);
  }

  private ProblemException duplicate(byte[] b, int member) {
    String name;
    if (members[member] == ENTRY) {
      int length = Packed.varint(b, members[member + 1]);
      int start = Packed.skipVarint(b, members[member + 1]);
      name = new String(b, start, length, StandardCharsets.UTF_8);
    } else {
      name = nodes.name(members[member]);
    }
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.DUPLICATE_NAME,
                "an object has the duplicate field name \"" + shorten(name) + "\"")
            .with("name", shorten(name)));
  }

  static String shorten(String text) {
    return text.length() <= 60 ? text : text.substring(0, 60) + "…";
  }
}
