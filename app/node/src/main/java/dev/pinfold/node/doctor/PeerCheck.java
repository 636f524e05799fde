package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the peer status of a running server.
final class PeerCheck {

  static final String SUBJECT = "peers";
  private static final int SHOWN_MAX = 20;

  private PeerCheck() {}

  /// @param answer the response to `GET /v1/peers`
  static List<Finding> judge(JsonValue answer) {
    List<JsonValue> peers = answer.asObject().required("peers").asElements();
    if (peers.isEmpty()) {
      return List.of(
          Finding.warning(
              SUBJECT,
              "no peers are registered, so nothing can be pinned",
              "run `pinfold agent` next to each IPFS daemon"));
    }
    List<Finding> findings = new ArrayList<>();
    for (JsonValue peer : peers) {
      Finding finding = judge(peer.asObject());
      if (finding.status() != Finding.Status.OK) {
        findings.add(finding);
      }
    }
    int wrong = findings.size();
    List<Finding> shown = new ArrayList<>(findings.subList(0, Math.min(wrong, SHOWN_MAX)));
    String summary = peers.size() - wrong + " of " + peers.size() + " are healthy";
    shown.add(
        wrong > SHOWN_MAX || wrong == peers.size()
            ? Finding.warning(SUBJECT, summary, "run `pinfold peer ls` to see all peers")
            : Finding.ok(SUBJECT, summary));
    return List.copyOf(shown);
  }

  private static Finding judge(JsonObject peer) {
    String id = peer.required("id").asText();
    String name = peer.required("name").asText();
    String subject = "peer " + visible(name.isEmpty() ? id : name);
    if (!peer.required("alive").asBool()) {
      return Finding.warning(
          subject,
          "down; last heartbeat at " + peer.required("seen").asText(),
          "check that its agent is running and can reach this server; to remove the peer"
              + " permanently, run: pinfold peer rm "
              + id);
    }
    JsonObject ipfs = peer.required("ipfs").asObject();
    if (!ipfs.required("up").asBool()) {
      return Finding.warning(
          subject,
          "IPFS daemon error: " + visible(ipfs.required("error").asText()),
          "check that the daemon is running and that `pinfold agent --ipfs` points to its RPC"
              + " API");
    }
    JsonValue isolated = ipfs.optional("isolated");
    if (isolated != null && isolated.asBool()) {
      return KuboCheck.isolated(subject);
    }
    long failed = peer.required("placements").asObject().required("pin_error").asLong();
    return failed > 0
        ? Finding.warning(
            subject,
            failed + " pins failed",
            "run `pinfold pin status CID` for the cause, and `pinfold pin recover --all` to"
                + " retry all failed pins")
        : version(subject, ipfs.optional("version"));
  }

  private static Finding version(String subject, @Nullable JsonValue version) {
    // Simulated peers report "instant", and have no daemon.
    return version == null || List.of("", "instant").contains(version.asText())
        ? Finding.ok(subject, "healthy")
        : KuboVersion.judge(subject, version.asText());
  }

  /// Removes control characters, because peers supply their own names and error texts.
  static String visible(String text) {
    return text.replaceAll("\\p{Cntrl}+", " ");
  }
}
