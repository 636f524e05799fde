package dev.pinfold.documents.query;

import dev.pinfold.base.Operation;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.OrderedKey;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Evaluates filters on one packed document, or on one element of an array in it. Comparing
/// integers or strings allocates nothing.
final class Matcher {

  /// The path that stands for the document's id.
  static final Path ID = Path.of("_id");

  /// Digits of the largest `long`.
  private static final int LONG_DIGITS_MAX = 19;

  private final byte[] b;
  private final int pos;
  private final int node;
  private final NodeNames names;

  /// The document's id, or null for an element.
  private final @Nullable String id;

  private Matcher(byte[] b, int pos, int node, NodeNames names, @Nullable String id) {
    this.b = b;
    this.pos = pos;
    this.node = node;
    this.names = names;
    this.id = id;
  }

  /// Evaluates a filter on the document at the start of `b`.
  static boolean matches(Filter filter, String id, byte[] b, NodeNames names) {
    return new Matcher(b, 0, NodeNames.ROOT, names, id).matches(filter);
  }

  private boolean matches(Filter filter) {
    Operation.progress(Operation.STEP + (id == null ? 0 : b.length));
    return switch (filter) {
      case Filter.And and -> {
        for (Filter part : and.parts()) {
          if (!matches(part)) {
            yield false;
          }
        }
        yield true;
      }
      case Filter.Or or -> {
        for (Filter part : or.parts()) {
          if (matches(part)) {
            yield true;
          }
        }
        yield false;
      }
      case Filter.Not not -> !matches(not.part());
      case Filter.Compare compare -> matches(compare);
      case Filter.In in -> {
        Literals literals = Literals.of(in.literals());
        yield any(
            in.path(),
            (from, at, n) ->
                at == Reach.MISSING ? literals.hasNull() : literals.contains(from, at, n, names));
      }
      case Filter.Exists exists -> any(exists.path(), (_, at, _) -> at != Reach.MISSING);
      case Filter.Prefix prefix -> {
        byte[] wanted = prefix.prefix().getBytes(StandardCharsets.UTF_8);
        yield any(prefix.path(), (from, at, _) -> isString(from, at) && begins(from, at, wanted));
      }
      case Filter.Contains contains -> {
        byte[] wanted = contains.text().getBytes(StandardCharsets.UTF_8);
        yield any(
            contains.path(), (from, at, _) -> isString(from, at) && contains(from, at, wanted));
      }
      case Filter.Regex regex ->
          any(
              regex.path(),
              (from, at, _) -> isString(from, at) && regex.pattern().isIn(text(from, at)));
      case Filter.Remainder remainder ->
          any(remainder.path(), (from, at, _) -> matches(remainder, from, at));
      case Filter.TypeIs type ->
          any(
              type.path(),
              (from, at, _) -> at != Reach.MISSING && type.types().contains(Packed.type(from, at)));
      case Filter.Size size -> arrays(size.path(), (at, _) -> elementCount(b, at) == size.size());
      case Filter.ElementMatch match ->
          arrays(match.path(), (at, n) -> anyElementMatches(match.part(), at, n));
      case Filter.Expression expression -> matches(expression);
    };
  }

  // ---- what is tested

  /// Tests a value, or [Reach#MISSING].
  private interface Test {
    boolean holds(byte[] from, int at, int node);
  }

  /// Returns whether a test holds for anything at a path: a value, an element of an array there, or
  /// nothing where a value could be.
  private boolean any(Path path, Test test) {
    if (id == null) {
      return Reach.inElement(b, pos, node, path, names, true, (at, n) -> test.holds(b, at, n));
    }
    return path.equals(ID)
        ? ofId(id, test)
        : Reach.candidates(b, pos, node, path, names, (at, n) -> test.holds(b, at, n));
  }

  /// An id is a text. One that a number became is also that number.
  private static boolean ofId(String id, Test test) {
    if (test.holds(Packed.string(id), 0, NodeNames.NONE)) {
      return true;
    }
    Long number = number(id);
    return number != null && test.holds(Packed.integer(number), 0, NodeNames.NONE);
  }

  /// The integer that an id is the text of, or null.
  static @Nullable Long number(String id) {
    int length = id.length();
    if (length == 0 || length > LONG_DIGITS_MAX + 1 || id.charAt(length - 1) > '9') {
      return null;
    }
    for (int i = id.charAt(0) == '-' ? 1 : 0; i < length; i++) {
      if (id.charAt(i) < '0' || id.charAt(i) > '9') {
        return null;
      }
    }
    try {
      long number = Long.parseLong(id);
      return Long.toString(number).equals(id) ? number : null;
    } catch (NumberFormatException _) {
      // A minus alone, or beyond 64 bits.
      return null;
    }
  }

