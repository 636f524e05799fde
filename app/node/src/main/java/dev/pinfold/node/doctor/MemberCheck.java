package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.node.config.ReplicatedConfig;
import dev.pinfold.replication.link.MutualTls;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/// Checks a member's certificate and the cluster status of a running member.
final class MemberCheck {

  static final String SUBJECT = "cluster";

  private static final String MANUAL = "see docs/operations/high-availability.md";
  private static final String CERTIFY =
      "issue a new certificate with `pinfold cluster certify` and restart this member";
  private static final Duration SOON = Duration.ofDays(30);

  private MemberCheck() {}

  static List<Finding> examine(ReplicatedConfig config, Instant now) {
    if (config.tls() != null) {
      return List.of(certificate(config.tls(), now));
    }
    return List.of(
        config.plaintext()
            ? Finding.warning(
                SUBJECT,
                "anyone who can reach " + config.listen() + " can read and change all data",
                "set replicated.tls")
            : Finding.ok(
                SUBJECT, "this member is " + config.self() + "; all members are on this machine"));
  }

  private static Finding certificate(MutualTls tls, Instant now) {
    try {
      tls.read();
      X509Certificate[] chain =
          PemContext.certificates(tls.certificate()).stream()
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
      ((X509TrustManager) PemContext.trusted(tls.authority())[0])
          .checkClientTrusted(chain, "UNKNOWN");
      Instant end = chain[0].getNotAfter().toInstant();
      String found = "this member's certificate is valid until " + end;
      return end.isBefore(now.plus(SOON))
          ? Finding.warning(SUBJECT, found, CERTIFY)
          : Finding.ok(SUBJECT, found);
    } catch (ProblemException e) {
      return Finding.failed(
          SUBJECT,
          e.problem().details().get("file") + ": " + e.problem().details().get("reason"),
          CERTIFY);
    } catch (GeneralSecurityException e) {
      return Finding.failed(
          SUBJECT,
          "other members will reject " + tls.certificate() + ": " + e.getMessage(),
          CERTIFY);
    }
  }

  /// @param answer the response to `GET /v1/cluster`
  static List<Finding> judge(JsonValue answer) {
    List<Finding> findings = new ArrayList<>();
    answer
        .asObject()
        .required("alerts")
        .asTextMap()
        .forEach(
            (name, alert) ->
                findings.add(
                    name.equals("leader")
                        ? Finding.failed(SUBJECT, alert, MANUAL)
                        : Finding.warning(SUBJECT, alert, MANUAL)));
    int members = answer.asObject().required("members").asElements().size();
    if (members < 3) {
      findings.add(
          Finding.warning(
              SUBJECT,
              "a cluster with fewer than three members cannot tolerate a failure",
              "add members with `pinfold cluster add`"));
    } else if (findings.isEmpty()) {
      findings.add(
          Finding.ok(
              SUBJECT,
              "all "
                  + members
                  + " members are up; the leader is "
                  + answer.asObject().required("leader").asText()));
    }
    return findings;
  }
}
