package dev.pinfold.gateway;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The content that a request names.
///
/// @param name the root as the reader wrote it
/// @param path the percent-encoded path below the root; empty or starting with a slash
/// @param segments the decoded segments of `path`, without empty ones
record Target(Cid root, String name, String path, List<String> segments) {

  private static final int LABEL_CHARS_MAX = 63;
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /// Parses a root and the path below it. Kubo resolves dot segments after decoding, so they would
  /// lead to another root.
  ///
  /// @throws Rejection 400
  static Target of(String name, String rawPath) {
    List<String> segments = new ArrayList<>();
    for (String segment : decode(rawPath).split("/", -1)) {
      if (segment.equals(".") || segment.equals("..")) {
        throw new Rejection(400, "the path must not contain dot segments");
      }
      if (!segment.isEmpty()) {
        segments.add(segment);
      }
    }
    try {
      return new Target(Cid.parse(decode(name)), escape(name), escape(rawPath), segments);
    } catch (ProblemException e) {
      throw new Rejection(
          400,
          "invalid path \"/ipfs/" + name + rawPath + "\": invalid cid: " + e.problem().message());
    }
  }

  /// Parses a path that starts with `/ipfs/`.
  static Target ofPath(String rawPath) {
    String rest = rawPath.substring("/ipfs/".length());
    int slash = rest.indexOf('/');
    Target target = slash < 0 ? of(rest, "") : of(rest.substring(0, slash), rest.substring(slash));
    // Base 64 has a slash, at which Kubo would split the root.
    return target.name.contains("%") ? of(target.root.toString(), target.path) : target;
  }

  static String decode(String text) {
    try {
      return text.indexOf('%') < 0
          ? text
          : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw new Rejection(400, "the URL has an invalid percent-encoding");
    }
  }

  /// Percent-encodes the characters that cannot appear in a request line.
  static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (b <= ' ' || b == 0x7f || b == '#' || b == '\\') {
        escaped.append('%').append(HEX.toHexDigits(b));
      } else {
        escaped.append((char) b);
      }
    }
    return escaped.toString();
  }

  /// Returns the first value of a query parameter, or null.
  static @Nullable String parameter(String query, String name) {
    for (String pair : query.split("&", -1)) {
      int equals = pair.indexOf('=');
      if (decode(equals < 0 ? pair : pair.substring(0, equals)).equals(name)) {
        return equals < 0 ? "" : decode(pair.substring(equals + 1));
      }
    }
    return null;
  }

  /// Returns the root as the label of a subdomain, or null if it is too long for one.
  @Nullable String label() {
    Cid v1 = Cid.v1(root.codec(), root.multihash());
    String label = v1.toString();
    if (label.length() > LABEL_CHARS_MAX) {
      label = "k" + new BigInteger(1, v1.bytes()).toString(36);
    }
    return label.length() > LABEL_CHARS_MAX ? null : label;
  }

  /// Returns the decoded path that remains after some segments.
  String below(int skipped) {
    return String.join("/", segments.subList(Math.min(skipped, segments.size()), segments.size()));
  }
}
