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

/// The classes in `public-api.txt` are source and binary compatible with the last release, except
/// for the breaks in `accepted-breaks.txt`.
class PublicApiTest {

  private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();

  /// The library modules and their dependencies.
  private static final List<String> MODULES =
      List.of(
          "base",
          "engine/documents",
          "engine/replication",
          "engine/shards",
          "storage/zfs",
          "storage/volumes",
          "storage/backup");

  private static final Release LAST_RELEASE =
      new Release("9653f6858616e3310121e63bb4a46f1e7486edb7", MODULES);

  @TempDir Path scratch;

  @Test
  void onlyAcceptedBreaksExist() throws Exception {
    List<Path> classes =
        MODULES.stream().map(module -> REPOSITORY.resolve(module + "/target/classes")).toList();
    List<String> api = entries("public-api.txt").toList();
    SortedSet<String> found =
        ApiComparison.breaks(
            LAST_RELEASE.jar(REPOSITORY, scratch),
            Jars.pack(classes, scratch),
            type -> api.contains(type.replaceFirst("\\$.*", "")));
    List<String> breaks = List.copyOf(found);
    List<String> accepted = entries("accepted-breaks.txt").toList();
    assertEquals(
        "",
        missing(breaks, accepted),
        "These changes break programs written against the last release. Keep the old member as a deprecated delegate.");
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
