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

/// Checks a running server through its admin API.
/// @param admin the configuration of that API
record RunningServer(HttpProbe probe, AdminConfig admin) {

  /// Large enough for the maximum number of peers.
  private static final JsonLimits LIMITS = new JsonLimits(64 << 20, 32, 1 << 18);

  /// Checks the server's cluster, peers, backup and feeds.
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

  /// Requests `path` and adds the findings. Returns whether the request succeeded.
  /// @param command the equivalent command, for the advice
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
                token == null
                    ? "the running server requires a token, but admin.token-file is not set"
                    : "the running server rejected the token in admin.token-file",
                token == null
                    ? "pass the server's configuration file with --config"
                    : "if the file has changed, reload or restart the server; otherwise correct"
                        + " admin.token-file"));
        return false;
      }
      reason = "status " + answer.status();
    } catch (IOException | ProblemException e) {
      reason = String.valueOf(e.getMessage());
    }
    findings.add(
        Finding.warning(
            subject,
            "cannot query the running server (" + reason + ")",
            "run `" + command + "` and check the server log"));
    return false;
  }
}
