package dev.pinfold.cli.command;

import java.util.function.IntPredicate;

/// Escapes untrusted text for a terminal. Control characters, line separators and bidirectional
/// overrides are shown in the form `\u001b`.
final class PlainText {

  private PlainText() {}

  static String of(String text) {
    return escape(text, PlainText::acts);
  }

  /// Escapes text that may have several lines and tabs.
  static String ofLines(String text) {
    return escape(text, c -> c != '\n' && c != '\t' && acts(c));
  }

  /// Escapes the characters that JSON allows in strings, but that a terminal interprets.
  static String ofJson(String json) {
    return escape(json, c -> c >= ' ' && acts(c));
  }

  private static String escape(String text, IntPredicate escaped) {
    if (text.chars().noneMatch(escaped)) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length() + 16);
    text.chars()
        .forEach(
            c -> {
              if (escaped.test(c)) {
                plain.append(String.format("\\u%04x", c));
              } else {
                plain.append((char) c);
              }
            });
    return plain.toString();
  }

  private static boolean acts(int c) {
    return Character.isISOControl(c)
        || c == '\u061c'
        || c == '\u200e'
        || c == '\u200f'
        || (c >= '\u2028' && c <= '\u202e')
        || (c >= '\u2066' && c <= '\u2069');
  }
}
