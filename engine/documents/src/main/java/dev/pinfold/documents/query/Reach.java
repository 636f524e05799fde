package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Predicate;

/// Finds the values at a path in a packed value, following MongoDB's rules for query conditions.
///
/// A field name after an array is looked up in each element that is an object; a numeric name also
/// selects the element at that position. If an object or a scalar lacks the rest of the path, the
/// result is [#MISSING]. Array elements that are not objects yield no result at all.
final class Reach {

  /// The position of a value that is missing.
  static final int MISSING = -1;

  /// The position of an array without elements, in [#sorted].
  static final int EMPTY_ARRAY = -2;

  private static final int POSITIONS_MAX = 16;

  /// Receives each value found at the path.
  interface Visitor {
    /// Returns true to stop.
    boolean visit(int pos, int node);
  }

  private final byte[] b;
  private final NodeNames names;
  private final List<Path.Segment> segments;
  private final Arrays arrays;
  private final Visitor visitor;

  /// What an array at the end of a path counts as.
  private enum Arrays {
    WHOLE,
    /// Itself, and each of its elements.
    BOTH,
    /// Its elements, for a sort.
    ELEMENTS
  }

  private Reach(byte[] b, NodeNames names, Path path, Arrays arrays, Visitor visitor) {
    this.b = b;
    this.names = names;
    this.segments = path.segments();
    this.arrays = arrays;
    this.visitor = visitor;
  }

  /// Visits the values at a path of a document; an array as a whole.
  ///
  /// @return whether the visitor stopped
  static boolean values(byte[] b, int pos, int node, Path path, NodeNames names, Visitor visitor) {
    return new Reach(b, names, path, Arrays.WHOLE, visitor).walk(pos, node, 0);
  }

  /// Visits the values at a path of a document; of an array its elements too, unless the path names
  /// it by its position in another array.
  ///
  /// @return whether the visitor stopped
  static boolean candidates(
      byte[] b, int pos, int node, Path path, NodeNames names, Visitor visitor) {
    return new Reach(b, names, path, Arrays.BOTH, visitor).walk(pos, node, 0);
  }

  /// Visits the values that a document is sorted by: of an array its elements, or [#EMPTY_ARRAY]. A
  /// position behind an array is that element alone, and elements that lack the rest of the path
  /// are [#MISSING].
  static void sorted(byte[] b, Path path, NodeNames names, Visitor visitor) {
    new Reach(b, names, path, Arrays.ELEMENTS, visitor).walk(0, NodeNames.ROOT, 0);
  }

  /// Visits the values at a path of an element of an array, which counts as a document: if it is an
  /// array itself, its positions are its names.
  ///
  /// @param elementsToo as in [#candidates]
  /// @return whether the visitor stopped
  static boolean inElement(
      byte[] b,
      int pos,
      int node,
      Path path,
      NodeNames names,
      boolean elementsToo,
      Visitor visitor) {
    if (path.isRoot()) {
      return visitor.visit(pos, node);
    }
    Reach reach = new Reach(b, names, path, elementsToo ? Arrays.BOTH : Arrays.WHOLE, visitor);
    if (Packed.type(b, pos) != ValueType.ARRAY
        || !(path.segments().getFirst() instanceof Path.Name(String name))) {
      return reach.walk(pos, node, 0);
    }
    int position = position(name);
    int at = position < 0 ? MISSING : elementAt(b, pos, position);
    return at == MISSING
        ? visitor.visit(MISSING, NodeNames.NONE)
        : reach.walk(at, names.findElement(node), 1);
  }

  private boolean walk(int pos, int node, int i) {
    if (i == segments.size()) {
      return end(pos, node);
    }
    ValueType type = Packed.type(b, pos);
    Path.Segment segment = segments.get(i);
    if (type == ValueType.ARRAY) {
      return switch (segment) {
        case Path.Name(String name) -> behindArray(pos, node, i, position(name));
        case Path.AnyMember _ -> behindArray(pos, node, i, -1);
        case Path.AnyElement _ -> everyElement(pos, node, i);
        case Path.Position(int position) -> element(elementAt(b, pos, position), node, i);
        case Path.ElementId(int id) -> element(Packed.findElement(b, pos, id), node, i);
      };
    }
    if (type == ValueType.OBJECT) {
      if (segment instanceof Path.Name(String name)) {
        return member(pos, node, name, i);
      }
      if (segment instanceof Path.AnyMember) {
        return everyMember(pos, node, i);
      }
    }
    return missing();
  }

  private boolean missing() {
    return visitor.visit(MISSING, NodeNames.NONE);
  }

