package dev.pinfold.acceptance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.opentest4j.TestAbortedException;

/// Packages from npm that tests need. They are installed once for each lock file, in `pinfold/npm`
/// of the user's cache, and all checkouts share them: nobody writes to them. The first time takes
/// up to a minute.
final class NpmPackages {

  /// What npm goes by.
  private static final List<String> FILES = List.of("package.json", "package-lock.json", ".npmrc");

  private static final String PACKAGES = "node_modules";

  /// npm writes it when everything else is there.
  private static final String LAST_WRITTEN = PACKAGES + "/.package-lock.json";

  private NpmPackages() {}

  /// Gives scripts the packages that are locked beside them.
  ///
  /// @param source has the lock file
  /// @param project gets a link `node_modules`
  /// @throws TestAbortedException if there is no Node.js
  static void link(Path source, Path project) throws IOException, InterruptedException {
    NodeJs.assumeThere();
    List<Path> files = new ArrayList<>();
    for (String name : FILES) {
      if (Files.exists(source.resolve(name))) {
        files.add(source.resolve(name));
      }
    }
    String version = digest(files);
    Path installed = Files.createDirectories(cache().resolve(version));
    // Tests of several modules, and of several checkouts, may run at once.
    try (FileChannel channel =
            FileChannel.open(
                installed.resolveSibling(version + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        var _ = channel.lock()) {
      if (!Files.exists(installed.resolve(LAST_WRITTEN))) {
        for (Path file : files) {
          Files.copy(
              file, installed.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        install(installed);
      }
      Path link = project.resolve(PACKAGES);
      if (!Files.exists(link) || !Files.isSameFile(link, installed.resolve(PACKAGES))) {
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, installed.resolve(PACKAGES));
      }
    }
  }

  private static Path cache() {
    String chosen = System.getenv("XDG_CACHE_HOME");
    Path caches =
        chosen == null || chosen.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(chosen);
    return caches.resolve("pinfold").resolve("npm");
  }

  private static String digest(List<Path> files) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (Path file : files) {
        digest.update(Files.readAllBytes(file));
      }
      return HexFormat.of().formatHex(digest.digest(), 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256", e);
    }
  }

  private static void install(Path directory) throws IOException, InterruptedException {
    System.err.println("Installing packages for tests into " + directory + " ...");
    Process npm =
        new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(npm.getInputStream(), StandardCharsets.UTF_8))) {
      lines.lines().forEach(line -> System.err.println("npm: " + line));
    }
    if (npm.waitFor() != 0) {
      throw new IOException("npm ci failed in " + directory + " with status " + npm.exitValue());
    }
  }
}
