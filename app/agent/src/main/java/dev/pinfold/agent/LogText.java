package dev.pinfold.agent;

import java.util.regex.Pattern;

/// Formats text from other systems for use within a single log line.
final class LogText {

  private static final Pattern CONTROLS = Pattern.compile("\\p{Cntrl}+");

  private LogText() {}

  static String line(Throwable failure) {
    return line(String.valueOf(failure.getMessage()));
  }

  static String line(String text) {
    return CONTROLS.matcher(text).replaceAll(" ").strip();
  }
}
