package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.http.Route;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.tokens.DerivedTokens;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the owners' routes on the port of the Pinning Service API, and owners' own tokens.
class PublicPortTest {

  private static final String TOKENS = "/v1/owners/alice/tokens";
  private static final String APP = "https://app.example.org";

  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private Server server;
  private Tokens.Issued alice;

  private void start(String settings) throws IOException {
    Files.writeString(directory.resolve("token"), "of-the-operator");
    Files.writeString(directory.resolve("users.yaml"), "carol: secret");
    Path file =
        Files.writeString(
            directory.resolve("pinfold.yaml"),
            """
            data: data
            cluster.enabled: false
            pinning.listen: 127.0.0.1:0
            admin.listen: 127.0.0.1:0
            """
                + settings);
    server = Server.start(NodeConfig.read(file, Map.of(), Map.of()), 0);
    server.owners().create("alice", Quota.UNLIMITED);
    server.owners().create("bob", Quota.UNLIMITED);
    alice = server.owners().tokens().issue("alice", "first", null, null);
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void ownerRoutes_withOtherCredentials_areRejected() throws Exception {
    start(
        """
        admin.token-file: token
        pinning.anonymous: true
        pinning.credentials-file: users.yaml
        """);
    String password =
        "Basic "
            + Base64.getEncoder().encodeToString("carol:secret".getBytes(StandardCharsets.UTF_8));
    String jwt =
        json(send(server.pinningUri(), "POST /token", "", "Authorization", password))
            .path("token")
            .asText();
    String operator = server.owners().tokens().issueForServer("ops", "administer", null).text();
    assertEquals(200, send(server.pinningUri(), "GET /pins", "").statusCode());

    for (Route route : RouteRulesTest.declared("admin")) {
      if (route.access().admitsOwners() && !route.name().startsWith("OPTIONS")) {
        String request = example(route);
        assertEquals(401, send(server.pinningUri(), request, "").statusCode(), request);
        for (String other :
            List.of(password, "Bearer " + jwt, "Bearer of-the-operator", "Bearer " + operator)) {
          assertEquals(
              401,
              send(server.pinningUri(), request, "", "Authorization", other).statusCode(),
              request);
        }
      }
    }
    assertEquals("alice", json(as(alice.text(), "GET /v1/session", "")).path("owner").asText());
  }

  @Test
  void console_withoutTheAdminApi_isServedAndSignsIn() throws Exception {
    start("admin.enabled: false\npinning.url: https://pins.example.org/\n");
    URI port = server.pinningUri();
    assertTrue(send(port, "GET /", "", "Accept", "text/html").body().contains("console/app.js"));
    assertEquals(200, send(port, "GET /console/app.js", "").statusCode());
    assertTrue(send(port, "GET /", "").body().startsWith("IPFS Pinning Service API"));

    HttpResponse<String> begun = as(alice.text(), "POST /v1/session", "");
    String cookie = Objects.requireNonNull(header(begun, "Set-Cookie")).split(";", -1)[0];
    String key = json(begun).path("key").asText();
    JsonNode session =
        json(send(port, "GET /v1/session", "", "Cookie", cookie, "Session-Key", key));
    assertEquals(alice.token().id(), session.path("token_id").asText());
    assertEquals("https://pins.example.org/", session.path("pinning_url").asText());
  }

  @Test
  void ownerApi_whenDisabled_isNotServed() throws Exception {
    start("pinning.owner-api: false\n");
    assertEquals(404, as(alice.text(), "GET /v1/pins", "").statusCode());
    assertEquals(404, as(alice.text(), "GET /console/app.js", "").statusCode());
    assertEquals(200, as(alice.text(), "GET /pins", "").statusCode());
  }

  @Test
  void preflight_allowsOnlyConfiguredOrigins() throws Exception {
    start("pinning.cors-origins: [" + APP + "]\n");
    assertEquals(APP, header(preflight(APP), "Access-Control-Allow-Origin"));
    assertNull(header(preflight(APP), "Access-Control-Allow-Credentials"));
    assertNull(header(preflight("https://other.example.org"), "Access-Control-Allow-Origin"));
  }

  private HttpResponse<String> preflight(String origin) throws Exception {
    return send(
        server.pinningUri(),
        "OPTIONS /v1/requests/1",
        "",
        "Origin",
        origin,
        "Access-Control-Request-Method",
        "PATCH",
        "Access-Control-Request-Headers",
        "authorization,content-type");
  }

  @Test
  void createToken_byAnOwner_cannotExceedItsCreator() throws Exception {
    start("");
    JsonNode reader = create(alice.text(), "{\"right\": \"read\", \"expires_in\": \"1h\"}");
    assertEquals(alice.token().id(), reader.path("created_by").asText());

    JsonNode inherited = create(text(reader), "{}");
    assertEquals("read", inherited.path("right").asText());
    assertEquals(expiry(reader), expiry(inherited));
    assertRejected("right_missing", as(text(reader), "POST " + TOKENS, "{\"right\": \"pin\"}"));
    assertRejected(
        "token_outlasts_creator", as(text(reader), "POST " + TOKENS, "{\"expires_in\": \"2h\"}"));
    assertRejected("not_for_owners", as(alice.text(), "POST /v1/owners/bob/tokens", "{}"));
    assertRejected("not_for_owners", as(alice.text(), "GET /v1/owners/bob/tokens", ""));
    assertEquals(3, json(as(text(reader), "GET " + TOKENS, "")).path("tokens").size());

    server.owners().change("alice", Quota.UNLIMITED, true);
    assertRejected("owner_suspended", as(alice.text(), "POST " + TOKENS, "{}"));
    assertEquals(204, revoke(alice.text(), reader).statusCode());
  }

  @Test
  void createToken_atTheLimit_succeedsOnlyAfterOneHasExpired() throws Exception {
    start("");
    DerivedTokens derived =
        new DerivedTokens(server.owners().tokens(), server.services().registry());
    derived.issue(alice.token(), "expired", "pin", Instant.EPOCH);
    for (int i = 1; i < DerivedTokens.PER_OWNER_MAX; i++) {
      derived.issue(alice.token(), "", "pin", null);
    }
    create(alice.text(), "{}");
    assertRejected("too_many_tokens", as(alice.text(), "POST " + TOKENS, "{}"));
    assertEquals(1 + DerivedTokens.PER_OWNER_MAX, server.owners().tokens().of("alice").size());
  }

  @Test
  void revokeToken_byAnOperator_revokesItsDescendants() throws Exception {
    start("");
    Tokens.Issued other = server.owners().tokens().issue("alice", "second", null, null);
    JsonNode child = create(alice.text(), "{}");
    JsonNode grandchild = create(text(child), "{}");
    // The grandchild replaces its creator, and stays a descendant of the first token.
    assertEquals(204, revoke(text(grandchild), child).statusCode());
    assertFalse(isValid(text(child)));
    assertTrue(isValid(text(grandchild)));

    send(server.adminUri(), "DELETE /v1/tokens/" + alice.token().id(), "");

    assertFalse(isValid(text(grandchild)));
    assertEquals(
        List.of(other.token().hash()),
        server.owners().tokens().of("alice").stream().map(token -> token.hash()).toList());
  }

  @Test
  void revokeToken_byAnOwner_reachesOnlyPermittedTokens() throws Exception {
    start("");
    for (Tokens.Issued foreign :
        List.of(
            server.owners().tokens().issue("bob", "", null, null),
            server.owners().tokens().issueForServer("alice", "read", null))) {
      assertRejected(
          "token_not_found", as(alice.text(), "DELETE /v1/tokens/" + foreign.token().id(), ""));
    }
    JsonNode writer = create(alice.text(), "{}");
    JsonNode reader = create(alice.text(), "{\"right\": \"read\"}");
    JsonNode child = create(text(reader), "{}");

    assertRejected("right_missing", revoke(text(reader), writer));
    assertEquals(204, revoke(text(reader), reader).statusCode());

    assertFalse(isValid(text(child)));
    assertTrue(isValid(text(writer)));
  }

  private JsonNode create(String creator, String body) throws Exception {
    HttpResponse<String> response = as(creator, "POST " + TOKENS, body);
    assertEquals(201, response.statusCode(), response.body());
    return json(response);
  }

  private HttpResponse<String> revoke(String caller, JsonNode token) throws Exception {
    return as(caller, "DELETE /v1/tokens/" + token.path("id").asText(), "");
  }

  private boolean isValid(String token) throws Exception {
    return as(token, "GET /pins", "").statusCode() == 200;
  }

  private static long expiry(JsonNode token) {
    return Instant.parse(token.path("expires_at").asText()).toEpochMilli();
  }

  private static String text(JsonNode token) {
    return token.path("token").asText();
  }

  private static void assertRejected(String code, HttpResponse<String> response)
      throws IOException {
    assertEquals(code, json(response).path("code").asText(), response.body());
  }

  private static String example(Route route) {
    return route.name().replaceAll("\\{[^}]*}", "000000");
  }

  private static JsonNode json(HttpResponse<String> response) throws IOException {
    return new ObjectMapper().readTree(response.body());
  }

  private static @Nullable String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElse(null);
  }

  private HttpResponse<String> as(String token, String request, String body) throws Exception {
    return send(server.pinningUri(), request, body, "Authorization", "Bearer " + token);
  }

  private HttpResponse<String> send(URI api, String request, String body, String... headers)
      throws Exception {
    String[] words = request.split(" ", -1);
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(api.resolve(words[1]))
            .method(words[0], HttpRequest.BodyPublishers.ofString(body));
    if (headers.length > 0) {
      builder.headers(headers);
    }
    return client.send(builder.build(), HttpResponse.BodyHandlers.ofString());
  }
}
