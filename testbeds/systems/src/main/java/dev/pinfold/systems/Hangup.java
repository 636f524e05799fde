package dev.pinfold.systems;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Tells a test whether it can use `SIGHUP`.
public final class Hangup {

  /// The reason for skipping a test if the signal [is ignored][#isIgnored].
  public static final String IGNORED = "the signal is ignored, as under nohup";

  private Hangup() {}

  /// Returns whether this process ignores `SIGHUP`. Its children inherit that, and a JVM then
  /// cannot install a handler.
  public static boolean isIgnored() throws IOException {
    Path status = Path.of("/proc/self/status");
    // SIGHUP is the lowest bit of the hexadecimal mask.
    return Files.exists(status)
        && Files.readAllLines(status).stream()
            .anyMatch(line -> line.matches("SigIgn:.*[13579bdf]"));
  }
}
