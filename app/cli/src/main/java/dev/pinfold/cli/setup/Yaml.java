package dev.pinfold.cli.setup;

import dev.pinfold.cli.command.Json;
import java.util.regex.Pattern;

/// Formats strings as YAML values.
final class Yaml {

  /// Matches values that need no quotes: plain scalars, and flow-style lists and maps.
  private static final Pattern PLAIN =
      Pattern.compile("[A-Za-z0-9./_-][A-Za-z0-9./_-]*(:[A-Za-z0-9./_-]+)*|[\\[{].*[\\]}]");

  private Yaml() {}

  static String text(String value) {
    return PLAIN.matcher(value).matches() ? value : Json.text(value);
  }
}
