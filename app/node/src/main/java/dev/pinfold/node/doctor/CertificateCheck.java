package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.CertificateStatus;
import dev.pinfold.base.tls.ReloadingKeyManager;
import dev.pinfold.base.tls.ReloadingTrustManager;
import dev.pinfold.node.config.CertificateFiles;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.replication.link.MutualTls;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Checks that certificates are usable, valid and not about to expire.
public final class CertificateCheck {
  /// The source of a server's certificate alerts in `GET /v1/alerts`.
  public static final String ALERT_SOURCE = "certificates";

  private static final String RENEW =
      "renew or correct the files; the server reloads them (see docs/operations/tls.md)";

  private CertificateCheck() {}

  /// Checks the configured files, and the certificates that a running server uses. The cluster's
  /// checks cover the certificate of a member or shard node, and the alerts of members.
  static List<Finding> examine(NodeConfig config, RunningServer server, Instant now) {
    CertificateFiles files = CertificateFiles.of(config);
    List<Finding> findings = new ArrayList<>();
    Set<TlsConfig> clients = new LinkedHashSet<>(files.identities());
    for (Endpoint listener : config.listeners()) {
      TlsConfig tls = listener.tls();
      if (tls != null) {
        clients.remove(tls);
        findings.add(judge("certificate " + listener.api(), () -> status(tls), now));
      }
    }
    MutualTls cluster = files.cluster();
    if (cluster != null) {
      clients.remove(new TlsConfig(cluster.certificate(), cluster.key()));
    }
    clients.forEach(tls -> findings.add(judge("client certificate", () -> status(tls), now)));
    for (Path file : files.authorities()) {
      findings.add(judge("CA certificate", () -> ReloadingTrustManager.read(file).status(), now));
    }
    if (!findings.isEmpty() && config.member() == null) {
      for (Finding alert :
          server.alerts(ALERT_SOURCE, "pinfold doctor", "no certificate alert is firing", RENEW)) {
        if (findings.stream().noneMatch(known -> known.found().equals(alert.found()))) {
          findings.add(alert);
        }
      }
    }
    return findings;
  }

  /// Checks the certificate with which a server authenticates to the others of its cluster.
  /// @param server the word for such a server: `member` or `node`
  public static Finding examine(String subject, String server, MutualTls tls, Instant now) {
    try {
      ReloadingKeyManager keys = ReloadingKeyManager.read(tls.certificate(), tls.key());
      String rejection = ReloadingTrustManager.read(tls.authority()).rejection(keys.chain());
      return rejection == null
          ? judge(subject, keys::status, now)
          : Finding.failed(
              subject,
              "other " + server + "s will reject " + tls.certificate() + ": " + rejection,
              RENEW);
    } catch (ProblemException e) {
      return Finding.failed(subject, CertificateStatus.describe(e), RENEW);
    }
  }

  private static CertificateStatus status(TlsConfig tls) {
    return ReloadingKeyManager.read(tls.certificateFile(), tls.keyFile()).status();
  }

  private static Finding judge(String subject, Supplier<CertificateStatus> load, Instant now) {
    try {
      CertificateStatus status = load.get();
      String warning = status.warning(now);
      if (warning == null) {
        return Finding.ok(subject, status.file() + " is valid until " + status.expiry());
      }
      return status.invalidity(now) == null
          ? Finding.warning(subject, warning, RENEW)
          : Finding.failed(subject, warning, "check the system clock, then " + RENEW);
    } catch (ProblemException e) {
      return Finding.failed(subject, CertificateStatus.describe(e), RENEW);
    }
  }
}
