package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Installs the programs that tests need into the user's cache, on first use.
final class Installed {
  static final Path CACHE =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "pinfold");

  private Installed() {}

  /// The prefix of a package of conda-forge; needs `micromamba`.
  static Path conda(String name, String version) throws IOException {
    Path prefix = CACHE.resolve(name);
    return once(
        prefix,
        "micromamba",
        "create",
        "-y",
        "-p",
        prefix.toString(),
        "-c",
        "conda-forge",
        name + "=" + version);
  }

  /// The `node_modules` with a package of npm.
  static Path npm(String spec) throws IOException {
    Path prefix = CACHE.resolve(spec);
    return once(
            prefix,
            "npm",
            "install",
            "--no-audit",
            "--no-fund",
            "--ignore-scripts",
            "--prefix",
            prefix.toString(),
            spec)
        .resolve("node_modules");
  }

  /// Returns the interpreter of a virtual environment with packages from PyPI.
  ///
  /// @param name selects the resource `NAME.lock`, which has the exact version of every package
  static Path pip(String name) throws IOException {
    List<String> requirements;
    try (InputStream lock =
        Objects.requireNonNull(Installed.class.getResourceAsStream(name + ".lock"), name)) {
      requirements =
          new String(lock.readAllBytes(), UTF_8)
              .lines()
              .filter(line -> !line.startsWith("#"))
              .toList();
    }
    Path prefix = CACHE.resolve("%s-%08x".formatted(name, requirements.hashCode()));
    String script =
        "python3 -m venv \"$0\" && \"$0/bin/python\" -m pip install --quiet --no-compile --no-deps \"$@\"";
    Stream<String> command = Stream.of("sh", "-c", script, prefix.toString());
    return once(prefix, Stream.concat(command, requirements.stream()).toArray(String[]::new))
        .resolve("bin/python");
  }

  /// A directory with an artefact and all that it needs, apart from Pinfold's own libraries.
  static Path maven(String group, String artefact, String version) throws IOException {
    Path prefix = Files.createDirectories(CACHE.resolve(artefact + "-" + version));
    Path pom =
        Files.writeString(
            prefix.resolve("pom.xml"),
            """
            <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>test</artifactId><version>1</version>
            <dependencies><dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency></dependencies></project>
            """
                .formatted(group, artefact, version));
    return once(
            prefix,
            "mvn",
            "-B",
            "-q",
            "-f",
            pom.toString(),
            "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies")
        .resolve("target/dependency");
  }

  /// Returns the directory with the unpacked zip file of a Maven artifact.
  static Path mavenZip(String group, String artifact, String version) throws IOException {
    Path prefix = CACHE.resolve(artifact + "-" + version);
    return once(
        prefix,
        "mvn",
        "-B",
        "-q",
        "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:unpack",
        "-Dartifact=" + String.join(":", group, artifact, version, "zip"),
        "-DoutputDirectory=" + prefix,
        "-DmarkersDirectory=" + prefix);
  }

  private static synchronized Path once(Path prefix, String... command) throws IOException {
    if (Files.notExists(prefix.resolve(".installed"))) {
      run(List.of(command));
      Files.writeString(prefix.resolve(".installed"), "");
    }
    return prefix;
  }

  /// Runs a command, which must succeed.
  static void run(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command + " failed: " + said);
    }
  }
}
