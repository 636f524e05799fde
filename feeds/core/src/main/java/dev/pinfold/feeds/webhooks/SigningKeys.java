package dev.pinfold.feeds.webhooks;

import dev.pinfold.pins.records.CamelCase;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.function.UnaryOperator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The secrets of a webhook, for the symmetric signatures of Standard Webhooks 1.0.0. They are in
/// their stored form, which a [SecretCipher] decrypts.
///
/// @param previous the secret before the last rotation, or null
/// @param previousUntil the Unix time in milliseconds until which `previous` also signs
@CamelCase
public record SigningKeys(String secret, @Nullable String previous, long previousUntil) {

  private static final String PREFIX = "whsec_";
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SECRET_BYTES = 32;
  private static final Duration OVERLAP = Duration.ofDays(1);

  /// Returns a new secret in plain text.
  static String generate(SecureRandom random) {
    byte[] key = new byte[SECRET_BYTES];
    random.nextBytes(key);
    return PREFIX + Base64.getEncoder().encodeToString(key);
  }

  SigningKeys rotateTo(String next, long now) {
    return new SigningKeys(next, secret, now + OVERLAP.toMillis());
  }

  boolean canSign(SecretCipher cipher) {
    return cipher.canDecrypt(secret);
  }

  boolean needsConversion(SecretCipher cipher) {
    return isOutdated(secret, cipher) || (previous != null && isOutdated(previous, cipher));
  }

  private static boolean isOutdated(String stored, SecretCipher cipher) {
    return cipher.canDecrypt(stored) && !cipher.isCurrent(stored);
  }

  /// Encrypts the readable secrets with the current key.
  SigningKeys convert(String webhook, SecretCipher cipher) {
    UnaryOperator<String> convert =
        stored ->
            isOutdated(stored, cipher)
                ? cipher.encrypt(webhook, cipher.decrypt(webhook, stored))
                : stored;
    return new SigningKeys(
        convert.apply(secret), previous == null ? null : convert.apply(previous), previousUntil);
  }

  /// Returns the headers that authenticate an attempt made at `now`, in Unix milliseconds.
  Map<String, String> headers(String webhook, SecretCipher cipher, Message message, long now) {
    String timestamp = Long.toString(now / 1_000);
    String content = message.id() + "." + timestamp + "." + message.body();
    String signatures = sign(cipher.decrypt(webhook, secret), content);
    // A rotation also replaces a secret whose key is lost.
    if (previous != null && now < previousUntil && cipher.canDecrypt(previous)) {
      signatures += " " + sign(cipher.decrypt(webhook, previous), content);
    }
    return Map.of(
        "webhook-id",
        message.id(),
        "webhook-timestamp",
        timestamp,
        "webhook-signature",
        signatures);
  }

  private static String sign(String secret, String content) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(
          new SecretKeySpec(
              Base64.getDecoder().decode(secret.substring(PREFIX.length())), ALGORITHM));
      return "v1,"
          + Base64.getEncoder()
              .encodeToString(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM provides " + ALGORITHM, e);
    }
  }

  /// Omits the secrets.
  @Override
  public String toString() {
    return "SigningKeys";
  }
}
