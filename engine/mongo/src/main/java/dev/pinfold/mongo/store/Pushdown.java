package dev.pinfold.mongo.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.FilterParser;
import dev.pinfold.documents.query.Sort;
import dev.pinfold.documents.query.TextPattern;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.schema.SchemaNode;
import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Decides which parts of a query the engine can evaluate with its indexes. The engine orders JSON
/// rather than BSON. So a condition is pushed down only if the schema shows that no match can be
/// lost, and a sort only if it gives MongoDB's order.
///
/// @param hasIds whether every document has the `$id` field; see [Ids]
record Pushdown(Schema schema, Collation collation, MemoryBudget memory, BooleanSupplier hasIds) {
  /// Limits that stay below those of the engine's filters and sorts.
  private static final int VALUES_MAX = 200;

  private static final int PATHS_MAX = 8;
  private static final int TEXT_MAX = 1_000;

  /// A longer `$in` is evaluated by a scan, because the engine needs much memory for each value.
  private static final int IN_VALUES_MAX = 50_000;

  private static final long IN_VALUE_BYTES = 600;

  /// Above this, an equal double and long may have different encodings.
  static final double EXACT_MAX = 0x1p53;

  private static final Pattern ID = Pattern.compile("^\\$id");

  /// Returns the only ids that the filter can match, or null if it does not restrict them.
  static @Nullable List<BsonValue> ids(Selection selection) {
    return Filters.conjuncts(selection.indexable())
        .filter(condition -> condition.getKey().equals("_id"))
        .map(condition -> Filters.wanted(condition.getValue()))
        .filter(Objects::nonNull)
        .filter(ids ->
            selection.context().collation().equals(Collation.SIMPLE)
                || ids.stream().noneMatch(id -> id.isString() || id.isDocument()))
        .findFirst()
        .orElse(null);
  }

  /// Returns an engine filter that matches at least the documents that the given filter matches.
  Filter filter(BsonValue filter) {
    return new Filter.And(
        Filters.conjuncts(filter)
            .flatMap(condition -> conditions(condition.getKey(), condition.getValue()))
            .limit(VALUES_MAX)
            .toList());
  }

  private Stream<Filter> conditions(String name, BsonValue given) {
    if (name.equals("$or") && given.asArray().size() <= VALUES_MAX) {
      return Stream.of(new Filter.Or(given.asArray().stream().map(this::filter).toList()));
    }
    Path path = stored(name);
    if (path == null) {
      return Stream.empty();
    }
    BsonDocument operators =
        Values.isOperator(given)
            ? given.asDocument()
            : new BsonDocument(given.isRegularExpression() ? "$regex" : "$eq", given);
    List<SchemaNode> nodes = nodes(path);
    return operators.entrySet().stream()
        .flatMap(operator -> {
          BsonValue value = operator.getValue();
          return switch (operator.getKey()) {
            case "$eq" -> isEqual(path, value, nodes) ? parsed(path, "$eq", value) : Stream.empty();
            case "$all" ->
                value.asArray().stream().limit(VALUES_MAX).flatMap(each -> conditions(name, each));
            case "$elemMatch" -> ofElement(name, value);
            case "$exists" ->
                Values.isTrue(value) ? Stream.of(new Filter.Exists(path)) : Stream.empty();
            case "$gt", "$gte", "$lt", "$lte" ->
                isOrdered(value, nodes) ? parsed(path, operator.getKey(), value) : Stream.empty();
            case "$in" -> among(path, value.asArray(), nodes);
            case "$regex" ->
                operators.containsKey("$options") || has(nodes, "$regularExpression")
                    ? Stream.empty()
                    : Stream.of(regex(path, value));
            default -> Stream.empty();
          };
        });
  }

  /// Returns conditions that a document satisfies if one element of an array satisfies all of them.
  private Stream<Filter> ofElement(String array, BsonValue given) {
    if (Filters.isOnValue(given)) {
      // A nested $elemMatch or $all looks one level deeper than a path does.
      BsonDocument operators = Values.copy(given.asDocument());
      operators.keySet().removeAll(Set.of("$elemMatch", "$all"));
      return operators.isEmpty() ? Stream.empty() : conditions(array, operators);
    }
    return Filters.conjuncts(given)
        .flatMap(field -> conditions(array + "." + field.getKey(), field.getValue()));
  }

  private static Filter regex(Path path, BsonValue given) {
    BsonRegularExpression regex =
        given.isString()
            ? new BsonRegularExpression(Values.text(given))
            : given.asRegularExpression();
    return Filter.regex(path, TextPattern.parse(regex.getPattern(), regex.getOptions()));
  }

  private Stream<Filter> among(Path path, BsonArray values, List<SchemaNode> nodes) {
    if (values.isEmpty()
        || values.size() > IN_VALUES_MAX
        || !values.stream().allMatch(value -> isEqual(path, value, nodes))
        || !memory.tryReserve(IN_VALUE_BYTES * values.size())) {
      return Stream.empty();
    }
    List<Filter> parts =
        values.stream()
            .gather(Gatherers.windowFixed(VALUES_MAX))
            .flatMap(some -> parsed(path, "$in", Values.of(some)))
            .toList();
    return Stream.of(parts.size() == 1 ? parts.getFirst() : new Filter.Or(parts));
  }

