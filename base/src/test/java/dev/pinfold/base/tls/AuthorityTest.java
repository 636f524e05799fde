package dev.pinfold.base.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Certificates are judged by Java's own TLS, over real connections.
class AuthorityTest {

  private final Instant now = Instant.now();

  @TempDir Path directory;

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private SSLContext server(Authority.Pair pair) throws IOException {
    return PemContext.of(
        write("server.pem", pair.certificate()), write("server.key", pair.key()), null);
  }

  private SSLContext client(Authority trusted) throws IOException {
    return PemContext.of(null, null, write("authority.pem", trusted.pair().certificate()));
  }

  /// Connects to a server under a name that its certificate must have.
  private static void connect(SSLContext server, SSLContext client, String name)
      throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    try (SSLServerSocket listening =
        (SSLServerSocket) server.getServerSocketFactory().createServerSocket(0, 1, here)) {
      Thread.ofVirtual()
          .start(
              () -> {
                try (SSLSocket accepted = (SSLSocket) listening.accept()) {
                  accepted.startHandshake();
                  accepted.getOutputStream().write(1);
                } catch (IOException _) {
                  // The client says what is wrong.
                }
              });
      try (java.net.Socket plain = new java.net.Socket(here, listening.getLocalPort());
          SSLSocket socket =
              (SSLSocket) client.getSocketFactory().createSocket(plain, name, 1, true)) {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        assertEquals(1, socket.getInputStream().read());
      }
    }
  }

  private static TlsFailure refusal(SSLContext server, SSLContext client, String name) {
    return TlsFailure.of(assertThrows(SSLException.class, () -> connect(server, client, name)));
  }

  @Test
  void whoHasItsCertificateTrustsItsServersUnderEachName() throws Exception {
    Authority authority = Authority.make(now);
    SSLContext server =
        server(authority.vouch(List.of("pins.example.org", "10.0.0.5", "::1"), now));
    SSLContext client = client(authority);
    connect(server, client, "pins.example.org");
    connect(server, client, "10.0.0.5");
    connect(server, client, "::1");
    assertEquals(TlsFailure.OTHER_NAME, refusal(server, client, "example.org"));
    assertEquals(TlsFailure.OTHER_NAME, refusal(server, client, "10.0.0.6"));
  }

  @Test
  void othersAreNotTrusted() throws Exception {
    Authority authority = Authority.make(now);
    List<String> names = List.of("localhost");
    SSLContext stranger = server(Authority.make(now).vouch(names, now));
    assertEquals(TlsFailure.UNTRUSTED, refusal(stranger, client(authority), "localhost"));
    SSLContext old = server(authority.vouch(names, now.minus(Duration.ofDays(3_660))));
    assertEquals(TlsFailure.EXPIRED, refusal(old, client(authority), "localhost"));
    SSLContext early = server(authority.vouch(names, now.plus(Duration.ofDays(2))));
    assertEquals(TlsFailure.NOT_YET_VALID, refusal(early, client(authority), "localhost"));
  }

  @Test
  void anAuthorityThatWasKeptVouchesForMore() throws Exception {
    Authority made = Authority.make(now);
    Authority kept =
        Authority.read(
            write("kept.pem", made.pair().certificate()), write("kept.key", made.pair().key()));
    assertEquals(made.pair(), kept.pair());
    connect(server(kept.vouch(List.of("other"), now)), client(made), "other");
  }

  @Test
  void timesFarAwayHaveTheLongForm() throws Exception {
    Authority authority = Authority.make(Instant.parse("2045-01-01T00:00:00Z"));
    Path file = write("late.pem", authority.pair().certificate());
    String shown = PemContext.certificates(file).getFirst().toString();
    assertTrue(shown.contains("2054"), shown);
  }

  @Test
  void aPlainListenerIsKnown() {
    SSLException failure = new SSLException("Unsupported or unrecognized SSL message");
    assertEquals(TlsFailure.PLAIN, TlsFailure.of(new IOException(failure)));
    assertEquals(TlsFailure.OTHER, TlsFailure.of(new SSLException("handshake_failure")));
    assertEquals(null, TlsFailure.of(new IOException("connection reset")));
  }

  /// Released versions identify a CA by this hash, and clients match it when they build a chain.
  @Test
  void vouch_existingCa_keepsItsKeyIdentifier() throws Exception {
    Authority authority = Authority.make(now);
    byte[] caKey = certificate(authority.pair()).getPublicKey().getEncoded();
    byte[] extension =
        certificate(authority.vouch(List.of("host"), now)).getExtensionValue("2.5.29.35");
    assertEquals(
        "041830168014" + HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(caKey)),
        HexFormat.of().formatHex(extension));
  }

  private X509Certificate certificate(Authority.Pair pair) throws IOException {
    return (X509Certificate)
        PemContext.certificates(write("read.pem", pair.certificate())).getFirst();
  }

  @ParameterizedTest
  @CsvSource({
    "RSA, ''",
    "RSA, MAA=",
    "RSA, AgEB",
    "RSA, MIIB",
    "EC, ''",
    "EC, MAA=",
    "EC, AgEB",
    "EC, MIIB"
  })
  void privateKey_malformedLegacyKey_isRejected(String type, String base64) throws IOException {
    Path file =
        write("bad.key", "-----BEGIN %s PRIVATE KEY-----\n%s\n-----END".formatted(type, base64));
    assertEquals(
        "unusable_tls_files",
        assertThrows(ProblemException.class, () -> PemContext.privateKey(file)).problem().code());
  }
}
