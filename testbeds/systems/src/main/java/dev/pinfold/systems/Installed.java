package dev.pinfold.systems;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Sha256;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/// Installs the programs that tests need into the user's cache, on first use. `etc/locks` has their
/// versions, and `etc/find-tools.sh` shares the directories.
final class Installed {
  private static final Path CACHE =
      Path.of(
          System.getenv()
              .getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache"),
          "pinfold");

  private static final boolean IS_LOCKED_PLATFORM =
      System.getProperty("os.name").equals("Linux")
          && System.getProperty("os.arch").equals("amd64");
  private static final String DEPENDENCY_PLUGIN =
      "org.apache.maven.plugins:maven-dependency-plugin:3.9.0";

  /// Creates a directory and installs a program in it.
  interface Installer {
    void installIn(Path directory) throws IOException;
  }

  private Installed() {}

  /// Returns a program from the PATH, or else from the packages of `NAME.conda.lock`.
  ///
  /// @throws TestAbortedException if the program is missing and may not be installed
  static Path program(String name, String program) throws IOException {
    Optional<Path> found = onPath(program);
    if (found.isPresent()) {
      return found.get();
    }
    boolean canInstall =
        !"no".equals(System.getenv("PINFOLD_INSTALL")) && onPath("micromamba").isPresent();
    if (!canInstall && !Files.isDirectory(condaPrefix(name))) {
      throw new TestAbortedException(
          "This test needs `%s`. Put it on the PATH, or provide micromamba to install it."
              .formatted(program));
    }
    return conda(name).resolve("bin").resolve(program);
  }

  static Optional<Path> onPath(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .map(directory -> Path.of(directory, name).toAbsolutePath())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  /// Returns the directory with the packages of `NAME.conda.lock`. Needs `micromamba`.
  static Path conda(String name) throws IOException {
    return once(condaPrefix(name), directory -> condaInto(name, directory));
  }

  static Path condaPrefix(String name) throws IOException {
    return prefix(name, readLock(name + ".conda.lock"));
  }

  /// Installs the packages of `NAME.conda.lock` in a new directory.
  static void condaInto(String name, Path directory) throws IOException {
    List<String> lock = readLock(name + ".conda.lock").lines().toList();
    List<String> packages =
        IS_LOCKED_PLATFORM
            ? words("--no-deps", lock.subList(1, lock.size()))
            : List.of(lock.getFirst().substring("# ".length()).split(" ", -1));
    run(
        words(
            "micromamba",
            "create",
            "-y",
            "--always-copy",
            "-p",
            directory,
            "--override-channels",
            "-c",
            "conda-forge",
            packages));
  }

  /// Returns the `node_modules` directory with the packages of `NAME/package-lock.json`.
  static Path npm(String name) throws IOException {
    String lock = readLock(name + "/package-lock.json");
    Installer installer =
        directory -> {
          Files.createDirectory(directory);
          Files.writeString(directory.resolve("package.json"), readLock(name + "/package.json"));
          Files.writeString(directory.resolve("package-lock.json"), lock);
          // Unlike `npm ci`, this accepts a lock without the native libraries of other platforms.
          run(
              words(
                  "npm",
                  "install",
                  "--no-audit",
                  "--no-fund",
                  "--ignore-scripts",
                  "--prefix",
                  directory));
        };
    return once(prefix(name, lock), installer).resolve("node_modules");
  }

  /// Returns the interpreter of a virtual environment with the packages of `NAME.pip.lock`.
  static Path pip(String name) throws IOException {
    String lock = readLock(name + ".pip.lock");
    Installer installer =
        directory -> {
          // Version managers read `.python-version` only within the checkout.
          run(new ProcessBuilder(words("python3", "-m", "venv", directory)));
          Path requirements = Files.writeString(directory.resolve("requirements.txt"), lock);
          run(
              words(
                  directory.resolve("bin/pip"),
                  "install",
                  "--quiet",
                  "--no-compile",
                  "--no-deps",
                  // Compiling DuckDB for an unsupported Python would take hours.
                  "--only-binary=duckdb",
                  "-r",
                  requirements));
        };
    return once(prefix(name, lock), installer).resolve("bin/python");
  }

  /// Returns a directory with a Maven artifact and its dependencies.
  static Path maven(String group, String artifact, String version) throws IOException {
    String pom =
        """
        <project><modelVersion>4.0.0</modelVersion><groupId>test</groupId><artifactId>test</artifactId><version>1</version>
        <dependencies><dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency></dependencies></project>
        """
            .formatted(group, artifact, version);
    Installer installer =
        directory -> {
          Path file = Files.writeString(Files.createDirectory(directory).resolve("pom.xml"), pom);
          run(words("mvn", "-B", "-q", "-f", file, DEPENDENCY_PLUGIN + ":copy-dependencies"));
        };
    return once(prefix(artifact, pom), installer).resolve("target/dependency");
  }

  /// Returns the directory with the unpacked zip file of a Maven artifact.
  static Path mavenZip(String group, String artifact, String version) throws IOException {
    String coordinates = String.join(":", group, artifact, version, "zip");
    return once(
        prefix(artifact, coordinates),
        directory ->
            run(
                words(
                    "mvn",
                    "-B",
                    "-q",
                    DEPENDENCY_PLUGIN + ":unpack",
                    "-Dartifact=" + coordinates,
                    "-DoutputDirectory=" + directory,
                    "-DmarkersDirectory=" + directory)));
  }

  private static String readLock(String file) throws IOException {
    try (InputStream lock = Installed.class.getResourceAsStream("locks/" + file)) {
      return new String(Objects.requireNonNull(lock, file).readAllBytes(), UTF_8);
    }
  }

  private static Path prefix(String name, String lock) {
    return CACHE.resolve(name + "-" + HexFormat.of().formatHex(Sha256.of(lock), 0, 6));
  }

  /// Runs an installer unless `prefix` links to a complete installation, and returns the link's
  /// target. A link is needed because conda and Python environments cannot be moved.
  static synchronized Path once(Path prefix, Installer installer) throws IOException {
    if (!Files.isDirectory(prefix)) {
      Files.createDirectories(Objects.requireNonNull(prefix.getParent()));
      try (FileChannel file = FileChannel.open(Path.of(prefix + ".lock"), CREATE, WRITE);
          FileLock _ = file.lock()) {
        if (!Files.isDirectory(prefix)) {
          install(prefix, installer);
        }
      }
    }
    return prefix.toRealPath();
  }

  private static void install(Path prefix, Installer installer) throws IOException {
    Path directory = Path.of(prefix + ".files");
    // An interrupted installation leaves this directory behind, and a deleted one leaves its link.
    Files.deleteIfExists(prefix);
    Disk.deleteTree(directory);
    installer.installIn(directory);
    // A script cannot take the file lock, and may have finished first.
    if (!Files.isDirectory(prefix)) {
      Files.createSymbolicLink(prefix, directory.getFileName());
    }
  }

  /// Returns a command line. A list contributes its elements.
  static List<String> words(Object... words) {
    return Stream.of(words)
        .<Object>flatMap(word -> word instanceof List<?> list ? list.stream() : Stream.of(word))
        .map(String::valueOf)
        .toList();
  }

  /// Runs a command, which must succeed.
  static void run(List<String> command) throws IOException {
    run(new ProcessBuilder(command).directory(new File("/")));
  }

  static void run(ProcessBuilder command) throws IOException {
    Process process = command.redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(command.command() + " failed: " + said);
    }
  }
}