  /// The id that a value is the same as, or null: a string, or an integer's text.
  static @Nullable String id(byte[] from, int at, int node, NodeNames names) {
    return switch (Packed.type(from, at)) {
      case STRING -> text(from, at);
      case INTEGER, DECIMAL ->
          OrderedKey.value(OrderedKey.of(from, at, node, names), 0) instanceof Long number
              ? number.toString()
              : null;
      case NULL, BOOLEAN, OBJECT, ARRAY -> null;
    };
  }

  /// Returns whether a test holds for an array at a path.
  private boolean arrays(Path path, Reach.Visitor test) {
    Reach.Visitor ofArrays =
        (at, n) ->
            at != Reach.MISSING && Packed.type(b, at) == ValueType.ARRAY && test.visit(at, n);
    return id == null
        ? Reach.inElement(b, pos, node, path, names, false, ofArrays)
        : Reach.values(b, pos, node, path, names, ofArrays);
  }

  private boolean anyElementMatches(Filter part, int array, int arrayNode) {
    Packed.Elements elements = new Packed.Elements(b, array);
    int element = names.findElement(arrayNode);
    while (elements.next()) {
      if (new Matcher(b, elements.value(), element, names, null).matches(part)) {
        return true;
      }
    }
    return false;
  }

  // ---- comparisons

  private boolean matches(Filter.Compare compare) {
    Literal literal = compare.literal();
    Filter.Comparison comparison = compare.comparison();
    return any(
        compare.path(),
        (from, at, n) ->
            at == Reach.MISSING
                ? literal.isNull() && holds(comparison, 0)
                : holds(comparison, literal.compare(from, at, n, names)));
  }

  private static boolean holds(Filter.Comparison comparison, int order) {
    if (order == Integer.MIN_VALUE) {
      return false;
    }
    return switch (comparison) {
      case EQ -> order == 0;
      case LT -> order < 0;
      case LTE -> order <= 0;
      case GT -> order > 0;
      case GTE -> order >= 0;
    };
  }

  private boolean matches(Filter.Expression expression) {
    if (id == null) {
      throw new IllegalStateException("an expression cannot be evaluated on an array element");
    }
    byte[] left = expression.left().keyIn(id, b, names);
    byte[] right = expression.right().keyIn(id, b, names);
    int order =
        Arrays.compareUnsigned(
            like(right, expression.left(), left, id), like(left, expression.right(), right, id));
    return holds(expression.comparison(), Integer.signum(order));
  }

  /// The key of an operand; that of a number if it is an id that a number became, and the other
  /// side is a number.
  private static byte[] like(byte[] other, Operand operand, byte[] key, String id) {
    Long number =
        OrderedKey.isNumber(other) && operand.equals(new Operand.At(ID)) ? number(id) : null;
    return number == null ? key : OrderedKey.ofInteger(number);
  }

  private static boolean matches(Filter.Remainder wanted, byte[] from, int at) {
    if (at == Reach.MISSING) {
      return false;
    }
    return switch (Packed.type(from, at)) {
      case INTEGER -> Packed.integerAt(from, at) % wanted.divisor() == wanted.remainder();
      case DECIMAL -> {
        // As in MongoDB, fractions are cut off, and what is beyond 64 bits has no remainder.
        BigDecimal number = new BigDecimal(text(from, at));
        long digits = number.precision() - (long) number.scale();
        BigInteger whole =
            digits <= 0 || digits > LONG_DIGITS_MAX ? BigInteger.ZERO : number.toBigInteger();
        yield digits <= LONG_DIGITS_MAX
            && whole.bitLength() < Long.SIZE
            && whole.longValue() % wanted.divisor() == wanted.remainder();
      }
      case NULL, BOOLEAN, STRING, OBJECT, ARRAY -> false;
    };
  }

  // ---- strings and arrays

  private static int elementCount(byte[] b, int pos) {
    int count = 0;
    Packed.Elements elements = new Packed.Elements(b, pos);
    while (elements.next()) {
      count++;
    }
    return count;
  }

  private static boolean isString(byte[] from, int at) {
    return at != Reach.MISSING && Packed.type(from, at) == ValueType.STRING;
  }

  private static String text(byte[] from, int at) {
    return new String(
        from, Packed.textStart(from, at), Packed.textLength(from, at), StandardCharsets.UTF_8);
  }

  private static boolean begins(byte[] from, int at, byte[] wanted) {
    int start = Packed.textStart(from, at);
    return Packed.textLength(from, at) >= wanted.length
        && Arrays.equals(from, start, start + wanted.length, wanted, 0, wanted.length);
  }

  private static boolean contains(byte[] from, int at, byte[] wanted) {
    int start = Packed.textStart(from, at);
    int last = start + Packed.textLength(from, at) - wanted.length;
    for (int i = start; i <= last; i++) {
      if (Arrays.equals(from, i, i + wanted.length, wanted, 0, wanted.length)) {
        return true;
      }
    }
    return false;
  }
}
