package dev.pinfold.node;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.PemContext;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets a server connect to its own TLS listener by pinning that listener's certificate. The usual
/// checks would fail, because the certificate names the public host and may have a private CA.
final class OwnCertificate extends X509ExtendedTrustManager {

  private final Path file;

  /// The listener keeps using an old certificate until it reloads the file.
  private final Set<Certificate> known = ConcurrentHashMap.newKeySet();

  private OwnCertificate(Path file) {
    this.file = file;
    read();
  }

  /// Returns a context that trusts only the first certificate in the file, also after a renewal.
  static SSLContext trusting(Path file) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new OwnCertificate(file)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM does not support TLS", e);
    }
  }

  private void read() {
    known.add(PemContext.certificates(file).getFirst());
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (known.contains(chain[0])) {
      return;
    }
    try {
      read();
    } catch (ProblemException e) {
      throw new CertificateException("cannot read " + file, e);
    }
    if (!known.contains(chain[0])) {
      throw new CertificateException("the listener's certificate is not the one in " + file);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    throw new CertificateException("client certificates are not accepted");
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
