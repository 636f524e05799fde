package dev.pinfold.console;

import static dev.pinfold.http.Access.OPEN;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.Routes;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that need no browser. The `console` part of the acceptance tests runs in Chromium.
class ConsoleTest {

  private static final Path FILES = Path.of("src/main/resources/dev/pinfold/console");
  private static final Console CONSOLE =
      new Console(URI.create("https://gateway.example:8443/base/"));
  private static final Api API =
      Api.named("admin")
          .router(
              new Routes<Console>()
                  .add("GET /", OPEN, RETRY, console -> console)
                  .add("GET /console/{file...}", OPEN, RETRY, console -> console)
                  .bind(CONSOLE))
          .errors(ErrorShape.problemDetails())
          .authenticator(new OpenAccess(new Principal("operator")))
          .build();

  private static MemoryTransport get(String target, String... headers) {
    MemoryTransport transport = new MemoryTransport("GET", target, headers).finish();
    API.handle(transport);
    return transport;
  }

  private static Set<String> all(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(found -> found.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /// Adds a module and all that it imports.
  private static void load(String module, Set<String> loaded) {
    if (loaded.add(module)) {
      MemoryTransport answer = get("/" + module);
      assertEquals(200, answer.status(), module);
      all("from ?['\"](\\.[^'\"]+)", answer.body())
          .forEach(other -> load(URI.create(module).resolve(other).toString(), loaded));
    }
  }

  private static Map<String, Set<String>> texts(String language) {
    Map<String, Set<String>> places = new TreeMap<>();
    Pattern.compile("(?m)^  '([^']+)': (.*)")
        .matcher(get("/console/texts/" + language + ".js").body())
        .results()
        .forEach(line -> assertNull(places.put(line.group(1), all("\\{(\\w+)}", line.group(2)))));
    return places;
  }

  @Test
  void thePageNamesAllThatTheOverviewImports() {
    Set<String> loaded = new TreeSet<>();
    List.of("app", "pages/overview", "texts/en")
        .forEach(name -> load("console/" + name + ".js", loaded));
    assertEquals(loaded, all("\"(console/[^\"]+\\.js)\"", get("/").body()));
  }

  @Test
  void everyPageLoadsAndHasItsTextsInEachLanguage() throws IOException {
    Set<String> loaded = new TreeSet<>();
    load("console/app.js", loaded);
    try (Stream<Path> pages = Files.list(FILES.resolve("pages"))) {
      pages.forEach(page -> load("console/pages/" + page.getFileName(), loaded));
    }
    Set<String> keys = new TreeSet<>();
    loaded.forEach(module -> keys.addAll(all("\\bt\\('([^']+)'", get("/" + module).body())));
    assertTrue(keys.removeAll(texts("en").keySet()));
    assertEquals(Set.of(), keys);
    assertEquals(texts("en"), texts("ru"));
  }

  @Test
  void policy_withGateway_allowsItOnlyForDataAndMedia() {
    String policy = Objects.requireNonNull(get("/").headers().get("Content-Security-Policy"));
    assertEquals(
        Set.of("connect-src", "img-src", "media-src"), all("([a-z-]+) [^;]*gateway", policy));
    assertEquals(
        Set.of("https://gateway.example:8443", "https://*.ipfs.gateway.example:8443"),
        all("(http[^ ;]*)", policy));
  }

  @Test
  void aFileIsPackedAndNotSentTwice() {
    MemoryTransport packed = get("/console/style.css", "Accept-Encoding", "br, gzip");
    assertEquals("gzip", packed.headers().get("Content-Encoding"));
    String tag = Objects.requireNonNull(packed.headers().get("ETag"));
    assertEquals(304, get("/console/style.css", "If-None-Match", tag).status());
    assertEquals(200, get("/console/app.js", "If-None-Match", tag).status());
  }

  @Test
  void nothingElseOfTheJarIsServed() {
    for (String name :
        List.of(
            "Console.class",
            "index.html",
            "none.js",
            "..%2Fconsole%2Fapp.js",
            "%2Fapp.js",
            "pages")) {
      assertEquals(404, get("/console/" + name).status(), name);
    }
  }
}
