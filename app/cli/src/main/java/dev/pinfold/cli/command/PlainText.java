package dev.pinfold.cli.command;

/// Escapes untrusted text for a terminal. Control characters, line separators and bidirectional
/// overrides are shown in the form `\u001b`.
final class PlainText {

  private PlainText() {}

  static String of(String text) {
    if (text.chars().noneMatch(PlainText::acts)) {
      return text;
    }
    StringBuilder plain = new StringBuilder(text.length() + 16);
    text.chars()
        .forEach(
            c -> {
              if (acts(c)) {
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