  private boolean end(int pos, int node) {
    boolean whole = arrays == Arrays.WHOLE || Packed.type(b, pos) != ValueType.ARRAY;
    if ((whole || arrays == Arrays.BOTH) && visitor.visit(pos, node)) {
      return true;
    }
    if (whole) {
      return false;
    }
    Packed.Elements elements = new Packed.Elements(b, pos);
    int element = names.findElement(node);
    boolean any = false;
    while (elements.next()) {
      any = true;
      if (visitor.visit(elements.value(), element)) {
        return true;
      }
    }
    return !any && arrays == Arrays.ELEMENTS && visitor.visit(EMPTY_ARRAY, NodeNames.NONE);
  }

  private boolean member(int pos, int node, String name, int i) {
    int child = names.findField(node, name);
    if (child != NodeNames.NONE) {
      int at = Packed.findField(b, pos, node, child);
      return at < 0 ? missing() : walk(at, child, i + 1);
    }
    int entry = names.findEntry(node);
    int at =
        entry == NodeNames.NONE
            ? -1
            : Packed.findEntry(b, pos, name.getBytes(StandardCharsets.UTF_8));
    return at < 0 ? missing() : walk(at, entry, i + 1);
  }

  private boolean everyMember(int pos, int node, int i) {
    Packed.Members members = new Packed.Members(b, pos, node);
    while (members.next()) {
      int child = members.isEntry() ? names.findEntry(node) : members.node();
      if (walk(members.value(), child, i + 1)) {
        return true;
      }
    }
    return false;
  }

  /// Follows a name behind an array.
  ///
  /// @param position the name as a position, or -1 if it is none
  private boolean behindArray(int pos, int node, int i, int position) {
    boolean sorts = arrays == Arrays.ELEMENTS;
    if (sorts && position >= 0) {
      int at = elementAt(b, pos, position);
      return at < 0 ? missing() : atPosition(at, names.findElement(node), i);
    }
    Packed.Elements elements = new Packed.Elements(b, pos);
    int element = names.findElement(node);
    for (int k = 0; elements.next(); k++) {
      int at = elements.value();
      boolean object = Packed.type(b, at) == ValueType.OBJECT;
      if (object ? walk(at, element, i) : sorts && missing()) {
        return true;
      }
      if (k == position && atPosition(at, element, i)) {
        return true;
      }
    }
    return false;
  }

  /// Continues from the element that a numeric name selects. At the end of the path, that element
  /// is treated as a single value.
  private boolean atPosition(int at, int element, int i) {
    return i + 1 == segments.size()
        ? visitor.visit(at, element)
        : Packed.isContainer(b, at) && walk(at, element, i + 1);
  }

  private boolean everyElement(int pos, int node, int i) {
    Packed.Elements elements = new Packed.Elements(b, pos);
    int element = names.findElement(node);
    while (elements.next()) {
      if (walk(elements.value(), element, i + 1)) {
        return true;
      }
    }
    return false;
  }

  private boolean element(int at, int node, int i) {
    return at < 0 ? missing() : walk(at, names.findElement(node), i + 1);
  }

  /// Returns whether a path may select an array element by position. Indexes do not store
  /// positions, so they cannot serve such a path.
  ///
  /// @param mayHaveArrays tests whether a path or one of its ancestors may contain an array
  static boolean isPositional(Path path, Predicate<Path> mayHaveArrays) {
    List<Path.Segment> segments = path.segments();
    for (int i = 0; i < segments.size(); i++) {
      if (segments.get(i) instanceof Path.Name(String name)
          && position(name) >= 0
          && mayHaveArrays.test(new Path(segments.subList(0, i)))) {
        return true;
      }
    }
    return false;
  }

  /// Refuses a path with so many numbers that following each as a name and as a position would take
  /// too long.
  ///
  /// @throws ProblemException `invalid_path`
  static Path checked(Path path) {
    long numbers =
        path.segments().stream()
            .filter(segment -> segment instanceof Path.Name(String name) && position(name) >= 0)
            .count();
    if (numbers > POSITIONS_MAX) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.INVALID_PATH,
              "a path may have at most " + POSITIONS_MAX + " numeric segments: " + path));
    }
    return path;
  }

  /// The position of an element that a name is, or -1: digits without zeros before them.
  static int position(String name) {
    int length = name.length();
    if (length == 0 || length > 9 || (length > 1 && name.charAt(0) == '0')) {
      return -1;
    }
    int position = 0;
    for (int i = 0; i < length; i++) {
      char c = name.charAt(i);
      if (c < '0' || c > '9') {
        return -1;
      }
      position = position * 10 + c - '0';
    }
    return position;
  }

  /// The position in `b` of an element, or -1.
  ///
  /// @param position from 0; a negative one counts from the end
  static int elementAt(byte[] b, int pos, int position) {
    int wanted = position;
    if (wanted < 0) {
      Packed.Elements count = new Packed.Elements(b, pos);
      while (count.next()) {
        wanted++;
      }
    }
    Packed.Elements elements = new Packed.Elements(b, pos);
    while (wanted >= 0 && elements.next()) {
      if (wanted-- == 0) {
        return elements.value();
      }
    }
    return -1;
  }
}
