package dev.pinfold.documents.query;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses MongoDB query documents. Supported operators behave as MongoDB's manual describes; others
/// are rejected. `$prefix` and `$contains` are extensions for strings. `_id` is the document's id.
///
/// A field name that starts with `$` or contains special characters is quoted inside the path:
/// `{"\"$odd\"": 1}`.
public final class FilterParser {

  private static final int CONDITIONS_MAX = 1_000;
  private static final int VALUES_MAX = 10_000;
  private static final int FILTER_BYTES_MAX = 1 << 20;

  /// Operators of a condition on a path.
  private static final List<String> OPERATORS =
      List.of(
          "$eq",
          "$ne",
          "$gt",
          "$gte",
          "$lt",
          "$lte",
          "$in",
          "$nin",
          "$exists",
          "$type",
          "$not",
          "$all",
          "$elemMatch",
          "$size",
          "$mod",
          "$regex",
          "$options",
          "$prefix",
          "$contains");

  /// Operators that appear at the top level of a filter, instead of a path.
  private static final List<String> LOGICAL = List.of("$and", "$or", "$nor", "$expr", "$comment");

  private int conditions;

  private FilterParser() {}

  /// Parses a filter.
  ///
  /// @throws ProblemException `invalid_filter`, or `invalid_json` and its like with line and column
  public static Filter parse(String json) {
    Given given = Given.parse(json, FILTER_BYTES_MAX);
    if (!given.isObject()) {
      throw wrong("a filter must be an object such as {\"size\": {\"$gt\": 10}}");
    }
    return new FilterParser().document(given, true);
  }

