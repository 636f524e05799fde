package dev.pinfold.node.doctor;

import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import java.util.ArrayList;
import java.util.List;

/// Judges what a running server says of its peers.
final class PeerCheck {

  static final String SUBJECT = "peers";
  private static final int SHOWN_MAX = 20;

  private PeerCheck() {}

  /// @param answer to `GET /v1/peers`
  static List<Finding> judge(JsonValue answer) {
    List<JsonValue> peers = answer.asObject().required("peers").asElements();
    if (peers.isEmpty()) {
      return List.of(
          Finding.warning(
              SUBJECT,
              "there is none, so nothing is pinned",
              "run `pinfold agent` beside each IPFS daemon"));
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
    String summary = peers.size() - wrong + " of " + peers.size() + " are well";
    shown.add(
        wrong > SHOWN_MAX
            ? Finding.warning(SUBJECT, summary, "`pinfold peer ls` shows the others")
            : Finding.ok(SUBJECT, summary));
    return shown;
  }

  private static Finding judge(JsonObject peer) {
    String id = peer.required("id").asText();
    String name = peer.required("name").asText();
    String subject = "peer " + visible(name.isEmpty() ? id : name);
    if (!peer.required("alive").asBool()) {
      return Finding.warning(
          subject,
          "it is down: last heartbeat at " + peer.required("seen").asText(),
          "see whether its agent runs and reaches this server; if it is gone for good: pinfold"
              + " peer rm "
              + id);
    }
    JsonObject ipfs = peer.required("ipfs").asObject();
    if (!ipfs.required("up").asBool()) {
      return Finding.warning(
          subject,
          "its IPFS daemon fails: " + visible(ipfs.required("error").asText()),
          "see whether the daemon runs, and whether `pinfold agent --ipfs` names its RPC API");
    }
    long failed = peer.required("placements").asObject().required("pin_error").asLong();
    return failed > 0
        ? Finding.warning(
            subject,
            failed + " pins failed",
            "`pinfold pin status CID` says why; `pinfold pin recover --all` tries all of them again")
        : Finding.ok(subject, "it is well");
  }

  /// Peers choose their names and errors, which must not steer a terminal.
  private static String visible(String text) {
    return text.replaceAll("\\p{Cntrl}+", " ");
  }
}
