package dev.pinfold.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks the table of supported types in `docs/reference/java-api.md`.
class SupportedApiTest {

  private static final Path DOCS = Path.of("../../docs");

  @Test
  void supportedTypes_comparedWithPublicApi_areAllListed() throws IOException {
    List<String> types = supportedTypes();
    types.removeAll(Files.readAllLines(Path.of("public-api.txt")));
    assertEquals(List.of(), types, "Add these types to public-api.txt.");
  }

  @Test
  void guideImports_comparedWithSupportedTypes_areAllSupported() throws IOException {
    String guide = Files.readString(DOCS.resolve("guides/document-library.md"));
    List<String> imports = new ArrayList<>(find("import (dev\\.pinfold\\.[\\w.]+);", guide));
    imports.removeAll(supportedTypes());
    assertEquals(List.of(), imports, "Add these types to docs/reference/java-api.md.");
  }

  private static List<String> supportedTypes() throws IOException {
    String page = Files.readString(DOCS.resolve("reference/java-api.md"));
    String section = find("(?s)\n## Supported types\n(.*?)\n## ", page).getFirst();
    List<String> types = new ArrayList<>();
    for (String row : find("(?m)^\\| (`[^|]+\\|[^|]+)\\|", section)) {
      List<String> names = find("`(.+?)`", row);
      names.stream()
          .skip(1)
          .forEach(type -> types.add("dev.pinfold." + names.getFirst() + "." + type));
    }
    return types;
  }

  /// Returns the first group of every match, and fails if there is none.
  private static List<String> find(String regex, String text) {
    List<String> found =
        Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    assertFalse(found.isEmpty(), "no match for " + regex);
    return found;
  }
}
