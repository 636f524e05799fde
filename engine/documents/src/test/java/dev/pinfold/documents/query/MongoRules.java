package dev.pinfold.documents.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// MongoDB's rules of filters and sorts, read a second time: over trees, plainly and slowly. It
/// shares no code with the engine.
final class MongoRules {

  private static final JsonNode MISSING = MissingNode.getInstance();

  /// The types in their order; what is missing is among nulls.
  private static final List<String> TYPES =
      List.of("null", "number", "string", "object", "array", "boolean");

  private MongoRules() {}

  /// Whether a document satisfies a filter.
  static boolean matches(JsonNode filter, String id, JsonNode document) {
    return every(
        filter.properties(),
        part -> {
          JsonNode value = part.getValue();
          return switch (part.getKey()) {
            case "$and" -> every(value, one -> matches(one, id, document));
            case "$or" -> any(value, one -> matches(one, id, document));
            case "$nor" -> !any(value, one -> matches(one, id, document));
            case "$expr" -> expression(value, document);
            case "_id" ->
                // A text, and a number if it is written like one.
                holds(value, id == null ? at(document, "_id") : ids(id));
            default -> holds(value, at(document, part.getKey()));
          };
        });
  }

  private static Leaves ids(String id) {
    List<JsonNode> all = new ArrayList<>(List.of(TextNode.valueOf(id)));
    if (id.matches("0|-?[1-9]\\d{0,17}")) {
      all.add(com.fasterxml.jackson.databind.node.LongNode.valueOf(Long.parseLong(id)));
    }
    return new Leaves(all, List.of());
  }

  private static <T> boolean every(Iterable<T> all, Predicate<T> test) {
    return !any(all, test.negate());
  }

  private static <T> boolean any(Iterable<T> all, Predicate<T> test) {
    for (T one : all) {
      if (test.test(one)) {
        return true;
      }
    }
    return false;
  }

  // ---- paths

  /// What a path leads to.
  ///
  /// @param all what a condition is tried on, elements of an array at the end included
  /// @param arrays the arrays at the end
  private record Leaves(List<JsonNode> all, List<JsonNode> arrays) {}

  private static Leaves at(JsonNode document, String path) {
    Leaves leaves = new Leaves(new ArrayList<>(), new ArrayList<>());
    String[] names = path.split("\\.");
    if (document.isArray()) {
      // An element of another array: its positions are its names.
      JsonNode first = number(names[0]) < 0 ? null : document.get(number(names[0]));
      go(first == null ? MISSING : first, rest(names), leaves);
    } else {
      go(document, names, leaves);
    }
    return leaves;
  }

  private static String[] rest(String[] names) {
    return java.util.Arrays.copyOfRange(names, 1, names.length);
  }

  private static int number(String name) {
    return name.matches("0|[1-9]\\d{0,8}") ? Integer.parseInt(name) : -1;
  }

  private static void go(JsonNode from, String[] names, Leaves to) {
    if (names.length == 0 || from.isMissingNode()) {
      to.all().add(from);
      if (from.isArray()) {
        from.forEach(to.all()::add);
        to.arrays().add(from);
      }
      return;
    }
    if (!from.isArray()) {
      go(from.path(names[0]), rest(names), to);
      return;
    }
    from.forEach(
        element -> {
          if (element.isObject()) {
            go(element, names, to);
          }
        });
    JsonNode meant = from.path(number(names[0]));
    if (number(names[0]) < 0 || meant.isMissingNode()) {
      return;
    }
    if (names.length > 1) {
      if (meant.isContainerNode()) {
        go(meant, rest(names), to);
      }
      return;
    }
    to.all().add(meant);
    if (meant.isArray()) {
      to.arrays().add(meant);
    }
  }

  // ---- conditions

  private static boolean isOperators(JsonNode condition) {
    return condition.isObject()
        && !condition.isEmpty()
        && condition.fieldNames().next().startsWith("$");
  }

