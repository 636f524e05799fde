package dev.pinfold.http.proxy;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Query;
import dev.pinfold.http.error.Failure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/// Parses a command's arguments and options the way Kubo does.
final class Arguments {

  /// The spellings that Go's `strconv.ParseBool` accepts.
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");

  private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

  /// The possible first segments of a content path.
  private static final Set<String> NAMESPACES = Set.of("ipfs", "ipns", "ipld");

  private Arguments() {}

  /// Returns the paths and CIDs from the URL path, the `arg` parameters and a multipart body.
  /// `ipfs pin add` sends its standard input as such a body.
  ///
  /// @param rest whether the URL path ends with an argument
  static List<String> paths(Exchange exchange, boolean rest) {
    List<String> paths = new ArrayList<>();
    if (rest) {
      List<String> segments = exchange.pathRest("arg");
      String start = segments.size() > 1 && NAMESPACES.contains(segments.getFirst()) ? "/" : "";
      paths.add(start + String.join("/", segments));
    }
    paths.addAll(exchange.query().all("arg"));
    String type = exchange.header("Content-Type");
    if (type != null && type.startsWith("multipart/")) {
      addLines(new String(exchange.bytes(), StandardCharsets.UTF_8), paths);
    }
    return paths;
  }

  /// Reads the lines of each part.
  private static void addLines(String multipart, List<String> lines) {
    Iterator<String> body = multipart.lines().iterator();
    String boundary = body.hasNext() ? body.next() : "";
    boolean head = true;
    while (body.hasNext()) {
      String line = body.next();
      if (line.startsWith(boundary)) {
        head = true;
      } else if (head) {
        head = !line.isEmpty();
      } else if (!line.isBlank()) {
        lines.add(line.strip());
      }
    }
  }

  /// Returns the value of an option under the first of its names that is present, or the default.
  static String text(Query query, String otherwise, String... names) {
    for (String name : names) {
      String value = query.first(name);
      if (value != null) {
        return value;
      }
    }
    return otherwise;
  }

  /// @throws dev.pinfold.http.error.FailureException 400 if the value is not a boolean
  static boolean flag(Query query, boolean otherwise, String... names) {
    String value = text(query, String.valueOf(otherwise), names);
    if (!TRUE.contains(value) && !FALSE.contains(value)) {
      throw invalid("failed to convert \"" + names[0] + "\": \"" + value + "\" to type bool");
    }
    return TRUE.contains(value);
  }

  /// Returns the encoded query without the given options.
  static String without(Query query, String... names) {
    StringJoiner rest = new StringJoiner("&");
    for (String name : query.names()) {
      if (!List.of(names).contains(name)) {
        query.all(name).forEach(value -> rest.add(encode(name) + "=" + encode(value)));
      }
    }
    return rest.toString();
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  static RuntimeException invalid(String message) {
    return Failure.of(400, ErrorCodes.INVALID_ARGUMENT, message).raise();
  }
}
