package dev.pinfold.mongo.language;

import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Fields;
import dev.pinfold.mongo.values.Values;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/// The fields of a text index with their weights and languages, and MongoDB's scoring of terms.
///
/// Safe for use by many threads.
public final class TextFields {
  public static final String WILDCARD = "$**";
  public static final int TERMS_MAX = 100_000;

  /// The factor for a term that is a whole string.
  private static final double EXACT_BOOST = 1.1;

  /// Receives an indexed string.
  interface Visitor {
    void visit(String text, TextLanguage language, int weight);
  }

  private final NavigableMap<String, Integer> weights = new TreeMap<>();
  private final boolean isWildcard;
  private final String languageField;
  final TextLanguage language;

  /// @param index a text index in the format of `listIndexes`
  public TextFields(Fields index) {
    index
        .document("weights")
        .forEach((path, weight) -> weights.put(path, weight.asNumber().intValue()));
    this.isWildcard = weights.containsKey(WILDCARD);
    this.languageField = index.text("language_override");
    this.language = TextLanguage.named(index.text("default_language"), Code.CANNOT_CREATE_INDEX);
  }

  /// Visits the indexed strings of a document.
  void forEach(BsonDocument document, Visitor visitor) {
    visit(document, "", language, visitor);
  }

  private void visit(BsonDocument document, String prefix, TextLanguage outer, Visitor visitor) {
    BsonValue override = document.get(languageField);
    if (override != null && !override.isString()) {
      throw Code.LANGUAGE_NOT_A_STRING.of(
          "the field "
              + languageField
              + " overrides the text index's language and must be a string");
    }
    TextLanguage inner =
        override == null
            ? outer
            : TextLanguage.named(Values.text(override), Code.LANGUAGE_UNSUPPORTED);
    document.forEach(
        (name, value) -> {
          if (!isWildcard || !name.equals(languageField)) {
            visit(value, prefix + name, false, inner, visitor);
          }
        });
  }

  private void visit(
      BsonValue value, String path, boolean inArray, TextLanguage inner, Visitor visitor) {
    Operation.progress(Operation.STEP + path.length());
    Integer weight = weights.get(path);
    if (value.isString() && (weight != null || isWildcard)) {
      visitor.visit(Values.text(value), inner, weight == null ? 1 : weight);
    } else if (value.isDocument() && (isWildcard || (weight == null && leadsOn(path)))) {
      visit(value.asDocument(), path + ".", inner, visitor);
    } else if (value.isArray() && (isWildcard || (!inArray && (weight != null || leadsOn(path))))) {
      value.asArray().forEach(element -> visit(element, path, true, inner, visitor));
    }
  }

  private boolean leadsOn(String path) {
    String next = weights.ceilingKey(path + ".");
    return next != null && next.startsWith(path + ".");
  }

  /// Returns a document's score for each of its terms that is wanted.
  public Map<String, Double> scores(BsonDocument document, Predicate<String> wanted) {
    Map<String, Double> scores = new HashMap<>();
    forEach(
        document,
        (text, itsLanguage, weight) -> {
          Map<String, Integer> counts = new HashMap<>();
          int[] words = {0};
          itsLanguage.forEachTerm(
              text,
              TextLanguage.Sensitivity.NEITHER,
              term -> {
                words[0]++;
                if (wanted.test(term)) {
                  counts.merge(term, 1, Integer::sum);
                  requireFew(counts);
                }
              });
          counts.forEach(
              (term, count) -> {
                // Each repetition of a term counts half as much as the one before.
                double frequency = 2 - Math.scalb(1.0, 1 - count);
                double density = 0.5 * count / words[0] + 0.5;
                double boost = equalsIgnoringAsciiCase(text, term) ? EXACT_BOOST : 1;
                scores.merge(term, weight * frequency * density * boost, Double::sum);
              });
          requireFew(scores);
        });
    return scores;
  }

  private static void requireFew(Map<String, ?> terms) {
    if (terms.size() > TERMS_MAX) {
      throw Code.CANNOT_BUILD_INDEX_KEYS.of(
          "a document can have at most " + TERMS_MAX + " distinct words in a text index");
    }
  }

  private static boolean equalsIgnoringAsciiCase(String text, String term) {
    return text.length() == term.length()
        && IntStream.range(0, term.length())
            .allMatch(
                at ->
                    text.charAt(at) == term.charAt(at)
                        || (text.charAt(at) < 0x80
                            && Character.toLowerCase(text.charAt(at)) == term.charAt(at)));
  }
}
