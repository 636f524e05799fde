package dev.pinfold.base.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReloadingTest {
  private final Instant now = Instant.now();
  private final Authority authority = Authority.make(now);

  @TempDir Path directory;
  private Path certificate;
  private Path key;
  private Path ca;

  /// Links the files as Kubernetes does in the volume of a secret.
  @BeforeEach
  void link() throws IOException {
    certificate = Files.createSymbolicLink(directory.resolve("crt"), Path.of("..data/crt"));
    key = Files.createSymbolicLink(directory.resolve("key"), Path.of("..data/key"));
    ca = Files.createSymbolicLink(directory.resolve("ca"), Path.of("..data/ca"));
    swap(issue(now), authority.pair().certificate());
  }

  private Authority.Pair issue(Instant time) {
    return authority.vouchMutually(List.of("localhost"), time);
  }

  private void swap(Authority.Pair pair, String authorities) throws IOException {
    Path version = Files.createTempDirectory(directory, "version");
    Files.writeString(version.resolve("crt"), pair.certificate());
    Files.writeString(version.resolve("key"), pair.key());
    Files.writeString(version.resolve("ca"), authorities);
    Files.move(
        Files.createSymbolicLink(directory.resolve("..next"), version),
        directory.resolve("..data"),
        StandardCopyOption.ATOMIC_MOVE);
    ReloadingKeyManager.shared(certificate, key);
    ReloadingTrustManager.shared(ca);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void of_filesSavedOnWindows_connects(Charset charset) throws IOException {
    Certificate expected = PemContext.certificates(certificate).getFirst();
    for (Path file : List.of(certificate, key, ca)) {
      String text = "\uFEFF" + Files.readString(file).replace("\n", "\r\n");
      Files.writeString(directory.resolve(file.getFileName() + ".pem"), text, charset);
    }
    SSLContext context =
        PemContext.of(
            directory.resolve("crt.pem"),
            directory.resolve("key.pem"),
            directory.resolve("ca.pem"));
    assertEquals(expected, connect(context, context));
  }

  /// Returns the server's certificate. The fixed peer name and port allow session resumption.
  private static Certificate connect(SSLContext server, SSLContext client) throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = server.getServerSocketFactory().createServerSocket(0, 1, here);
        Socket plain =
            new Socket(here, listener.getLocalPort()) {
              @Override
              public int getPort() {
                return 1;
              }
            };
        Socket accepted = listener.accept();
        SSLSocket socket =
            (SSLSocket) client.getSocketFactory().createSocket(plain, "localhost", 1, true)) {
      Thread.startVirtualThread(
          new FutureTask<>(
              () -> {
                accepted.getOutputStream().write(1);
                return true;
              }));
      assertEquals(1, socket.getInputStream().read());
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void init_withOtherManagers_replacesTheFiles() throws Exception {
    SSLContext server = PemContext.of(null, null, null);
    server.init(PemContext.shown(certificate, key), PemContext.trusted(ca), null);

    assertEquals(
        PemContext.certificates(certificate).getFirst(),
        connect(server, PemContext.of(certificate, key, ca)));
  }

  @Test
  void handshake_afterSymlinkSwaps_usesNewFilesInsteadOfResuming() throws IOException {
    SSLContext server = PemContext.of(certificate, key, null);
    SSLContext client = PemContext.of(null, null, ca);
    Certificate first = connect(server, client);
    Authority.Pair renewed = issue(now);
    swap(renewed, authority.pair().certificate());
    assertNotEquals(first, connect(server, client));

    String other = Authority.make(now).pair().certificate();
    swap(renewed, other);
    assertThrows(SSLException.class, () -> connect(server, client));
    swap(renewed, other + authority.pair().certificate());
    assertEquals(PemContext.certificates(certificate).getFirst(), connect(server, client));
  }

  @Test
  void reload_unusableFiles_keepsPreviousOnes() throws IOException {
    SSLContext server = PemContext.of(certificate, key, null);
    SSLContext client = PemContext.of(null, null, ca);
    Certificate first = connect(server, client);
    Authority.Pair next = issue(now);
    String truncatedBundle =
        Authority.make(now).pair().certificate() + authority.pair().certificate().substring(0, 200);
    for (Authority.Pair unusable :
        List.of(
            new Authority.Pair("", next.key()),
            new Authority.Pair(next.certificate().substring(0, 200), next.key()),
            new Authority.Pair(next.certificate(), next.key().substring(0, 60)),
            new Authority.Pair(next.certificate(), issue(now).key()),
            issue(Instant.EPOCH),
            issue(now.plus(Duration.ofDays(2))))) {
      swap(unusable, truncatedBundle);
      assertEquals(first, connect(server, client));
    }
    swap(next, "");
    assertNotEquals(first, connect(server, client));
    assertThrows(ProblemException.class, () -> PemContext.trusted(ca));
  }

  @Test
  void keyManager_reloadDuringHandshake_keepsKeyAndChainOfAlias() throws IOException {
    ReloadingKeyManager keys = ReloadingKeyManager.shared(certificate, key);
    List<X509Certificate> before = keys.chain();
    String alias = keys.chooseEngineServerAlias("EC", null, null);
    PrivateKey chosen = keys.getPrivateKey(alias);
    swap(issue(now), authority.pair().certificate());
    assertNotEquals(before, keys.chain());
    assertEquals(before, List.of(keys.getCertificateChain(alias)));
    assertEquals(chosen, keys.getPrivateKey(alias));
  }

  @Test
  void status_bundle_reportsOnlyCaInUse() throws IOException {
    Instant expiry = ReloadingTrustManager.shared(ca).status().expiry();
    swap(
        issue(now),
        Authority.make(Instant.EPOCH).pair().certificate()
            + authority.pair().certificate()
            + Authority.make(now.plusSeconds(60)).pair().certificate());
    ReloadingTrustManager trust = ReloadingTrustManager.shared(ca);
    assertNull(trust.status().warning(now));
    assertNull(trust.rejection(ReloadingKeyManager.shared(certificate, key).chain()));
    CertificateStatus status = trust.status();
    assertEquals(expiry, status.expiry());
    assertNull(status.warning(expiry.minus(Duration.ofDays(31))));
    assertEquals(
        "the certificate from " + ca + " expires soon, at " + expiry,
        status.warning(expiry.minus(Duration.ofDays(29))));
  }
}