  private static Stream<Filter> parsed(Path path, String operator, BsonValue value) {
    return Stream.of(
        FilterParser.parse(
            new String(
                StoredJson.write(
                    new BsonDocument(
                        ID.matcher(path.toString()).replaceFirst("\"$0\""),
                        new BsonDocument(operator, value))),
                UTF_8)));
  }

  /// Returns the engine's path, or null if the engine would resolve it differently.
  @Nullable Path stored(String dotted) {
    if (dotted.length() >= VALUES_MAX || dotted.startsWith("$")) {
      return null;
    }
    List<String> names = Values.path(dotted);
    boolean isPlain =
        names.stream()
            .noneMatch(name ->
                name.isEmpty()
                    || (name.startsWith("$") && !Filters.OF_REFERENCES.contains(name))
                    || Values.position(name) >= 0);
    return isPlain && (!names.getFirst().equals("_id") || hasIds.getAsBoolean())
        ? Ids.path(names)
        : null;
  }

  /// Returns whether the engine finds exactly the values at a path that equal a given one.
  boolean isEqual(Path path, BsonValue value) {
    return isEqual(path, value, nodes(path));
  }

  private boolean isEqual(Path path, BsonValue value, List<SchemaNode> nodes) {
    return isOrdered(value, nodes)
        || (value.isNull() && !has(nodes, "$undefined") && !isThroughArray(path.parent()))
        || (value instanceof BsonBinary binary && binary.getData().length < TEXT_MAX);
  }

  private boolean isOrdered(BsonValue value, List<SchemaNode> nodes) {
    return switch (value.getBsonType()) {
      case STRING ->
          collation.equals(Collation.SIMPLE)
              && Values.text(value).length() < TEXT_MAX
              && !has(nodes, "$symbol");
      case INT32, INT64, DOUBLE ->
          (value.isInt64() || Math.abs(Numbers.real(value)) < EXACT_MAX)
              && !has(nodes, "$numberDecimal")
              && !has(nodes, "$numberDouble");
      case DATE_TIME -> StoredJson.isText(value.asDateTime()) && areTexts(nodes, "$date");
      case OBJECT_ID, BOOLEAN -> true;
      default -> false;
    };
  }

  /// Returns the engine sort that gives the same order, or null if none does.
  @Nullable Sort sort(BsonDocument given) {
    List<Sort.Field> fields = new ArrayList<>();
    for (Map.Entry<String, BsonValue> key : given.entrySet()) {
      Path path = stored(key.getKey());
      // The engine takes the smallest value of each path separately, even within one array.
      if (path == null || !isSorted(nodes(path)) || (given.size() > 1 && isThroughArray(path))) {
        return null;
      }
      fields.add(new Sort.Field(path, Numbers.real(key.getValue()) < 0));
    }
    return collation.equals(Collation.SIMPLE) && fields.size() <= PATHS_MAX
        ? new Sort(fields)
        : null;
  }

  /// Returns whether a path or one of its ancestors has ever contained an array.
  boolean isThroughArray(Path path) {
    return isThroughArray(schema, path);
  }

  static boolean isThroughArray(Schema schema, Path path) {
    List<SchemaNode> nodes = List.of(schema.root());
    for (Path.Segment segment : path.segments()) {
      nodes = members(schema, nodes, ((Path.Name) segment).name());
      if (nodes.stream().anyMatch(node -> node.hasSeen(ValueType.ARRAY))) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether the engine distinguishes and orders the values at a path as MongoDB does.
  boolean isSorted(Path path) {
    return isSorted(nodes(path));
  }

  private boolean isSorted(List<SchemaNode> nodes) {
    if (nodes.stream().noneMatch(node -> node.hasSeen(ValueType.OBJECT))) {
      return true;
    }
    SchemaNode node = nodes.getFirst();
    return nodes.size() == 1
        && node.fieldCount() == 1
        && node.entry() == null
        && !node.hasSeen(ValueType.BOOLEAN)
        && !node.hasSeen(ValueType.ARRAY)
        && (has(nodes, "$oid") || (has(nodes, "$date") && areTexts(nodes, "$date")));
  }

  private List<SchemaNode> nodes(Path path) {
    List<SchemaNode> nodes = List.of(schema.root());
    for (Path.Segment segment : path.segments()) {
      nodes = members(schema, nodes, ((Path.Name) segment).name());
    }
    return nodes;
  }

  /// Returns the schema nodes of a field and of its array elements.
  private static List<SchemaNode> members(Schema schema, List<SchemaNode> nodes, String name) {
    List<SchemaNode> found = new ArrayList<>();
    for (SchemaNode node : nodes) {
      int field = schema.findField(node.id(), name);
      for (SchemaNode member = field == NodeNames.NONE ? node.entry() : schema.node(field);
          member != null;
          member = member.element()) {
        found.add(member);
      }
    }
    return found;
  }

  private boolean has(List<SchemaNode> nodes, String member) {
    return !members(schema, nodes, member).isEmpty();
  }

  private boolean areTexts(List<SchemaNode> nodes, String member) {
    return members(schema, nodes, member).stream()
        .noneMatch(node -> node.hasSeen(ValueType.OBJECT) || node.hasSeen(ValueType.INTEGER));
  }
}