  private static boolean holds(JsonNode condition, Leaves leaves) {
    if (!isOperators(condition)) {
      return equal(condition, leaves);
    }
    return every(
        condition.properties(),
        part -> {
          JsonNode wanted = part.getValue();
          return switch (part.getKey()) {
            case "$eq" -> equal(wanted, leaves);
            case "$ne" -> !equal(wanted, leaves);
            case "$in" -> any(wanted, one -> equal(one, leaves));
            case "$nin" -> !any(wanted, one -> equal(one, leaves));
            case "$not" -> !holds(wanted, leaves);
            case "$all" ->
                !wanted.isEmpty()
                    && every(
                        wanted,
                        one -> one.has("$elemMatch") ? holds(one, leaves) : equal(one, leaves));
            case "$exists" ->
                (wanted.isBoolean() ? wanted.asBoolean() : wanted.asDouble() != 0)
                    == any(leaves.all(), one -> !one.isMissingNode());
            case "$size" -> any(leaves.arrays(), array -> array.size() == wanted.asInt());
            case "$elemMatch" ->
                any(
                    leaves.arrays(),
                    array -> any(array, element -> elementMatches(wanted, element)));
            default -> any(leaves.all(), one -> tried(part.getKey(), wanted, condition, one));
          };
        });
  }

  private static boolean elementMatches(JsonNode wanted, JsonNode element) {
    boolean ofValue =
        isOperators(wanted) && !List.of("$and", "$or", "$nor").contains(wanted.fieldNames().next());
    if (ofValue) {
      return holds(
          wanted, new Leaves(List.of(element), element.isArray() ? List.of(element) : List.of()));
    }
    return element.isContainerNode() && matches(wanted, null, element);
  }

  private static boolean equal(JsonNode wanted, Leaves leaves) {
    return any(leaves.all(), one -> type(one).equals(type(wanted)) && compare(one, wanted) == 0);
  }

  private static boolean tried(String operator, JsonNode wanted, JsonNode all, JsonNode value) {
    switch (operator) {
      case "$gt", "$gte", "$lt", "$lte" -> {
        if (!type(value).equals(type(wanted))) {
          return false;
        }
        return order(operator, compare(value, wanted));
      }
      case "$prefix" -> {
        return value.isTextual() && value.asText().startsWith(wanted.asText());
      }
      case "$contains" -> {
        return value.isTextual() && value.asText().contains(wanted.asText());
      }
      case "$regex" -> {
        int flags = all.path("$options").asText().contains("i") ? Pattern.CASE_INSENSITIVE : 0;
        return value.isTextual()
            && Pattern.compile(wanted.asText(), flags).matcher(value.asText()).find();
      }
      case "$options" -> {
        return true;
      }
      case "$mod" -> {
        return value.isNumber()
            && value
                    .decimalValue()
                    .setScale(0, RoundingMode.DOWN)
                    .remainder(wanted.get(0).decimalValue())
                    .compareTo(new BigDecimal(wanted.get(1).asInt()))
                == 0;
      }
      case "$type" -> {
        return any(
            wanted.isArray() ? wanted : List.of(wanted),
            one -> !value.isMissingNode() && isOf(one.asText(), value));
      }
      default -> throw new IllegalArgumentException(operator);
    }
  }

  private static boolean isOf(String name, JsonNode value) {
    return switch (name) {
      case "int", "16" -> value.isIntegralNumber();
      case "double", "1" -> value.isNumber() && !value.isIntegralNumber();
      case "bool", "8" -> value.isBoolean();
      case "2" -> value.isTextual();
      case "4" -> value.isArray();
      default -> name.equals(type(value));
    };
  }

  private static boolean order(String operator, int order) {
    return switch (operator) {
      case "$eq" -> order == 0;
      case "$gt" -> order > 0;
      case "$gte" -> order >= 0;
      case "$lt" -> order < 0;
      case "$lte" -> order <= 0;
      default -> throw new IllegalArgumentException(operator);
    };
  }

  private static boolean expression(JsonNode expression, JsonNode document) {
    Map.Entry<String, JsonNode> comparison = expression.properties().iterator().next();
    JsonNode left = operand(comparison.getValue().get(0), document);
    JsonNode right = operand(comparison.getValue().get(1), document);
    // Here, and only here, what is missing is less than null.
    int order =
        left.isMissingNode() || right.isMissingNode()
            ? Boolean.compare(right.isMissingNode(), left.isMissingNode())
            : compare(left, right);
    return comparison.getKey().equals("$ne") ? order != 0 : order(comparison.getKey(), order);
  }

