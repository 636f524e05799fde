package dev.pinfold.acceptance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/// A folder of scripts below `target`, with the packages from npm that they need.
///
/// @param directory where it is
record NpmProject(Path directory) {

  /// The project of that name.
  static synchronized NpmProject ensure(String name) throws IOException, InterruptedException {
    Path source = Folders.scripts(name);
    Path directory = Files.createDirectories(Folders.target("npm").resolve(name));
    copy(source, directory);
    copy(Folders.scripts("shared"), Folders.target("npm").resolve("shared"));
    NpmPackages.link(source, directory);
    return new NpmProject(directory);
  }

  private static void copy(Path source, Path directory) throws IOException {
    try (Stream<Path> found = Files.walk(source)) {
      for (Path file : found.filter(Files::isRegularFile).toList()) {
        Path copy = directory.resolve(source.relativize(file).toString());
        // Another process may be running it.
        if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
          Files.createDirectories(copy.getParent());
          Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
        }
      }
    }
  }

  /// A copy of a package that is this project's own, so that it can be changed.
  Path copyOf(String name) throws IOException {
    Path packages = directory.resolve("node_modules").toRealPath();
    // The folder above is another one for each version.
    Path copy = directory.resolve(packages.getParent().getFileName());
    if (!Files.exists(copy)) {
      copy(packages.resolve(name), copy);
    }
    return copy;
  }

  /// Replaces a line of a file.
  ///
  /// @param start how the one line begins that is replaced
  static void replaceLine(Path path, String start, String replacement) throws IOException {
    List<String> lines = Files.readAllLines(path);
    if (lines.contains(replacement)) {
      return;
    }
    List<String> replaced =
        lines.stream().map(line -> line.startsWith(start) ? replacement : line).toList();
    if (!replaced.contains(replacement)) {
      throw new IOException("No line of " + path + " starts with " + start);
    }
    Files.write(path, replaced);
  }
}
