package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.http.Access;
import dev.pinfold.http.Route;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.doctor.Doctor;
import dev.pinfold.node.doctor.Finding;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Tokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests peer tokens and join tokens against every route of every API.
class PeerTokensTest {
  private static final String HEARTBEAT =
      "{\"session\":\"1\",\"confirmation\":{},\"ipfs\":{\"up\":true}}";
  private static final Pattern PARAMETER = Pattern.compile("\\{\\w+(?::([^|}]*)[^}]*|\\.\\.\\.)?}");

  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private Server server;
  private String join;

  @BeforeEach
  void start() throws IOException {
    Files.writeString(directory.resolve("token"), "operator");
    Path file =
        Files.writeString(
            directory.resolve("pinfold.yaml"),
            """
            data: data
            cluster: {listen: "127.0.0.1:0", credentials: {alice: secret}}
            pinning.listen: 127.0.0.1:0
            admin: {listen: "127.0.0.1:0", token-file: token}
            ipfs-proxy: {enabled: true, listen: "127.0.0.1:0"}
            ipfs.add-api: /unix%s
            """
                .formatted(directory.resolve("absent.sock")));
    server = Server.start(NodeConfig.read(file, Map.of(), Map.of()), 0);
    join = tokens().issueForServer("hosts", "join", null).text();
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private Tokens tokens() {
    return server.owners().tokens();
  }

  private int send(URI api, String route, String token, String body) throws Exception {
    String[] words = route.split(" ", 2);
    HttpRequest request =
        HttpRequest.newBuilder(api.resolve(words[1]))
            .method(words[0], HttpRequest.BodyPublishers.ofString(body))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private int admin(String route, String token, String body) throws Exception {
    return send(server.adminUri(), route, token, body);
  }

  private int enroll(String peer, String secret) throws Exception {
    return admin("POST /v1/peers/" + peer + "/enrollment", join, "{\"token\":\"" + secret + "\"}");
  }

  private int heartbeat(String peer, String token) throws Exception {
    return admin("PUT /v1/peers/" + peer, token, HEARTBEAT);
  }

  private static String secret() {
    return Tokens.newSecret(new SecureRandom());
  }

  private void revoke(String secret) throws Exception {
    String id = Objects.requireNonNull(tokens().authenticate(secret)).id();
    assertEquals(204, admin("DELETE /v1/tokens/" + id, "operator", ""));
  }

  /// Returns the routes that need credentials and accept the token, with `name` in every parameter.
  private List<String> accepting(String token, String name) throws Exception {
    Map<String, URI> apis =
        Map.of(
            "admin", server.adminUri(),
            "cluster", server.clusterUri(),
            "pinning", server.pinningUri(),
            "ipfs-proxy", Objects.requireNonNull(server.proxyUri()));
    List<String> accepted = new ArrayList<>();
    for (Map.Entry<String, URI> api : apis.entrySet()) {
      for (Route route : RouteRulesTest.declared(api.getKey())) {
        String asked =
            route.name().equals(Route.ANY)
                ? "POST /api/v0/id"
                : PARAMETER
                    .matcher(route.name())
                    .replaceAll(found -> found.group(1) == null ? name : found.group(1));
        if (route.access() == Access.URL_SECRET) {
          // These routes ignore the token, and the path has no valid secret.
          assertEquals(4, send(api.getValue(), asked, token, "") / 100, route.name());
        } else if (route.access() != Access.OPEN
            && !Set.of(401, 403).contains(send(api.getValue(), asked, token, ""))) {
          accepted.add(api.getKey() + " " + route.name());
        }
      }
    }
    return accepted.stream().sorted().toList();
  }

  @Test
  void aPeerTokenCanDoOnlyItsOwnPeersWork() throws Exception {
    // The peer has an owner's name, which must not give it that owner's permissions.
    String token = tokens().issueForPeer("alice", null).text();

    assertEquals(
        List.of(
            "admin GET /v1/peers/{peer}/backup/{cid}",
            "admin GET /v1/peers/{peer}/digests",
            "admin GET /v1/peers/{peer}/placements",
            "admin GET /v1/peers/{peer}/protected",
            "admin GET /v1/peers/{peer}/scrub",
            "admin GET /v1/peers/{peer}/work",
            "admin POST /v1/peers/{peer}/acks",
            "admin POST /v1/peers/{peer}/denied",
            "admin POST /v1/peers/{peer}/drift",
            "admin POST /v1/peers/{peer}/exports/{id}",
            "admin PUT /v1/peers/{peer}",
            "admin PUT /v1/peers/{peer}/other-pins",
            "admin PUT /v1/peers/{peer}/scrub"),
        accepting(token, "alice"));
    assertEquals(List.of(), accepting(token, "other"));
  }

  @Test
  void aJoinTokenCanOnlyEnroll() throws Exception {
    assertEquals(List.of("admin POST /v1/peers/{peer}/enrollment"), accepting(join, "hosts"));
  }

  private NodeConfig withJoinToken(String secret) throws IOException {
    Path file = Files.writeString(directory.resolve("join.token"), secret + "\n");
    return NodeConfig.read(
        directory.resolve("pinfold.yaml"),
        Map.of(),
        Map.of("admin.join-token-file", file.toString()));
  }

  @Test
  void enroll_declaredJoinToken_allowsNothingElseAndEndsWithTheKey() throws Exception {
    join = "0123456789abcdef".repeat(2);
    String enrolled = secret();
    server.take(withJoinToken(join));

    assertEquals(List.of("admin POST /v1/peers/{peer}/enrollment"), accepting(join, "hosts"));
    assertEquals(204, enroll("a", enrolled));
    assertEquals(409, enroll("a", secret()));

    String record = "join-token " + HexFormat.of().formatHex(Sha256.of(join));
    RecordKind.SERVER.put(server.services().registry(), record, "{\"expires\":1}".getBytes(UTF_8));
    server.take(withJoinToken(join));
    assertEquals(403, enroll("b", secret()), "a reload does not renew an expired token");

    server.take(NodeConfig.read(directory.resolve("pinfold.yaml"), Map.of(), Map.of()));
    assertEquals(401, enroll("b", secret()));
    assertEquals(200, heartbeat("a", enrolled));
  }

  @Test
  void read_shortOrAdminSecretAsJoinToken_isRejected() {
    Map.of("short", "fewer than 32", "operator", "the admin token")
        .forEach(
            (secret, reason) -> {
              ProblemException rejected =
                  assertThrows(ProblemException.class, () -> withJoinToken(secret));
              String wrong = NodeConfig.mistakes(rejected.problem()).getFirst().wrong();
              assertTrue(wrong.contains(reason), wrong);
            });
  }

  @Test
  void aJoinTokenEnrollsManyPeersButTakesOverNone() throws Exception {
    String first = secret();
    String second = secret();
    tokens().issueForPeer("reserved", null);
    assertEquals(200, heartbeat("shared", "operator"));

    assertEquals(204, enroll("a", first));
    assertEquals(204, enroll("b", second));

    for (String peer : List.of("a", "reserved", "shared")) {
      String intruder = secret();
      assertEquals(409, enroll(peer, intruder), peer);
      assertEquals(401, heartbeat(peer, intruder), peer);
    }
    assertEquals(200, heartbeat("a", first));
    assertEquals(204, enroll("a", first), "a lost response can be requested again");
    assertEquals(403, heartbeat("a", second));
    assertEquals(400, enroll("c", first), "the token of another peer");
    assertEquals(400, enroll("c", "guessable"));
    assertEquals(200, heartbeat("a", first));
  }

  @Test
  void aRevokedPeerStaysOutUntilItIsRemoved() throws Exception {
    String token = secret();
    assertEquals(204, enroll("a", token));
    assertEquals(200, heartbeat("a", token));

    revoke(token);

    assertEquals(409, enroll("a", token));
    assertEquals(409, enroll("a", secret()));
    assertEquals(401, heartbeat("a", token));
    assertEquals(204, admin("DELETE /v1/peers/a", "operator", ""));
    assertEquals(204, enroll("a", secret()));
  }

  @Test
  void peersOutliveTheirJoinTokenAndTokensExpire() throws Exception {
    String token = secret();
    assertEquals(204, enroll("a", token));

    revoke(join);

    assertEquals(401, enroll("b", secret()));
    assertEquals(200, heartbeat("a", token));
    assertEquals(401, heartbeat("a", tokens().issueForPeer("a", Instant.EPOCH).text()));
    join = tokens().issueForServer("hosts", "join", Instant.EPOCH).text();
    assertEquals(401, enroll("b", secret()));
  }

  private Map<String, String> tagsAfterClaiming(String peer, String token, String region)
      throws Exception {
    String body = "{\"tags\":{\"region\":\"" + region + "\"}," + HEARTBEAT.substring(1);
    assertEquals(200, admin("PUT /v1/peers/" + peer, token, body));
    return Objects.requireNonNull(server.services().peers().find(peer)).tags();
  }

  @Test
  void heartbeat_withAPeerToken_cannotChooseTheTags() throws Exception {
    Map<String, String> us = Map.of("region", "us");
    String token = secret();
    join = tokens().issueForServer("hosts", "join", null, us).text();
    String claim = "{\"token\":\"" + token + "\",\"tags\":{\"region\":\"eu\"}}";

    assertEquals(409, admin("POST /v1/peers/a/enrollment", join, claim));
    assertEquals(401, heartbeat("a", token));
    assertEquals(204, enroll("a", token));
    assertEquals(us, tagsAfterClaiming("a", token, "eu"));
    assertEquals(Map.of(), tagsAfterClaiming("b", tokens().issueForPeer("b", null).text(), "eu"));

    assertEquals(200, admin("PUT /v1/peers/a/tags", "operator", "{\"tags\":{\"rack\":\"1\"}}"));
    assertEquals(204, enroll("a", token), "a repeated enrollment does not restore its tags");
    assertEquals(Map.of("rack", "1"), tagsAfterClaiming("a", token, "eu"));
  }

  @Test
  void heartbeat_withAnOperatorsToken_setsTheTagsThatAPeerTokenThenKeeps() throws Exception {
    assertEquals(Map.of("region", "eu"), tagsAfterClaiming("a", "operator", "eu"));
    assertEquals(Map.of("region", "us"), tagsAfterClaiming("a", "operator", "us"));

    String token = tokens().issueForPeer("a", null).text();
    assertEquals(Map.of("region", "us"), tagsAfterClaiming("a", token, "eu"));
  }

  private List<Finding> warnings() {
    Map<String, String> running = Map.of("admin.listen", server.adminUri().getAuthority());
    NodeConfig config = NodeConfig.read(directory.resolve("pinfold.yaml"), Map.of(), running);
    return new Doctor(Clock.systemUTC(), List.of())
        .examine(config).stream().filter(found -> found.subject().equals("agent tokens")).toList();
  }

  @Test
  void aSharedTokenStillWorksAndDoctorPointsItOut() throws Exception {
    Tokens.Issued shared = tokens().issueForServer("agents", "pin", null);
    assertEquals(200, heartbeat("old", shared.text()));
    assertEquals(200, heartbeat("new", tokens().issueForPeer("new", null).text()));

    Finding warning = warnings().getFirst();

    assertTrue(warning.found().endsWith(": old"), warning.toString());
    assertTrue(warning.advice().contains(shared.token().id()), warning.toString());
    assertEquals(200, heartbeat("old", tokens().issueForPeer("old", null).text()));
    assertEquals(List.of(), warnings());
  }
}
