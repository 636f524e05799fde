package dev.pinfold.base;

import java.util.regex.Pattern;

/// Formats text from other systems for use within a single log line.
public final class LogText {

  private static final Pattern CONTROLS = Pattern.compile("\\p{Cntrl}+");

  private LogText() {}

  public static String line(Throwable failure) {
    return line(String.valueOf(failure.getMessage()));
  }

  public static String line(String text) {
    return CONTROLS.matcher(text).replaceAll(" ").strip();
  }
}
