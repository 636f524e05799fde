package dev.pinfold.base.tls;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// A private certificate authority (CA) that issues server certificates. Clients need the CA's
/// certificate to trust those servers; anyone who has the CA's key can issue more certificates.
///
/// ```java
/// Authority authority = Authority.make(Instant.now());
/// Authority.Pair server = authority.vouch(List.of("pins.example.org", "10.0.0.5"), Instant.now());
/// ```
public final class Authority {

  /// A certificate and its key, as PEM.
  public record Pair(String certificate, String key) {}

  private static final Duration VALID = Duration.ofDays(3_650);

  /// Certificates are backdated by this much, because clients' clocks may be behind.
  private static final Duration EARLIER = Duration.ofDays(1);

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final X500Principal NAME = new X500Principal("CN=Pinfold authority");
  private static final X500Principal SERVER_NAME = new X500Principal("CN=Pinfold server");

  private final PrivateKey key;
  private final PublicKey publicKey;
  private final Pair pair;

  private Authority(PrivateKey key, PublicKey publicKey, Pair pair) {
    this.key = key;
    this.publicKey = publicKey;
    this.pair = pair;
  }

  /// Creates a CA with a new key.
  public static Authority make(Instant now) {
    KeyPair keys = keys();
    // The path length is 0: the CA may sign server certificates, but not other CAs.
    List<Extension> extensions =
        List.of(
            extension(Extension.basicConstraints, true, new BasicConstraints(0)),
            extension(
                Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)));
    byte[] certificate = certificate(NAME, keys.getPublic(), extensions, keys.getPrivate(), now);
    return new Authority(keys.getPrivate(), keys.getPublic(), pair(certificate, keys.getPrivate()));
  }

  /// Reads an existing CA from its certificate and key files.
  ///
  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public static Authority read(Path certificate, Path key) {
    // This rejects a key of another CA, whose certificates no peer would accept.
    PemContext.shown(certificate, key);
    PrivateKey known = PemContext.privateKey(key);
    X509Certificate own = (X509Certificate) PemContext.certificates(certificate).getFirst();
    try {
      return new Authority(known, own.getPublicKey(), pair(own.getEncoded(), known));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encode the CA certificate", e);
    }
  }

  /// Returns the CA's certificate and key.
  public Pair pair() {
    return pair;
  }

  /// Issues a server certificate with a new key.
  ///
  /// @param names the server's host names and IP addresses, at least one
  public Pair vouch(List<String> names, Instant now) {
    return issue(names, now, KeyPurposeId.id_kp_serverAuth);
  }

  /// Issues a certificate for mutual TLS, valid for both server and client authentication.
  public Pair vouchMutually(List<String> names, Instant now) {
    return issue(names, now, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
  }

  private Pair issue(List<String> names, Instant now, KeyPurposeId... purposes) {
    KeyPair keys = keys();
    GeneralName[] alternatives =
        names.stream().map(Authority::alternativeName).toArray(GeneralName[]::new);
    List<Extension> extensions =
        List.of(
            extension(Extension.basicConstraints, true, new BasicConstraints(false)),
            extension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)),
            extension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes)),
            extension(Extension.subjectAlternativeName, false, new GeneralNames(alternatives)),
            extension(
                Extension.authorityKeyIdentifier,
                false,
                new AuthorityKeyIdentifier(id(publicKey))));
    return pair(
        certificate(SERVER_NAME, keys.getPublic(), extensions, key, now), keys.getPrivate());
  }

  /// Returns the PEM text of a certificate file in which every certificate that this CA has signed
  /// is valid from `now`. Keys and extensions stay the same, so old and renewed files work
  /// together.
  ///
  /// @return null if this CA has signed no certificate in the file
  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public @Nullable String renew(Path file, Instant now) {
    StringBuilder text = new StringBuilder();
    boolean renewed = false;
    try {
      for (Certificate entry : PemContext.certificates(file)) {
        X509Certificate old = (X509Certificate) entry;
        boolean own = hasSigned(old);
        text.append(pem("CERTIFICATE", own ? reissue(old, now) : old.getEncoded()));
        renewed |= own;
      }
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode a certificate of " + file, e);
    }
    return renewed ? text.toString() : null;
  }

  private boolean hasSigned(X509Certificate certificate) {
    try {
      certificate.verify(publicKey);
      return certificate.getIssuerX500Principal().equals(NAME);
    } catch (GeneralSecurityException _) {
      // The signature is another CA's.
      return false;
    }
  }

  private byte[] reissue(X509Certificate old, Instant now) throws CertificateEncodingException {
    Extensions extensions = new JcaX509CertificateHolder(old).getExtensions();
    List<Extension> kept =
        Stream.of(extensions.getExtensionOIDs())
            .filter(type -> !type.equals(Extension.subjectKeyIdentifier))
            .map(extensions::getExtension)
            .toList();
    return certificate(old.getSubjectX500Principal(), old.getPublicKey(), kept, key, now);
  }

  private static GeneralName alternativeName(String name) {
    try {
      return new GeneralName(
          GeneralName.iPAddress, new DEROctetString(InetAddress.ofLiteral(name).getAddress()));
    } catch (IllegalArgumentException _) {
      return new GeneralName(GeneralName.dNSName, name);
    }
  }

  private static byte[] certificate(
      X500Principal subject,
      PublicKey subjectKey,
      List<Extension> extensions,
      PrivateKey signer,
      Instant now) {
    BigInteger serial = new BigInteger(127, RANDOM).add(BigInteger.ONE);
    var builder =
        new JcaX509v3CertificateBuilder(
            NAME,
            serial,
            Date.from(now.minus(EARLIER)),
            Date.from(now.plus(VALID)),
            subject,
            subjectKey);
    try {
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(id(subjectKey)));
      for (Extension extension : extensions) {
        builder.addExtension(extension);
      }
      return builder
          .build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer))
          .getEncoded();
    } catch (IOException | OperatorCreationException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  private static Extension extension(
      ASN1ObjectIdentifier type, boolean critical, ASN1Encodable value) {
    try {
      return Extension.create(type, critical, value);
    } catch (IOException e) {
      throw new IllegalStateException("cannot encode the certificate extension " + type, e);
    }
  }

  private static KeyPair keys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime lacks the required elliptic curve", e);
    }
  }

  /// Returns a key identifier. Existing CAs have the hash of the whole encoded key, so the
  /// library's method would not match them.
  private static byte[] id(PublicKey key) {
    try {
      return MessageDigest.getInstance("SHA-1").digest(key.getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not support SHA-1", e);
    }
  }

  private static Pair pair(byte[] certificate, PrivateKey key) {
    return new Pair(pem("CERTIFICATE", certificate), pem("PRIVATE KEY", key.getEncoded()));
  }

  private static String pem(String what, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + what + "-----\n" + base64 + "\n-----END " + what + "-----\n";
  }
}
