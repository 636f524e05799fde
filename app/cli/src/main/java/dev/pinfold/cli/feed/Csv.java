package dev.pinfold.cli.feed;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats CSV lines (RFC 4180), escaping strings that a spreadsheet would treat as formulas.
final class Csv {
  private static final Pattern FORMULA = Pattern.compile("[\\t\\r\\n]|\\s*[=+@-]");
  private static final Pattern PLAIN = Pattern.compile("[\\w.:-]*");

  private Csv() {}

  static String line(Stream<JsonNode> cells) {
    return cells.map(Csv::cell).collect(Collectors.joining(",", "", "\r"));
  }

  private static String cell(JsonNode value) {
    String text = text(value);
    if (!value.isNumber() && FORMULA.matcher(text).lookingAt()) {
      text = "'" + text;
    }
    return PLAIN.matcher(text).matches() ? text : '"' + text.replace("\"", "\"\"") + '"';
  }

  /// A value as people read it.
  static String text(JsonNode value) {
    return value.isContainerNode() ? value.toString() : value.asText("");
  }
}
