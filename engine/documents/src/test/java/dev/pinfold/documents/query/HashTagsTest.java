package dev.pinfold.documents.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.value.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HashTagsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "^\\{a:1\\}x {a:1}",
        "^\\{a} {a}",
        "^\\Q{a.b}\\E.* {a.b}",
        "^\\Q{a\\E\\Q} {a}",
        "^\\Q{a}\\E? none",
        "^\\{a}* none",
        "^\\{a.b\\} none",
        "^\\{a\\}|b none",
        "^\\{\\} none",
        "\\{a\\} none"
      },
      nullValues = "none")
  void of_aRegularExpression_returnsTheTagOfAllMatches(String regex, String tag) {
    assertEquals(tag, HashTags.of(new Filter.Regex(Path.of("_id"), TextPattern.parse(regex, ""))));
  }
}
