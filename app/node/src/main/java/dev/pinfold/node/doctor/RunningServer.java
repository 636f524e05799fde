package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonLimits;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.Secret;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Asks a running server through its own API.
///
/// @param admin at which it listens
record RunningServer(HttpProbe probe, AdminConfig admin) {

  /// Enough for as many peers as a server takes.
  private static final JsonLimits LIMITS = new JsonLimits(64 << 20, 32, 1 << 18);

  /// How its cluster, its peers, its backup and its feeds are.
  List<Finding> examine(boolean replicated) {
    List<Finding> findings = new ArrayList<>();
    if (replicated) {
      ask(
          "/v1/cluster",
          MemberCheck.SUBJECT,
          "pinfold cluster status",
          MemberCheck::judge,
          findings);
    }
    if (ask("/v1/peers", PeerCheck.SUBJECT, "pinfold peer ls", PeerCheck::judge, findings)) {
      ask("/v1/backup", BackupCheck.SUBJECT, "pinfold backup status", BackupCheck::judge, findings);
      ask("/v1/feeds", FeedCheck.SUBJECT, "pinfold feed ls", FeedCheck::judge, findings);
    }
    return findings;
  }

  /// Adds what is found, and says whether the server answered.
  ///
  /// @param command that asks the same
  private boolean ask(
      String path,
      String subject,
      String command,
      Function<JsonValue, List<Finding>> judge,
      List<Finding> findings) {
    Secret token = admin.token();
    String reason;
    try {
      HttpProbe.Answer answer =
          probe.ask(admin.endpoint(), path, token == null ? null : token.text(), LIMITS.bytesMax());
      if (answer.isGood()) {
        findings.addAll(judge.apply(Json.parse(answer.body(), LIMITS)));
        return true;
      }
      if (answer.status() == 401) {
        findings.add(
            Finding.warning(
                subject,
                "the running Pinfold does not take the token of admin.token-file",
                "start it again if the file was changed, else correct admin.token-file"));
        return false;
      }
      reason = "status " + answer.status();
    } catch (IOException | ProblemException e) {
      reason = String.valueOf(e.getMessage());
    }
    findings.add(
        Finding.warning(
            subject,
            "the running Pinfold did not say (" + reason + ")",
            "try `" + command + "`, and see its log"));
    return false;
  }
}
