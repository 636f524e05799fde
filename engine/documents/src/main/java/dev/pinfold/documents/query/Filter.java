package dev.pinfold.documents.query;

import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// A predicate on documents. As in MongoDB, a condition on a path holds if any value that the path
/// reaches satisfies it, and paths traverse arrays.
public sealed interface Filter {

  /// Every document.
  static Filter all() {
    return new And(List.of());
  }

  /// The documents with these ids.
  static Filter ids(List<String> ids) {
    return new In(Matcher.ID, ids.stream().map(Literal::of).toList());
  }

  /// Matches a pattern, and states its fixed prefix as a condition that an index can evaluate.
  static Filter regex(Path path, TextPattern pattern) {
    Filter regex = new Regex(path, pattern);
    return pattern.prefix().isEmpty()
        ? regex
        : new And(List.of(new Prefix(path, pattern.prefix()), regex));
  }

  /// Conjunction.
  record And(List<Filter> parts) implements Filter {}

  /// Disjunction.
  record Or(List<Filter> parts) implements Filter {}

  /// Negation.
  record Not(Filter part) implements Filter {}

  /// Comparison operators.
  enum Comparison {
    EQ("$eq"),
    LT("$lt"),
    LTE("$lte"),
    GT("$gt"),
    GTE("$gte");

    private final String operator;

    Comparison(String operator) {
      this.operator = operator;
    }

    String operator() {
      return operator;
    }
  }

  /// Compares a value at the path. Orders hold only within one type.
  record Compare(Path path, Comparison comparison, Literal literal) implements Filter {}

  /// Matches a value at the path that equals one of these.
  record In(Path path, List<Literal> literals) implements Filter {

    public In {
      literals = Literals.of(literals);
    }
  }

  /// Matches documents that have the path.
  record Exists(Path path) implements Filter {}

  /// Matches a string at the path by its prefix.
  record Prefix(Path path, String prefix) implements Filter {}

  /// Matches a string at the path by a substring.
  record Contains(Path path, String text) implements Filter {}

  /// Matches a string at the path in which a pattern is found.
  record Regex(Path path, TextPattern pattern) implements Filter {}

  /// Matches a number at the path by what remains when it is divided.
  record Remainder(Path path, long divisor, long remainder) implements Filter {}

  /// Matches a value at the path by its type.
  record TypeIs(Path path, Set<ValueType> types) implements Filter {}

  /// Matches an array at the path by its number of elements.
  record Size(Path path, int size) implements Filter {}

  /// Matches an array at the path with an element that satisfies `part`, whose paths begin at the
  /// element. The empty path is the element itself, as a whole.
  record ElementMatch(Path path, Filter part) implements Filter {}

  /// Compares two values of the document in the order of all values, types included. What is
  /// missing is less than null.
  record Expression(Operand left, Comparison comparison, Operand right) implements Filter {}

  /// The paths that the filter reads. A transaction locks them against phantoms.
  default Set<Path> paths() {
    Set<Path> paths = new LinkedHashSet<>();
    collect(this, paths);
    return paths;
  }

  private static void collect(Filter filter, Set<Path> paths) {
    switch (filter) {
      case And(List<Filter> parts) -> parts.forEach(part -> collect(part, paths));
      case Or(List<Filter> parts) -> parts.forEach(part -> collect(part, paths));
      case Not(Filter part) -> collect(part, paths);
      case Compare compare -> paths.add(compare.path());
      case In in -> paths.add(in.path());
      case Exists exists -> paths.add(exists.path());
      case Prefix prefix -> paths.add(prefix.path());
      case Contains contains -> paths.add(contains.path());
      case Regex regex -> paths.add(regex.path());
      case Remainder remainder -> paths.add(remainder.path());
      case TypeIs type -> paths.add(type.path());
      case Size size -> paths.add(size.path());
      case ElementMatch match -> paths.add(match.path());
      case Expression expression -> {
        collect(expression.left(), paths);
        collect(expression.right(), paths);
      }
    }
  }

  private static void collect(Operand operand, Set<Path> paths) {
    if (operand instanceof Operand.At(Path path)) {
      paths.add(path);
    }
  }
}
