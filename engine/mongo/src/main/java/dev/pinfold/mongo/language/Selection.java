package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// A query on a collection: filter, sort and limit.
///
/// @param sort the sort; empty for the default order, or null if the order does not matter
/// @param wanted the maximum number of results that the caller reads
/// @param visible false for stored documents that neither the filter nor the sort may see
public record Selection(
    BsonDocument filter,
    @Nullable BsonDocument sort,
    long wanted,
    Context context,
    Predicate<BsonDocument> visible) {
  public static final long ALL = Long.MAX_VALUE;

  public Selection(BsonDocument filter, @Nullable BsonDocument sort, long wanted, Context context) {
    this(filter, sort, wanted, context, _ -> true);
  }

  /// Returns the same query with another sort and limit.
  public Selection sorted(@Nullable BsonDocument otherSort, long otherWanted) {
    return new Selection(filter, otherSort, otherWanted, context, visible);
  }

  public boolean sorts() {
    return sort != null && !sort.isEmpty();
  }

  /// Returns the filter together with the conditions that its `$expr` implies, which indexes can
  /// evaluate.
  public BsonDocument indexable() {
    List<BsonDocument> implied =
        Filters.conjuncts(filter)
            .filter(condition -> condition.getKey().equals("$expr"))
            .flatMap(condition -> implied(condition.getValue()))
            .toList();
    return implied.isEmpty()
        ? filter
        : Values.document("$and", Stream.concat(Stream.of(filter), implied.stream()).toList());
  }

  private Stream<BsonDocument> implied(BsonValue expression) {
    if (!Values.isOperator(expression)
        || !(Values.at(expression, List.of(Values.onlyName(expression)))
            instanceof BsonArray operands)) {
      return Stream.empty();
    }
    return switch (Values.onlyName(expression)) {
      case "$and" -> operands.stream().flatMap(this::implied);
      case "$eq" ->
          operands.size() == 2
              ? Stream.concat(
                  among(operands.get(0), List.of(constant(operands.get(1)))),
                  among(operands.get(1), List.of(constant(operands.get(0)))))
              : Stream.empty();
      case "$in" ->
          operands.size() == 2 && constant(operands.get(1)) instanceof BsonArray values
              ? among(operands.get(0), values)
              : Stream.empty();
      default -> Stream.empty();
    };
  }

  /// Returns the value of an operand that is the same for all documents, or else the missing value.
  private BsonValue constant(BsonValue operand) {
    if (operand instanceof BsonString text && text.getValue().startsWith("$")) {
      return text.getValue().startsWith("$$")
              && !text.getValue().startsWith("$$ROOT")
              && !text.getValue().startsWith("$$CURRENT")
          ? Expressions.compile(operand, context).of(new BsonDocument())
          : Values.MISSING;
    }
    return operand instanceof BsonArray array
        ? Values.of(array.stream().map(this::constant).toList())
        : operand.isDocument() ? Values.MISSING : operand;
  }

  private static Stream<BsonDocument> among(BsonValue field, List<BsonValue> values) {
    return field instanceof BsonString path
            && path.getValue().lastIndexOf('$') == 0
            && values.stream()
                .noneMatch(
                    value ->
                        value.isArray()
                            || value.isDocument()
                            || value.isRegularExpression()
                            || Values.isMissing(value))
        ? Stream.of(Values.document(path.getValue().substring(1), Values.document("$in", values)))
        : Stream.empty();
  }

  /// Returns the documents that match the filter.
  public Stream<BsonDocument> matching(Stream<BsonDocument> documents) {
    Predicate<BsonDocument> matches = new Filters(context).compile(filter);
    TextQuery text = TextQuery.in(filter);
    return (text == null ? documents : documents.<BsonDocument>map(text::scored))
        .filter(
            document -> {
              Operation.progress(Operation.STEP);
              return visible.test(document) && matches.test(document);
            });
  }

  /// Returns the documents that match the filter, sorted in memory.
  public Stream<BsonDocument> among(Stream<BsonDocument> documents) {
    return sorts()
        ? new Sorting(Objects.requireNonNull(sort), context)
            .first(wanted, matching(documents))
            .onClose(documents::close)
        : matching(documents);
  }
}
