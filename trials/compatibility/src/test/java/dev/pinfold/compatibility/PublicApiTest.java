package dev.pinfold.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The classes in `public-api.txt` are source and binary compatible with every release, except for
/// the breaks in `accepted-breaks.txt`.
class PublicApiTest {

  private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();

  /// The library modules of the releases before 1.0.0, and their dependencies.
  private static final List<String> MODULES =
      List.of(
          "base",
          "engine/documents",
          "engine/replication",
          "engine/shards",
          "storage/volumes",
          "storage/backup",
          "pins/model",
          "pins/core",
          "pins/embedded",
          "feeds/core");

  private static final List<String> MODULES_OF_VERSION_1 =
      Stream.concat(MODULES.stream(), Stream.of("storage/zfs")).toList();

  @TempDir Path scratch;

  static List<Release> releases() {
    return List.of(
        new Release(
            "5e3dcfee03150d59f1a48622fd923b57b2622b2e",
            List.of("base", "documents", "model", "pins")),
        new Release("e2df7b646fc82a4c59683f08e80d9222b571b5f5", MODULES),
        new Release("a89aa0455b78c874509b52a1f736e2046b38d11c", MODULES),
        new Release("9653f6858616e3310121e63bb4a46f1e7486edb7", MODULES_OF_VERSION_1));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void onlyAcceptedBreaksExist(Release release) throws Exception {
    List<Path> classes =
        MODULES_OF_VERSION_1.stream()
            .map(module -> REPOSITORY.resolve(module + "/target/classes"))
            .toList();
    List<String> api = entries("public-api.txt").toList();
    SortedSet<String> found =
        ApiComparison.breaks(
            release.jar(REPOSITORY, scratch),
            Jars.pack(classes, scratch),
            type -> api.contains(type.replaceFirst("\\$.*", "")));
    String prefix = release.name() + " ";
    List<String> breaks = found.stream().map(line -> prefix + line).toList();
    List<String> accepted =
        entries("accepted-breaks.txt").filter(line -> line.startsWith(prefix)).toList();
    assertEquals(
        "",
        missing(breaks, accepted),
        "These changes break programs written against a release. Keep the old member as a deprecated delegate.");
    assertEquals(
        "", missing(accepted, breaks), "Remove these obsolete lines from accepted-breaks.txt.");
  }

  @Test
  void aMissingCommitIsExplained() {
    Release missing = new Release("1".repeat(40), MODULES);
    String message =
        assertThrows(IllegalStateException.class, () -> missing.jar(REPOSITORY, scratch))
            .getMessage();
    assertTrue(message.contains("git fetch --unshallow"), message);
  }

  private static Stream<String> entries(String file) throws IOException {
    return Files.readAllLines(Path.of(file)).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"));
  }

  private static String missing(List<String> lines, List<String> from) {
    return lines.stream()
        .filter(line -> !from.contains(line))
        .map(line -> "\n" + line)
        .collect(Collectors.joining());
  }
}
