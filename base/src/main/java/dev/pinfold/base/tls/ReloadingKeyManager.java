package dev.pinfold.base.tls;

import dev.pinfold.base.Seldom;
import dev.pinfold.base.Sha256;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Presents the latest usable certificate and key from two PEM files.
///
/// Thread-safe.
public final class ReloadingKeyManager extends X509ExtendedKeyManager {
  private static final System.Logger LOG = System.getLogger(ReloadingKeyManager.class.getName());
  private static final SharedManagers<ReloadingKeyManager> SHARED = new SharedManagers<>();

  private record Loaded(List<X509Certificate> chain, X509ExtendedKeyManager manager) {}

  private final Path chainFile;
  private final ReloadingFiles<Loaded> files;
  private final Seldom logThrottle = new Seldom();

  private ReloadingKeyManager(Path chainFile, Path keyFile) {
    this.chainFile = chainFile;
    this.files =
        new ReloadingFiles<>(
            List.of(chainFile, keyFile),
            (contents, current) -> load(chainFile, keyFile, contents, current));
  }

  /// Returns this process's manager for the files, which may still use their previous content.
  ///
  /// @throws ProblemException `unusable_tls_files` if there is no previous content
  public static ReloadingKeyManager shared(Path chainFile, Path keyFile) {
    ReloadingKeyManager shared =
        SHARED.get(List.of(chainFile, keyFile), () -> new ReloadingKeyManager(chainFile, keyFile));
    shared.files.reload();
    return shared;
  }

  /// Returns a manager that starts with the files' present content, the shared one if possible.
  ///
  /// @throws ProblemException `unusable_tls_files`
  public static ReloadingKeyManager read(Path chainFile, Path keyFile) {
    ReloadingKeyManager shared = shared(chainFile, keyFile);
    return shared.files.isUpToDate() ? shared : new ReloadingKeyManager(chainFile, keyFile);
  }

  private static Loaded load(
      Path chainFile, Path keyFile, List<byte[]> contents, @Nullable Loaded current) {
    List<X509Certificate> chain = PemContext.certificates(chainFile, contents.getFirst());
    Instant now = Instant.now();
    String invalidity = CertificateStatus.invalidity(chain.getFirst(), now);
    if (invalidity != null
        && current != null
        && CertificateStatus.invalidity(current.chain().getFirst(), now) == null) {
      throw PemContext.unusable(chainFile, "the new certificate " + invalidity, null);
    }
    PrivateKey key = PemContext.privateKey(keyFile, contents.getLast());
    try {
      if (!PemContext.belongs(key, chain.getFirst())) {
        throw PemContext.unusable(keyFile, "the private key does not match the certificate", null);
      }
      // A handshake requests the key and the chain separately. With one alias per certificate, both
      // still match if the files are reloaded in between.
      String alias = HexFormat.of().formatHex(Sha256.of(contents.getFirst()));
      KeyStore store = PemContext.empty();
      store.setKeyEntry(alias, key, new char[0], chain.toArray(X509Certificate[]::new));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, new char[0]);
      return new Loaded(chain, (X509ExtendedKeyManager) factory.getKeyManagers()[0]);
    } catch (GeneralSecurityException | IOException e) {
      throw PemContext.unusable(chainFile, String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns the certificate in use, followed by its issuers.
  public List<X509Certificate> chain() {
    return files.current().chain();
  }

  /// Returns the status of the chain in use.
  public CertificateStatus status() {
    return new CertificateStatus(chainFile, chain(), files.failure());
  }

  /// Logs an invalid certificate, because the peer's TLS alert does not give the reason.
  private X509ExtendedKeyManager forHandshake() {
    String invalidity = status().invalidity(Instant.now());
    if (invalidity != null) {
      logThrottle.say(
          "invalid",
          more ->
              LOG.log(
                  System.Logger.Level.WARNING,
                  "TLS peers may reject this connection: " + invalidity + more));
    }
    return files.current().manager();
  }

  private X509ExtendedKeyManager forAlias(String alias) {
    X509ExtendedKeyManager current = files.current().manager();
    return current.getPrivateKey(alias) == null ? files.previous().manager() : current;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return forAlias(alias).getCertificateChain(alias);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return forAlias(alias).getPrivateKey(alias);
  }

  @Override
  public String @Nullable [] getClientAliases(String type, Principal @Nullable [] issuers) {
    return files.current().manager().getClientAliases(type, issuers);
  }

  @Override
  public String @Nullable [] getServerAliases(String type, Principal @Nullable [] issuers) {
    return files.current().manager().getServerAliases(type, issuers);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return forHandshake().chooseClientAlias(types, issuers, socket);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return forHandshake().chooseServerAlias(type, issuers, socket);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return forHandshake().chooseEngineClientAlias(types, issuers, engine);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return forHandshake().chooseEngineServerAlias(type, issuers, engine);
  }
}
