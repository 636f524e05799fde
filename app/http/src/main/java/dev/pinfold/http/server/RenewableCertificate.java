package dev.pinfold.http.server;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.tls.PemContext;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.util.Arrays;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A listener's reloadable TLS certificate. When its files change, new connections use the new
/// certificate. If the new files are unusable, the previous certificate stays in use.
/// Thread-safe.
final class RenewableCertificate {

  private static final Logger LOG = LoggerFactory.getLogger(RenewableCertificate.class);

  private final String listener;
  private final TlsFiles files;
  private final SslContextFactory.Server factory = new SslContextFactory.Server();

  /* Guarded by this. */
  private byte[] shown;
  private byte[] unusable = {};
  private boolean isTold;

  /// @throws ProblemException `unusable_tls_files`
  RenewableCertificate(String listener, TlsFiles files) {
    this.listener = listener;
    this.files = files;
    this.shown = digest();
    factory.setSslContext(PemContext.of(files.certificateChain(), files.privateKey(), null));
  }

  /// Returns the factory, which uses the latest usable certificate.
  SslContextFactory.Server factory() {
    return factory;
  }

  /// Reloads the certificate if its files have changed.
  synchronized void renew() {
    byte[] found = digest();
    if (Arrays.equals(found, shown)) {
      unusable = new byte[0];
      return;
    }
    boolean isKnown = Arrays.equals(found, unusable);
    if (isKnown && isTold) {
      return;
    }
    try {
      var context = PemContext.of(files.certificateChain(), files.privateKey(), null);
      factory.reload(made -> made.setSslContext(context));
      shown = found;
      LOG.info("{} reloaded its certificate from {}", listener, files.certificateChain());
    } catch (ProblemException e) {
      // The two files are not replaced atomically, so warn only if the error persists.
      if (isKnown) {
        tell(e.problem());
      }
      isTold = isKnown;
      unusable = found;
    } catch (Exception e) {
      throw new IllegalStateException("Jetty rejected a valid certificate", e);
    }
  }

  private void tell(Problem problem) {
    LOG.warn(
        "{} keeps its current certificate because the new one is unusable: {}: {}",
        listener,
        problem.details().get("file"),
        problem.details().get("reason"));
  }

  /// Returns a digest of both files, or a constant if either is unreadable.
  private byte[] digest() {
    try {
      MessageDigest digest = Sha256.newDigest();
      digest.update(Files.readAllBytes(files.certificateChain()));
      digest.update(Files.readAllBytes(files.privateKey()));
      return digest.digest();
    } catch (IOException _) {
      // The subsequent attempt to load the files reports the reason.
      return new byte[] {0};
    }
  }
}
