package dev.pinfold.pins.names;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PeerId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A content path in canonical form, so that equivalent spellings are equal.
///
/// @param root an IPNS name in base 36, a domain in lowercase, or a CID
/// @param segments the path below the root
public record NamePath(Kind kind, String root, List<String> segments) {

  /// The type of a path's root.
  public enum Kind {
    IPNS,
    DNSLINK,
    CONTENT
  }

  private static final int BYTES_MAX = 1_024;

  /// Each segment makes the daemon fetch a directory.
  private static final int SEGMENTS_MAX = 16;

  private static final int DOMAIN_CHARS_MAX = 244;
  private static final Pattern DOMAIN =
      Pattern.compile("[A-Za-z0-9_-]{1,63}(\\.[A-Za-z0-9_-]{1,63})+");

  public NamePath {
    segments = List.copyOf(segments);
    if (segments.size() > SEGMENTS_MAX) {
      throw invalid("a path may have at most " + SEGMENTS_MAX + " segments below its root");
    }
  }

  /// Parses `/ipns/NAME`, `ipns://NAME` or `NAME`, each with an optional path.
  ///
  /// @throws ProblemException `invalid_content_path`
  public static NamePath parseName(String text) {
    String scheme = "ipns://";
    String relative = text.startsWith(scheme) ? text.substring(scheme.length()) : text;
    NamePath path = parse(text.startsWith("/") ? text : "/ipns/" + relative);
    if (path.kind == Kind.CONTENT) {
      throw invalid("only a path that starts with /ipns/ can be tracked");
    }
    return path;
  }

  /// Parses a path that starts with `/ipns/` or `/ipfs/`.
  ///
  /// @throws ProblemException `invalid_content_path`, `invalid_cid`
  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public static NamePath parse(String text) {
    if (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw invalid("a path may have at most " + BYTES_MAX + " bytes");
    }
    List<String> parts = Stream.of(text.split("/", -1)).filter(part -> !part.isEmpty()).toList();
    if (parts.contains(".")
        || parts.contains("..")
        || text.codePoints()
            .anyMatch(
                c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
      throw invalid("a path must not contain control characters, or the segments . and ..");
    }
    if (parts.size() < 2 || !List.of("ipns", "ipfs").contains(parts.getFirst())) {
      throw invalid("a path must start with /ipns/NAME or /ipfs/CID");
    }
    String root = parts.get(1);
    List<String> segments = parts.subList(2, parts.size());
    if (parts.getFirst().equals("ipfs")) {
      return new NamePath(Kind.CONTENT, Cid.parse(root).toString(), segments);
    }
    String domain = root.endsWith(".") ? root.substring(0, root.length() - 1) : root;
    if (domain.length() <= DOMAIN_CHARS_MAX && DOMAIN.matcher(domain).matches()) {
      return new NamePath(Kind.DNSLINK, domain.toLowerCase(Locale.ROOT), segments);
    }
    try {
      return new NamePath(Kind.IPNS, PeerId.parse(root).toIpnsName(), segments);
    } catch (ProblemException _) {
      throw invalid(
          "the name is neither an IPNS key nor a domain; write an international domain in Punycode");
    }
  }

  private static ProblemException invalid(String message) {
    return new ProblemException(
        Problem.of(Problem.Kind.INVALID, ErrorCodes.INVALID_CONTENT_PATH, message));
  }

  /// Returns the path that results if this path's root points to `value`.
  public NamePath follow(String value) {
    return parse(value + "/" + String.join("/", segments));
  }

  @JsonValue
  @Override
  public String toString() {
    String start = (kind == Kind.CONTENT ? "/ipfs/" : "/ipns/") + root;
    return segments.isEmpty() ? start : start + "/" + String.join("/", segments);
  }
}
