package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;

/// Holds answers of today against those of a release. An object may have members that it did not
/// have; all else must be equal.
final class Answers {

  private static final JsonMapper JSON = new JsonMapper();
  private static final String NO_EXPIRY = "\"expire_at\":\"0001-01-01T00:00:00Z\"";
  private static final String BORDER = "\t";

  /// A server brings what it has stored up to date when it starts.
  private static final String LATER_CHANGES = "admin /v1/changes #";

  private Answers() {}

  static List<String> lines(SortedMap<String, JsonNode> answers) {
    return answers.entrySet().stream()
        .map(answer -> answer.getKey() + BORDER + answer.getValue())
        .toList();
  }

  /// Everything that is told differently, or that only one of them tells.
  static List<String> differences(List<String> released, SortedMap<String, JsonNode> today)
      throws IOException {
    List<String> differences = new ArrayList<>();
    TreeSet<String> more = new TreeSet<>(today.keySet());
    for (String line : withoutSharedExpiry(released)) {
      String question = line.substring(0, line.indexOf(BORDER));
      if (StatusOfPins.decides(question)) {
        continue;
      }
      more.remove(question);
      JsonNode then = JSON.readTree(line.substring(question.length()));
      JsonNode now = today.get(question);
      String lost =
          now == null
              ? "there is none"
              : lost(
                  StatusOfPins.without(question, StatusOfPins.withRunningAttempt(then)),
                  StatusOfPins.without(question, now));
      if (!lost.isEmpty()) {
        differences.add(question + ": " + lost);
      }
    }
    more.removeIf(question -> StatusOfPins.decides(question) || question.startsWith(LATER_CHANGES));
    more.forEach(question -> differences.add(question + ": there was none"));
    return differences;
  }

  /// Like [#differences], without the allowances of [StatusOfPins].
  static List<String> exactDifferences(List<String> released, SortedMap<String, JsonNode> today)
      throws IOException {
    List<String> differences = new ArrayList<>();
    TreeSet<String> more = new TreeSet<>(today.keySet());
    for (String line : withoutSharedExpiry(released)) {
      String question = line.substring(0, line.indexOf(BORDER));
      more.remove(question);
      JsonNode then = JSON.readTree(line.substring(question.length()));
      if (then instanceof ObjectNode object) {
        object.remove("store_format");
      }
      String lost = lost(then, today.getOrDefault(question, JSON.missingNode()));
      if (!lost.isEmpty()) {
        differences.add(question + ": " + lost);
      }
    }
    more.removeIf(question -> question.startsWith(LATER_CHANGES));
    more.forEach(question -> differences.add(question + ": there was none"));
    return differences;
  }

  /// The first difference between an answer and a later one; empty if nothing is lost.
  static String lost(JsonNode released, JsonNode today) {
    if (released.isObject() && today.isObject()) {
      for (Map.Entry<String, JsonNode> member : released.properties()) {
        JsonNode now = today.path(member.getKey());
        String lost = lost(member.getValue(), now);
        if (!lost.isEmpty()) {
          return member.getKey() + "." + lost;
        }
      }
      return "";
    }
    if (released.isArray() && released.size() == today.size()) {
      for (int i = 0; i < released.size(); i++) {
        String lost = lost(released.get(i), today.get(i));
        if (!lost.isEmpty()) {
          return i + "." + lost;
        }
      }
      return "";
    }
    return released.equals(today) ? "" : " was " + released + ", is " + today;
  }

  /// The releases exported a CID with several requests with the expiry of one of them. It must now
  /// have none.
  private static List<String> withoutSharedExpiry(List<String> released) throws IOException {
    Set<String> exports = new HashSet<>();
    for (String line : released) {
      JsonNode pin = JSON.readTree(line.substring(line.indexOf(BORDER)));
      if (line.startsWith("admin /v1/pins/") && pin.path("requests").size() > 1) {
        exports.add("admin /v1/export " + pin.path("cid").asText());
      }
    }
    return released.stream()
        .map(line ->
            exports.contains(line.substring(0, line.indexOf(BORDER)))
                ? line.replaceFirst("\"expire_at\":\"[^\"]+\"", NO_EXPIRY)
                : line)
        .toList();
  }
}
