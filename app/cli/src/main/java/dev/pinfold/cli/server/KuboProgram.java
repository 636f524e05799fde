package dev.pinfold.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.cli.command.Output;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds Kubo's `ipfs` program for the demo, and installs it with micromamba if necessary.
final class KuboProgram {

  private static final String PACKAGE = "kubo=0.40.1";

  private KuboProgram() {}

  /// Returns the program, or null after noting why it is not available.
  static @Nullable Path findOrInstall(Output output) throws IOException, InterruptedException {
    Path found = onPath("ipfs");
    if (found != null) {
      return found;
    }
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path prefix =
        (cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache))
            .resolve("pinfold/kubo")
            .toAbsolutePath();
    Path cached = prefix.resolve("bin/ipfs");
    if (Files.isExecutable(cached)) {
      return cached;
    }
    if ("no".equals(System.getenv("PINFOLD_INSTALL"))) {
      output.note("ipfs is not on the PATH, and PINFOLD_INSTALL=no prevents installing Kubo");
      return null;
    }
    Path micromamba = onPath("micromamba");
    if (micromamba == null) {
      output.note("ipfs is not on the PATH, and there is no micromamba to install Kubo with");
      return null;
    }
    output.note(
        "installing Kubo from conda-forge into " + prefix + " (PINFOLD_INSTALL=no skips this)");
    Process install =
        new ProcessBuilder(
                micromamba.toString(),
                "create",
                "-y",
                "-p",
                prefix.toString(),
                "-c",
                "conda-forge",
                PACKAGE)
            .redirectErrorStream(true)
            .start();
    install.getOutputStream().close();
    String log = new String(install.getInputStream().readAllBytes(), UTF_8).strip();
    if (install.waitFor() != 0 || !Files.isExecutable(cached)) {
      output.note("micromamba could not install Kubo: " + log.substring(log.lastIndexOf('\n') + 1));
      return null;
    }
    return cached;
  }

  private static @Nullable Path onPath(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElse(null);
  }
}
