package dev.pinfold.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;

/// Formats byte counts in binary units.
public final class SizeText {

  private static final double KIB = 1_024;
  private static final String[] UNITS = {"KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};

  private SizeText() {}

  /// Formats a size from a response. Returns `?` if the server does not know or report it.
  public static String of(JsonNode bytes) {
    return bytes.asLong(-1) < 0 ? "?" : of(bytes.asLong());
  }

  /// Such as `1.5 GiB`.
  public static String of(long bytes) {
    if (bytes < KIB) {
      return bytes + " B";
    }
    double value = bytes / KIB;
    int unit = 0;
    while (value >= KIB && unit < UNITS.length - 1) {
      value /= KIB;
      unit++;
    }
    return String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit]);
  }
}
