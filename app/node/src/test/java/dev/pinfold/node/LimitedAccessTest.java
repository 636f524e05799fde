package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.auth.Right;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Token;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Tests limited tokens and read-only users on the ports of one server.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LimitedAccessTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String CID = "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";
  private static final String OPERATOR = "Bearer operator";
  private static final String TOKENS = "POST /v1/owners/alice/tokens";
  private static final String[] FROM_OFFICE = {"X-Forwarded-For", "2001:db8::7"};

  private final HttpClient client = HttpClient.newHttpClient();
  private Path file;
  private Server server;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    Files.writeString(directory.resolve("token"), "operator");
    file =
        Files.writeString(
            directory.resolve("pinfold.yaml"),
            """
            data: data
            trusted-proxies: [127.0.0.1]
            classes: {eu: {tags: {region: eu}}, us: {tags: {region: us}}}
            cluster:
              listen: 127.0.0.1:0
              credentials: {viewer: secret, editor: secret}
              read-only-users: [viewer]
            pinning.listen: 127.0.0.1:0
            gateway.listen: 127.0.0.1:0
            admin: {listen: "127.0.0.1:0", token-file: token}
            ipfs-proxy: {enabled: true, listen: "127.0.0.1:0"}
            ipfs.add-api: /unix%s
            """
                .formatted(directory.resolve("absent.sock")));
    server = Server.start(NodeConfig.read(file, Map.of(), Map.of()), 0);
    admin(
        201, "POST /v1/owners", OPERATOR, "{'name':'alice','class':'eu','allowed_classes':['us']}");
  }

  @AfterAll
  void close() {
    client.close();
    server.close();
  }

  private JsonNode send(
      int status, URI api, String route, String credentials, String body, String... headers)
      throws IOException, InterruptedException {
    String[] words = route.split(" ", 2);
    HttpRequest.Builder request =
        HttpRequest.newBuilder(api.resolve(words[1]))
            .method(words[0], HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .header("Authorization", credentials)
            .header("Content-Type", "application/json");
    if (headers.length > 0) {
      request.headers(headers);
    }
    HttpResponse<String> response =
        client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    assertEquals(status, response.statusCode(), route + ": " + response.body());
    return api.equals(server.gatewayUri()) ? JSON.missingNode() : JSON.readTree(response.body());
  }

  private JsonNode admin(
      int status, String route, String credentials, String body, String... headers)
      throws IOException, InterruptedException {
    return send(status, server.adminUri(), route, credentials, body, headers);
  }

  private static String bearer(JsonNode token) {
    return "Bearer " + token.path("token").asText();
  }

  private static String basic(String user) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":secret").getBytes(UTF_8));
  }

  @Test
  void networkLimit_onEachPort_acceptsOnlyClientsInTheNetwork() throws Exception {
    String office = bearer(admin(201, TOKENS, OPERATOR, "{'networks':['2001:db8::/32']}"));
    String local = bearer(admin(201, TOKENS, OPERATOR, "{'networks':['127.0.0.0/8']}"));
    for (URI port : List.of(server.adminUri(), server.pinningUri())) {
      JsonNode rejection = send(403, port, "GET /v1/session", office, "");
      assertEquals("network_not_allowed", rejection.path("code").asText());
      send(200, port, "GET /v1/session", office, "", FROM_OFFICE);
      send(200, port, "GET /v1/session", local, "");
      send(403, port, "GET /v1/session", local, "", FROM_OFFICE);
    }
    send(403, server.pinningUri(), "GET /pins", office, "");
    send(200, server.pinningUri(), "GET /pins", office, "", FROM_OFFICE);
    admin(403, "POST /v1/owners/alice/links", office, "{'path':'" + CID + "'}");

    String body = "{'label':'ops','right':'read','networks':['2001:db8::/32']}";
    String operator = bearer(admin(201, "POST /v1/tokens", OPERATOR, body));
    admin(403, "GET /v1/owners", operator, "");
    admin(200, "GET /v1/owners", operator, "", FROM_OFFICE);
  }

  @Test
  void networkLimit_onTheGateway_opensRestrictedContentOnlyInTheNetwork() throws Exception {
    String cid = "QmP63DkAFEnDYNjDYBpyNDfttu1fvUw99x1brscPzpqmmq";
    String office = bearer(admin(201, TOKENS, OPERATOR, "{'networks':['2001:db8::/32']}"));
    admin(200, "POST /v1/requests", OPERATOR, "{'owner':'alice','cid':'" + cid + "'}");
    admin(200, "PATCH /v1/owners/alice/gateway", OPERATOR, "{'access':'restricted'}");

    URI gateway = Objects.requireNonNull(server.gatewayUri());
    send(403, gateway, "GET /ipfs/" + cid, office, "");
    // The reader is admitted, and no peer has the content.
    send(404, gateway, "GET /ipfs/" + cid, office, "", FROM_OFFICE);
  }

  @Test
  void classLimit_requestsOfOtherClasses_areRejectedAndItsOwnNameTheToken() throws Exception {
    JsonNode token = admin(201, TOKENS, OPERATOR, "{'classes':['us']}");
    String pin = "{'owner':'alice','cid':'" + CID + "'%s}";
    send(400, server.pinningUri(), "POST /pins", bearer(token), "{'cid':'" + CID + "'}");
    JsonNode rejection = admin(400, "POST /v1/requests", bearer(token), pin.formatted(""));
    assertEquals("class_not_allowed", rejection.path("code").asText());
    admin(403, "POST /v1/jobs", bearer(token), "{'action':'remove','filter':'name=a'}");
    admin(404, "GET /v1/pins/" + CID, OPERATOR, "");

    admin(200, "POST /v1/requests", bearer(token), pin.formatted(",'class':'us'"));
    assertEquals(
        List.of("token:" + token.path("id").asText()),
        admin(200, "GET /v1/pins/" + CID + "/events", OPERATOR, "").findValuesAsText("actor"));
  }

  @Test
  void tokenOfALimitedToken_askingForMore_isRejectedAndOtherwiseInherits() throws Exception {
    String body = "{'networks':['127.0.0.0/8'],'classes':['us']}";
    String creator = bearer(admin(201, TOKENS, OPERATOR, body));
    admin(403, TOKENS, creator, "{'networks':['0.0.0.0/0']}");
    admin(403, TOKENS, creator, "{'classes':['eu']}");
    admin(400, TOKENS, creator, "{'networks':[]}");
    admin(400, TOKENS, creator, "{'networks':['127/8']}");
    admin(400, TOKENS, OPERATOR, "{'classes':['eu;networks=::/0']}");

    JsonNode child = admin(201, TOKENS, creator, "{}");
    assertEquals("[\"127.0.0.0/8\"]", child.path("networks").toString());
    assertEquals("[\"us\"]", child.path("classes").toString());
    assertEquals("pin", child.path("right").asText());
    String wider = admin(201, TOKENS, OPERATOR, "{}").path("id").asText();
    admin(403, "DELETE /v1/tokens/" + wider, creator, "");
    admin(204, "DELETE /v1/tokens/" + child.path("id").asText(), creator, "");
  }

  @Test
  void limitedToken_readByCodeThatIgnoresLimits_hasNoPermission() throws Exception {
    String secret = admin(201, TOKENS, OPERATOR, "{'classes':['us']}").path("token").asText();
    Token stored = Objects.requireNonNull(server.owners().tokens().authenticate(secret));
    assertEquals(Right.NONE, Right.ofToken(stored.right(), true));
  }

  @Test
  void readOnlyUser_withPasswordOrSignedToken_canListAndCannotChange() throws Exception {
    URI cluster = server.clusterUri();
    URI proxy = Objects.requireNonNull(server.proxyUri());
    String signed = bearer(send(200, cluster, "POST /token", basic("viewer"), ""));
    for (String viewer : List.of(basic("viewer"), signed)) {
      send(200, cluster, "GET /version", viewer, "");
      send(200, proxy, "POST /api/v0/pin/ls", viewer, "");
      send(403, proxy, "POST /api/v0/pin/add?arg=" + CID, viewer, "");
      send(403, proxy, "POST /api/v0/config", viewer, "");
      send(403, cluster, "DELETE /pins/" + CID, viewer, "");
    }
    send(404, cluster, "DELETE /pins/" + CID, basic("editor"), "");
  }

  @Test
  void readOnlyUsers_misspelledName_failsTheConfiguration() {
    ProblemException e =
        assertThrows(
            ProblemException.class,
            () -> NodeConfig.read(file, Map.of(), Map.of("cluster.read-only-users", "vewer")));
    assertTrue(e.problem().toString().contains("unknown user vewer"), e.problem().toString());
  }
}
