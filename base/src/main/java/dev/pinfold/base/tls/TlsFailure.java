package dev.pinfold.base.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The reason why a TLS handshake failed, with a description that is clearer than the JDK's
/// exception messages.
public enum TlsFailure {
  /// The other side does not speak TLS.
  PLAIN("it uses plain HTTP, not TLS"),
  /// The peer's certificate was not issued by a trusted CA.
  UNTRUSTED("its certificate is not signed by a trusted CA"),
  OTHER_NAME("its certificate does not match the host name"),
  EXPIRED("its certificate has expired"),
  NOT_YET_VALID("its certificate is not valid yet; check the clocks of both machines"),
  OTHER("the TLS handshake failed");

  private static final String NO_TLS = "Unsupported or unrecognized SSL message";

  private final String words;

  TlsFailure(String words) {
    this.words = words;
  }

  /// Returns the reason as a clause for an error message.
  public String words() {
    return words;
  }

  /// Classifies a connection failure; returns null if it is unrelated to TLS.
  public static @Nullable TlsFailure of(Throwable failure) {
    TlsFailure found = null;
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      TlsFailure exact = exactly(cause);
      if (exact != null) {
        return exact;
      }
      if (cause instanceof SSLException) {
        found = OTHER;
      }
    }
    return found;
  }

  private static @Nullable TlsFailure exactly(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return switch (cause) {
      case CertificateExpiredException _ -> EXPIRED;
      case CertificateNotYetValidException _ -> NOT_YET_VALID;
      case CertPathBuilderException _ -> UNTRUSTED;
      // If the exception has a cause, that cause is more specific.
      case CertPathValidatorException wrong when wrong.getCause() == null -> UNTRUSTED;
      case CertificateException _ when message.startsWith("No ") -> OTHER_NAME;
      case SSLException _ when message.contains(NO_TLS) -> PLAIN;
      default -> null;
    };
  }
}
