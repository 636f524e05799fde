package dev.pinfold.cli.command;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Determines how to invoke this program, for printed commands that the user can paste.
public final class ProgramName {

  private static final String NAME = "pinfold";
  private static final Path IN_CHECKOUT = Path.of("app", "cli", "target", "pinfold.jar");

  private ProgramName() {}

  /// Returns `pinfold`, or the path of the launcher script when running from a source checkout.
  public static String get() {
    try {
      Path jar =
          Path.of(ProgramName.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (jar.endsWith(IN_CHECKOUT)) {
        Path script = jar.resolve("../../../..").normalize().resolve(NAME);
        Path here = Path.of(NAME).toAbsolutePath();
        return Files.isExecutable(script)
            ? script.equals(here) ? "./" + NAME : quoted(script)
            : NAME;
      }
    } catch (URISyntaxException e) {
      throw new IllegalStateException("The code source location is not a valid URI", e);
    }
    return NAME;
  }

  /// Quotes a path for a shell if necessary.
  public static String quoted(Path file) {
    String text = file.toString();
    return text.matches("[A-Za-z0-9_./+@%:,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
