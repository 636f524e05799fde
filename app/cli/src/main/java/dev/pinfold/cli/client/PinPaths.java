package dev.pinfold.cli.client;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Paths and queries of the cluster API.
public final class PinPaths {

  private PinPaths() {}

  /// Returns the request path for a CID or for an IPFS path such as `/ipfs/CID/a`.
  public static String of(String cidOrPath) {
    StringBuilder path = new StringBuilder("/pins");
    for (String segment : cidOrPath.split("/", -1)) {
      if (segment.equals(".") || segment.equals("..")) {
        // A proxy would resolve the segment, and so send the request to another route.
        throw new ProblemException(
            Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_CID,
                "invalid IPFS path " + cidOrPath + ": it has a . or .. segment"));
      }
      if (!segment.isEmpty()) {
        path.append('/').append(ApiClient.encode(segment));
      }
    }
    return path.toString();
  }

  /// Builds a query string from the non-null parameters. A collection repeats its parameter.
  public static String query(Map<String, @Nullable Object> parameters) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    parameters.forEach(
        (name, value) -> {
          Collection<?> values =
              value instanceof Collection<?> several
                  ? several
                  : value == null ? List.of() : List.of(value);
          for (Object one : values) {
            query.add(ApiClient.encode(name) + "=" + ApiClient.encode(one.toString()));
          }
        });
    return query.toString();
  }
}
