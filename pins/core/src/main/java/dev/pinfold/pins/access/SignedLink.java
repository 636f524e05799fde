package dev.pinfold.pins.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.model.Cid;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The credential in a signed link: `owner.expires.depth.signature`. It permits one path below a
/// root, and everything below that path, for either version of the root's CID.
///
/// @param expires in seconds since 1970
/// @param depth the number of path segments that the signature covers
/// @param signature an HMAC-SHA256 in base64url
public record SignedLink(int owner, long expires, int depth, String signature) {
  /// The name of the query parameter.
  public static final String PARAMETER = "access";

  private static final String ALGORITHM = "HmacSHA256";
  private static final Pattern TEXT =
      Pattern.compile("(\\d{1,10})\\.(\\d{1,12})\\.(\\d{1,4})\\.([\\w-]{43})");

  /// Signs a link with the key of its owner.
  ///
  /// @param path the decoded segments below the root
  public static SignedLink sign(
      String key, int owner, Cid root, List<String> path, Instant expires) {
    long seconds = expires.getEpochSecond();
    String message =
        owner
            + "."
            + seconds
            + "."
            + path.size()
            + "."
            + Cid.v1(root.codec(), root.multihash())
            + "/"
            + String.join("/", path);
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(HexFormat.of().parseHex(key), ALGORITHM));
      return new SignedLink(
          owner,
          seconds,
          path.size(),
          Base64.getUrlEncoder()
              .withoutPadding()
              .encodeToString(mac.doFinal(message.getBytes(UTF_8))));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not provide " + ALGORITHM, e);
    }
  }

  /// Returns null if the text is malformed.
  static @Nullable SignedLink parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches() && Long.parseLong(parts.group(1)) <= Integer.MAX_VALUE
        ? new SignedLink(
            Integer.parseInt(parts.group(1)),
            Long.parseLong(parts.group(2)),
            Integer.parseInt(parts.group(3)),
            parts.group(4))
        : null;
  }

  boolean permits(String key, Cid root, List<String> path, Instant now) {
    if (key.isEmpty() || now.getEpochSecond() >= expires || path.size() < depth) {
      return false;
    }
    SignedLink expected =
        sign(key, owner, root, path.subList(0, depth), Instant.ofEpochSecond(expires));
    return MessageDigest.isEqual(expected.signature.getBytes(UTF_8), signature.getBytes(UTF_8));
  }

  /// Returns the value of the query parameter.
  public String text() {
    return owner + "." + expires + "." + depth + "." + signature;
  }
}
