package dev.pinfold.base.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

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
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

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

  private static final int BOOLEAN = 0x01;
  private static final int INTEGER = 0x02;
  private static final int BITS = 0x03;
  private static final int TIME = 0x18;
  private static final int SHORT_TIME = 0x17;
  private static final int DNS_NAME = 0x82;
  private static final int ADDRESS = 0x87;
  private static final byte[] TRUE = Der.element(BOOLEAN, new byte[] {(byte) 0xff});

  private static final byte[] ECDSA_WITH_SHA256 = sequence(hex("06082a8648ce3d040302"));
  private static final byte[] KEY_ID = hex("0603551d0e");
  private static final byte[] KEY_USAGE = hex("0603551d0f");
  private static final byte[] OTHER_NAMES = hex("0603551d11");
  private static final byte[] CONSTRAINTS = hex("0603551d13");
  private static final byte[] KEY_ID_OF_AUTHORITY = hex("0603551d23");
  private static final byte[] PURPOSE = hex("0603551d25");
  private static final byte[] OF_A_SERVER = sequence(hex("06082b06010505070301"));
  private static final byte[] OF_SERVER_AND_CLIENT =
      sequence(hex("06082b06010505070301"), hex("06082b06010505070302"));
  private static final byte[] TO_SIGN_CERTIFICATES = hex("03020106");
  private static final byte[] TO_SIGN = hex("03020780");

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
    byte[] extensions =
        sequence(
            // The path length is 0: the CA may sign server certificates, but not other CAs.
            extension(CONSTRAINTS, TRUE, sequence(TRUE, Der.element(INTEGER, new byte[1]))),
            extension(KEY_USAGE, TRUE, TO_SIGN_CERTIFICATES),
            extension(KEY_ID, new byte[0], Der.element(Der.OCTETS, id(keys.getPublic()))));
    byte[] certificate = certificate(NAME, keys.getPublic(), extensions, keys.getPrivate(), now);
    return new Authority(keys.getPrivate(), keys.getPublic(), pair(certificate, keys.getPrivate()));
  }

  /// Reads an existing CA from its certificate and key files.
  ///
  /// @throws dev.pinfold.base.ProblemException `unusable_tls_files`
  public static Authority read(Path certificate, Path key) {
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
    return vouch(names, OF_A_SERVER, now);
  }

  /// Issues a certificate for mutual TLS, valid for both server and client authentication.
  public Pair vouchMutually(List<String> names, Instant now) {
    return vouch(names, OF_SERVER_AND_CLIENT, now);
  }

  private Pair vouch(List<String> names, byte[] purpose, Instant now) {
    KeyPair keys = keys();
    List<byte[]> others = new ArrayList<>();
    names.forEach(name -> others.add(otherName(name)));
    byte[] extensions =
        sequence(
            extension(CONSTRAINTS, TRUE, sequence()),
            extension(KEY_USAGE, TRUE, TO_SIGN),
            extension(PURPOSE, new byte[0], purpose),
            extension(OTHER_NAMES, new byte[0], sequence(others.toArray(byte[][]::new))),
            extension(KEY_ID, new byte[0], Der.element(Der.OCTETS, id(keys.getPublic()))),
            extension(
                KEY_ID_OF_AUTHORITY, new byte[0], sequence(Der.element(0x80, id(publicKey)))));
    X500Principal subject = new X500Principal("CN=Pinfold server");
    return pair(certificate(subject, keys.getPublic(), extensions, key, now), keys.getPrivate());
  }

  private static byte[] otherName(String name) {
    try {
      return Der.element(ADDRESS, InetAddress.ofLiteral(name).getAddress());
    } catch (IllegalArgumentException _) {
      return Der.element(DNS_NAME, name.getBytes(US_ASCII));
    }
  }

  private static byte[] certificate(
      X500Principal subject,
      PublicKey subjectKey,
      byte[] extensions,
      PrivateKey signer,
      Instant now) {
    byte[] version = Der.element(0xa0, Der.element(INTEGER, new byte[] {2}));
    byte[] serial = new BigInteger(127, RANDOM).add(BigInteger.ONE).toByteArray();
    byte[] signed =
        sequence(
            version,
            Der.element(INTEGER, serial),
            ECDSA_WITH_SHA256,
            NAME.getEncoded(),
            sequence(time(now.minus(EARLIER)), time(now.plus(VALID))),
            subject.getEncoded(),
            subjectKey.getEncoded(),
            Der.element(0xa3, extensions));
    try {
      Signature signature = Signature.getInstance("SHA256withECDSA");
      signature.initSign(signer);
      signature.update(signed);
      return sequence(signed, ECDSA_WITH_SHA256, Der.element(BITS, new byte[1], signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign the certificate", e);
    }
  }

  /// Encodes a time. RFC 5280 requires UTCTime for dates before 2050.
  private static byte[] time(Instant time) {
    var utc = time.atZone(ZoneOffset.UTC);
    boolean isShort = utc.getYear() < 2050;
    String text =
        DateTimeFormatter.ofPattern(isShort ? "yyMMddHHmmss'Z'" : "yyyyMMddHHmmss'Z'").format(utc);
    return Der.element(isShort ? SHORT_TIME : TIME, text.getBytes(US_ASCII));
  }

  private static byte[] extension(byte[] name, byte[] critical, byte[] value) {
    return sequence(name, critical, Der.element(Der.OCTETS, value));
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

  private static byte[] sequence(byte[]... parts) {
    return Der.element(Der.SEQUENCE, parts);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
