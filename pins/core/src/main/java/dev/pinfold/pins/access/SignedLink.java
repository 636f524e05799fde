package dev.pinfold.pins.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.model.Cid;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The credential in a signed link: `owner.expires.depth.signature[.token]`. It permits one path
/// below a root, and everything below that path, for either version of the root's CID.
///
/// @param expires in seconds since 1970
/// @param depth the number of path segments that the signature covers
/// @param signature an HMAC-SHA256 in base64url
/// @param token the encrypted hash of the token that has created the link, in base64url; null if
///     the link depends on no token
public record SignedLink(
    int owner, long expires, int depth, String signature, @Nullable String token) {
  /// The name of the query parameter.
  public static final String PARAMETER = "access";

  private static final String ALGORITHM = "HmacSHA256";
  private static final HexFormat HEX = HexFormat.of();
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,10})\\.(\\d{1,12})\\.(\\d{1,4})\\.([\\w-]{43})(?:\\.([\\w-]{43}))?");
  private static final Pattern UNSIGNED = Pattern.compile("owner-(\\d{1,9})");

  /// Signs a link with the key of its owner.
  ///
  /// @param path the decoded segments below the root
  /// @param tokenHash the hash of the token that the link must not outlast, or null
  public static SignedLink sign(
      String key,
      int owner,
      Cid root,
      List<String> path,
      Instant expires,
      @Nullable String tokenHash) {
    long seconds = expires.getEpochSecond();
    String message =
        (tokenHash == null ? "" : "token " + tokenHash + " ")
            + owner
            + "."
            + seconds
            + "."
            + path.size()
            + "."
            + Cid.v1(root.codec(), root.multihash())
            + "/"
            + String.join("/", path);
    String signature = BASE64.encodeToString(mac(key, message));
    String token =
        tokenHash == null
            ? null
            : BASE64.encodeToString(mask(key, signature, HEX.parseHex(tokenHash)));
    return new SignedLink(owner, seconds, path.size(), signature, token);
  }

  /// Encrypts or decrypts a hash, so that a reader cannot use it to test guesses of the token.
  private static byte[] mask(String key, String signature, byte[] hash) {
    byte[] masked = mac(key, "mask " + signature);
    for (int i = 0; i < masked.length; i++) {
      masked[i] ^= hash[i];
    }
    return masked;
  }

  private static byte[] mac(String key, String message) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(HEX.parseHex(key), ALGORITHM));
      return mac.doFinal(message.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not provide " + ALGORITHM, e);
    }
  }

  /// Returns the value of the query parameter that names the paying owner and permits nothing.
  public static String unsigned(int owner) {
    return "owner-" + owner;
  }

  /// Returns the owner in a value from [#unsigned], or 0 for any other value.
  public static int unsignedOwner(@Nullable String text) {
    if (text == null) {
      return 0;
    }
    Matcher parts = UNSIGNED.matcher(text);
    return parts.matches() ? Integer.parseInt(parts.group(1)) : 0;
  }

  /// Returns null if the text is malformed.
  static @Nullable SignedLink parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches() && Long.parseLong(parts.group(1)) <= Integer.MAX_VALUE
        ? new SignedLink(
            Integer.parseInt(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Integer.parseInt(parts.group(3)),
            parts.group(4),
            parts.group(5))
        : null;
  }

  /// @param usable returns whether the reader could use the token with a hash. It is called only if
  ///     the signature is valid
  boolean permits(String key, Cid root, List<String> path, Instant now, Predicate<String> usable) {
    if (key.isEmpty() || now.getEpochSecond() >= expires || path.size() < depth) {
      return false;
    }
    String hash =
        token == null
            ? null
            : HEX.formatHex(mask(key, signature, Base64.getUrlDecoder().decode(token)));
    SignedLink expected =
        sign(key, owner, root, path.subList(0, depth), Instant.ofEpochSecond(expires), hash);
    return MessageDigest.isEqual(expected.text().getBytes(UTF_8), text().getBytes(UTF_8))
        && (hash == null || usable.test(hash));
  }

  /// Returns the value of the query parameter.
  public String text() {
    String text = owner + "." + expires + "." + depth + "." + signature;
    return token == null ? text : text + "." + token;
  }
}
