package dev.pinfold.base.tls;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The certificates that a process uses from one file.
///
/// @param certificates at least one certificate
/// @param reloadFailure why newer content of the file or of its key is not in use, or null
public record CertificateStatus(
    Path file, List<X509Certificate> certificates, @Nullable String reloadFailure) {
  private static final Duration NOTICE_MAX = Duration.ofDays(30);

  /// Automatic renewal usually starts when a third of the lifetime remains.
  private static final int NOTICE_DIVISOR = 5;

  /// Describes an `unusable_tls_files` error in one line.
  public static String describe(ProblemException unusable) {
    Problem problem = unusable.problem();
    return "cannot load " + problem.details().get("file") + ": " + problem.details().get("reason");
  }

  /// Returns the earliest expiry of the certificates.
  public Instant expiry() {
    return certificates.stream()
        .map(each -> each.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /// Describes a certificate that has expired or is not valid yet. Returns null if all are valid.
  public @Nullable String invalidity(Instant now) {
    for (X509Certificate certificate : certificates) {
      String invalidity = invalidity(certificate, now);
      if (invalidity != null) {
        return "the certificate from " + file + " " + invalidity;
      }
    }
    return null;
  }

  static @Nullable String invalidity(X509Certificate certificate, Instant now) {
    Instant start = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return "expired at " + end;
    }
    return now.isBefore(start) ? "is not valid before " + start : null;
  }

  /// Describes a certificate that is invalid, or has less than a fifth of its lifetime and less
  /// than
  /// 30 days left. Otherwise returns null.
  public @Nullable String warning(Instant now) {
    String invalidity = invalidity(now);
    if (invalidity != null) {
      return invalidity;
    }
    for (X509Certificate certificate : certificates) {
      Instant end = certificate.getNotAfter().toInstant();
      Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
      Duration left = Duration.between(now, end);
      if (left.compareTo(NOTICE_MAX) < 0
          && left.compareTo(lifetime.dividedBy(NOTICE_DIVISOR)) < 0) {
        return "the certificate from " + file + " expires soon, at " + end;
      }
    }
    return null;
  }
}
