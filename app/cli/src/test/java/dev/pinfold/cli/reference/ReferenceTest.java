package dev.pinfold.cli.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.cli.client.RunningServer;
import dev.pinfold.cli.reference.ErrorsPage.Raised;
import dev.pinfold.cli.reference.MetricsPage.Metric;
import dev.pinfold.node.config.ConfigurationPage;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the generated pages in `docs/reference` match the code. `./dev reference` runs this
/// test with the system property `pinfold.reference.write`, which rewrites the pages first.
class ReferenceTest {

  private static final Path ROOT = Path.of("..", "..");

  private static Sources sources;

  @BeforeAll
  static void parse() throws IOException {
    sources = Sources.parse(ROOT);
  }

  private static void assertCurrent(String name, String generated) throws IOException {
    Path page = ROOT.resolve("docs/reference").resolve(name);
    if (Boolean.getBoolean("pinfold.reference.write")) {
      Files.writeString(page, generated);
    }
    assertIterableEquals(
        generated.lines().toList(),
        Files.exists(page) ? Files.readAllLines(page) : List.of(),
        "docs/reference/" + name + " is out of date: run ./dev reference");
  }

  @Test
  void commandsPageIsCurrent() throws IOException {
    assertCurrent("commands.md", CommandsPage.render());
  }

  @Test
  void configurationPageIsCurrent() throws IOException {
    assertCurrent("configuration.md", ConfigurationPage.render());
  }

  @Test
  void metricsPageIsCurrent() throws IOException {
    assertCurrent("metrics.md", MetricsPage.render(sources));
  }

  @Test
  void errorsPageIsCurrent() throws IOException {
    assertCurrent("errors.md", ErrorsPage.render(sources));
  }

  @Test
  void everyMetricOfARunningServerIsListed(@TempDir Path data) throws IOException {
    String scrape;
    try (RunningServer running = RunningServer.start(data, Map.of(), 1)) {
      assertEquals(
          0, running.run("pin", "add", "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG").code());
      try (InputStream in = running.server().adminUri().resolve("/metrics").toURL().openStream()) {
        scrape = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    }
    String listed =
        MetricsPage.metrics(sources).stream()
            .map(metric -> metric.name().replaceAll("\\{\\w+}", "\\\\w+") + " " + metric.type())
            .collect(Collectors.joining("|"));
    List<String> exposed = groups("# TYPE ((?!jvm_|process_).+)", scrape);
    assertFalse(exposed.isEmpty(), scrape);
    assertEquals(List.of(), exposed.stream().filter(one -> !one.matches(listed)).toList());
  }

  @Test
  void metricsDeclaredThroughHelperMethodsAreListed() {
    Map<String, Metric> metrics =
        MetricsPage.metrics(sources).stream().collect(Collectors.toMap(Metric::name, one -> one));
    assertEquals("pool, quantile", metrics.get("pinfold_zfs_pool_read_latency_seconds").labels());
    assertEquals("pool", metrics.get("pinfold_zfs_pool_size_bytes").labels());
    assertEquals("gauge", metrics.get("pinfold_checkpoints_kept").type());
    assertEquals("counter", metrics.get("pinfold_feed_rows_total").type());
  }

  @Test
  void errorCodes_declaredAndRaised_areTheSame() throws IllegalAccessException {
    Set<String> declared = new TreeSet<>();
    for (Field field : ErrorCodes.class.getFields()) {
      String code = (String) field.get(null);
      assertEquals(field.getName().toLowerCase(Locale.ROOT), code);
      declared.add(code);
    }
    assertIterableEquals(declared, ErrorsPage.errors(sources).keySet());
  }

  @Test
  void errorCodes_inShippedSources_areNeverLiterals() {
    assertEquals(
        List.of(),
        ErrorCodeLiterals.find(sources, ErrorsPage.errors(sources).keySet()),
        "use the constants of ErrorCodes");
  }

  @Test
  void errorCodeLiterals_ofEachForm_areFound(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("pom.xml"), "<module>sample</module>");
    Files.writeString(
        Files.createDirectories(root.resolve("sample/src/main/java")).resolve("Sample.java"),
        """
        class Sample {
          int run(Problem p) {
            Problem.of(kind, "a", "message");
            helper("known_code", "usage");
            use(p.code().equals("b"), "c".equals(p.code()), Set.of("d").contains(p.code()));
            return switch (p.code()) { case "e" -> 1; default -> 0; };
          }
        }
        """);
    List<String> found = ErrorCodeLiterals.find(Sources.parse(root), Set.of("known_code", "usage"));
    assertEquals(
        List.of("a", "known_code", "b", "c", "d", "e"), groups(": (.+)", String.join("\n", found)));
  }

  @Test
  void everyErrorCodeIsInLowerSnakeCase() {
    Set<String> listed = ErrorsPage.errors(sources).keySet();
    assertEquals(
        List.of(), listed.stream().filter(code -> !code.matches("[a-z][a-z0-9_]*")).toList());
  }

  @Test
  void aCodeAndAKindThatDependOnOneConditionStayTogether() {
    assertEquals(
        List.of("INVALID"),
        ErrorsPage.errors(sources).get("peer_ambiguous").stream()
            .map(Raised::kind)
            .distinct()
            .toList());
  }

  private static List<String> groups(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1)).toList();
  }
}
