package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.http.HttpStatus;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.node.config.IpfsConfig;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the IPFS daemon used for adding content responds.
final class IpfsCheck {

  private static final String SUBJECT = "IPFS daemon";

  private final Duration timeout;

  IpfsCheck(Duration timeout) {
    this.timeout = timeout;
  }

  /// The result of the check.
  ///
  /// @param date the daemon's time; null if it was not reported
  record Result(Finding finding, @Nullable Instant date) {}

  Result examine(IpfsConfig config) {
    URI api = config.addApi();
    if (api == null) {
      return new Result(
          Finding.ok(SUBJECT, "not configured; content cannot be added through Pinfold"), null);
    }
    if (!api.isAbsolute()) {
      return new Result(examineSocket(api, config), null);
    }
    try (KuboClient kubo =
        new KuboClient(api, config.authorizationHeader(), KuboTimeouts.DEFAULT)) {
      KuboClient.Probe answer = kubo.probe(timeout);
      return answer.status() == HttpStatus.OK
          ? new Result(Finding.ok(SUBJECT, api + " is reachable"), answer.date())
          : new Result(
              Finding.warning(
                  SUBJECT,
                  api + " responded with status " + answer.status(),
                  "check that ipfs.add-api is the RPC API of an IPFS daemon that accepts"
                      + " Pinfold's credentials"),
              answer.date());
    } catch (IOException e) {
      return new Result(
          Finding.warning(
              SUBJECT,
              api + " is unreachable (" + e.getMessage() + ")",
              "start the daemon or correct ipfs.add-api; set it to null if you do not add"
                  + " content through Pinfold"),
          null);
    }
  }

  /// Reports a daemon that the server has from its command line, and not from the configuration.
  static List<Finding> examineRunning(RunningServer server) {
    return server
        .ask(
            "/v1/uploads",
            SUBJECT,
            "pinfold add",
            answer ->
                answer.asObject().required("enabled").asBool()
                    ? List.of(
                        Finding.ok(
                            SUBJECT, "set by the running server's options; content can be added"))
                    : List.of())
        .stream()
        .filter(finding -> finding.status() == Finding.Status.OK)
        .toList();
  }

  private static Finding examineSocket(URI socket, IpfsConfig config) {
    KuboTimeouts timeouts = KuboTimeouts.DEFAULT;
    try (KuboClient kubo = new KuboClient(socket, config.authorizationHeader(), timeouts)) {
      kubo.id();
      return Finding.ok(SUBJECT, socket + " is reachable");
    } catch (ProblemException e) {
      return Finding.warning(
          SUBJECT,
          socket + " is not usable: " + DaemonProblem.text(e),
          "start the daemon, and check that the socket is among its Addresses.API");
    }
  }
}
