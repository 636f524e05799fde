package dev.pinfold.documents.query;

import dev.pinfold.documents.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Parser of `$expr`: comparisons of two paths, or of a path and a constant, joined by `$and`,
/// `$or` and `$not`.
final class ExpressionParser {

  private static final String KNOWN = "$eq $ne $gt $gte $lt $lte $and $or $not";

  private ExpressionParser() {}

  static Filter parse(Given given) {
    Map<String, Given> members = given.isObject() ? given.members() : Map.of();
    if (members.size() != 1) {
      throw FilterParser.wrong(
          "$expr requires one comparison such as {\"$gt\": [\"$spent\", \"$budget\"]}, not "
              + given.literal());
    }
    Map.Entry<String, Given> only = members.entrySet().iterator().next();
    String operator = only.getKey();
    Given operands = only.getValue();
    return switch (operator) {
      case "$eq" -> compare(operator, Filter.Comparison.EQ, operands);
      case "$ne" -> new Filter.Not(compare(operator, Filter.Comparison.EQ, operands));
      case "$gt" -> compare(operator, Filter.Comparison.GT, operands);
      case "$gte" -> compare(operator, Filter.Comparison.GTE, operands);
      case "$lt" -> compare(operator, Filter.Comparison.LT, operands);
      case "$lte" -> compare(operator, Filter.Comparison.LTE, operands);
      case "$and" -> new Filter.And(parts(operands));
      case "$or" -> new Filter.Or(parts(operands));
      case "$not" -> {
        List<Filter> parts = parts(operands);
        if (parts.size() != 1) {
          throw FilterParser.wrong("$not in $expr requires one comparison");
        }
        yield new Filter.Not(parts.getFirst());
      }
      default ->
          throw FilterParser.wrong(
              operator + " is not supported in $expr; supported operators: " + KNOWN);
    };
  }

  private static List<Filter> parts(Given operands) {
    List<Filter> parts = new ArrayList<>();
    for (Given part : operands.isArray() ? operands.elements() : List.of(operands)) {
      parts.add(parse(part));
    }
    return parts;
  }

  private static Filter compare(String operator, Filter.Comparison comparison, Given operands) {
    List<Given> sides = operands.isArray() ? operands.elements() : List.of();
    if (sides.size() != 2) {
      throw FilterParser.wrong(
          operator + " in $expr requires two values such as [\"$spent\", \"$budget\"]");
    }
    return new Filter.Expression(operand(sides.getFirst()), comparison, operand(sides.getLast()));
  }

  private static Operand operand(Given given) {
    String text = given.text();
    if (text != null && text.startsWith("$")) {
      Path path = text.startsWith("$$") ? Path.ROOT : Path.parse(text.substring(1));
      if (path.isRoot() || !path.segments().stream().allMatch(Path.Name.class::isInstance)) {
        throw FilterParser.wrong(
            "$expr requires field paths such as \"$a.b\", not \"" + text + "\"");
      }
      return new Operand.At(path);
    }
    if (given.isObject()) {
      Map<String, Given> members = given.members();
      Given literal = members.get("$literal");
      if (literal != null && members.size() == 1) {
        return new Operand.Constant(literal.literal());
      }
      for (String name : members.keySet()) {
        if (name.startsWith("$")) {
          throw FilterParser.wrong(
              name + " is not supported in $expr: each operand must be a path or a constant");
        }
      }
    }
    return new Operand.Constant(given.literal());
  }
}
