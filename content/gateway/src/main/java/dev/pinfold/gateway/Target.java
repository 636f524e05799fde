package dev.pinfold.gateway;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.FileName;
import dev.pinfold.gateway.dag.DagPath;
import dev.pinfold.model.Cid;
import java.math.BigInteger;
import java.net.URLDecoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The content that a request names.
///
/// @param name the root as the reader wrote it
/// @param path the percent-encoded path below the root; empty or starting with a slash
/// @param names the decoded segments of `path`, without empty ones
record Target(Cid root, String name, String path, List<FileName> names) {

  private static final int LABEL_CHARS_MAX = 63;
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /// Parses a root and the path below it.
  ///
  /// @throws Rejection 400
  static Target of(String name, String rawPath) {
    String path = escape(rawPath);
    List<FileName> names = names(path);
    if (!names.stream().allMatch(FileName::isSegment)) {
      throw new Rejection(400, "the path must not contain dot segments");
    }
    if (names.size() > DagPath.DEPTH_MAX) {
      throw new Rejection(414, "the path has more than " + DagPath.DEPTH_MAX + " segments");
    }
    try {
      return new Target(Cid.parse(decode(name)), escape(name), path, names);
    } catch (ProblemException e) {
      throw new Rejection(
          400,
          "invalid path \"/ipfs/" + name + rawPath + "\": invalid cid: " + e.problem().message());
    }
  }

  private static List<FileName> names(String path) {
    return Arrays.stream(decode(path, StandardCharsets.ISO_8859_1).split("/", -1))
        .filter(segment -> !segment.isEmpty())
        .map(FileName::new)
        .toList();
  }

  /// Returns another percent-encoded path below the same root, or null if it could leave that root.
  @Nullable Target sibling(String other) {
    List<FileName> segments = names(other);
    return other.startsWith("/") && segments.stream().allMatch(FileName::isSegment)
        ? new Target(root, name, other, segments)
        : null;
  }

  /// Parses a path that starts with `/ipfs/`.
  static Target ofPath(String rawPath) {
    String rest = rawPath.substring("/ipfs/".length());
    int slash = rest.indexOf('/');
    Target target = slash < 0 ? of(rest, "") : of(rest.substring(0, slash), rest.substring(slash));
    // Base 64 has a slash, at which a client would split the root in a link.
    return target.name.contains("%") ? of(target.root.toString(), target.path) : target;
  }

  static String decode(String text) {
    return decode(text, StandardCharsets.UTF_8);
  }

  private static String decode(String text, Charset charset) {
    try {
      return text.indexOf('%') < 0 ? text : URLDecoder.decode(text.replace("+", "%2B"), charset);
    } catch (IllegalArgumentException _) {
      throw new Rejection(400, "the URL has an invalid percent-encoding");
    }
  }

  /// Percent-encodes the characters that cannot appear in a path or a query.
  static String escape(String text) {
    return percentEncode(text).replace("#", "%23");
  }

  /// Percent-encodes the characters that cannot appear in a URL.
  static String percentEncode(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (b <= ' ' || b == 0x7f || b == '\\') {
        escaped.append('%').append(HEX.toHexDigits(b));
      } else {
        escaped.append((char) b);
      }
    }
    return escaped.toString();
  }

  /// Returns the first value of a query parameter, or null. As in a form, `+` is a space.
  static @Nullable String parameter(String query, String name) {
    for (String pair : query.split("&", -1)) {
      int equals = pair.indexOf('=');
      if (decode(equals < 0 ? pair : pair.substring(0, equals)).equals(name)) {
        return equals < 0 ? "" : decode(pair.substring(equals + 1).replace('+', ' '));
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

  /// Returns the segments as text.
  List<String> segments() {
    return names.stream().map(FileName::text).toList();
  }
}
