package dev.pinfold.mongo.values;

import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RuleBasedCollator;
import com.ibm.icu.util.ULocale;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/// Builds the ICU collator for a collation document. ICU is loaded when the first one is needed.
final class Collators {
  private static final Pattern LOCALE = Pattern.compile("(\\w+)(?:@collation=([a-z0-9]+))?");
  private static final Set<String> LOCALES =
      Stream.of(Collator.getAvailableULocales())
          .map(ULocale::getName)
          .collect(Collectors.toUnmodifiableSet());
  private static final List<Integer> STRENGTHS =
      List.of(
          Collator.PRIMARY,
          Collator.SECONDARY,
          Collator.TERTIARY,
          Collator.QUATERNARY,
          Collator.IDENTICAL);

  private Collators() {}

  /// Returns a frozen collator. An option that is absent keeps the locale's default.
  static RuleBasedCollator of(Fields options) {
    RuleBasedCollator collator =
        (RuleBasedCollator) Collator.getInstance(locale(options.text("locale")));
    collator.setStrength(
        STRENGTHS.get(Math.clamp(options.count("strength", 3), 1, STRENGTHS.size()) - 1));
    Map.<String, Consumer<Boolean>>of(
            "caseLevel",
            collator::setCaseLevel,
            "numericOrdering",
            collator::setNumericCollation,
            "backwards",
            collator::setFrenchCollation,
            "normalization",
            on ->
                collator.setDecomposition(
                    on ? Collator.CANONICAL_DECOMPOSITION : Collator.NO_DECOMPOSITION))
        .forEach(
            (name, setter) -> {
              if (options.has(name)) {
                setter.accept(options.flag(name));
              }
            });
    if (options.has("caseFirst")) {
      String first = options.choice("caseFirst", "off", "upper", "lower");
      collator.setUpperCaseFirst(first.equals("upper"));
      collator.setLowerCaseFirst(first.equals("lower"));
    }
    if (options.has("alternate")) {
      collator.setAlternateHandlingShifted(
          options.choice("alternate", "non-ignorable", "shifted").equals("shifted"));
    }
    if (options.has("maxVariable")) {
      collator.setMaxVariable(
          options.choice("maxVariable", "punct", "space").equals("punct")
              ? Collator.ReorderCodes.PUNCTUATION
              : Collator.ReorderCodes.SPACE);
    }
    Code.BAD_VALUE.unless(
        !collator.isFrenchCollation() || collator.getStrength() > Collator.PRIMARY,
        "the collation option backwards requires a strength above 1");
    Code.BAD_VALUE.unless(
        !(collator.isUpperCaseFirst() || collator.isLowerCaseFirst())
            || collator.isCaseLevel()
            || collator.getStrength() > Collator.SECONDARY,
        "the collation option caseFirst requires caseLevel or a strength above 2");
    collator.freeze();
    return collator;
  }

  /// Returns the options that turn off a locale's case order, shifting and normalization.
  static BsonDocument neutralOptions(String locale) {
    RuleBasedCollator usual = (RuleBasedCollator) Collator.getInstance(locale(locale));
    return Values.document(
        "caseFirst", usual.isUpperCaseFirst() || usual.isLowerCaseFirst() ? "off" : null,
        "alternate", usual.isAlternateHandlingShifted() ? "non-ignorable" : null,
        "normalization", usual.getDecomposition() == Collator.NO_DECOMPOSITION ? null : false);
  }

  /// Rejects unknown locales and variants, for which ICU would silently use a default.
  private static ULocale locale(String name) {
    Matcher parts = LOCALE.matcher(name);
    Code.BAD_VALUE.unless(
        parts.matches()
            && LOCALES.contains(parts.group(1))
            && (parts.group(2) == null
                || List.of(
                        Collator.getKeywordValuesForLocale(
                            "collation", new ULocale(parts.group(1)), false))
                    .contains(parts.group(2))),
        "unsupported collation locale: " + name);
    return new ULocale(name);
  }
}
