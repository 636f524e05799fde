package dev.pinfold.acceptance.released;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/// Takes out of answers what comes of the status of a pin as a whole, which the release told
/// wrongly: a pin was `failed` while another attempt was planned, and `pinned` only when the last
/// of all peers had it; a silent peer said `pinned`. What its placements are is compared, but for
/// the times of unfinished ones: what was stored has a clock that is far ahead, which a server
/// corrects.
final class StatusOfPins {

  private static final String ALL = "status=queued,pinning,pinned,failed";

  /// A server brings the status of stored pins up to date when it starts, which is a new version.
  private static final List<String> TOLD = List.of("status", "info", "version", "updated");

  private static final List<String> SAID_OF_A_PEER = List.of("status", "error", "timestamp");

  private StatusOfPins() {}

  /// Whether it decides what belongs to the answer.
  static boolean decides(String question) {
    return question.startsWith("pinning ")
        ? !question.contains(ALL)
        : question.contains("status=") || question.contains("/pins?filter=");
  }

  /// Corrects a released response, whose `attempt_count` omitted the attempt in progress.
  static JsonNode withRunningAttempt(JsonNode released) {
    JsonNode corrected = released.deepCopy();
    for (JsonNode peer : corrected.path("peer_map")) {
      if (List.of("pinning", "unpinning").contains(peer.path("status").asText())) {
        ((ObjectNode) peer).put("attempt_count", peer.path("attempt_count").asInt() + 1);
      }
    }
    return corrected;
  }

  /// An answer without it. Of requests by status there is the sum.
  static JsonNode without(String question, JsonNode answer) {
    if (!(answer instanceof ObjectNode)) {
      boolean isStatus = question.startsWith("pinning ") && answer.isTextual();
      return isStatus ? NullNode.instance : answer;
    }
    ObjectNode rest = answer.deepCopy();
    if (!question.contains("/placements")) {
      rest.remove(TOLD);
    }
    for (JsonNode placement : rest.path("placements")) {
      // No agent runs here, and only a placement that is stored as pinned is shown with this error.
      if (placement instanceof ObjectNode held
          && placement
              .path("error")
              .asText()
              .startsWith("the peer's agent has sent no heartbeat")) {
        held.put("status", "pinned").put("error", "");
      }
      if (placement instanceof ObjectNode unfinished
          && !placement.path("status").asText().equals("pinned")) {
        unfinished.remove(List.of("assigned", "observed", "due"));
      }
    }
    rest.path("peer_map").forEach(peer -> ((ObjectNode) peer).remove(SAID_OF_A_PEER));
    if (rest.path("requests").isArray()) {
      rest.path("requests").forEach(request -> ((ObjectNode) request).remove(TOLD));
    }
    if (rest.path("requests").isObject()) {
      int sum = 0;
      for (JsonNode count : rest.path("requests")) {
        sum += count.asInt();
      }
      rest.set("requests", IntNode.valueOf(sum));
    }
    return rest;
  }
}
