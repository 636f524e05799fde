package dev.pinfold.http.form;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The header lines of one part of a form. All strings have one character per byte, so that a file
/// name keeps its bytes in any encoding.
record PartHeaders(List<String> lines) {

  private static final String BINARY = "application/octet-stream";
  private static final String DIRECTORY = "application/x-directory";
  private static final Pattern PARAMETER =
      Pattern.compile(
          ";\\s*+([^=;\\s]++)\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^;\\s]*+))",
          Pattern.DOTALL);

  /// Returns a parameter of a header value, or null if it is absent.
  static @Nullable String parameter(String header, String name) {
    Matcher found = PARAMETER.matcher(header);
    while (found.find()) {
      if (found.group(1).equalsIgnoreCase(name)) {
        // Browsers do not escape backslashes, so only two sequences are escapes.
        return found.group(2) == null
            ? found.group(3)
            : found.group(2).replaceAll("\\\\([\"\\\\])", "$1");
      }
    }
    return null;
  }

  /// Returns the headers with which Kubo reads a regular file of this name.
  static PartHeaders ofFile(String name) {
    return new PartHeaders(
        List.of(
            "Content-Disposition: form-data; name=\"file\"; filename=\""
                + URLEncoder.encode(name, ISO_8859_1)
                + "\""));
  }

  /// Returns the headers with which Kubo reads a directory of this name.
  static PartHeaders ofDirectory(String name) {
    return new PartHeaders(List.of(ofFile(name).lines.getFirst(), "Content-Type: " + DIRECTORY));
  }

  private @Nullable String header(String name) {
    return lines.stream()
        .filter(line -> line.regionMatches(true, 0, name + ":", 0, name.length() + 1))
        .map(line -> line.substring(name.length() + 1).strip())
        .findFirst()
        .orElse(null);
  }

  private @Nullable String disposition(String name) {
    return parameter(Objects.requireNonNullElse(header("Content-Disposition"), ""), name);
  }

  private boolean hasType(String type) {
    String value = header("Content-Type");
    return value != null && value.split(";", 2)[0].strip().equalsIgnoreCase(type);
  }

  boolean isDirectory() {
    return hasType(DIRECTORY) || hasType("multipart/form-data");
  }

  boolean isSymlink() {
    return hasType("application/symlink");
  }

  /// Returns whether the part uses a feature that only Kubo's clients have.
  boolean isFromKuboClient() {
    return isSymlink()
        || hasType(DIRECTORY)
        || header("Abspath") != null
        || header("Abspath-Encoded") != null
        || String.valueOf(disposition("name")).startsWith("file?");
  }

  /// Returns whether the part is a text field. Some clients send a file without a file name.
  boolean isTextField() {
    String field = disposition("name");
    return field != null
        && !field.equals("file")
        && disposition("filename") == null
        && disposition("filename*") == null
        && !hasType(BINARY)
        && !isFromKuboClient();
  }

  /// Returns the file name, which may be empty.
  ///
  /// @param encoded whether the client has URL-encoded the name
  String fileName(boolean encoded) {
    // RFC 8187: charset'language'name
    String[] extended = Objects.requireNonNullElse(disposition("filename*"), "").split("'", 3);
    if (extended.length == 3) {
      return decoded(extended[2].replace("+", "%2B"));
    }
    String name = Objects.requireNonNullElse(disposition("filename"), "");
    // The HTML standard escapes exactly three characters.
    return encoded
        ? decoded(name)
        : name.replace("%22", "\"").replace("%0D", "\r").replace("%0A", "\n");
  }

  /// Like Kubo, keeps a name whose encoding is invalid.
  private static String decoded(String name) {
    try {
      return URLDecoder.decode(name, ISO_8859_1);
    } catch (IllegalArgumentException _) {
      return name;
    }
  }
}
