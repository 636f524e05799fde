package dev.pinfold.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.charset.CharacterCodingException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Strictly decodes RFC 3986 percent-encoding.
final class PercentCode {

  /// The meaning of `+`: a space in queries, and itself in paths.
  enum Plus {
    IS_PLUS,
    IS_SPACE
  }

  /// `URLDecoder` accepts a sign in an escape.
  private static final Pattern MALFORMED_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

  private PercentCode() {}

  /// Decodes a string. Returns null if an escape is malformed or the bytes are not UTF-8.
  static @Nullable String decode(String escaped, Plus plus) {
    if (escaped.indexOf('%') < 0 && escaped.indexOf('+') < 0) {
      return escaped;
    }
    if (MALFORMED_ESCAPE.matcher(escaped).find()) {
      return null;
    }
    // The decoder would replace invalid UTF-8, so it gets and returns one character per byte.
    String text = plus == Plus.IS_PLUS ? escaped.replace("+", "%2B") : escaped;
    String bytes = URLDecoder.decode(new String(text.getBytes(UTF_8), ISO_8859_1), ISO_8859_1);
    try {
      return UTF_8.newDecoder().decode(ISO_8859_1.encode(bytes)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }
}
