package dev.pinfold.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RedirectRulesTest {

  private static String apply(String rules, String path) {
    RedirectRules.Match match =
        RedirectRules.parse(rules).match(Target.of("bafkqaaa", path).names());
    return match == null ? "none" : match.status() + " " + match.target();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /a/ /b                          | /a               | 301 /b
          /a /b                           | /a/c             | none
          /a/* /b/:splat 302              | /a/x%20y//z/     | 302 /b/x%20y/z
          /a/* /b                         | /a/              | none
          /:id/:idx /:idx/:id 200         | /:idx/eth:0x1    | 200 /eth%3A0x1/%3Aidx
          /* /:splat                      | /%5Cother.example | 301 /%5Cother.example
          /é https://other.example/ü#top  | /%C3%A9          | 301 https://other.example/%C3%BC#top
          /a%20b /c                       | /a%20b           | 301 /c
          """)
  void match_rule_expandsItsPlaceholdersOnce(String rule, String path, String expected) {
    assertEquals(expected, apply("# comment\r\n\r\n" + rule + "\r\n", path));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a", "a /b", "/*/a /b", "/a javascript:x", "/a /b 301!", "/a /b 200 x"})
  void parse_invalidRule_namesItsLine(String rule) {
    Rejection rejection =
        assertThrows(Rejection.class, () -> RedirectRules.parse("/x /y\n" + rule));
    assertEquals(500, rejection.status);
    assertTrue(String.valueOf(rejection.getMessage()).contains("line 2"));
  }

  @Test
  void match_placeholderRepeatsALongPath_isRejected() {
    String rule = "/* /" + ":splat".repeat(10_000);
    assertEquals(
        414, assertThrows(Rejection.class, () -> apply(rule, "/" + "x".repeat(4_000))).status);
  }
}
