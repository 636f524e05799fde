package dev.pinfold.mongo.language;

import dev.pinfold.documents.value.CodePoints;
import dev.pinfold.mongo.language.TextLanguage.Sensitivity;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.MemoryBudget;
import dev.pinfold.mongo.values.Scored;
import dev.pinfold.mongo.values.Values;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The operand of `$text`, parsed for the text index of a collection. [#bind] puts it in place of
/// the operand, so that the filter can be evaluated on any document, with or without the index.
@SuppressWarnings("serial") // A filter is never serialized by Java.
public final class TextQuery extends BsonDocument {
  private static final int SEARCH_CHARS_MAX = 100_000;
  private static final String SPACES = " \f\u000B\t\r\n";

  private final TextFields fields;
  private final Sensitivity sensitivity;

  /// The terms to look up in the index, of which a match has at least one.
  private final Set<String> indexed = new TreeSet<>(CodePoints.ORDER);

  private final Set<String> terms = new HashSet<>();
  private final Set<String> negatedTerms = new HashSet<>();
  private final List<String> phrases = new ArrayList<>();
  private final List<String> negatedPhrases = new ArrayList<>();

  public TextQuery(BsonValue operand, TextFields fields, MemoryBudget memory) {
    Fields given =
        Fields.of("$text", operand, "$search $language $caseSensitive $diacriticSensitive");
    putAll(given.all());
    this.fields = fields;
    this.sensitivity =
        new Sensitivity(given.flag("$caseSensitive"), given.flag("$diacriticSensitive"));
    String search = given.text("$search");
    Code.BAD_VALUE.unless(
        search.length() <= SEARCH_CHARS_MAX,
        "$search can have at most " + SEARCH_CHARS_MAX + " characters");
    memory.reserve((long) search.length() * MemoryBudget.FIELD_BYTES);
    parse(
        search,
        given.has("$language") && !given.text("$language").isEmpty()
            ? TextLanguage.named(given.text("$language"), Code.BAD_VALUE)
            : fields.language);
  }

  /// A hyphen at the start of a word negates everything up to the next space, or a phrase.
  private void parse(String search, TextLanguage language) {
    StringBuilder positive = new StringBuilder();
    StringBuilder negative = new StringBuilder();
    boolean negates = false;
    int phrase = -1;
    for (int at = 0; at < search.length(); at++) {
      char each = search.charAt(at);
      boolean afterSpace = at == 0 || SPACES.indexOf(search.charAt(at - 1)) >= 0;
      negates = (phrase < 0 && afterSpace) ? each == '-' : negates;
      if (each == '"' && phrase >= 0) {
        (negates ? negatedPhrases : phrases).add(search.substring(phrase, at));
        negates = false;
        phrase = -1;
      } else if (each == '"') {
        phrase = at + 1;
      }
      positive.append(negates ? ' ' : each);
      negative.append(negates && phrase < 0 ? each : ' ');
    }
    language.forEachTerm(positive.toString(), Sensitivity.NEITHER, indexed::add);
    language.forEachTerm(positive.toString(), sensitivity, terms::add);
    language.forEachTerm(negative.toString(), sensitivity, negatedTerms::add);
  }

  private static Stream<BsonValue> operands(BsonValue filter) {
    BsonDocument conditions = filter.asDocument();
    return conditions.containsKey("$text")
            || conditions.containsKey("$and")
            || conditions.containsKey("$or")
        ? Stream.concat(
            Stream.ofNullable(conditions.get("$text")),
            Stream.of("$and", "$or")
                .flatMap(
                    name ->
                        conditions.get(name) instanceof BsonArray parts
                            ? parts.stream()
                            : Stream.empty())
                .filter(BsonValue::isDocument)
                .flatMap(TextQuery::operands))
        : Stream.empty();
  }

  /// Returns whether a filter has a `$text` condition, bound or not.
  public static boolean isIn(BsonDocument filter) {
    return operands(filter).findAny().isPresent();
  }

  /// Returns the text query of a filter that [#bind] has returned, or null if it has none.
  public static @Nullable TextQuery in(BsonDocument filter) {
    return operands(filter).findAny().orElse(null) instanceof TextQuery query ? query : null;
  }

  /// Returns a filter with the operand of its `$text` condition parsed.
  public static BsonDocument bind(BsonDocument filter, Function<BsonValue, TextQuery> parser) {
    List<BsonValue> operands = operands(filter).limit(2).toList();
    Code.BAD_VALUE.unless(operands.size() <= 1, "a filter can have at most one $text condition");
    return operands.isEmpty() || operands.getFirst() instanceof TextQuery
        ? filter
        : replaced(filter, parser.apply(operands.getFirst())).asDocument();
  }

  /// Returns a filter without its `$text` condition.
  static BsonValue without(BsonDocument filter) {
    return isIn(filter) ? replaced(filter, Values.MISSING) : filter;
  }

  private static BsonValue replaced(BsonValue filter, BsonValue query) {
    if (!filter.isDocument()) {
      return filter;
    }
    BsonDocument copy = Values.copy(filter.asDocument());
    copy.replaceAll(
        (name, given) ->
            (name.equals("$and") || name.equals("$or")) && given instanceof BsonArray parts
                ? Values.of(parts.stream().map(part -> replaced(part, query)).toList())
                : given);
    if (copy.containsKey("$text")) {
      Values.put(copy, "$text", query);
    }
    return copy;
  }

  /// Rejects an operand that [#bind] has not reached.
  static TextQuery required(BsonValue operand) {
    if (operand instanceof TextQuery query) {
      return query;
    }
    throw Code.MISPLACED_TEXT_SEARCH.of(
        "$text is allowed only in a query or a leading $match, and not within $nor or $elemMatch");
  }

  /// Returns the terms whose scores add up to a document's score, in the order of the addition.
  public List<String> indexedTerms() {
    return List.copyOf(indexed);
  }

  /// Returns a document with its score, which is 0 if it has none of the terms.
  Scored scored(BsonDocument document) {
    if (document instanceof Scored scored) {
      return scored;
    }
    Map<String, Double> scores = new TreeMap<>(CodePoints.ORDER);
    scores.putAll(fields.scores(document, indexed::contains));
    return new Scored(document, scores.values().stream().reduce(0.0, Double::sum));
  }

  boolean matches(BsonDocument document) {
    return scored(document).score() > 0
        && (sensitivity.equals(Sensitivity.NEITHER) || hasAny(document, terms))
        && (negatedTerms.isEmpty() || !hasAny(document, negatedTerms))
        && phrases.stream().allMatch(phrase -> hasPhrase(document, phrase))
        && negatedPhrases.stream().noneMatch(phrase -> hasPhrase(document, phrase));
  }

  private boolean hasAny(BsonDocument document, Set<String> wanted) {
    boolean[] found = {false};
    fields.forEach(
        document,
        (text, language, _) ->
            language.forEachTerm(text, sensitivity, term -> found[0] |= wanted.contains(term)));
    return found[0];
  }

  private boolean hasPhrase(BsonDocument document, String phrase) {
    boolean[] found = {false};
    fields.forEach(
        document,
        (text, language, _) ->
            found[0] =
                found[0]
                    || new Substring(language.normalized(phrase, sensitivity))
                            .in(language.normalized(text, sensitivity), 0)
                        >= 0);
    return found[0];
  }
}
