package dev.pinfold.mongo.language;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TextLanguageTest {
  private static List<String> terms(TextLanguage language, String text) {
    List<String> terms = new ArrayList<>();
    language.forEachTerm(text, TextLanguage.Sensitivity.NEITHER, terms::add);
    return terms;
  }

  @Test
  void wordsAreSplitFoldedAndStemmed() {
    assertEquals(
        List.of("ann", "cafe", "run", "e", "mail", "a_b", "3", "5"),
        terms(TextLanguage.ENGLISH, "Ann's CAFÉS aren't running: e-mail «a_b» 3.5"));
    assertEquals(List.of("the", "ann", "s", "cafes"), terms(TextLanguage.NONE, "The Ann's cafés"));
  }

  /// Indexes store terms. If a new version of Lucene or ICU changes them, existing indexes must
  /// keep the old analysis, under their present function name.
  @Test
  void termsNeverChange() {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    for (String letters :
        List.of("aeiouaeinrstlmdgkyzcb", "aeinrstäöüßéèãçñőșțşţıİI'", "аеиоуяёнтслмвйюх")) {
      for (int word = 0; word < 5_000; word++) {
        random
            .ints(random.nextInt(1, 12), 0, letters.length())
            .forEach(at -> text.append(letters.charAt(at)));
        text.append(' ');
      }
    }
    assertEquals(
        -1_521_161_134,
        Stream.of(TextLanguage.values())
            .map(language -> terms(language, text.toString()))
            .toList()
            .hashCode());
  }
}