  private static JsonNode operand(JsonNode operand, JsonNode document) {
    if (!operand.asText().startsWith("$")) {
      return operand;
    }
    return gathered(document, operand.asText().substring(1).split("\\."));
  }

  private static JsonNode gathered(JsonNode from, String[] names) {
    if (names.length == 0) {
      return from;
    }
    if (!from.isArray()) {
      return gathered(from.path(names[0]), rest(names));
    }
    var all = com.fasterxml.jackson.databind.node.JsonNodeFactory.instance.arrayNode();
    from.forEach(
        element -> {
          JsonNode found = element.isObject() ? gathered(element, names) : MISSING;
          if (!found.isMissingNode()) {
            all.add(found);
          }
        });
    return all;
  }

  // ---- order

  private static String type(JsonNode value) {
    return switch (value.getNodeType()) {
      case MISSING, NULL -> "null";
      case NUMBER -> "number";
      case STRING -> "string";
      case OBJECT -> "object";
      case ARRAY -> "array";
      case BOOLEAN -> "boolean";
      default -> throw new IllegalArgumentException(value.toString());
    };
  }

  /// How any two values compare.
  private static int compare(JsonNode a, JsonNode b) {
    int types = Integer.compare(TYPES.indexOf(type(a)), TYPES.indexOf(type(b)));
    if (types != 0) {
      return types;
    }
    return switch (type(a)) {
      case "number" -> a.decimalValue().compareTo(b.decimalValue());
      case "string" -> Integer.signum(a.asText().compareTo(b.asText()));
      case "boolean" -> Boolean.compare(a.asBoolean(), b.asBoolean());
      case "object" -> objects(a, b);
      case "array" -> {
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
          int order = compare(a.get(i), b.get(i));
          if (order != 0) {
            yield order;
          }
        }
        yield Integer.compare(a.size(), b.size());
      }
      default -> 0;
    };
  }

  private static int objects(JsonNode a, JsonNode b) {
    Iterator<Map.Entry<String, JsonNode>> theirs = b.properties().iterator();
    for (Map.Entry<String, JsonNode> mine : a.properties()) {
      if (!theirs.hasNext()) {
        return 1;
      }
      Map.Entry<String, JsonNode> other = theirs.next();
      int order =
          Integer.compare(
              TYPES.indexOf(type(mine.getValue())), TYPES.indexOf(type(other.getValue())));
      order = order != 0 ? order : mine.getKey().compareTo(other.getKey());
      order = order != 0 ? order : compare(mine.getValue(), other.getValue());
      if (order != 0) {
        return order;
      }
    }
    return theirs.hasNext() ? -1 : 0;
  }

  /// How two documents compare in a sort.
  static int compare(JsonNode sort, JsonNode a, JsonNode b) {
    for (Map.Entry<String, JsonNode> field : sort.properties()) {
      int direction = field.getValue().asInt();
      JsonNode mine = place(a, field.getKey(), direction);
      JsonNode theirs = place(b, field.getKey(), direction);
      // An empty array has no place at all, which is before null.
      int order =
          mine == null || theirs == null
              ? Boolean.compare(theirs == null, mine == null)
              : compare(mine, theirs);
      if (order != 0) {
        return order * direction;
      }
    }
    return 0;
  }

  private static JsonNode place(JsonNode document, String path, int direction) {
    List<JsonNode> places = new ArrayList<>();
    boolean empty = places(document, path.split("\\."), places);
    if (places.isEmpty()) {
      return empty ? null : MISSING;
    }
    return places.stream().min((x, y) -> direction * compare(x, y)).orElseThrow();
  }

  /// @return whether an empty array stands at the end of the path
  private static boolean places(JsonNode from, String[] names, List<JsonNode> to) {
    if (names.length == 0) {
      if (!from.isArray()) {
        to.add(from);
      }
      from.elements()
          .forEachRemaining(
              element -> {
                if (from.isArray()) {
                  to.add(element);
                }
              });
      return from.isArray() && from.isEmpty();
    }
    if (!from.isArray()) {
      return places(from.path(names[0]), rest(names), to);
    }
    boolean empty = false;
    for (JsonNode element : from) {
      empty |= places(element.isObject() ? element : MISSING, names, to);
    }
    return empty;
  }
}
