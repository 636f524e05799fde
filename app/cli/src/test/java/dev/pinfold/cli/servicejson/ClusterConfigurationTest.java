package dev.pinfold.cli.servicejson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.cli.CommandRun;
import dev.pinfold.cli.command.Json;
import dev.pinfold.node.Server;
import dev.pinfold.node.config.ClusterConfig;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.TlsConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests `--from` with configuration directories in the format of IPFS Cluster 1.1.
class ClusterConfigurationTest {
  private static final String SELF = "12D3KooWSJamJP78nKX6X2gRDj6R1jPWmcktZZRcWNcwViSXgbpx";
  private static final String OTHER = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";
  private static final String CID = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";

  private static final String SERVICE =
      """
      {"cluster": {"peername": "ams1", "secret": "5ec2e7", "replication_factor_min": 1,
         "replication_factor_max": 2, "listen_multiaddress": ["/ip4/0.0.0.0/tcp/9096"],
         "monitor_ping_interval": "20s", "disable_repinning": false, "novelty": 1,
         "pubsub": {"d_factor": 4}},
       "consensus": {"crdt": {"cluster_name": "c", "trusted_peers": ["%s"]}},
       "api": {
         "ipfsproxy": {"listen_multiaddress": "/ip4/127.0.0.1/tcp/9095", "idle_timeout": "1m0s"},
         "pinsvcapi": {"http_listen_multiaddress": "/ip4/127.0.0.1/tcp/9097",
           "basic_auth_credentials": {"app": "third"}, "cors_allowed_methods": ["GET"]},
         "restapi": {
           "http_listen_multiaddress": ["/ip4/0.0.0.0/tcp/9094", "/unix/run/cluster.sock"],
           "basic_auth_credentials": {"alice": "fir\\"st: #1", "bob+ci@x": "null"},
           "read_timeout": "0s", "idle_timeout": "3m0s", "max_header_bytes": 16384,
           "cors_allowed_origins": ["https://app.example.org", "https://*.example.org"],
           "cors_allowed_methods": ["GET", "DELETE"], "cors_allowed_headers": ["Authorization"]}},
       "ipfs_connector": {"ipfshttp": {"node_multiaddress": "/ip4/127.0.0.1/tcp/1",
         "pin_timeout": "5m0s", "unpin_disable": true}},
       "pin_tracker": {"stateless": {"concurrent_pins": 25}},
       "allocator": {"balanced": {"allocate_by": ["tag:region", "freespace"]}},
       "informer": {"tags": {"metric_ttl": "30s", "tags": {"region": "eu"}}}}
      """
          .formatted(OTHER);

  @TempDir Path directory;

  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void write() throws IOException {
    environment.put("XDG_CONFIG_HOME", directory.resolve("home").toString());
    Files.writeString(directory.resolve("service.json"), SERVICE);
    Files.writeString(directory.resolve("identity.json"), "{\"id\": \"" + SELF + "\"}");
  }

  private Path file() {
    return directory.resolve("server/pinfold.yaml");
  }

  private CommandRun init(String... more) {
    return initWith(
        Stream.concat(Stream.of("--set=cluster.plaintext=true"), Stream.of(more))
            .toArray(String[]::new));
  }

  private CommandRun initWith(String... more) {
    Stream<String> usual =
        Stream.of(
            "init", "localhost", "--from", directory.toString(), "--config", file().toString());
    return CommandRun.in(environment, Stream.concat(usual, Stream.of(more)).toArray(String[]::new));
  }

  private NodeConfig migrate(String... more) {
    CommandRun run = init(more);
    assertEquals(0, run.code(), run.err());
    return NodeConfig.read(file(), Map.of(), Map.of());
  }

  private Server start(Map<String, String> more, int peers) {
    Map<String, String> keys = new HashMap<>(more);
    Stream.of("cluster", "pinning", "admin", "ipfs-proxy")
        .forEach(api -> keys.put(api + ".listen", "127.0.0.1:0"));
    keys.put("log.level", "error");
    keys.put("admin.tls.certificate-file", "null");
    keys.put("admin.tls.key-file", "null");
    return Server.start(NodeConfig.read(file(), Map.of(), keys), peers);
  }

  @Test
  void theServerHasTheSettingsOfThePeer() {
    NodeConfig config = migrate("--set", "replication.max=3");

    assertEquals(1, config.service().replicationMin());
    assertEquals(3, config.service().replicationMax());
    assertEquals(List.of("region"), config.service().allocateBy());
    assertEquals(Duration.ofSeconds(20), config.service().heartbeat());
    assertEquals(Duration.ofMinutes(1), config.service().reallocateAfter());
    assertEquals(
        List.of("0.0.0.0:9094", "127.0.0.1:9097", "0.0.0.0:9098", "127.0.0.1:9095"),
        config.endpoints().stream().map(api -> api.listen().toString()).toList());
    assertEquals(List.of("https://app.example.org"), config.cluster().corsOrigins());
    assertEquals(List.of(), config.pinning().corsOrigins());
    assertEquals(Duration.ofMinutes(3), config.limits().idleTimeout());
    assertEquals(16_384, config.limits().headerBytes());
    assertEquals(URI.create("http://127.0.0.1:1"), config.ipfs().addApi());
    assertFalse(config.openToNetwork());
  }

