package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.base.Sha256;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.base.tls.PemContext;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.replication.link.MutualTls;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Alerts about certificates and shared settings, on servers in this process.
@Tag("members")
class CertificateAlertsTest {
  private static final Poll POLL = Poll.every(200, Duration.ofMinutes(2));
  private static final String TOKEN = "first-secret";

  private final Authority authority = Authority.make(Instant.now());
  private final String members = "m1=127.0.0.1:" + Ports.free() + ",m2=127.0.0.1:" + Ports.free();

  @TempDir Path directory;

  private MutualTls certify(String name, Authority ca, int daysLeft) throws IOException {
    MutualTls files = new MutualTls(Files.createDirectories(directory.resolve(name)));
    Authority.Pair pair =
        ca.vouchMutually(
            List.of("127.0.0.1"), Instant.now().minus(Duration.ofDays(3_650L - daysLeft)));
    Files.writeString(files.authority(), ca.pair().certificate());
    Files.writeString(files.certificate(), pair.certificate());
    Files.writeString(files.key(), pair.key());
    return files;
  }

  private NodeConfig config(String name, String yaml) throws IOException {
    String common =
        """
        data: data
        cluster.enabled: false
        pinning.enabled: false
        admin.listen: 127.0.0.1:0
        admin.token-file: token
        """;
    return NodeConfig.read(
        Files.writeString(directory.resolve(name + "/pinfold.yaml"), common + yaml),
        Map.of(),
        Map.of());
  }

  private NodeConfig member(String name, String token) throws IOException {
    Files.writeString(directory.resolve(name + "/token"), token);
    return config(
        name,
        "store: replicated\nreplicated: {name: %s, members: '%s', tls: .}"
            .formatted(name, members));
  }

  private static String get(Server server, String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(server.adminUri().resolve(path))
              .header("Authorization", "Bearer " + TOKEN)
              .build();
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private static String await(Server server, String path, String text) {
    return POLL.until(text, () -> get(server, path), body -> body.contains(text));
  }

  private static void assertExpiry(Server server, Path file, Certificate expected)
      throws Exception {
    String series = "pinfold_certificate_expiry_timestamp_seconds{file=\"" + file + "\"";
    String line =
        get(server, "/metrics")
            .lines()
            .filter(each -> each.startsWith(series))
            .findAny()
            .orElseThrow();
    assertEquals(
        ((X509Certificate) expected).getNotAfter().toInstant().getEpochSecond(),
        (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))));
  }

  private static Certificate presented(String address, MutualTls files) throws IOException {
    int port = URI.create(address).getPort();
    try (SSLSocket socket =
        (SSLSocket)
            PemContext.of(null, null, files.authority())
                .getSocketFactory()
                .createSocket(InetAddress.ofLiteral("127.0.0.1"), port)) {
      return socket.getSession().getPeerCertificates()[0];
    }
  }

  @Test
  void standalone_filesBrokenThenRenewed_reportsCertificateInUse() throws Exception {
    MutualTls files = certify("single", authority, 10);
    Files.writeString(directory.resolve("single/token"), TOKEN);
    Certificate first = PemContext.certificates(files.certificate()).getFirst();
    String listener = "listen: '127.0.0.1:0', tls: {certificate-file: tls.crt, key-file: tls.key}";
    try (Server server =
        Server.start(
            config("single", "mongodb: {enabled: true, %s}\ngateway: {%1$s}".formatted(listener)),
            0)) {
      List<String> addresses =
          List.of(String.valueOf(server.documentsUri()), String.valueOf(server.gatewayUri()));
      await(server, "/v1/alerts", files.certificate() + " expires soon");
      Files.writeString(files.certificate(), authority.pair().certificate());
      await(server, "/v1/alerts", files.key() + ": the private key does not match");
      assertExpiry(server, files.certificate(), first);
      for (String address : addresses) {
        assertEquals(first, presented(address, files));
      }

      certify("single", authority, 100);
      Certificate renewed = PemContext.certificates(files.certificate()).getFirst();
      POLL.until("no alert", () -> !get(server, "/v1/alerts").contains("certificate"));
      assertExpiry(server, files.certificate(), renewed);
      for (String address : addresses) {
        assertEquals(renewed, presented(address, files));
      }

      MutualTls moved = certify("single/moved", authority, 200);
      server.take(
          config(
              "single",
              "mongodb: {enabled: true, %s}\ngateway: {%s}"
                  .formatted(listener.replace("tls.", "moved/tls."), listener)));
      Certificate third = PemContext.certificates(moved.certificate()).getFirst();
      assertEquals(third, presented(addresses.getFirst(), files));
      assertExpiry(server, moved.certificate(), third);
    }
  }

  @Test
  void cluster_onlyFollowerIsAffected_leaderNamesIt() throws Exception {
    certify("m1", authority, 100);
    certify("m2", authority, 100);
    try (Server one = Server.start(member("m1", TOKEN), 0);
        Server two = Server.start(member("m2", TOKEN), 0)) {
      String healthy = "\"alerts\":{}";
      boolean firstLeads = await(one, "/v1/cluster", healthy).contains("\"leader\":\"m1\"");
      Server leader = firstLeads ? one : two;
      Server follower = firstLeads ? two : one;
      String name = firstLeads ? "m2" : "m1";

      MutualTls files = certify(name, authority, 10);
      await(
          leader,
          "/v1/alerts",
          name + ": the certificate from " + files.certificate() + " expires soon");
      for (Path file : List.of(files.certificate(), files.authority())) {
        assertExpiry(follower, file, PemContext.certificates(file).getFirst());
      }
      certify(name, Authority.make(Instant.now()), 100);
      await(leader, "/v1/cluster", "will reject the certificate of " + name);
      certify(name, authority, 100);

      follower.take(member(name, "second-secret"));
      String status = await(leader, "/v1/cluster", "admin.token-file on m2 differs from m1");
      assertFalse(
          status.contains(TOKEN) || status.contains(HexFormat.of().formatHex(Sha256.of(TOKEN))),
          status);
      await(leader, "/metrics", "pinfold_member_alert{alert=\"settings\"} 1");
      follower.take(member(name, TOKEN));
      await(leader, "/v1/cluster", healthy);
    }
  }
}
