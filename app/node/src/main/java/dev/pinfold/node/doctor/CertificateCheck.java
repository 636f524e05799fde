package dev.pinfold.node.doctor;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.node.config.TlsConfig;
import dev.pinfold.replication.link.MutualTls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import javax.net.ssl.X509TrustManager;

/// Checks that a certificate is readable, valid and not about to expire.
public final class CertificateCheck {

  private static final Duration SOON = Duration.ofDays(14);
  private static final Duration SOON_IN_CLUSTER = Duration.ofDays(30);

  private CertificateCheck() {}

  static Finding examine(String subject, TlsConfig tls, Instant now) {
    Path file = tls.certificateFile();
    try (InputStream pem = Files.newInputStream(file)) {
      Collection<? extends Certificate> chain =
          CertificateFactory.getInstance("X.509").generateCertificates(pem);
      if (chain.isEmpty() || !(chain.iterator().next() instanceof X509Certificate certificate)) {
        return Finding.failed(
            subject, file + " contains no certificate", "configure a PEM certificate file");
      }
      Instant begin = certificate.getNotBefore().toInstant();
      Instant end = certificate.getNotAfter().toInstant();
      if (now.isBefore(begin)) {
        return Finding.failed(
            subject, file + " is not valid before " + begin, "check the system clock");
      }
      if (now.isAfter(end)) {
        return Finding.failed(subject, file + " expired at " + end, "renew the certificate");
      }
      return now.plus(SOON).isAfter(end)
          ? Finding.warning(subject, file + " expires soon, at " + end, "renew the certificate")
          : Finding.ok(subject, file + " is valid until " + end);
    } catch (IOException | CertificateException e) {
      return Finding.failed(
          subject,
          file + " cannot be read as a certificate (" + e.getMessage() + ")",
          "configure a PEM certificate file");
    }
  }

  /// Checks the certificate with which a server authenticates to the others of its cluster.
  /// @param server the word for such a server: `member` or `node`
  public static Finding examine(String subject, String server, MutualTls tls, Instant now) {
    String certify =
        "issue a new certificate with `pinfold cluster certify` and restart this " + server;
    try {
      tls.read();
      X509Certificate[] chain =
          PemContext.certificates(tls.certificate()).stream()
              .map(X509Certificate.class::cast)
              .toArray(X509Certificate[]::new);
      ((X509TrustManager) PemContext.trusted(tls.authority())[0])
          .checkClientTrusted(chain, "UNKNOWN");
      Instant end = chain[0].getNotAfter().toInstant();
      String found = "this " + server + "'s certificate is valid until " + end;
      return end.isBefore(now.plus(SOON_IN_CLUSTER))
          ? Finding.warning(subject, found, certify)
          : Finding.ok(subject, found);
    } catch (ProblemException e) {
      return Finding.failed(
          subject,
          e.problem().details().get("file") + ": " + e.problem().details().get("reason"),
          certify);
    } catch (GeneralSecurityException e) {
      return Finding.failed(
          subject,
          "other " + server + "s will reject " + tls.certificate() + ": " + e.getMessage(),
          certify);
    }
  }
}
