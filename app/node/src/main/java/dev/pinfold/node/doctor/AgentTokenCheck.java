package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.pins.service.Token;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Finds agents whose token allows more than their own peer's work.
public final class AgentTokenCheck {
  /// The prefix of the `agent_version` of an agent inside the server, which needs no token.
  public static final String EMBEDDED = "pinfold-embedded";

  private static final String SUBJECT = "agent tokens";
  private static final int SHOWN_MAX = 10;

  private AgentTokenCheck() {}

  static List<Finding> examine(RunningServer server, Instant now) {
    return server.ask(
        "/v1/peers",
        SUBJECT,
        "pinfold peer ls",
        peers ->
            server.ask(
                "/v1/tokens", SUBJECT, "pinfold token ls", tokens -> judge(peers, tokens, now)));
  }

  /// A live peer without a valid token of its own must be using a more powerful one.
  private static List<Finding> judge(JsonValue peers, JsonValue tokens, Instant now) {
    Set<String> enrolled = new HashSet<>();
    List<String> broad = new ArrayList<>();
    for (JsonValue each : tokens.asObject().required("tokens").asElements()) {
      JsonObject token = each.asObject();
      JsonValue expires = token.optional("expires_at");
      if (expires == null || Instant.parse(expires.asText()).isAfter(now)) {
        String label = token.required("label").asText();
        String right = token.required("right").asText();
        if (right.equals(Token.PEER)) {
          enrolled.add(label);
        } else if (right.equals("pin")) {
          broad.add(token.required("id").asText() + " (" + label + ")");
        }
      }
    }
    List<String> exposed =
        peers.asObject().required("peers").asElements().stream()
            .map(JsonValue::asObject)
            .filter(peer -> peer.required("alive").asBool())
            .filter(peer -> !peer.required("agent_version").asText().startsWith(EMBEDDED))
            .map(peer -> peer.required("id").asText())
            .filter(id -> !enrolled.contains(id))
            .toList();
    if (exposed.isEmpty()) {
      return List.of();
    }
    return List.of(
        Finding.warning(
            SUBJECT,
            "the agents of these peers use a token that can change any owner's pins: "
                + some(exposed),
            "give each agent a token from `pinfold token create --peer ID`, and then "
                + (broad.isEmpty()
                    ? "replace the token that they shared"
                    : "revoke the shared token; these tokens may pin: " + some(broad))));
  }

  private static String some(List<String> all) {
    String shown = String.join(", ", all.subList(0, Math.min(all.size(), SHOWN_MAX)));
    return all.size() > SHOWN_MAX ? shown + " and " + (all.size() - SHOWN_MAX) + " more" : shown;
  }
}
