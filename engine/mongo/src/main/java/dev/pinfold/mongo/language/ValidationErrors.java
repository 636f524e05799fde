package dev.pinfold.mongo.language;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.CommandException;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// Explains why a document fails a validator, in the format of MongoDB's `errInfo`.
public final class ValidationErrors {
  /// The heap size above which the details are omitted. They may quote a value many times.
  private static final int DETAILS_BYTES_MAX = 1 << 20;

  private final BsonDocument document;
  private final Context context;

  private ValidationErrors(BsonDocument document, Context context) {
    this.document = document;
    this.context = context;
  }

  /// Returns the error for a document that does not match the validator.
  public static CommandException of(BsonValue validator, BsonDocument document, Context context) {
    BsonDocument details =
        context.memory().scoped(() -> new ValidationErrors(document, context).filter(validator));
    return new CommandException(
        Code.DOCUMENT_VALIDATION_FAILURE,
        "Document failed validation",
        Values.document(
            "errInfo",
            Values.document(
                "failingDocumentId",
                document.get("_id"),
                "details",
                isSmall(details)
                    ? details
                    : Values.document("note", "the details are too large"))));
  }

  private static boolean isSmall(BsonDocument details) {
    try {
      return MemoryBudget.sizeOf(details) <= DETAILS_BYTES_MAX;
    } catch (CommandException e) {
      if (e.code() != Code.OVERFLOW) {
        throw e;
      }
      return false;
    }
  }

  private BsonDocument filter(BsonValue filter) {
    List<BsonValue> clauses = new ArrayList<>();
    filter.asDocument().forEach((name, given) -> clauses.add(new BsonDocument(name, given)));
    if (clauses.size() != 1) {
      return clauses("$and", clauses);
    }
    String name = Values.onlyName(filter);
    BsonValue given = Values.at(filter, List.of(name));
    return switch (name) {
      case "$and", "$or" -> clauses(name, given.asArray());
      case "$jsonSchema" ->
          new JsonSchema(given, context)
              .explain(Values.document("operatorName", name), "schemaRulesNotSatisfied", document);
      default ->
          name.startsWith("$")
              ? Values.document(
                  "operatorName", name, "specifiedAs", filter, "reason", "expression did not match")
              : condition(name, given);
    };
  }

  private boolean matches(BsonValue filter) {
    return context.memory().scoped(() -> new Filters(context).compile(filter).test(document));
  }

  private BsonDocument clauses(String operator, List<BsonValue> clauses) {
    List<BsonDocument> failed = new ArrayList<>();
    for (int at = 0; at < clauses.size(); at++) {
      if (!matches(clauses.get(at))) {
        context.memory().reserve(12L * MemoryBudget.FIELD_BYTES);
        failed.add(Values.document("index", at, "details", filter(clauses.get(at))));
      }
    }
    return Values.document("operatorName", operator, "clausesNotSatisfied", failed);
  }

  private BsonDocument condition(String path, BsonValue given) {
    if (Values.isOperator(given)
        && given.asDocument().size() > 1
        && !given.asDocument().containsKey("$options")) {
      return clauses(
          "$and",
          given.asDocument().entrySet().stream()
              .<BsonValue>map(
                  each -> Values.document(path, Values.document(each.getKey(), each.getValue())))
              .toList());
    }
    List<BsonValue> found =
        PathResolver.elements(document, Values.path(path))
            .filter(value -> !Values.isMissing(value))
            .toList();
    String operator =
        Values.isOperator(given)
            ? given.asDocument().getFirstKey()
            : given.isRegularExpression() ? "$regex" : "$eq";
    BsonValue only = found.size() == 1 ? found.getFirst() : null;
    return Values.document(
        "operatorName",
        operator,
        "specifiedAs",
        Values.document(path, given),
        "reason",
        reason(operator, !found.isEmpty()),
        "consideredValue",
        operator.equals("$exists") ? null : only,
        "consideredValues",
        found.size() > 1 ? found : null,
        "consideredType",
        only != null && operator.equals("$type") ? Values.typeName(only.getBsonType()) : null);
  }

  private static String reason(String operator, boolean exists) {
    if (operator.equals("$exists")) {
      return exists ? "path does exist" : "path does not exist";
    }
    return !exists
        ? "field was missing"
        : switch (operator) {
          case "$type" -> "type did not match";
          case "$regex" -> "regular expression did not match";
          case "$in" -> "no matching value found in array";
          default -> "comparison failed";
        };
  }
}
