package dev.pinfold.compatibility;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// Builds the jars that japicmp compares.
final class Jars {

  /// The class path of this test without Pinfold's own modules.
  static final List<String> THIRD_PARTY =
      Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
          .filter(entry -> entry.endsWith(".jar"))
          .filter(entry -> !Path.of(entry).getFileName().toString().startsWith("pinfold-"))
          .toList();

  private Jars() {}

  /// Compiles all Java files below `sources` and returns a jar of the classes, inside `scratch`.
  static Path compile(Path sources, Path scratch) throws IOException {
    Path classes = Files.createTempDirectory(scratch, "classes");
    List<String> arguments =
        new ArrayList<>(List.of("-encoding", "UTF-8", "-proc:none", "-nowarn"));
    arguments.addAll(List.of("-cp", String.join(File.pathSeparator, THIRD_PARTY)));
    arguments.addAll(List.of("-d", classes.toString()));
    try (Stream<Path> files = Files.walk(sources)) {
      files.map(Path::toString).filter(file -> file.endsWith(".java")).forEach(arguments::add);
    }
    run("javac", arguments);
    return pack(List.of(classes), scratch);
  }

  /// Returns a jar of the given class directories, inside `scratch`.
  static Path pack(List<Path> directories, Path scratch) throws IOException {
    Path jar = Files.createTempDirectory(scratch, "jar").resolve("classes.jar");
    List<String> arguments = new ArrayList<>(List.of("--create", "--file", jar.toString()));
    for (Path directory : directories) {
      try (Stream<Path> files = Files.walk(directory)) {
        files
            .map(file -> directory.relativize(file).toString())
            .filter(file -> file.endsWith(".class"))
            .forEach(file -> arguments.addAll(List.of("-C", directory.toString(), file)));
      }
    }
    run("jar", arguments);
    return jar;
  }

  private static void run(String tool, List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    ToolProvider provider = ToolProvider.findFirst(tool).orElseThrow();
    if (provider.run(writer, writer, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException(tool + " failed:\n" + output);
    }
  }
}
