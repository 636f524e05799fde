package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the settings that widen the default access, which `RouteAccessTest` covers.
class PresentedCredentialsTest {

  private static final String CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String AUTHORIZATION = "Authorization";

  @TempDir Path directory;

  private NodeConfig config(String settings) throws IOException {
    String listeners =
        """
        data: data
        cluster.listen: 127.0.0.1:0
        pinning.listen: 127.0.0.1:0
        admin.listen: 127.0.0.1:0
        """;
    Path file = Files.writeString(directory.resolve("pinfold.yaml"), listeners + settings);
    return NodeConfig.read(file, Map.of(), Map.of());
  }

  @Test
  void operators_listedOrTheClusterOwner_seeAllPins() throws Exception {
    NodeConfig config =
        config(
            """
            cluster.credentials: {alice: secret, bob: secret, ops: secret, viewer: secret, main: secret}
            cluster.owner: main
            cluster.operators: [ops, viewer]
            cluster.read-only-users: [viewer]
            """);
    try (Server server = Server.start(config, 0)) {
      URI api = server.clusterUri();
      assertEquals(200, status(api, "POST /pins/" + CID, AUTHORIZATION, basic("alice")));
      for (String operator : List.of("ops", "viewer", "main")) {
        assertEquals(200, status(api, "GET /allocations/" + CID, AUTHORIZATION, basic(operator)));
      }
      assertEquals(404, status(api, "GET /allocations/" + CID, AUTHORIZATION, basic("bob")));
      assertEquals(403, status(api, "POST /peers", AUTHORIZATION, basic("viewer")));
    }
  }

  @Test
  void pin_byATenant_hasTheLimitsOfAnOwnersToken() throws Exception {
    NodeConfig config = config("cluster.credentials: {alice: secret, cluster: secret}\n");
    try (Server server = Server.start(config, 1)) {
      URI api = server.clusterUri();
      String pin = "POST /pins/" + CID + "?";
      for (String option :
          List.of(
              "replication=-1",
              "replication-min=1&replication-max=9",
              "priority=high",
              "user-allocations=12D3KooWQYhTNQdmr3ArTeUHRYzFg94BKyTkoWBDWez9kSCVe2Xo")) {
        assertEquals(403, status(api, pin + option, AUTHORIZATION, basic("alice")), option);
        assertEquals(200, status(api, pin + option, AUTHORIZATION, basic("cluster")), option);
      }
      // ipfs-cluster-ctl sends these for a plain pin.
      String defaults = "replication-min=0&replication-max=0&user-allocations=";
      assertEquals(200, status(api, pin + defaults, AUTHORIZATION, basic("alice")));
    }
  }

  @Test
  void operators_misspelledName_failsTheConfiguration() {
    ProblemException e =
        assertThrows(
            ProblemException.class,
            () -> config("cluster.credentials: {ops: secret}\ncluster.operators: [osp]\n"));
    assertTrue(e.problem().toString().contains("unknown user osp"), e.problem().toString());
  }

  @Test
  void migratedOpenCluster_ignoresPlaceholdersButNotPinfoldTokens() throws Exception {
    NodeConfig config = config("cluster.shared-owner: true\npinning.anonymous: true\n");
    try (Server server = Server.start(config, 0)) {
      String unknown = "Bearer " + Tokens.newSecret(new SecureRandom());
      assertEquals(
          200, status(server.clusterUri(), "POST /pins/" + CID, AUTHORIZATION, basic("any")));
      assertEquals(401, status(server.clusterUri(), "GET /pins", AUTHORIZATION, unknown));

      URI api = server.pinningUri();
      String list = "GET /pins?status=queued";
      server.owners().ensure("alice");
      String alice = "Bearer " + server.owners().tokens().issue("alice", "", null, null).text();
      assertTrue(send(api, list, AUTHORIZATION, "Bearer placeholder").body().contains(CID));
      assertTrue(send(api, list, AUTHORIZATION, alice).body().contains("\"count\":0"));
      assertEquals(401, status(api, list, AUTHORIZATION, unknown));
      assertEquals(403, status(api, list, AUTHORIZATION, "Bearer placeholder", "Via", "1.1 proxy"));
    }
  }

  @Test
  void forwardedRequest_toAnOpenApi_needsATokenEvenFromATrustedProxy() throws Exception {
    try (Server server = Server.start(config("trusted-proxies: [127.0.0.1]\n"), 0)) {
      server.owners().ensure("alice");
      String alice = "Bearer " + server.owners().tokens().issue("alice", "", null, null).text();
      for (String header : List.of("Forwarded", "Via", "X-Forwarded-Host", "X-Real-IP")) {
        String body = send(server.adminUri(), "GET /v1/session", header, "proxy").body();
        assertTrue(body.contains("forwarded_anonymous") && body.contains("admin.token-file"), body);
        assertEquals(
            200, status(server.adminUri(), "GET /v1/session", header, "a", AUTHORIZATION, alice));
      }
      assertEquals(401, status(server.clusterUri(), "GET /id", AUTHORIZATION, basic("alice")));
    }
  }

  @Test
  void forwardedRequest_withOpenToNetwork_isAccepted() throws Exception {
    try (Server server = Server.start(config("open-to-network: true\n"), 0)) {
      assertEquals(200, status(server.clusterUri(), "GET /id", "X-Forwarded-For", "192.0.2.1"));
    }
  }

  private static String basic(String user) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
  }

  private static int status(URI api, String request, String... headers) throws Exception {
    return send(api, request, headers).statusCode();
  }

  private static HttpResponse<String> send(URI api, String request, String... headers)
      throws Exception {
    String[] words = request.split(" ", -1);
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(
          HttpRequest.newBuilder(api.resolve(words[1]))
              .method(words[0], HttpRequest.BodyPublishers.noBody())
              .headers(headers)
              .build(),
          HttpResponse.BodyHandlers.ofString());
    }
  }
}
