package dev.pinfold.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/// A released commit. Its library is compiled from the Git history, because no repository has the
/// jars.
///
/// @param commit the full commit hash
/// @param modules the directories, at that commit, of the library modules and their dependencies
record Release(String commit, List<String> modules) {

  /// The abbreviated commit hash.
  String name() {
    return commit.substring(0, 8);
  }

  /// Returns a jar of the release's library, from the user's cache if it was built before.
  Path jar(Path repository, Path scratch) throws IOException, InterruptedException {
    Path cached = cache().resolve("%s-%08x.jar".formatted(commit, modules.hashCode()));
    if (!Files.exists(cached)) {
      Path built = Jars.compile(sources(repository, scratch), scratch);
      // Another build may share the cache, so the jar must appear there atomically.
      Path copy = Files.createTempFile(Files.createDirectories(cache()), name(), ".tmp");
      Files.copy(built, copy, StandardCopyOption.REPLACE_EXISTING);
      Files.move(copy, cached, StandardCopyOption.ATOMIC_MOVE);
    }
    return cached;
  }

  private static Path cache() {
    String configured = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path base =
        configured.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(configured);
    return base.resolve("pinfold/releases");
  }

  private Path sources(Path repository, Path scratch) throws IOException, InterruptedException {
    Path zip = scratch.resolve(commit + ".zip");
    List<String> command = new ArrayList<>(List.of("git", "archive", "-o", zip.toString(), commit));
    modules.forEach(module -> command.add(module + "/src/main/java"));
    Process git =
        new ProcessBuilder(command)
            .directory(repository.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8);
    if (git.waitFor() != 0) {
      throw new IllegalStateException(
          "Cannot read release %s from the Git history. The API check needs a full clone; in a shallow clone, run `git fetch --unshallow`. Git reported: %s"
              .formatted(name(), output.strip()));
    }
    Path sources = Files.createTempDirectory(scratch, "sources");
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        var entries = Files.walk(archive.getPath("/"))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path file = sources.resolve(entry.toString().substring(1));
        Files.createDirectories(file.getParent());
        Files.copy(entry, file);
      }
    }
    return sources;
  }
}
