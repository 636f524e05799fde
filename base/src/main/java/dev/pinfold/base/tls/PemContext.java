package dev.pinfold.base.tls;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Creates TLS contexts from PEM files. When the files change, new connections use their new
/// content within a second. While they are unusable, the last usable content stays in use.
public final class PemContext {

  private static final Pattern KEY =
      Pattern.compile(
          "-----BEGIN (RSA |EC |ENCRYPTED )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]*)-----END");
  private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA");
  private static final int FILE_BYTES_MAX = 1 << 20;

  private PemContext() {}

  /// Creates the TLS context of a client or a server.
  ///
  /// @param chain the local certificate followed by its issuers; null to present no certificate
  /// @param key the certificate's private key: PKCS #8, PKCS #1 or SEC 1, not encrypted
  /// @param authorities the CA certificates for verifying the peer; null for the JVM's trust store
  /// @throws ProblemException `unusable_tls_files` with the file and the reason
  public static SSLContext of(
      @Nullable Path chain, @Nullable Path key, @Nullable Path authorities) {
    return ReloadingContext.of(
        chain == null || key == null ? null : ReloadingKeyManager.read(chain, key),
        authorities == null ? null : ReloadingTrustManager.read(authorities));
  }

  /// Returns key managers for a certificate, for libraries that do not accept an SSL context.
  ///
  /// @throws ProblemException `unusable_tls_files`
  public static KeyManager[] shown(Path chainFile, Path keyFile) {
    return new KeyManager[] {ReloadingKeyManager.read(chainFile, keyFile)};
  }

  /// Returns trust managers for the CAs in a file, for libraries that do not accept an SSL context.
  ///
  /// @throws ProblemException `unusable_tls_files`
  public static TrustManager[] trusted(Path file) {
    return new TrustManager[] {ReloadingTrustManager.read(file)};
  }

  static KeyStore empty() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  /// Reads the certificates in a PEM file.
  public static List<Certificate> certificates(Path file) {
    return List.copyOf(certificates(file, read(file)));
  }

  static List<X509Certificate> certificates(Path file, byte[] pem) {
    try {
      List<X509Certificate> chain =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(pem))
              .stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (chain.isEmpty()) {
        throw unusable(file, "the file contains no PEM certificate", null);
      }
      return chain;
    } catch (GeneralSecurityException e) {
      throw unusable(file, String.valueOf(e.getMessage()), e);
    }
  }

  /// Reads the private key in a PEM file.
  static PrivateKey privateKey(Path file) {
    return privateKey(file, read(file));
  }

  static PrivateKey privateKey(Path file, byte[] pem) {
    Matcher block = KEY.matcher(new String(pem, StandardCharsets.US_ASCII));
    if (!block.find()) {
      throw unusable(file, "the file contains no PEM private key", null);
    }
    byte[] der;
    try {
      der = Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw unusable(file, "the PEM content is not valid base64", e);
    }
    String form = block.group(1) == null ? "" : block.group(1);
    byte[] pkcs8 =
        switch (form) {
          case "RSA ", "EC " -> {
            try {
              yield LegacyKeys.toPkcs8(form + "PRIVATE KEY", der);
            } catch (IOException e) {
              throw unusable(file, "the key is invalid: " + e.getMessage(), e);
            }
          }
          case "ENCRYPTED " ->
              throw unusable(file, "the key is encrypted; provide an unencrypted key", null);
          default -> der;
        };
    for (String algorithm : ALGORITHMS) {
      PrivateKey key = key(algorithm, pkcs8);
      if (key != null) {
        return key;
      }
    }
    throw unusable(file, "the key is invalid or its algorithm is not one of " + ALGORITHMS, null);
  }

  private static @Nullable PrivateKey key(String algorithm, byte[] pkcs8) {
    try {
      return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException e) {
      return null;
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java runtime does not support " + algorithm, e);
    }
  }

  /// Whether the private key matches the certificate, tested by verifying a signature.
  static boolean belongs(PrivateKey key, Certificate certificate) throws GeneralSecurityException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> "EdDSA";
        };
    byte[] sample = {1, 2, 3};
    Signature signing = Signature.getInstance(algorithm);
    signing.initSign(key);
    signing.update(sample);
    byte[] signature = signing.sign();
    try {
      Signature verifying = Signature.getInstance(algorithm);
      verifying.initVerify(certificate.getPublicKey());
      verifying.update(sample);
      return verifying.verify(signature);
    } catch (GeneralSecurityException e) {
      // The public key is of another algorithm.
      return false;
    }
  }

  static byte[] read(Path file) {
    try {
      return TextFile.readUtf8(file, FILE_BYTES_MAX);
    } catch (TextFile.InvalidTextException e) {
      throw unusable(file, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw unusable(file, String.valueOf(e), e);
    }
  }

  static ProblemException unusable(Path file, String reason, @Nullable Throwable cause) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.UNUSABLE_TLS_FILES,
                "Cannot load a TLS certificate or key.")
            .with("file", file.toString())
            .with("reason", reason),
        cause);
  }
}
