package dev.pinfold.acceptance;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.opentest4j.TestAbortedException;

/// Checks for Node.js, which the clients from npm need. Without it their tests are skipped, `./dev`
/// reports that, and CI fails.
final class NodeJs {

  private static final int REQUIRED = 20;

  private static final Pattern VERSION = Pattern.compile("v?([0-9]{1,5})\\..*");

  private NodeJs() {}

  /// Leaves the test out where there is no Node.js, or none that is new enough.
  ///
  /// @throws TestAbortedException what is missing
  static void assumeThere() throws IOException, InterruptedException {
    String found = version("node");
    Matcher node = VERSION.matcher(found);
    version("npm");
    if (!node.matches() || Integer.parseInt(node.group(1)) < REQUIRED) {
      throw new TestAbortedException(
          "The test needs Node.js " + REQUIRED + " or newer; there is " + found);
    }
  }

  private static String version(String program) throws IOException, InterruptedException {
    Process process;
    try {
      process =
          new ProcessBuilder(List.of(program, "--version"))
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      throw new TestAbortedException(
          "The test needs Node.js and npm; there is no \"" + program + "\"", e);
    }
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    process.waitFor();
    return said.strip();
  }
}
