package dev.pinfold.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Keeps the judges independent of the product, so that a wrong decision cannot excuse itself.
class JudgesTest {
  private static final Path WORLD = Path.of("src/test/java/dev/pinfold/fleet/world");

  /// The classes that assemble the product's processes. They judge nothing.
  private static final Set<String> WIRING = Set.of("Servers.java", "Stores.java");

  private static final Pattern RULE =
      Pattern.compile(
          "dev\\.pinfold\\.pins\\.(rules|allocation|reconcile|quotas|requests|hosts|space|work"
              + "|classes|tiers|Requirement|Topology|Confirmations"
              + "|health\\.(?!HealthMonitor;|PinHealth;))[\\w.]*");

  private static final Pattern ERROR_TEXT =
      Pattern.compile(
          "(\\.|::)(error|waitReason|details)\\b|(?<!hasNonNull\\()\"/?(error|waiting|message)\""
              + "|getMessage\\(\\)\\s*\\.");

  static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.list(WORLD)) {
      return files.filter(file -> !WIRING.contains(file.getFileName().toString())).toList();
    }
  }

  @ParameterizedTest
  @MethodSource("sources")
  void judgeUsesNoProductRuleAndNoErrorText(Path source) throws IOException {
    String text = Files.readString(source);

    assertEquals(
        List.of(),
        Stream.of(RULE, ERROR_TEXT)
            .flatMap(pattern -> pattern.matcher(text).results())
            .map(MatchResult::group)
            .toList());
  }
}
