package dev.pinfold.http.uploads;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.http.error.FailureException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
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
  private static final byte[] EMPTY = {};

  /// @param header empty if the client has sent none
  static UploadMetadata parse(String header) {
    Map<String, byte[]> values = values(header);
    String name = text(values, "filename");
    String type = text(values, "filetype");
    return new UploadMetadata(
        name.isEmpty() ? "file" : name,
        type.toLowerCase(Locale.ROOT).startsWith("multipart/form-data") ? type : null);
  }

  /// Checks the header of a new upload. Stored uploads of 1.0.0 can have names that are not UTF-8.
  static void validate(String header) {
    byte[] name = values(header).getOrDefault("filename", EMPTY);
    try {
      UTF_8.newDecoder().decode(ByteBuffer.wrap(name));
    } catch (CharacterCodingException _) {
      throw UploadErrors.invalidHeader(
          HEADER, "a filename in UTF-8, instead of " + new String(name, UTF_8));
    }
  }

  private static String text(Map<String, byte[]> values, String key) {
    return new String(values.getOrDefault(key, EMPTY), UTF_8);
  }

  private static Map<String, byte[]> values(String header) {
    if (header.length() > CHARS_MAX) {
      throw invalid();
    }
    Map<String, byte[]> values = new HashMap<>();
    for (String pair : header.isBlank() ? new String[0] : header.split(",", -1)) {
      String[] words = pair.strip().split(" ", 2);
      if (!words[0].matches("[!-~]+")
          || values.put(words[0], words.length == 1 ? EMPTY : decode(words[1])) != null) {
        throw invalid();
      }
    }
    return values;
  }

  private static byte[] decode(String value) {
    try {
      return Base64.getDecoder().decode(value);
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
