package dev.pinfold.acceptance.released;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The `pinfold` command of the class path, which may be that of a release, as a process.
public final class Program {

  private static final Path NATIVE_LIBRARIES = extractRocksDb();

  private Program() {}

  /// Otherwise each process extracts its own copy of the library, and a killed one leaves it
  /// behind.
  private static Path extractRocksDb() {
    // On other platforms, RocksDB ignores this file and extracts its own.
    String name = "librocksdbjni-linux64.so";
    try (InputStream library = ClassLoader.getSystemResourceAsStream(name)) {
      Path directory = Files.createDirectories(Path.of("target", "native").toAbsolutePath());
      if (library != null) {
        // The processes of other tests may be using the previous file.
        Path copy = Files.write(Files.createTempFile(directory, name, ""), library.readAllBytes());
        Files.move(copy, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
      }
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The command with its arguments, not yet started.
  static ProcessBuilder of(List<String> classes, List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "--enable-native-access=ALL-UNNAMED"));
    command.addAll(classes);
    command.add("dev.pinfold.cli.Pinfold");
    command.addAll(arguments);
    ProcessBuilder program = new ProcessBuilder(command);
    // What somebody has set for a server of their own is not for these.
    program.environment().keySet().removeIf(name -> name.matches("(PINFOLD|CLUSTER)_.*"));
    return program;
  }

  /// Runs a command to its end.
  ///
  /// @return what it printed
  /// @throws IllegalStateException if its exit code is not 0, with what it said
  static String run(String... arguments) throws IOException, InterruptedException {
    Path errors = Files.createTempFile("pinfold", ".err");
    try {
      Process process = of(classes(), List.of(arguments)).redirectError(errors.toFile()).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.waitFor() != 0) {
        throw new IllegalStateException(
            "pinfold " + String.join(" ", arguments) + ":\n" + output + Files.readString(errors));
      }
      return output;
    } finally {
      Files.delete(errors);
    }
  }

  /// The jar with the archive of its classes if the build has made one; else the class path.
  public static List<String> classes() {
    String archive = System.getProperty("pinfold.classes");
    return archive == null
        ? List.of("-cp", classPath())
        : List.of(
            "-XX:AOTCache=" + archive,
            "-Djava.library.path=" + NATIVE_LIBRARIES,
            "-Xlog:disable",
            "-Xlog:all=warning,aot*=off,cds*=off:stderr",
            "-cp",
            Path.of(archive).resolveSibling("pinfold.jar").toString());
  }

  /// Without the classes of the tests and what only they need to run.
  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.endsWith("test-classes") && !entry.contains("junit"))
        .collect(Collectors.joining(File.pathSeparator));
  }
}
