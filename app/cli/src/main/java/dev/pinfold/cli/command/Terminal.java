package dev.pinfold.cli.command;

import java.io.IOException;
import java.nio.file.Path;

/// Detects whether standard output is a terminal, without `System.console()`, which takes longer
/// than many commands run.
final class Terminal {

  /// Set by the launcher to the width of the terminal, where standard output is one.
  static final String COLUMNS = "pinfold.columns";

  private static final Path OUTPUT = Path.of("/proc/self/fd/1");
  private static final int COLUMNS_USUAL = 80;

  private Terminal() {}

  /// Returns the terminal width, or 0 if standard output is not a terminal.
  static int columns() {
    int told = Integer.getInteger(COLUMNS, 0);
    return told > 0 ? told : isTerminal(OUTPUT) ? COLUMNS_USUAL : 0;
  }

  static boolean isTerminal(Path file) {
    try {
      String device = file.toRealPath().toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException | UnsupportedOperationException _) {
      // Not Linux: rely on the property that the launcher sets.
      return false;
    }
  }
}
