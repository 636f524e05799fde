package dev.pinfold.mongo.language;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.lang.UProperty;
import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.UnicodeSet;
import dev.pinfold.base.Operation;
import dev.pinfold.mongo.values.Code;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.WordlistLoader;
import org.apache.lucene.analysis.ro.RomanianAnalyzer;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.analysis.tr.TurkishAnalyzer;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;

/// Splits text into the terms of a text index, by MongoDB's rules and with Lucene's Snowball
/// stemmers and stop words. Terms are stored, so the result for a text must never change.
///
/// Safe for use by many threads.
enum TextLanguage {
  DANISH("da"),
  DUTCH("nl"),
  ENGLISH("en"),
  FINNISH("fi"),
  FRENCH("fr"),
  GERMAN("de"),
  HUNGARIAN("hu"),
  ITALIAN("it"),
  NORWEGIAN("nb"),
  PORTUGUESE("pt"),
  ROMANIAN("ro"),
  RUSSIAN("ru"),
  SPANISH("es"),
  SWEDISH("sv"),
  TURKISH("tr"),
  NONE("none");

  /// Longer words are not stemmed, because some stemmers take quadratic time.
  private static final int STEMMED_CHARS_MAX = 256;

  private static final UnicodeSet DELIMITERS =
      new UnicodeSet(
              "[[:Dash:][:Hyphen:][:Pattern_Syntax:][:Quotation_Mark:][:Terminal_Punctuation:][:White_Space:]]")
          .freeze();
  private static final Map<TextLanguage, CharArraySet> STOP_WORDS = new ConcurrentHashMap<>();

  /// The differences that a search respects. An index respects neither.
  record Sensitivity(boolean toCase, boolean toDiacritics) {
    static final Sensitivity NEITHER = new Sensitivity(false, false);
  }

  private final String code;

  TextLanguage(String code) {
    this.code = code;
  }

  /// Returns the language with an English name or a two-letter code.
  static TextLanguage named(String name, Code unknown) {
    for (TextLanguage each : values()) {
      if (each.name().equalsIgnoreCase(name) || each.code.equalsIgnoreCase(name)) {
        return each;
      }
    }
    throw unknown.of("language override unsupported: " + name);
  }

  private @Nullable SnowballStemmer stemmer() {
    return switch (this) {
      case DANISH -> new DanishStemmer();
      case DUTCH -> new DutchStemmer();
      case ENGLISH -> new EnglishStemmer();
      case FINNISH -> new FinnishStemmer();
      case FRENCH -> new FrenchStemmer();
      case GERMAN -> new GermanStemmer();
      case HUNGARIAN -> new HungarianStemmer();
      case ITALIAN -> new ItalianStemmer();
      case NORWEGIAN -> new NorwegianStemmer();
      case PORTUGUESE -> new PortugueseStemmer();
      case ROMANIAN -> new RomanianStemmer();
      case RUSSIAN -> new RussianStemmer();
      case SPANISH -> new SpanishStemmer();
      case SWEDISH -> new SwedishStemmer();
      case TURKISH -> new TurkishStemmer();
      case NONE -> null;
    };
  }

  private CharArraySet loadStopWords() {
    Set<String> words = new HashSet<>();
    try (InputStream corrections = TextLanguage.class.getResourceAsStream("stop-words.txt")) {
      luceneStopWords().forEach(word -> words.add(new String((char[]) word)));
      new String(Objects.requireNonNull(corrections).readAllBytes(), UTF_8)
          .lines()
          .map(line -> List.of(line.split(" ", -1)))
          .filter(line -> line.getFirst().equalsIgnoreCase(name()))
          .forEach(
              line ->
                  line.subList(2, line.size())
                      .forEach(line.get(1).equals("+") ? words::add : words::remove));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new CharArraySet(words, false);
  }

  private CharArraySet luceneStopWords() throws IOException {
    return switch (this) {
      case NONE -> CharArraySet.EMPTY_SET;
      case ROMANIAN -> RomanianAnalyzer.getDefaultStopSet();
      case TURKISH -> TurkishAnalyzer.getDefaultStopSet();
      default -> {
        try (InputStream list =
            SnowballFilter.class.getResourceAsStream(
                name().toLowerCase(Locale.ROOT) + "_stop.txt")) {
          yield WordlistLoader.getSnowballWordSet(Objects.requireNonNull(list));
        }
      }
    };
  }

  /// Passes the term of each word to an action, except for stop words.
  void forEachTerm(String text, Sensitivity sensitivity, Consumer<String> action) {
    SnowballStemmer stemmer = stemmer();
    CharArraySet stopWords = STOP_WORDS.computeIfAbsent(this, TextLanguage::loadStopWords);
    for (int start = skip(text, 0, true); start < text.length(); ) {
      int end = skip(text, start, false);
      String word = text.substring(start, end);
      start = skip(text, end, true);
      Operation.progress(2L * Operation.STEP + word.length());
      String folded = foldCase(word);
      if (!stopWords.contains(folded)) {
        String term = sensitivity.toCase() ? word : folded;
        if (stemmer != null && term.length() <= STEMMED_CHARS_MAX) {
          stemmer.setCurrent(term);
          stemmer.stem();
          term = stemmer.getCurrent();
        }
        action.accept(sensitivity.toDiacritics() ? term : withoutDiacritics(term));
      }
    }
  }

  /// Returns the position after a run of delimiters, or after a run of other characters.
  private int skip(String text, int from, boolean delimiters) {
    int at = from;
    while (at < text.length()) {
      int character = text.codePointAt(at);
      if (delimiters
          != (DELIMITERS.contains(character) && (character != '\'' || this != ENGLISH))) {
        break;
      }
      at += Character.charCount(character);
    }
    return at;
  }

  /// Returns the form of a text in which phrases are searched.
  String normalized(String text, Sensitivity sensitivity) {
    String folded = sensitivity.toCase() ? text : foldCase(text);
    return sensitivity.toDiacritics() ? folded : withoutDiacritics(folded);
  }

  private String foldCase(String text) {
    Operation.progress(text.length());
    StringBuilder folded = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      at += Character.charCount(character);
      folded.appendCodePoint(UCharacter.foldCase(character, this != TURKISH));
    }
    return folded.toString();
  }

  private static String withoutDiacritics(String text) {
    StringBuilder plain = new StringBuilder(text.length());
    for (int at = 0; at < text.length(); ) {
      int character = text.codePointAt(at);
      at += Character.charCount(character);
      if (!isDiacritic(character)) {
        plain.appendCodePoint(character < 0x80 ? character : base(character));
      }
    }
    return plain.toString();
  }

  private static boolean isDiacritic(int character) {
    return UCharacter.hasBinaryProperty(character, UProperty.DIACRITIC);
  }

  /// Returns the character that remains without the diacritics, if that is a single one.
  private static int base(int character) {
    String parts = Normalizer2.getNFDInstance().getDecomposition(character);
    if (parts == null) {
      return character;
    }
    Operation.progress(Operation.STEP);
    StringBuilder kept = new StringBuilder();
    parts.codePoints().filter(part -> !isDiacritic(part)).forEach(kept::appendCodePoint);
    String composed = Normalizer2.getNFCInstance().normalize(kept);
    return composed.codePointCount(0, composed.length()) == 1 ? composed.codePointAt(0) : character;
  }
}