  @Test
  void init_apiOnTheNetworkWithoutTls_asksTheOperatorToChoose() {
    CommandRun undecided = initWith();

    assertEquals(3, undecided.code());
    assertTrue(undecided.err().contains("cluster.plaintext: true"), undecided.err());
    assertTrue(undecided.err().contains("add --tls"), undecided.err());
    assertEquals(0, initWith("--tls").code());
    assertEquals(
        List.of("cluster", "pinning", "admin"),
        NodeConfig.read(file(), Map.of(), Map.of()).endpoints().stream()
            .filter(api -> api.tls() != null)
            .map(Endpoint::api)
            .toList());
  }

  @Test
  void everySettingThatIsNotCarriedOverIsListedWithoutItsValue() {
    environment.put("CLUSTER_SECRET", "5ec2e7");

    assertEquals(
        Set.of(
            "CLUSTER_SECRET",
            "api.ipfsproxy",
            "api.ipfsproxy.idle_timeout",
            "api.pinsvcapi.cors_allowed_origins",
            "api.restapi.cors_allowed_origins",
            "api.restapi.http_listen_multiaddress",
            "api.restapi.read_timeout",
            "cluster.listen_multiaddress",
            "cluster.novelty",
            "cluster.peername",
            "cluster.pubsub.*",
            "cluster.secret",
            "consensus.*",
            "consensus.crdt.trusted_peers",
            "informer.tags.metric_ttl",
            "informer.tags.tags",
            "ipfs_connector.ipfshttp.pin_timeout",
            "ipfs_connector.ipfshttp.unpin_disable",
            "pin_tracker.stateless.concurrent_pins"),
        new ServerSettings(directory, environment)
            .omissions().stream().map(Omission::setting).collect(Collectors.toSet()));
    String printed = init().out();
    assertTrue(printed.contains("unknown setting:\n    cluster.novelty\n"), printed);
    assertFalse(printed.contains("5ec2e7") || printed.contains("third"), printed);
  }

  @Test
  void theAgentHasTheSettingsOfThePeer() {
    AgentSettings agent = AgentSettings.read(directory, environment);

    assertEquals(
        new AgentSettings(
            SELF,
            "ams1",
            Map.of("region", "eu"),
            "http://127.0.0.1:1",
            25,
            300L,
            true,
            agent.omissions()),
        agent);
    List<String> omitted = agent.omissions().stream().map(Omission::setting).toList();
    assertTrue(
        omitted.containsAll(List.of("api.*", "cluster.replication_factor_min")), "" + omitted);
  }

  @Test
  void usersKeepTheirCredentialsAndShareOnePinset() throws Exception {
    migrate();
    try (Server server = start(Map.of("replication.min", "-1", "replication.max", "-1"), 1);
        HttpClient client = HttpClient.newHttpClient()) {
      URI pin = server.clusterUri().resolve("/pins/" + CID);
      URI pins = server.pinningUri().resolve("/pins?status=queued,pinning,pinned");

      assertEquals(200, send(client, "POST", pin, basic("alice:fir\"st: #1")).statusCode());
      assertTrue(send(client, "GET", pins, basic("app:third")).body().contains(CID));
      assertTrue(send(client, "GET", pins, jwt("app", "third")).body().contains(CID));
      assertEquals(401, send(client, "GET", pins, basic("bob+ci@x:null")).statusCode());
      assertEquals(401, send(client, "GET", pin, basic("app:third")).statusCode());
      String issued =
          send(client, "POST", server.pinningUri().resolve("/token"), basic("app:third")).body();
      assertTrue(issued.contains(jwt("app", "third").substring("Bearer ".length())), issued);
      assertEquals(200, send(client, "DELETE", pin, jwt("bob+ci@x", "null")).statusCode());

      HttpRequest preflight =
          HttpRequest.newBuilder(pin)
              .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
              .header("Origin", "https://app.example.org")
              .header("Access-Control-Request-Method", "DELETE")
              .header("Access-Control-Request-Headers", "authorization")
              .build();
      assertEquals(
          List.of("DELETE"),
          client
              .send(preflight, HttpResponse.BodyHandlers.discarding())
              .headers()
              .allValues("Access-Control-Allow-Methods"));
    }
  }

