package dev.pinfold.content.blocks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;

/// The name of a directory entry. UnixFS stores bytes, which need not be UTF-8.
///
/// @param octets one character per byte
public record FileName(String octets) {

  public static FileName of(String text) {
    return new FileName(new String(text.getBytes(UTF_8), ISO_8859_1));
  }

  public byte[] bytes() {
    return octets.getBytes(ISO_8859_1);
  }

  /// Returns the name decoded as UTF-8, with replacement characters for invalid bytes.
  public String text() {
    return new String(bytes(), UTF_8);
  }

  /// Returns the name as a percent-encoded segment of a URL.
  public String encoded() {
    return URLEncoder.encode(octets, ISO_8859_1).replace("+", "%20").replace("*", "%2A");
  }

  /// Returns whether a path can select this name.
  public boolean isSegment() {
    return !octets.isEmpty()
        && !octets.equals(".")
        && !octets.equals("..")
        && !octets.contains("/");
  }
}
