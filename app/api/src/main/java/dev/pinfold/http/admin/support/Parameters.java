package dev.pinfold.http.admin.support;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Query;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.model.Rfc3339;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Validating access to query parameters. Errors name the parameter and its allowed values.
public final class Parameters {

  private static final int TEXT_CHARS_MAX = 4_096;

  private final Query query;

  private Parameters(Query query) {
    this.query = query;
  }

  /// Reads a request's query parameters.
  ///
  /// @param known the route's parameter names; a name that ends in a dot is a prefix
  /// @throws FailureException 400 if the query has any other parameter
  public static Parameters of(Exchange exchange, String... known) {
    return of(exchange.query(), known);
  }

  public static Parameters of(Query query, String... known) {
    List<String> allowed = List.of(known);
    for (String name : query.names()) {
      boolean isKnown =
          allowed.contains(name)
              || allowed.stream().anyMatch(k -> k.endsWith(".") && name.startsWith(k));
      if (!isKnown) {
        throw Failure.of(400, ErrorCodes.UNKNOWN_PARAMETER, "Unknown query parameter.")
            .with("parameter", name)
            .with("allowed", allowed)
            .raise();
      }
    }
    return new Parameters(query);
  }

  /// Returns the failure for an invalid value.
  public static FailureException invalid(String name, String found, String allowed) {
    return Failure.of(400, ErrorCodes.INVALID_PARAMETER, "A query parameter has an invalid value.")
        .with("parameter", name)
        .with("found", found.length() > 200 ? found.substring(0, 200) + "..." : found)
        .with("allowed", allowed)
        .raise();
  }

  private @Nullable String single(String name) {
    List<String> values = query.all(name);
    if (values.size() > 1) {
      throw invalid(name, values.size() + " values", "one value");
    }
    return values.isEmpty() ? null : values.getFirst();
  }

  /// Returns a string, or null if the parameter is absent.
  public @Nullable String text(String name) {
    String text = single(name);
    if (text != null && text.length() > TEXT_CHARS_MAX) {
      throw invalid(name, text.length() + " characters", "up to " + TEXT_CHARS_MAX);
    }
    return text;
  }

  /// Returns a required string.
  public String required(String name) {
    String text = text(name);
    if (text == null || text.isEmpty()) {
      throw Failure.of(400, ErrorCodes.MISSING_PARAMETER, "A required query parameter is missing.")
          .with("parameter", name)
          .raise();
    }
    return text;
  }

  /// A whole number.
  public long number(String name, long otherwise, long min, long max) {
    String text = single(name);
    if (text == null) {
      return otherwise;
    }
    try {
      long number = Long.parseLong(text);
      if (number >= min && number <= max) {
        return number;
      }
    } catch (NumberFormatException _) {
      // Reported below, like an out-of-range value.
    }
    throw invalid(name, text, "a whole number from " + min + " to " + max);
  }

  /// Returns a boolean, or false if the parameter is absent.
  public boolean flag(String name) {
    String text = single(name);
    if (text != null && !text.equals("true") && !text.equals("false")) {
      throw invalid(name, text, "true or false");
    }
    return "true".equals(text);
  }

  /// Returns a time, or null if the parameter is absent.
  public @Nullable Instant time(String name) {
    String text = single(name);
    if (text == null) {
      return null;
    }
    try {
      return Rfc3339.parse(text);
    } catch (ProblemException _) {
      throw invalid(name, text, "an RFC 3339 time, such as 2026-01-31T08:00:00Z");
    }
  }

  /// Returns a list given as comma-separated values or as repeated parameters.
  public List<String> list(String name, int max) {
    List<String> parts = new ArrayList<>();
    for (String value : query.all(name)) {
      for (String part : value.split(",", -1)) {
        if (!part.isEmpty()) {
          parts.add(part);
        }
      }
    }
    if (parts.size() > max) {
      throw invalid(name, parts.size() + " values", "up to " + max);
    }
    return parts;
  }

  /// Returns the values of a repeatable parameter, without splitting them.
  List<String> texts(String name, int max) {
    List<String> values = query.all(name);
    if (values.size() > max) {
      throw invalid(name, values.size() + " values", "up to " + max);
    }
    return values;
  }

  /// Returns the parameters with this prefix, keyed by the rest of their names.
  Map<String, String> withPrefix(String prefix) {
    for (String name : query.names()) {
      if (name.startsWith(prefix)) {
        single(name);
      }
    }
    return query.withPrefix(prefix);
  }
}
