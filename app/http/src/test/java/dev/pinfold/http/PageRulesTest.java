package dev.pinfold.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.http.error.Failure;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which pages may use an API that browsers get into by themselves. The headers are those that
/// browsers send.
class PageRulesTest {

  private static final PageRules OPEN = new PageRules(Cors.READING, Set.of("pins.example.org"));

  private static String refusal(PageRules rules, boolean open, String method, String... headers) {
    Failure failure = rules.refusal(new MemoryTransport(method, "/pins", headers), open);
    return failure == null ? "" : failure.code();
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:9094, ''",
    "[::1]:9094, ''",
    "192.0.2.7:9094, ''",
    "localhost:9094, ''",
    "LOCALHOST, ''",
    "ui.localhost:9094, ''",
    "pins.example.org, ''",
    "Pins.Example.org:443, ''",
    "page.example:9094, unknown_host",
    "127.0.0.1.page.example, unknown_host",
    "localhost.page.example, unknown_host",
    "pins.example.org.page.example, unknown_host"
  })
  void anOpenApiAnswersToItsOwnNames(String host, String refusal) {
    assertEquals(refusal, refusal(OPEN, true, "GET", "Host", host));
  }

  @Test
  void programsNeedSendNothing() {
    assertEquals("", refusal(OPEN, true, "POST"));
    assertEquals("", refusal(new PageRules(Cors.NONE, null), true, "POST", "Host", "anything"));
  }

  @ParameterizedTest
  @CsvSource({
    "POST, http://page.example, foreign_page",
    "DELETE, http://page.example, foreign_page",
    "POST, null, foreign_page",
    "POST, http://127.0.0.1.page.example, foreign_page",
    "GET, http://page.example, ''",
    "POST, http://127.0.0.1:9094, ''",
    "POST, http://localhost:3000, ''",
    "POST, http://[::1]:3000, ''",
  })
  void aPageOfAnotherOriginMayDoWhatCorsSays(String method, String origin, String refusal) {
    assertEquals(refusal, refusal(OPEN, true, method, "Host", "127.0.0.1:9094", "Origin", origin));
  }

  @Test
  void anOriginThatIsListedByNameMayDoAll() {
    Cors listed = Cors.withTokens(Set.of("https://app.example.org"));
    assertEquals(
        "",
        refusal(new PageRules(listed, null), true, "PATCH", "Origin", "https://app.example.org"));
    assertEquals(
        "foreign_page",
        refusal(new PageRules(listed, null), true, "GET", "Origin", "https://app.example.com"));
  }

  @Test
  void theUsualPortIsNoOtherOrigin() {
    PageRules rules = new PageRules(Cors.NONE, null);
    assertEquals(
        "",
        refusal(rules, true, "POST", "Host", "pins.example:443", "Origin", "https://pins.example"));
    assertEquals(
        "foreign_page",
        refusal(rules, true, "POST", "Host", "pins.example:81", "Origin", "http://pins.example"));
  }

  /// A link may lead here; a picture of another page may not, as asking for work takes it away.
  @Test
  void whatAPageEmbedsIsOfThatPage() {
    PageRules rules = new PageRules(Cors.NONE, null);
    assertEquals(
        "",
        refusal(rules, true, "GET", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate"));
    assertEquals(
        "foreign_page",
        refusal(rules, true, "GET", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors"));
    assertEquals(
        "", refusal(rules, true, "GET", "Sec-Fetch-Site", "none", "Sec-Fetch-Mode", "no-cors"));
  }

  /// A browser remembers a password and sends it for any page; a token only its own page knows.
  @Test
  void credentialsThatBrowsersAddThemselvesAreNoBetter() {
    assertEquals(
        "foreign_page",
        refusal(
            OPEN, false, "POST", "Origin", "http://page.example", "Authorization", "Basic YTpi"));
    assertEquals(
        "",
        refusal(
            OPEN, false, "POST", "Origin", "http://page.example", "Authorization", "Bearer abc"));
    assertEquals("", refusal(OPEN, false, "POST", "Origin", "http://page.example"));
  }
}
