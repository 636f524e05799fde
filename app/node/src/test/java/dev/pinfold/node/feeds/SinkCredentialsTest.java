package dev.pinfold.node.feeds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Sink;
import dev.pinfold.node.config.CachesConfig;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The credentials that configured sinks send, before and after a rotation.
class SinkCredentialsTest {
  @TempDir Path directory;
  private MockService service;

  @BeforeEach
  void start() throws IOException {
    service = new MockService(_ -> new MockService.Response(403, "{}"));
  }

  @AfterEach
  void stop() {
    service.close();
  }

  private FeedConfig feed(String keys) throws IOException {
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), "feeds.a: {" + keys + "}");
    return NodeConfig.read(file, Map.of(), Map.of()).feeds().all().getFirst();
  }

  private Path secret(String text) throws IOException {
    return Files.writeString(directory.resolve("secret"), text);
  }

  private Path awsKey(String secret) throws IOException {
    return secret(
        "[default]\naws_access_key_id = ID-%s\naws_secret_access_key = %s\naws_session_token = session\n"
            .formatted(secret, secret));
  }

  private MockService.Request open(Sink sink) {
    assertThrows(IOException.class, sink::open);
    return service.requests.getLast();
  }

  private MockService.Request openUntil(Sink sink, Predicate<String> authorization) {
    return Poll.every(100, Duration.ofMinutes(3))
        .until(
            "the new secret is used",
            () -> open(sink),
            request -> authorization.test(request.header("Authorization")));
  }

  private static String basic(String password) {
    return "Basic " + Base64.getEncoder().encodeToString(("u:" + password).getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"clickhouse", "opensearch"})
  void aRotatedPasswordIsUsed(String to) throws Exception {
    FeedConfig config =
        feed(
            "to: %s, url: '%s', user: u, secret-file: %s"
                .formatted(to, service.url(), secret("old")));
    try (Sink sink = Sinks.of(config, directory, Clock.systemUTC())) {
      assertInstanceOf(Sink.Rebuildable.class, sink);
      assertEquals(basic("old"), open(sink).header("Authorization"));
      secret("new\n");
      openUntil(sink, basic("new")::equals);
    }
  }

  @Test
  void theCachesSeeRotatedSecrets() throws Exception {
    String yaml =
        """
        store: cql
        cql.hosts: [127.0.0.1]
        redis: {url: 'redis://127.0.0.1:1', secret-file: %1$s}
        http-cache: {shared-for: 10s, purge-url: '%2$s', purge-secret-file: %1$s}
        """
            .formatted(secret("old"), service.url());
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), yaml);
    CachesConfig caches = NodeConfig.read(file, Map.of(), Map.of()).caches();
    secret("new");
    // The file is read again after one second.
    Thread.sleep(1_100);
    assertEquals("new", caches.redis().get().secret());
    assertEquals("new", caches.purge().get().secret());
  }

  @Test
  void theLastValidSecretsOutlastAMissingFile() throws Exception {
    String keys = "to: opensearch, url: '" + service.url() + "', secret-file: ";
    FeedConfig password = feed(keys + secret("old") + ", user: u");
    FeedConfig signed = feed(keys + awsKey("old") + ", aws-region: eu-west-1");
    try (Sink signing = Sinks.of(signed, directory, Clock.systemUTC())) {
      Files.delete(directory.resolve("secret"));
      // The files are read again after one second.
      Thread.sleep(1_100);
      assertEquals("old", password.secret().text());
      assertSigned(open(signing), "old");
    }
  }

  @Test
  void requestsToAmazonOpenSearchAreSignedWithTheCurrentKey() throws Exception {
    FeedConfig config =
        feed(
            "to: opensearch, url: '%s', aws-region: eu-west-1, secret-file: %s"
                .formatted(service.url(), awsKey("old")));
    try (HttpLink link =
        new HttpLink(Remote.open(URI.create(service.url())), Sinks.authorizer(config))) {
      for (String path :
          List.of(
              "/pins-1/_bulk?refresh=false&filter_path=errors,items.*.error", "/a,b*/_doc/x%2Fy")) {
        link.call("POST", path, "application/x-ndjson", "{\"name\":\"日本\"}\n".getBytes(UTF_8));
        assertSigned(service.requests.getLast(), "old");
      }
    }
    try (Sink sink = Sinks.of(config, directory, Clock.systemUTC())) {
      assertSigned(open(sink), "old");
      awsKey("new");
      assertSigned(openUntil(sink, header -> header.contains("ID-new")), "new");
    }
  }

  @Test
  void quotaWarning_shortBigQueryHeartbeat_isPresent() throws Exception {
    String keys = "to: bigquery, url: 'bigquery://p/d?endpoint=http://127.0.0.1:1', heartbeat: ";
    assertTrue(Sinks.quotaWarning(feed(keys + "119s")).isPresent());
    assertTrue(Sinks.quotaWarning(feed(keys + "2m")).isEmpty());
  }

  /// Creating an authorizer sends nothing.
  @Test
  void authorizer_serverlessCollection_isRejected() throws Exception {
    String url = "https://id.eu-west-1.aoss.example";
    FeedConfig config =
        feed(
            "to: opensearch, url: '%s', aws-region: eu-west-1, secret-file: %s"
                .formatted(url, awsKey("k")));
    ProblemException rejection =
        assertThrows(ProblemException.class, () -> Sinks.authorizer(config));
    assertTrue(rejection.getMessage().contains("Serverless is not supported"));
  }

  @Test
  void aMissingDriverIsReportedWithTheWayToInstallIt() throws IOException {
    FeedConfig config = feed("to: bigquery, url: 'bigquery://p/d?endpoint=" + service.url() + "'");
    ProblemException missing =
        assertThrows(ProblemException.class, () -> Sinks.of(config, directory, Clock.systemUTC()));
    assertEquals("driver_unavailable", missing.problem().code());
    assertTrue(missing.problem().message().contains("pinfold-bigquery"));
  }

  /// Verifies a request as AWS documents it, independently of the SDK.
  private static void assertSigned(MockService.Request request, String secret)
      throws GeneralSecurityException {
    String time = request.header("X-Amz-Date");
    String scope = time.substring(0, 8) + "/eu-west-1/es/aws4_request";
    List<String> signed =
        List.of("host", "x-amz-content-sha256", "x-amz-date", "x-amz-security-token");
    String query = request.uri().getRawQuery();
    String canonical =
        String.join(
            "\n",
            request.method(),
            encode(request.uri().getRawPath()).replace("%2F", "/"),
            Stream.ofNullable(query)
                .flatMap(all -> Stream.of(all.split("&", -1)))
                .map(pair -> (pair.contains("=") ? pair : pair + "=").split("=", 2))
                .map(pair -> pair[0] + "=" + encode(URLDecoder.decode(pair[1], UTF_8)))
                .sorted()
                .collect(Collectors.joining("&")),
            signed.stream()
                .map(name -> name + ":" + request.header(name) + "\n")
                .collect(Collectors.joining()),
            String.join(";", signed),
            sha256(request.body()));
    byte[] key = ("AWS4" + secret).getBytes(UTF_8);
    for (String part : scope.split("/", -1)) {
      key = hmac(key, part);
    }
    byte[] signature =
        hmac(key, String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(canonical)));
    assertEquals(
        "AWS4-HMAC-SHA256 Credential=ID-%s/%s, SignedHeaders=%s, Signature=%s"
            .formatted(
                secret, scope, String.join(";", signed), HexFormat.of().formatHex(signature)),
        request.header("Authorization"));
  }

  private static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("*", "%2A").replace("+", "%20");
  }

  private static String sha256(String text) throws GeneralSecurityException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(text.getBytes(UTF_8));
  }
}
