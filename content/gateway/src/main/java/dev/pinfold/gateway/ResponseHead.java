package dev.pinfold.gateway;

import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;

/// The status and headers of a daemon's response.
///
/// @param fields the headers that may reach a reader, without `Content-Length`
/// @param length the length of the body, or -1 if it is unknown
record ResponseHead(int status, HttpFields fields, long length) {

  /// Other headers, such as `Set-Cookie` or `Alt-Svc`, could affect more than one response.
  private static final Map<String, HttpField> PASSED =
      index(
          "Accept-Ranges",
          "Cache-Control",
          "Content-Disposition",
          "Content-Location",
          "Content-Range",
          "Content-Type",
          "Etag",
          "Last-Modified",
          "Location",
          "X-Content-Type-Options",
          "X-Ipfs-Path",
          "X-Ipfs-Roots");

  private static Map<String, HttpField> index(String... names) {
    return Stream.of(names)
        .collect(
            Collectors.toUnmodifiableMap(
                name -> name.toLowerCase(Locale.ROOT), name -> new HttpField(name, "")));
  }

  /// Adds a daemon's header, given by its lower-case name, if it may reach a reader.
  static void addIfPassed(HttpFields.Mutable fields, String name, String value) {
    HttpField known = PASSED.get(name);
    if (known != null) {
      // Kubo copies file names into headers, and HTTP/2 rejects control characters.
      char[] chars = value.toCharArray();
      for (int i = 0; i < chars.length; i++) {
        chars[i] = chars[i] < ' ' || chars[i] == 0x7f ? ' ' : chars[i];
      }
      fields.add(new HttpField(known.getHeader(), known.getName(), new String(chars)));
    }
  }

  /// Returns the value of a header, or an empty string.
  String get(HttpHeader header) {
    return Objects.requireNonNullElse(fields.get(header), "");
  }

  boolean hasType(String type) {
    return get(HttpHeader.CONTENT_TYPE).startsWith(type);
  }

  /// Returns whether the daemon generates an archive of this type. Only those have a weak ETag.
  boolean isGenerated(String type) {
    return status == 200 && hasType(type) && get(HttpHeader.ETAG).startsWith("W/");
  }

  /// Returns whether the body is an HTML page that the daemon generates for a directory or a DAG.
  boolean isListing() {
    String tag = get(HttpHeader.ETAG);
    return tag.startsWith("\"DirIndex-") || tag.startsWith("\"DagIndex-");
  }

  /// Returns whether this is an error page that a `_redirects` file selects.
  boolean isCustomError() {
    return (status == 404 || status == 410 || status == 451)
        && hasType("text/html")
        && get(HttpHeader.ETAG).startsWith("\"");
  }

  /// Returns the CIDs along the path, starting with the root, or the CID of a custom error page.
  List<Cid> roots() {
    String list =
        isCustomError() ? get(HttpHeader.ETAG).replace("\"", "") : fields.get("X-Ipfs-Roots");
    List<Cid> roots = new ArrayList<>();
    if (list != null) {
      for (String text : list.split(",", -1)) {
        try {
          roots.add(Cid.parse(text));
        } catch (ProblemException e) {
          throw new Rejection(
              502, "the path contains an unsupported CID: " + e.problem().message());
        }
      }
    }
    return roots;
  }
}
