package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonLimits;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.AdminConfig;
import dev.pinfold.node.config.value.Secret;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Queries a running server through its admin API.
public final class RunningServer {

  /// Large enough for the maximum number of peers.
  private static final JsonLimits LIMITS = new JsonLimits(64 << 20, 32, 1 << 18);

  private final HttpProbe probe;
  private final AdminConfig admin;
  private final boolean listens;
  private final boolean serves;

  /// Checks the server's peers, which also shows whether the server can serve requests.
  /// @param listens whether a server is listening on the admin address
  /// @param findings receives the results
  RunningServer(HttpProbe probe, AdminConfig admin, boolean listens, List<Finding> findings) {
    this.probe = probe;
    this.admin = admin;
    this.listens = listens;
    this.serves =
        listens
            && request(
                "/v1/peers", PeerCheck.SUBJECT, "pinfold peer ls", PeerCheck::judge, findings);
  }

  /// Judges the response to a GET request. Returns nothing unless the server can serve requests.
  /// @param command the equivalent command, for the advice if the request fails
  public List<Finding> ask(
      String path, String subject, String command, Function<JsonValue, List<Finding>> judge) {
    return serves ? askLocally(path, subject, command, judge) : List.of();
  }

  /// Like [#ask], for a route that a server serves even without a leader.
  public List<Finding> askLocally(
      String path, String subject, String command, Function<JsonValue, List<Finding>> judge) {
    List<Finding> findings = new ArrayList<>();
    if (listens) {
      request(path, subject, command, judge, findings);
    }
    return findings;
  }

  /// Reports the firing alerts of one source in `GET /v1/alerts`.
  /// @param quiet the finding if there are none
  public List<Finding> alerts(String source, String command, String quiet, String advice) {
    return ask("/v1/alerts", source, command, answer -> firing(answer, source, quiet, advice));
  }

  private static List<Finding> firing(
      JsonValue answer, String source, String quiet, String advice) {
    List<Finding> findings = new ArrayList<>();
    for (JsonValue each : answer.asObject().required("alerts").asElements()) {
      Function<String, String> alert = field -> each.asObject().required(field).asText();
      if (alert.apply("source").equals(source)) {
        String message = alert.apply("message");
        String rule = (alert.apply("name") + " " + alert.apply("subject")).strip();
        findings.add(
            Finding.warning(source, message.isEmpty() ? "alert " + rule : message, advice));
      }
    }
    return findings.isEmpty() ? List.of(Finding.ok(source, quiet)) : findings;
  }

  /// Requests `path` and adds the findings. Returns whether the request succeeded.
  private boolean request(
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
