package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.error.FailureException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The header `Upload-Metadata` of tus.
///
/// @param formType the content type if the bytes are a multipart form; null if they are one file
record UploadMetadata(String fileName, @Nullable String formType) {

  static final String HEADER = "Upload-Metadata";

  private static final int CHARS_MAX = 4 << 10;

  /// @param header empty if the client has sent none
  static UploadMetadata parse(String header) {
    if (header.length() > CHARS_MAX) {
      throw invalid();
    }
    Map<String, String> values = new HashMap<>();
    for (String pair : header.isBlank() ? new String[0] : header.split(",", -1)) {
      String[] words = pair.strip().split(" ", 2);
      if (!words[0].matches("[!-~]+")
          || values.put(words[0], words.length == 1 ? "" : decode(words[1])) != null) {
        throw invalid();
      }
    }
    String name = values.getOrDefault("filename", "");
    if (name.indexOf('\uFFFD') >= 0) {
      throw UploadErrors.invalidHeader(HEADER, "a filename in UTF-8, instead of " + name);
    }
    String type = values.getOrDefault("filetype", "");
    return new UploadMetadata(
        name.isEmpty() ? "file" : name,
        type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data") ? type : null);
  }

  private static String decode(String value) {
    try {
      return new String(Base64.getDecoder().decode(value), UTF_8);
    } catch (IllegalArgumentException _) {
      throw invalid();
    }
  }

  private static FailureException invalid() {
    return UploadErrors.invalidHeader(
        HEADER,
        "comma-separated pairs of a unique key and a Base64 value, in up to "
            + CHARS_MAX
            + " characters");
  }
}
