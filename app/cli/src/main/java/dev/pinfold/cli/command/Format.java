package dev.pinfold.cli.command;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The output format of a command.
public enum Format {
  /// The default: a table whose header goes to standard error when output is piped. See [Table].
  TEXT,
  TABLE,
  /// A table with all columns and exact times.
  WIDE,
  /// Names only.
  NAME,
  JSON;

  private static final Set<String> OPTIONS = Set.of("-o", "--output", "--enc", "--encoding");

  /// Whether the raw arguments request JSON. Usage errors need this before parsing has succeeded.
  static boolean isJson(List<String> arguments) {
    String before = "";
    for (String argument : arguments) {
      if (argument.equals("--")) {
        return false;
      }
      int equals = argument.indexOf('=');
      String name = equals < 0 ? before : argument.substring(0, equals);
      String value = argument.substring(equals + 1);
      if (argument.equals("--json")
          || argument.equalsIgnoreCase("-ojson")
          || (OPTIONS.contains(name) && value.equalsIgnoreCase("json"))) {
        return true;
      }
      before = argument;
    }
    return false;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
