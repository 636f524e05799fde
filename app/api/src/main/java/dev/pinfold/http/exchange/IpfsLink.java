package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads a CID or an IPFS path as users paste it, also as a gateway URL or with `ipfs://`.
public final class IpfsLink {

  private static final Pattern SUBDOMAIN =
      Pattern.compile("https?://(?<root>[^./]+)\\.(?<space>ipfs|ipns)\\.[^/]+(?<rest>/.*)?");
  private static final Pattern PATH =
      Pattern.compile(
          "(?:https?://[^/]+/|/|dweb:/+)?(?<space>ipfs|ipns|ipld):?/+(?<root>[^/]+)(?<rest>/.*)?");
  private static final Pattern URL = Pattern.compile("\\w+://.*");
  private static final Pattern LITERAL_IN_PATH = Pattern.compile("\\+|%(?!\\p{XDigit}{2})");

  private IpfsLink() {}

  /// Returns `CID`, `CID/PATH`, or a path below `/ipns/` or `/ipld/`. The path of a URL is decoded.
  /// Other text is returned without its surrounding spaces, and nothing is validated.
  public static String plain(String text) {
    String link = text.strip();
    boolean isUrl = URL.matcher(link).matches();
    String target = isUrl ? link.split("[?#]", 2)[0] : link;
    Matcher subdomain = SUBDOMAIN.matcher(target);
    Matcher parts = subdomain.matches() ? subdomain : PATH.matcher(target);
    if (!parts.matches()) {
      return withoutSlashes(link);
    }
    String rest = parts.group("rest") == null ? "" : withoutSlashes(parts.group("rest"));
    String space = parts.group("space");
    return (space.equals("ipfs") ? "" : "/" + space + "/")
        + parts.group("root")
        + (isUrl ? decoded(rest) : rest);
  }

  /// Parses a link to a whole CID.
  ///
  /// @throws ProblemException `invalid_cid`, also for a path below a CID
  public static Cid cid(String text) {
    // A CID in base 64 can contain slashes.
    if (text.startsWith("m") || text.startsWith("M") || text.indexOf('/') < 0) {
      return Cid.parse(text.strip());
    }
    String plain = plain(text);
    if (plain.contains("/")) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_CID, "expected a CID, not a path"));
    }
    return Cid.parse(plain);
  }

  private static String withoutSlashes(String path) {
    int end = path.length();
    while (end > 0 && path.charAt(end - 1) == '/') {
      end--;
    }
    return path.substring(0, end);
  }

  private static String decoded(String path) {
    return URLDecoder.decode(
        LITERAL_IN_PATH
            .matcher(path)
            .replaceAll(found -> found.group().equals("+") ? "%2B" : "%25"),
        StandardCharsets.UTF_8);
  }
}
