package dev.pinfold.http.uploads;

import dev.pinfold.base.Sha256;
import java.security.SecureRandom;
import java.util.HexFormat;

/// Creates and hashes the secrets in upload URLs. Only hashes are stored. The ID of an upload is
/// its owner's number, a hyphen and 32 hexadecimal digits.
final class UploadSecrets {

  static final String ID = "\\d{1,10}-[0-9a-f]{32}";

  private static final SecureRandom RANDOM = new SecureRandom();

  private UploadSecrets() {}

  /// Returns 128 random bits as hexadecimal digits.
  static String random() {
    byte[] bytes = new byte[16];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  static String hash(String secret) {
    return HexFormat.of().formatHex(Sha256.of(secret), 0, 16);
  }

  /// Returns the secret of a resumable upload's URL.
  static String derive(String id, String key) {
    return id + "-" + hash(id + " " + key);
  }

  static int owner(String id) {
    return (int) Long.parseLong(id.substring(0, id.indexOf('-')));
  }
}
