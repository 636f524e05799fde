package dev.pinfold.base.tls;

import dev.pinfold.base.Seldom;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Verifies peers against the latest usable CA certificates from a PEM file.
///
/// Thread-safe.
public final class ReloadingTrustManager extends X509ExtendedTrustManager {
  private static final System.Logger LOG = System.getLogger(ReloadingTrustManager.class.getName());
  private static final SharedManagers<ReloadingTrustManager> SHARED = new SharedManagers<>();
  private static final Comparator<X509Certificate> BY_EXPIRY =
      Comparator.comparing(X509Certificate::getNotAfter);

  /// @param used the CAs that have issued an accepted chain
  private record Loaded(
      List<X509Certificate> authorities,
      X509ExtendedTrustManager manager,
      Set<X509Certificate> used) {}

  private interface Check {
    void run(X509ExtendedTrustManager manager) throws CertificateException;
  }

  private final Path file;
  private final ReloadingFiles<Loaded> files;
  private final Seldom logThrottle = new Seldom();

  private ReloadingTrustManager(Path file) {
    this.file = file;
    this.files =
        new ReloadingFiles<>(List.of(file), (contents, _) -> load(file, contents.getFirst()));
  }

  /// Returns this process's manager for the file, which may still use its previous content.
  ///
  /// @throws ProblemException `unusable_tls_files` if there is no previous content
  public static ReloadingTrustManager shared(Path file) {
    ReloadingTrustManager shared = SHARED.get(List.of(file), () -> new ReloadingTrustManager(file));
    shared.files.reload();
    return shared;
  }

  /// Returns a manager that starts with the file's present content, the shared one if possible.
  ///
  /// @throws ProblemException `unusable_tls_files`
  public static ReloadingTrustManager read(Path file) {
    ReloadingTrustManager shared = shared(file);
    return shared.files.isUpToDate() ? shared : new ReloadingTrustManager(file);
  }

  private static Loaded load(Path file, byte[] pem) {
    List<X509Certificate> authorities = PemContext.certificates(file, pem);
    try {
      KeyStore store = PemContext.empty();
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("authority-" + i, authorities.get(i));
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return new Loaded(
          authorities,
          (X509ExtendedTrustManager) factory.getTrustManagers()[0],
          ConcurrentHashMap.newKeySet());
    } catch (GeneralSecurityException | IOException e) {
      throw PemContext.unusable(file, String.valueOf(e.getMessage()), e);
    }
  }

  List<X509Certificate> authorities() {
    return files.current().authorities();
  }

  /// Returns the status of the CAs that have verified a chain since the last reload or, if none
  /// has,
  /// of the CA that expires last. A bundle often contains expired CAs on which nothing depends.
  public CertificateStatus status() {
    Loaded loaded = files.current();
    List<X509Certificate> used = loaded.used().stream().sorted(BY_EXPIRY).toList();
    return new CertificateStatus(
        file,
        used.isEmpty() ? List.of(Collections.max(loaded.authorities(), BY_EXPIRY)) : used,
        files.failure());
  }

  /// Returns why a chain cannot be used on both ends of mutual TLS, or null if it can. A chain
  /// outside its validity period returns null, because [CertificateStatus] reports that.
  public @Nullable String rejection(List<X509Certificate> chain) {
    try {
      checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      checkServerTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
      return null;
    } catch (CertificateExpiredException | CertificateNotYetValidException _) {
      return null;
    } catch (CertificateException e) {
      return issuer(authorities(), chain).isEmpty()
          ? "it is not signed by a CA in " + file
          : String.valueOf(e.getMessage());
    }
  }

  private void verify(X509Certificate[] chain, Check check) throws CertificateException {
    Loaded loaded = files.current();
    try {
      check.run(loaded.manager());
    } catch (CertificateException e) {
      throw explain(e, chain);
    }
    issuer(loaded.authorities(), List.of(chain)).ifPresent(loaded.used()::add);
  }

  /// The JDK reports an expired certificate as a failed "validity check" or as a missing path.
  private static CertificateException explain(
      CertificateException failure, X509Certificate[] chain) {
    Instant now = Instant.now();
    for (X509Certificate certificate : chain) {
      String invalidity = CertificateStatus.invalidity(certificate, now);
      if (invalidity != null) {
        String message = "its certificate " + invalidity;
        CertificateException explained =
            now.isAfter(certificate.getNotAfter().toInstant())
                ? new CertificateExpiredException(message)
                : new CertificateNotYetValidException(message);
        explained.addSuppressed(failure);
        return explained;
      }
    }
    return failure;
  }

  private void verifyClient(X509Certificate[] chain, @Nullable SSLSession session, Check check)
      throws CertificateException {
    if (session != null) {
      // Resuming the session would skip this check after an expiry or the removal of a CA.
      session.invalidate();
    }
    try {
      verify(chain, check);
    } catch (CertificateException e) {
      logThrottle.say(
          e.getClass().getName(),
          more ->
              LOG.log(
                  System.Logger.Level.WARNING, "rejected a TLS client: " + e.getMessage() + more));
      throw e;
    }
  }

  /// Returns the CA of a chain. Of several certificates for one CA key, the newest applies.
  private static Optional<X509Certificate> issuer(
      List<X509Certificate> authorities, List<X509Certificate> chain) {
    return authorities.stream()
        .filter(ca -> chain.stream().anyMatch(each -> each.equals(ca) || hasSigned(ca, each)))
        .max(BY_EXPIRY);
  }

  private static boolean hasSigned(X509Certificate authority, X509Certificate certificate) {
    if (!authority.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      // Another CA has the same name.
      return false;
    }
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return files.current().manager().getAcceptedIssuers();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verify(chain, manager -> manager.checkClientTrusted(chain, authType));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    verifyClient(
        chain,
        socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null,
        manager -> manager.checkClientTrusted(chain, authType, socket));
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    verifyClient(
        chain,
        engine == null ? null : engine.getHandshakeSession(),
        manager -> manager.checkClientTrusted(chain, authType, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verify(chain, manager -> manager.checkServerTrusted(chain, authType));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    verify(chain, manager -> manager.checkServerTrusted(chain, authType, socket));
  }

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    verify(chain, manager -> manager.checkServerTrusted(chain, authType, engine));
  }
}
