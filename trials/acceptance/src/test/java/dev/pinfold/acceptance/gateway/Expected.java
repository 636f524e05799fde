package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.acceptance.gateway.WireClient.Response;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One acceptable response.
final class Expected {
  private static final Pattern HREF = Pattern.compile("href=\"([^\"]*)\"");

  /// The name under which the outcome is counted.
  String kind;

  final int status;

  /// The blocks that determine the content and its entity tag. Empty for a response without
  /// content.
  List<Dag> source = List.of();

  /// Whether the body must end visibly early.
  boolean aborted;

  /// Accepts a complete body, or the start of an aborted one. By default, it has no file's content.
  Predicate<Response> body =
      response -> !new String(response.body, ISO_8859_1).contains(DrawnSite.MARK);

  private final Map<String, Predicate<String>> headers = new LinkedHashMap<>();

  Expected(String kind, int status) {
    this.kind = kind;
    this.status = status;
  }

  boolean hasContent() {
    return !source.isEmpty();
  }

  /// Adds a condition on a header, whose value is empty if it is absent.
  Expected with(String header, Predicate<String> condition) {
    headers.merge(header, condition, Predicate::and);
    return this;
  }

  /// Adds a condition on the media type, if the response has content.
  Expected withType(String type) {
    return !hasContent()
        ? this
        : with("Content-Type", value -> value.split(";", -1)[0].equals(type));
  }

  /// Returns the first difference, or null if the response is acceptable.
  ///
  /// @param mayFail whether no intact holder is running
  @Nullable String difference(Response response, boolean head, boolean mayFail) {
    if (!response.complete && !aborted && !mayFail) {
      return "incomplete";
    }
    if (response.status == 0) {
      return null;
    }
    if (response.status != status) {
      return "status";
    }
    for (Map.Entry<String, Predicate<String>> header : headers.entrySet()) {
      if (!header.getValue().test(response.header(header.getKey()))) {
        return header.getKey();
      }
    }
    if (aborted && response.complete) {
      return "complete";
    }
    return head || body.test(response) ? null : "body";
  }

  @Override
  public String toString() {
    return status + " " + kind;
  }

  /// Accepts exactly some bytes.
  static Predicate<Response> bytes(byte[] expected) {
    return response -> matches(expected, response.body, 0, response.body.length, response.complete);
  }

  /// Accepts a CAR file with any roots, and exactly some sections.
  static Predicate<Response> car(byte[] sections) {
    return response -> {
      byte[] body = response.body;
      int start = body.length == 0 ? 0 : Math.min(1 + body[0], body.length);
      return (!response.complete || new String(body, 0, start, ISO_8859_1).endsWith("version\1"))
          && matches(sections, body, start, body.length, response.complete);
    };
  }

  private static boolean matches(byte[] expected, byte[] body, int from, int to, boolean whole) {
    int length = whole ? expected.length : Math.min(expected.length, to - from);
    return Arrays.equals(expected, 0, length, body, from, to);
  }

  /// Accepts a GNU TAR file with some entries in any order, below a root of any name.
  ///
  /// @param expected the content by path, such as `/docs/a`; a directory's path ends with a slash
  static Predicate<Response> tar(Map<String, byte[]> expected) {
    return response -> {
      Map<String, byte[]> missing = new HashMap<>(expected);
      byte[] body = response.body;
      String longName = null;
      int at = 0;
      while (at + 512 <= body.length && body[at] != 0) {
        int size = Integer.parseInt(text(body, at + 124, 12).strip(), 8);
        int start = at + 512;
        int end = Math.min(start + size, body.length);
        byte type = body[at + 156];
        if (type == 'L') {
          longName = text(body, start, end - start);
        } else {
          String name = text(body, at, 100);
          String path = Objects.requireNonNullElse(longName, name).replaceAll("^[^/]+|/$", "");
          byte[] content = missing.remove(type == '5' ? path + "/" : path);
          if (content == null || !matches(content, body, start, end, end == start + size)) {
            return false;
          }
          longName = null;
        }
        at = start + Math.ceilDiv(size, 512) * 512;
      }
      return !response.complete || (missing.isEmpty() && body.length >= at + 1024);
    };
  }

  private static String text(byte[] bytes, int from, int length) {
    return new String(bytes, from, length, UTF_8).split("\0", -1)[0];
  }

  /// Accepts a page that links to some URLs. Of their queries, only the signature counts.
  static Predicate<Response> listing(String page, List<String> entries) {
    return response -> {
      Set<List<?>> linked =
          HREF.matcher(new String(response.body, UTF_8))
              .results()
              .map(match -> match.group(1).replace("&#39;", "'").replace("&amp;", "&"))
              .map(href -> Url.of(page, href).resource())
              .collect(Collectors.toSet());
      return !response.complete
          || entries.stream().allMatch(entry -> linked.contains(Url.of(page, entry).resource()));
    };
  }

  /// A URL without the freedom of its encoding.
  record Url(String origin, List<String> path, boolean slash, Map<String, String> query) {

    /// Resolves a reference. An invalid one equals no valid URL.
    static Url of(String base, String reference) {
      try {
        URI uri = new URI(brackets(base)).resolve(new URI(brackets(reference)));
        Map<String, String> query = new TreeMap<>();
        for (String parameter : Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1)) {
          String[] parts = URLDecoder.decode(parameter, UTF_8).split("=", 2);
          if (parts.length == 2) {
            query.merge(parts[0], parts[1], (first, second) -> first + "," + second);
          }
        }
        String path = Objects.requireNonNullElse(uri.getRawPath(), "");
        return new Url(
            uri.getScheme() + "://" + uri.getAuthority(),
            Stream.of(path.split("/", -1))
                .filter(name -> !name.isEmpty())
                .map(name -> URLDecoder.decode(name.replace("+", "%2B"), UTF_8))
                .toList(),
            path.isEmpty() || path.endsWith("/"),
            query);
      } catch (URISyntaxException e) {
        return new Url(e.toString(), List.of(), false, Map.of());
      }
    }

    /// Browsers accept brackets in a path, but [URI] does not.
    private static String brackets(String url) {
      return url.replace("[", "%5B").replace("]", "%5D");
    }

    List<?> resource() {
      return List.of(origin, path, query.getOrDefault("access", ""));
    }
  }
}
