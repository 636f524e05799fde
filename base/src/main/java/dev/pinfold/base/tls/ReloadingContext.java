package dev.pinfold.base.tls;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// A TLS context that discards its sessions when its certificates change. A resumed session would
/// keep the previous certificate, and would skip verification against the new CAs.
///
/// Thread-safe.
final class ReloadingContext extends SSLContextSpi {
  private final @Nullable ReloadingKeyManager keys;
  private final @Nullable ReloadingTrustManager trust;
  private List<List<X509Certificate>> certificates = List.of();
  private @Nullable SSLContext delegate;

  /// The context that a caller of [SSLContext#init] has configured instead of the files.
  private @Nullable SSLContext replacement;

  private ReloadingContext(
      @Nullable ReloadingKeyManager keys, @Nullable ReloadingTrustManager trust) {
    this.keys = keys;
    this.trust = trust;
  }

  static SSLContext of(@Nullable ReloadingKeyManager keys, @Nullable ReloadingTrustManager trust) {
    ReloadingContext context = new ReloadingContext(keys, trust);
    return new SSLContext(context, context.current().getProvider(), "TLS") {};
  }

  private synchronized SSLContext current() {
    if (replacement != null) {
      return replacement;
    }
    List<List<X509Certificate>> found =
        List.of(
            keys == null ? List.of() : keys.chain(),
            trust == null ? List.of() : trust.authorities());
    if (delegate == null || !found.equals(certificates)) {
      delegate =
          create(
              keys == null ? null : new KeyManager[] {keys},
              trust == null ? null : new TrustManager[] {trust},
              null);
      certificates = found;
    }
    return delegate;
  }

  private static SSLContext create(
      KeyManager @Nullable [] keys,
      TrustManager @Nullable [] trust,
      @Nullable SecureRandom random) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust, random);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not support TLS", e);
    }
  }

  @Override
  protected synchronized void engineInit(
      KeyManager[] keyManagers, TrustManager[] trustManagers, SecureRandom random) {
    replacement = create(keyManagers, trustManagers, random);
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    return current().getSocketFactory();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    return current().getServerSocketFactory();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return current().createSSLEngine();
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return current().createSSLEngine(host, port);
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    return current().getServerSessionContext();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    return current().getClientSessionContext();
  }

  @Override
  protected SSLParameters engineGetDefaultSSLParameters() {
    return current().getDefaultSSLParameters();
  }

  @Override
  protected SSLParameters engineGetSupportedSSLParameters() {
    return current().getSupportedSSLParameters();
  }
}
