package dev.pinfold.documents.schema;

import com.fasterxml.jackson.core.io.SerializedString;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A path of a collection's schema.
///
/// Readers need no lock: children are published by replacing immutable arrays. Writers hold the
/// schema's monitor. Only the group commit leader changes counts, in commit order; readers may see
/// them a commit early or late.
public final class SchemaNode {

  /// Relation of a node to its parent. Codes are on disk: explicit, never reused.
  enum Kind {
    ROOT(0),
    FIELD(1),
    ELEMENT(2),
    ENTRY(3);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Kind of(int code) {
      return values()[code];
    }
  }

  /// The named children of a node: in order of creation, and by name.
  private record Fields(SchemaNode[] inOrder, Map<String, SchemaNode> byName) {
    static final Fields NONE = new Fields(new SchemaNode[0], Map.of());
  }

  private final int id;
  private final @Nullable SchemaNode parent;
  private final Kind kind;
  private final String name;
  private final SerializedString quotedName;

  private volatile Fields fields = Fields.NONE;
  private volatile @Nullable SchemaNode element;
  private volatile @Nullable SchemaNode entry;

  /// Number of values of each type in all documents.
  private final long[] counts = new long[ValueType.values().length];

  /// The types ever seen here, a bit each; only grows.
  private volatile int seen;

  private int strays;

  SchemaNode(int id, @Nullable SchemaNode parent, Kind kind, String name) {
    this.id = id;
    this.parent = parent;
    this.kind = kind;
    this.name = name;
    this.quotedName = new SerializedString(name);
  }

  /// Its number: unique in the collection, never reused.
  public int id() {
    return id;
  }

  public @Nullable SchemaNode parent() {
    return parent;
  }

  Kind kind() {
    return kind;
  }

  public String name() {
    return name;
  }

  /// Estimates the heap size of this node, with the encoded forms of its name.
  long heapBytes() {
    return 400 + 5L * name.length();
  }

  SerializedString quotedName() {
    return quotedName;
  }

  /// Returns whether it is a map, whose new members share `{*}`.
  public boolean isMap() {
    return entry != null;
  }

  public @Nullable SchemaNode element() {
    return element;
  }

  public @Nullable SchemaNode entry() {
    return entry;
  }

  /// The named children, in order of creation.
  public List<SchemaNode> fields() {
    return List.of(fields.inOrder());
  }

  @Nullable SchemaNode field(String wanted) {
    return fields.byName().get(wanted);
  }

  @Nullable SchemaNode field(String wanted, int ordinal) {
    Fields now = fields;
    SchemaNode[] inOrder = now.inOrder();
    if (ordinal < inOrder.length) {
      SchemaNode guess = inOrder[ordinal];
      if (guess.name.equals(wanted)) {
        return guess;
      }
    }
    return now.byName().get(wanted);
  }

  /// Counts an object with few members that brings a new name; the caller holds the schema's
  /// monitor.
  ///
  /// @return how many there were
  int stray() {
    return ++strays;
  }

  /// Number of named children.
  public int fieldCount() {
    return fields.inOrder().length;
  }

  /// Adds a child; the caller holds the schema's monitor.
  void add(SchemaNode child) {
    switch (child.kind) {
      case FIELD -> {
        Fields now = fields;
        SchemaNode[] inOrder = Arrays.copyOf(now.inOrder(), now.inOrder().length + 1);
        inOrder[inOrder.length - 1] = child;
        // All versions share one map, because copying it for each new field takes quadratic time.
        Map<String, SchemaNode> byName =
            inOrder.length == 1 ? new ConcurrentHashMap<>(2) : now.byName();
        fields = new Fields(inOrder, byName);
        byName.put(child.name, child);
      }
      case ELEMENT -> element = child;
      case ENTRY -> entry = child;
      case ROOT -> throw new IllegalArgumentException("a root has no parent");
    }
  }

  /// Number of values of `type` in all documents.
  public long count(ValueType type) {
    return counts[type.code()];
  }

  /// Number of values in all documents.
  public long count() {
    long sum = 0;
    for (long count : counts) {
      sum += count;
    }
    return sum;
  }

  void count(ValueType type, long change) {
    counts[type.code()] += change;
    if (!hasSeen(type)) {
      seen = seen | 1 << type.code();
    }
  }

  /// Returns whether a value of `type` was ever here, even in a deleted document.
  public boolean hasSeen(ValueType type) {
    return (seen & (1 << type.code())) != 0;
  }

  /// Returns whether the path was seen with more than one of scalar, object and array.
  public boolean isUnion() {
    int kinds = hasSeen(ValueType.OBJECT) ? 1 : 0;
    kinds += hasSeen(ValueType.ARRAY) ? 1 : 0;
    int scalars =
        1 << ValueType.BOOLEAN.code()
            | 1 << ValueType.INTEGER.code()
            | 1 << ValueType.DECIMAL.code()
            | 1 << ValueType.STRING.code();
    kinds += (seen & scalars) != 0 ? 1 : 0;
    return kinds > 1;
  }

  /// The path in the syntax of [Path].
  public String path() {
    if (parent == null) {
      return "";
    }
    String above = parent.path();
    return switch (kind) {
      case ROOT -> "";
      case FIELD -> {
        String own = Path.of(name).toString();
        yield above.isEmpty() ? own : above + "." + own;
      }
      case ELEMENT -> above + "[*]";
      case ENTRY -> above.isEmpty() ? "*" : above + ".*";
    };
  }
}
