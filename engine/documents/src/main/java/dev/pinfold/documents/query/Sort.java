package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Path;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// A sort order. A missing value counts as null. An array counts as its smallest element in
/// ascending order, as its largest in descending order; an empty one comes before null. Ties are in
/// key order.
///
/// @param fields the most significant first
public record Sort(List<Field> fields) {

  /// No order.
  public static final Sort NONE = new Sort(List.of());

  private static final int FIELDS_MAX = 8;

  public Sort {
    fields = List.copyOf(fields);
    if (fields.size() > FIELDS_MAX) {
      throw wrong("a sort may have at most " + FIELDS_MAX + " paths");
    }
  }

  /// A path and its direction.
  public record Field(Path path, boolean descending) {}

  static ProblemException wrong(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_SORT, what));
  }

  /// Parses `{"a.b": 1, "c": -1}`.
  ///
  /// @throws ProblemException `invalid_sort`
  public static Sort parse(String json) {
    List<Field> fields = new ArrayList<>();
    Flags.parse(json, ErrorCodes.INVALID_SORT, "a sort must be an object such as {\"size\": -1}")
        .forEach(
            (name, value) -> {
              if (value != 1 && value != -1) {
                throw wrong(
                    "at "
                        + name
                        + ": the sort direction must be 1 (ascending) or -1 (descending), not "
                        + value);
              }
              fields.add(new Field(Reach.checked(Path.parse(name)), value < 0));
            });
    return new Sort(fields);
  }

  boolean isNone() {
    return fields.isEmpty();
  }

  /// Ends a key. Without it the next field would decide between a string and a longer one that goes
  /// on with a zero, whose key has `FF` there.
  private static final int BORDER = 0x04;

  /// The sort key of a document: it compares as the documents do, whatever follows it.
  public byte[] keyOf(String id, byte[] packed, NodeNames names) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (Field field : fields) {
      int flip = field.descending() ? 0xFF : 0;
      for (byte b : key(field, id, packed, names)) {
        out.write(b ^ flip);
      }
      out.write(BORDER ^ flip);
    }
    return out.toByteArray();
  }

  private static byte[] key(Field field, String id, byte[] packed, NodeNames names) {
    if (field.path().equals(Matcher.ID)) {
      return OrderedKey.ofString(id);
    }
    byte[][] best = new byte[1][];
    Reach.sorted(
        packed,
        field.path(),
        names,
        (pos, node) -> {
          byte[] key = pos < 0 ? special(pos) : OrderedKey.forSort(packed, pos, node, names);
          int order = best[0] == null ? 0 : Arrays.compareUnsigned(key, best[0]);
          if (best[0] == null || (field.descending() ? order > 0 : order < 0)) {
            best[0] = key;
          }
          return false;
        });
    // Behind an array without elements there is nothing.
    return best[0] == null ? special(Reach.MISSING) : best[0];
  }

  private static byte[] special(int pos) {
    // What is missing has the key of null here, so the lower key is free.
    return pos == Reach.EMPTY_ARRAY ? OrderedKey.missing() : OrderedKey.of(OrderedKey.Special.NULL);
  }

  @Override
  public String toString() {
    return fields.stream()
        .map(field -> field.path() + (field.descending() ? " descending" : " ascending"))
        .collect(Collectors.joining(", "));
  }
}
