package dev.pinfold.gateway;

import dev.pinfold.gateway.dag.CarSelection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpField;

/// The response format that a request selects with the parameter `format`, or else with `Accept`.
///
/// @param parameters those of the media type in `Accept`
/// @param negotiated whether only `Accept` selects the format
record RequestedFormat(Format format, Map<String, String> parameters, boolean negotiated) {

  enum Format {
    /// The content as a website would serve it.
    DEFAULT("", ""),
    RAW("raw", "application/vnd.ipld.raw"),
    CAR("car", "application/vnd.ipld.car"),
    TAR("tar", "application/x-tar"),
    JSON("json", "application/json"),
    CBOR("cbor", "application/cbor"),
    DAG_JSON("dag-json", "application/vnd.ipld.dag-json"),
    DAG_CBOR("dag-cbor", "application/vnd.ipld.dag-cbor");

    final String parameter;
    final String type;

    Format(String parameter, String type) {
      this.parameter = parameter;
      this.type = type;
    }

    /// Returns whether UnixFS content is served as usual. Many clients send these types by default.
    boolean isWeb() {
      return this == DEFAULT || this == JSON || this == CBOR;
    }
  }

  private static final RequestedFormat DEFAULT =
      new RequestedFormat(Format.DEFAULT, Map.of(), false);
  private static final Pattern BYTES = Pattern.compile("([-+]?\\d{1,18}):([-+]?\\d{1,18}|\\*)");

  static RequestedFormat of(String query, String accept) {
    RequestedFormat accepted = accepted(accept);
    String parameter = Target.parameter(query, "format");
    for (Format format : Format.values()) {
      if (format != Format.DEFAULT && format.parameter.equals(parameter)) {
        return new RequestedFormat(
            format, format == accepted.format ? accepted.parameters : Map.of(), false);
      }
    }
    return accepted;
  }

  /// As in other gateways, the first known type wins.
  private static RequestedFormat accepted(String accept) {
    for (String range : accept.split(",", -1)) {
      for (Format format : Format.values()) {
        if (format != Format.DEFAULT && range.contains(format.type)) {
          Map<String, String> parameters = new HashMap<>();
          if (typeOf(range, parameters).equals(format.type)) {
            return new RequestedFormat(format, parameters, true);
          }
        }
      }
    }
    return DEFAULT;
  }

  /// Returns an empty string for a malformed media range, which then selects no format.
  private static String typeOf(String range, Map<String, String> parameters) {
    try {
      return HttpField.getValueParameters(range, parameters).strip();
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  /// Returns the query parameters that select this format without `Accept`.
  String asQuery() {
    String duplicates = format == Format.CAR ? parameters.get("dups") : null;
    return "format=" + format.parameter + ("y".equals(duplicates) ? "&car-dups=y" : "");
  }

  /// Reads the options of a CAR request.
  ///
  /// @throws Rejection 400
  CarSelection selection(String query) {
    option(query, "version", Set.of("1"));
    option(query, "order", Set.of("dfs", "unk"));
    boolean duplicates = option(query, "dups", Set.of("y", "n")).equals("y");
    String bytes = Target.parameter(query, "entity-bytes");
    String scope =
        Objects.requireNonNullElse(
            Target.parameter(query, "dag-scope"), bytes == null ? "all" : "entity");
    if (!Set.of("block", "entity", "all").contains(scope)) {
      throw new Rejection(400, "dag-scope must be block, entity or all");
    }
    Matcher range = BYTES.matcher(bytes == null ? "0:*" : bytes);
    if (!range.matches()) {
      throw new Rejection(400, "entity-bytes must have the form FROM:TO or FROM:*");
    }
    long first = Long.parseLong(range.group(1));
    long last = range.group(2).equals("*") ? Long.MAX_VALUE : Long.parseLong(range.group(2));
    if (first > last && (first < 0) == (last < 0)) {
      throw new Rejection(400, "entity-bytes must not end before its start");
    }
    return new CarSelection(
        CarSelection.Scope.valueOf(scope.toUpperCase(Locale.ROOT)), first, last, duplicates);
  }

  private String option(String query, String name, Set<String> supported) {
    String inQuery = Objects.requireNonNullElse(Target.parameter(query, "car-" + name), "");
    String value = inQuery.isEmpty() ? parameters.get(name) : inQuery;
    if (value != null && !supported.contains(value)) {
      throw new Rejection(400, "unsupported value for the CAR parameter " + name);
    }
    return Objects.requireNonNullElse(value, "");
  }
}
