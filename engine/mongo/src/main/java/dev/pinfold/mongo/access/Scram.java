package dev.pinfold.mongo.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Sha256;
import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Values;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.bson.BsonDocument;

/// The server side of one SCRAM-SHA-256 exchange (RFC 5802, RFC 7677).
final class Scram {
  static final String NAME = "SCRAM-SHA-256";
  static final int ITERATIONS = 15_000;

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Pattern FIRST = Pattern.compile("([ny],,)(n=([^,]++),r=([^,]++).*)");
  private static final Pattern LAST = Pattern.compile("(.*),p=([A-Za-z0-9+/]{43}=)");

  private final String user;
  private final BsonDocument keys;
  private final String opening;
  private final String challenge;
  private final String expected;

  /// @param keysOf returns a user's stored keys, in the form that [#keys] creates
  Scram(String first, Function<String, BsonDocument> keysOf) {
    Matcher parts = FIRST.matcher(first);
    require(parts.matches());
    String nonce = parts.group(4) + base64(random());
    this.user = parts.group(3).replace("=2C", ",").replace("=3D", "=");
    this.keys = keysOf.apply(user);
    this.opening = parts.group(2);
    this.challenge =
        "r=" + nonce + ",s=" + base64(key("salt")) + ",i=" + keys.getInt32("iterations").getValue();
    this.expected = "c=" + base64(parts.group(1).getBytes(UTF_8)) + ",r=" + nonce;
  }

  static void require(boolean holds) {
    Code.AUTHENTICATION_FAILED.unless(holds, "Authentication failed.");
  }

  String user() {
    return user;
  }

  BsonDocument keys() {
    return keys;
  }

  /// Derives the salt and keys that are stored for a password.
  static BsonDocument keys(String password) {
    // A partial SASLprep that maps the characters people are likely to type.
    String prepared =
        Normalizer.normalize(
            password.replaceAll("[\\u00AD\\u200C\\u200D\\u2060\\uFE00-\\uFE0F\\uFEFF]", ""),
            Normalizer.Form.NFKC);
    Code.BAD_VALUE.unless(!prepared.isEmpty(), "the password must not be empty");
    byte[] salt = random();
    try {
      byte[] salted =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
              .generateSecret(new PBEKeySpec(prepared.toCharArray(), salt, ITERATIONS, 256))
              .getEncoded();
      return Values.document(
          "salt",
          salt,
          "iterations",
          ITERATIONS,
          "stored",
          Sha256.of(sign(salted, "Client Key")),
          "server",
          sign(salted, "Server Key"));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("PBKDF2 is not available", e);
    }
  }

  String challenge() {
    return challenge;
  }

  /// Verifies the client's proof and returns the server's signature.
  String verify(String last) {
    Matcher parts = LAST.matcher(last);
    require(parts.matches() && parts.group(1).equals(expected));
    String all = opening + "," + challenge + "," + expected;
    byte[] clientKey = Base64.getDecoder().decode(parts.group(2));
    byte[] signature = sign(key("stored"), all);
    for (int i = 0; i < clientKey.length; i++) {
      clientKey[i] ^= signature[i];
    }
    require(MessageDigest.isEqual(Sha256.of(clientKey), key("stored")));
    return "v=" + base64(sign(key("server"), all));
  }

  private byte[] key(String name) {
    return keys.getBinary(name).getData();
  }

  /// Returns random bytes of the salt length that C drivers expect.
  static byte[] random() {
    byte[] bytes = new byte[28];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  static byte[] sign(byte[] key, String text) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(text.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available", e);
    }
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
