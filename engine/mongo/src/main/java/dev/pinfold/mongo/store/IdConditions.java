package dev.pinfold.mongo.store;

import dev.pinfold.documents.query.Filter;
import dev.pinfold.documents.query.HashTags;
import dev.pinfold.documents.query.TextPattern;
import dev.pinfold.documents.value.Path;
import dev.pinfold.mongo.language.Filters;
import dev.pinfold.mongo.language.Selection;
import dev.pinfold.mongo.values.Collation;
import dev.pinfold.mongo.values.Values;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// Recognizes the conditions on `_id` that confine a filter to one hash tag: an equality, `$in`, an
/// anchored regular expression, and a range.
public final class IdConditions {
  private static final Path ID = Path.of("_id");

  private IdConditions() {}

  /// Returns the hash tag that a filter names, or null. It selects the record of a receipt, so
  /// servers of different releases must agree on it.
  public static @Nullable String tag(BsonValue filter) {
    return conditions(filter)
        .map(IdConditions::tagOfCondition)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseGet(() -> tagOfRange(conditions(filter)));
  }

  private static Stream<BsonValue> conditions(BsonValue filter) {
    return Filters.conjuncts(filter)
        .filter(condition -> condition.getKey().equals("_id"))
        .map(Map.Entry::getValue);
  }

  private static @Nullable String tagOfCondition(BsonValue condition) {
    List<BsonValue> ids = Filters.wanted(condition);
    if (ids != null) {
      return HashTags.of(ids.stream().map(id -> id.isString() ? Values.text(id) : "").toList());
    }
    Filter regex = regex(condition);
    return regex == null ? null : HashTags.of(regex);
  }

  /// Returns an engine filter on ids with the hash tag that all matches share, or null if neither a
  /// regular expression nor a range gives them one.
  static @Nullable Filter placement(Selection selection) {
    BsonDocument filter = selection.filter();
    Filter regex =
        conditions(filter)
            .map(IdConditions::regex)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    if (regex != null || !selection.context().collation().equals(Collation.SIMPLE)) {
      return regex;
    }
    String tag = tagOfRange(conditions(filter));
    return tag == null ? null : new Filter.Prefix(ID, tag);
  }

  /// Returns the filter for a regular expression whose prefix has a hash tag, or null.
  private static @Nullable Filter regex(BsonValue condition) {
    BsonValue given = condition;
    String options = "";
    if (condition instanceof BsonDocument operators
        && operators.get("$options", Values.of("")) instanceof BsonString letters) {
      given = operators.get("$regex");
      options = letters.getValue();
    }
    if (given instanceof BsonRegularExpression regex) {
      options += regex.getOptions();
    }
    String pattern =
        switch (given) {
          case BsonRegularExpression regex -> regex.getPattern();
          case BsonString text when condition.isDocument() -> text.getValue();
          case null, default -> "";
        };
    // The other options change what an anchored prefix matches.
    if (!pattern.startsWith("^\\") || !options.matches("[su]*")) {
      return null;
    }
    Filter regex = new Filter.Regex(ID, TextPattern.parse(pattern, options));
    return HashTags.of(regex) == null ? null : regex;
  }

  /// Returns the hash tag of a lower and an upper bound, which all strings between them share.
  private static @Nullable String tagOfRange(Stream<BsonValue> conditions) {
    String lower = null;
    String upper = null;
    for (BsonValue condition : conditions.filter(Values::isOperator).toList()) {
      for (Map.Entry<String, BsonValue> operator : condition.asDocument().entrySet()) {
        if (operator.getValue() instanceof BsonString bound) {
          switch (operator.getKey()) {
            case "$gt", "$gte" -> lower = bound.getValue();
            case "$lt", "$lte" -> upper = bound.getValue();
            default -> {}
          }
        }
      }
    }
    return lower == null || upper == null ? null : HashTags.of(List.of(lower, upper));
  }
}