  @Test
  void apisWithoutCredentialsStayOpen() throws Exception {
    Files.writeString(
        directory.resolve("service.json"),
        SERVICE.replaceAll("(basic_auth_credentials\": )\\{[^}]*}", "$1null"));

    CommandRun run = init();

    assertTrue(run.out().contains("open to the network without credentials"), run.out());
    try (Server server = start(Map.of(), 0);
        HttpClient client = HttpClient.newHttpClient()) {
      URI pins = server.pinningUri().resolve("/pins");
      assertEquals(200, send(client, "GET", pins, "Bearer anything").statusCode());
      assertEquals(
          200, send(client, "GET", server.clusterUri().resolve("/id"), "none").statusCode());
      assertEquals(
          401, send(client, "GET", server.adminUri().resolve("/v1/peers"), "none").statusCode());
    }
    Map<String, String> exposed =
        Map.of(
            "open-to-network",
            "false",
            "cluster.listen",
            "127.0.0.1:1",
            "pinning.plaintext",
            "true",
            "pinning.listen",
            "0.0.0.0:2");
    assertThrows(ProblemException.class, () -> NodeConfig.read(file(), Map.of(), exposed));
  }

  @Test
  void certificatesAreCopiedAndTheEnvironmentOverridesTheFile() throws Exception {
    Authority.Pair pair = Authority.make(Instant.now()).vouch(List.of("localhost"), Instant.now());
    Files.writeString(directory.resolve("server.crt"), pair.certificate());
    Path key = Files.writeString(directory.resolve("server.key"), pair.key());
    environment.put("CLUSTER_RESTAPI_SSLCERTFILE", "server.crt");
    environment.put("CLUSTER_RESTAPI_SSLKEYFILE", key.toString());
    environment.put("CLUSTER_RESTAPI_BASICAUTHCREDENTIALS", "carol:fourth");

    ClusterConfig cluster = migrate().cluster();

    TlsConfig tls = Objects.requireNonNull(cluster.endpoint().tls());
    assertEquals(file().getParent(), tls.certificateFile().getParent());
    assertEquals(pair.certificate(), Files.readString(tls.certificateFile()));
    assertEquals(key, tls.keyFile());
    assertEquals(Set.of("carol"), Objects.requireNonNull(cluster.credentials()).keySet());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void pinsAreAllocatedOnlyToTheChosenKindOfPeer(boolean trusted) throws Exception {
    environment.put("CLUSTER_PINONLYON" + (trusted ? "" : "UN") + "TRUSTEDPEERS", "true");
    migrate();
    try (Server server = start(Map.of("allocate-by", "[]"), 0);
        HttpClient client = HttpClient.newHttpClient()) {
      String admin = "Bearer " + Files.readString(file().resolveSibling("admin.token")).strip();
      String stranger = "12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
      for (String peer : List.of(SELF, OTHER, stranger)) {
        HttpRequest heartbeat =
            HttpRequest.newBuilder(server.adminUri().resolve("/v1/peers/" + peer))
                .header("Authorization", admin)
                .header("Content-Type", "application/json")
                .PUT(
                    HttpRequest.BodyPublishers.ofString(
                        "{\"session\":\"1\",\"confirmation\":{},\"ipfs\":{\"up\":true}}"))
                .build();
        assertEquals(
            200, client.send(heartbeat, HttpResponse.BodyHandlers.discarding()).statusCode());
      }
      String query =
          "?replication-min=1&replication-max=3&user-allocations=" + SELF + "," + stranger;

      String pin =
          send(
                  client,
                  "POST",
                  server.clusterUri().resolve("/pins/" + CID + query),
                  basic("bob+ci@x:null"))
              .body();

      assertEquals(
          trusted ? Set.of(SELF, OTHER) : Set.of(stranger),
          Objects.requireNonNull(Json.read(pin))
              .path("allocations")
              .valueStream()
              .map(JsonNode::asText)
              .collect(Collectors.toSet()),
          pin);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"cluster\": {\"secret\": 5ec2e7}}",
        "[]",
        "{\"source\": \"http://127.0.0.1:1/service.json\"}",
        "{\"cluster\": {\"replication_factor_min\": \"two\"}}",
        "{\"cluster\": {}, \"api\": {\"restapi\": {\"basic_auth_credentials\": {}}}}"
      })
  void anUnusableFileIsRejectedBeforeAnythingIsWritten(String text) throws IOException {
    Files.writeString(directory.resolve("service.json"), text);

    CommandRun run = init();

    assertTrue(run.err().startsWith("pinfold: invalid_cluster_configuration: "), run.err());
    assertFalse(run.err().contains("5ec2e7"), run.err());
    assertFalse(Files.exists(directory.resolve("server")));
  }

  private static HttpResponse<String> send(
      HttpClient client, String method, URI uri, String authorization) throws Exception {
    return client.send(
        HttpRequest.newBuilder(uri)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .header("Authorization", authorization)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static String basic(String credentials) {
    return "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8));
  }

  /// Signs a token as IPFS Cluster does.
  private static String jwt(String user, String password) throws GeneralSecurityException {
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    String signed =
        encoder.encodeToString("{\"alg\":\"HS256\",\"typ\":\"JWT\"}".getBytes(UTF_8))
            + "."
            + encoder.encodeToString(("{\"iss\":\"" + user + "\"}").getBytes(UTF_8));
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(password.getBytes(UTF_8), "HmacSHA256"));
    return "Bearer " + signed + "." + encoder.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
  }
}
