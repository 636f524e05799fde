package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What was made to be installed.
final class Made {

  /// The top of the checkout: tests run in the folder of their module.
  static final Path CHECKOUT = Path.of("..", "..").toAbsolutePath().normalize();

  static final Path PACKAGES = CHECKOUT.resolve("target/packages");
  static final Path REPOSITORY = CHECKOUT.resolve("target/repository");

  private Made() {}

  /// Returns the only package file whose name matches a glob.
  static Path matching(String glob) throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(PACKAGES, glob)) {
      files.forEach(found::add);
    }
    assertEquals(1, found.size(), PACKAGES + " has " + found);
    return found.getFirst();
  }

  /// Runs a program to its end.
  ///
  /// @return what it printed
  static String run(ProcessBuilder program) throws IOException, InterruptedException {
    Path output = Files.createTempFile("installed", ".out");
    try {
      // What somebody has set for a server of their own is not for these.
      program.environment().keySet().removeIf(name -> name.startsWith("PINFOLD_"));
      int status =
          program.redirectErrorStream(true).redirectOutput(output.toFile()).start().waitFor();
      String said = Files.readString(output);
      assertEquals(0, status, String.join(" ", program.command()) + "\n" + said);
      return said;
    } finally {
      Files.delete(output);
    }
  }
}