  static ProblemException wrong(String what) {
    return new ProblemException(Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_FILTER, what));
  }

  private static String at(Path path) {
    return path.isRoot() ? "" : "at " + path + ": ";
  }

  private void count() {
    if (++conditions > CONDITIONS_MAX) {
      throw wrong("a filter may have at most " + CONDITIONS_MAX + " conditions");
    }
  }

  private static Filter all(List<Filter> parts) {
    return parts.size() == 1 ? parts.getFirst() : new Filter.And(parts);
  }

  /// @param whole whether it is about whole documents, not about elements of an array
  private Filter document(Given given, boolean whole) {
    List<Filter> parts = new ArrayList<>();
    given
        .members()
        .forEach((name, value) -> {
          count();
          switch (name) {
            case "$and" -> parts.add(new Filter.And(filters(name, value, whole)));
            case "$or" -> parts.add(new Filter.Or(filters(name, value, whole)));
            case "$nor" -> parts.add(new Filter.Not(new Filter.Or(filters(name, value, whole))));
            case "$expr" -> {
              if (!whole) {
                throw wrong("$expr applies to whole documents and is not allowed in $elemMatch");
              }
              parts.add(ExpressionParser.parse(value));
            }
            case "$comment" -> {}
            default -> {
              if (name.startsWith("$")) {
                throw notTaken(name);
              }
              parts.add(condition(Reach.checked(Path.parse(name)), value));
            }
          }
        });
    return all(parts);
  }

  private static ProblemException notTaken(String name) {
    if (OPERATORS.contains(name)) {
      return wrong(name + " must be applied to a path, as in {\"size\": {\"" + name + "\": …}}");
    }
    return wrong(
        name
            + " is not supported at the top level of a filter; supported operators: "
            + String.join(" ", LOGICAL)
            + ". To match a field with that name, write \"\\\""
            + name
            + "\\\"\"");
  }

  private static ProblemException notTaken(Path path, String name) {
    return wrong(
        at(path)
            + name
            + " is not supported; supported operators: "
            + String.join(" ", OPERATORS)
            + ". To match an object whose field names start with $, use $eq");
  }

  private List<Filter> filters(String operator, Given given, boolean whole) {
    if (!given.isArray()) {
      throw wrong(operator + " requires an array of filters, not " + given.kind());
    }
    List<Filter> filters = new ArrayList<>();
    for (Given part : given.elements()) {
      if (!part.isObject()) {
        throw wrong(operator + " requires filters, not " + part.kind());
      }
      filters.add(document(part, whole));
    }
    if (filters.isEmpty()) {
      throw wrong(operator + " requires at least one filter");
    }
    return filters;
  }

  private Filter condition(Path path, Given given) {
    if (!hasOperators(given)) {
      return equal(path, given);
    }
    List<Filter> parts = new ArrayList<>();
    Map<String, Given> operators = given.members();
    operators.forEach((name, value) -> {
      count();
      if (!name.equals("$options")) {
        parts.add(operator(path, name, value, operators.get("$options")));
      } else if (!operators.containsKey("$regex")) {
        throw wrong(at(path) + "$options requires $regex");
      }
    });
    return all(parts);
  }

  private static boolean hasOperators(Given given) {
    if (!given.isObject()) {
      return false;
    }
    Set<String> names = given.members().keySet();
    long operators = names.stream().filter(name -> name.startsWith("$")).count();
    if (operators > 0 && operators < names.size()) {
      throw wrong(
          "an object cannot mix operators and field names; supported operators: "
              + String.join(" ", OPERATORS)
              + ". To match an object whose field names start with $, use $eq");
    }
    return operators > 0;
  }

  private static Filter equal(Path path, Given given) {
    return new Filter.Compare(path, Filter.Comparison.EQ, given.literal());
  }

  private static Filter compare(Path path, Filter.Comparison comparison, Given given) {
    boolean orNull = comparison == Filter.Comparison.GTE || comparison == Filter.Comparison.LTE;
    return orNull && given.type() == ValueType.NULL
        ? equal(path, given)
        : new Filter.Compare(path, comparison, given.literal());
  }

  private Filter operator(Path path, String operator, Given given, @Nullable Given options) {
    return switch (operator) {
      case "$eq" -> equal(path, given);
      case "$ne" -> new Filter.Not(equal(path, given));
      case "$gt" -> compare(path, Filter.Comparison.GT, given);
      case "$gte" -> compare(path, Filter.Comparison.GTE, given);
      case "$lt" -> compare(path, Filter.Comparison.LT, given);
      case "$lte" -> compare(path, Filter.Comparison.LTE, given);
      case "$in" -> new Filter.In(path, literals(path, operator, given));
      case "$nin" -> new Filter.Not(new Filter.In(path, literals(path, operator, given)));
      case "$all" -> every(path, given);
      case "$exists" -> {
        Boolean wanted = given.isTrue();
        if (wanted == null) {
          throw wrong(at(path) + "$exists requires true or false, not " + given.kind());
        }
        yield wanted ? new Filter.Exists(path) : new Filter.Not(new Filter.Exists(path));
      }
      case "$not" -> {
        if (!hasOperators(given)) {
          throw wrong(at(path) + "$not requires operators such as {\"$gt\": 1}");
        }
        yield new Filter.Not(condition(path, given));
      }
      case "$prefix" -> new Filter.Prefix(path, text(path, operator, given));
      case "$contains" -> new Filter.Contains(path, text(path, operator, given));
      case "$regex" ->
          Filter.regex(
              path,
              TextPattern.parse(
                  text(path, operator, given),
                  options == null ? "" : text(path, "$options", options)));
      case "$mod" -> remainder(path, given);
      case "$size" -> {
        Long size = given.integer();
        if (size == null || size < 0) {
          throw wrong(at(path) + "$size requires a non-negative integer, not " + given.literal());
        }
        yield new Filter.Size(path, (int) Math.min(size, Integer.MAX_VALUE));
      }
      case "$type" -> new Filter.TypeIs(path, types(path, given));
      case "$elemMatch" -> elementMatch(path, given);
      default -> throw notTaken(path, operator);
    };
  }

  private Filter elementMatch(Path path, Given given) {
    if (!given.isObject()) {
      throw wrong(at(path) + "$elemMatch requires a filter, not " + given.kind());
    }
    Set<String> names = given.members().keySet();
    if (!names.isEmpty() && OPERATORS.contains(names.iterator().next())) {
      return new Filter.ElementMatch(path, condition(Path.ROOT, given));
    }
    // What has names: an object, or an array with its positions.
    Filter container = new Filter.TypeIs(Path.ROOT, EnumSet.of(ValueType.OBJECT, ValueType.ARRAY));
    return new Filter.ElementMatch(
        path, new Filter.And(List.of(container, document(given, false))));
  }

  private Filter every(Path path, Given given) {
    if (!given.isArray()) {
      throw wrong(at(path) + "$all requires an array of values, not " + given.kind());
    }
    List<Given> wanted = given.elements();
    boolean elementMatches =
        wanted.stream().anyMatch(one -> one.isObject() && one.members().containsKey("$elemMatch"));
    List<Filter> parts = new ArrayList<>();
    if (elementMatches) {
      for (Given one : wanted) {
        Given part = one.isObject() ? one.members().get("$elemMatch") : null;
        if (part == null || one.members().size() > 1) {
          throw wrong(at(path) + "$all cannot mix values and $elemMatch");
        }
        count();
        parts.add(elementMatch(path, part));
      }
    } else {
      for (Literal literal : literals(path, "$all", given)) {
        parts.add(new Filter.Compare(path, Filter.Comparison.EQ, literal));
      }
    }
    return parts.isEmpty() ? new Filter.Or(List.of()) : new Filter.And(parts);
  }

  private static Filter remainder(Path path, Given given) {
    List<Given> numbers = given.isArray() ? given.elements() : List.of();
    Long divisor = numbers.size() == 2 ? numbers.getFirst().integer() : null;
    Long remainder = numbers.size() == 2 ? numbers.getLast().integer() : null;
    if (divisor == null || remainder == null || divisor == 0) {
      throw wrong(
          at(path)
              + "$mod requires a divisor and a remainder such as [4, 0], not "
              + given.literal());
    }
    return new Filter.Remainder(path, divisor, remainder);
  }

  private static String text(Path path, String operator, Given given) {
    String text = given.text();
    if (text == null) {
      throw wrong(at(path) + operator + " requires a string, not " + given.kind());
    }
    return text;
  }

  private static List<Literal> literals(Path path, String operator, Given given) {
    if (!given.isArray()) {
      throw wrong(at(path) + operator + " requires an array of values, not " + given.kind());
    }
    List<Literal> literals = new ArrayList<>();
    for (Given value : given.elements()) {
      if (value.isObject() && value.members().keySet().stream().anyMatch(OPERATORS::contains)) {
        throw wrong(
            at(path) + operator + " requires values, not operators such as " + value.literal());
      }
      literals.add(value.literal());
    }
    if (literals.size() > VALUES_MAX) {
      throw wrong(
          at(path)
              + operator
              + " has "
              + literals.size()
              + " values; at most "
              + VALUES_MAX
              + " are allowed");
    }
    return literals;
  }

  private static Set<ValueType> types(Path path, Given given) {
    EnumSet<ValueType> types = EnumSet.noneOf(ValueType.class);
    for (Given one : given.isArray() ? given.elements() : List.of(given)) {
      Set<ValueType> named = TypeNames.types(one);
      if (named.isEmpty()) {
        throw wrong(at(path) + "$type supports " + TypeNames.KNOWN + ", not " + one.literal());
      }
      types.addAll(named);
    }
    if (types.isEmpty()) {
      throw wrong(at(path) + "$type requires at least one type");
    }
    return types;
  }
}
