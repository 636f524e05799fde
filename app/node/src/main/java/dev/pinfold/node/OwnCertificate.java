package dev.pinfold.node;

import dev.pinfold.base.tls.ReloadingKeyManager;
import dev.pinfold.node.config.TlsConfig;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/// Lets a server connect to its own TLS listener by pinning that listener's certificate. The usual
/// checks would fail, because the certificate names the public host and may have a private CA.
final class OwnCertificate extends X509ExtendedTrustManager {

  private final ReloadingKeyManager listener;

  private OwnCertificate(TlsConfig tls) {
    this.listener = ReloadingKeyManager.shared(tls.certificateFile(), tls.keyFile());
  }

  /// Returns a context that trusts only the certificate that the listener currently uses.
  static SSLContext trusting(TlsConfig tls) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new OwnCertificate(tls)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM does not support TLS", e);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    if (!listener.chain().getFirst().equals(chain[0])) {
      throw new CertificateException(
          "the listener's certificate is not the one in " + listener.status().file());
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
