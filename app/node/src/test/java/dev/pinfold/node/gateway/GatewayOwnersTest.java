package dev.pinfold.node.gateway;

import static dev.pinfold.node.gateway.TestGateway.POLL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.StringRequestContent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Follows the links that the admin API offers to owners, and checks who pays for them.
@Tag("daemons")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GatewayOwnersTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String OPERATOR = "operator";

  private Path directory;
  private Kubo daemon;
  private TestGateway gateway;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    this.directory = directory;
    daemon = Kubo.startWithGateway();
    gateway =
        new TestGateway(
            directory,
            0,
            Map.of(
                "replication.min",
                "1",
                "ipfs.add-api",
                daemon.api().toString(),
                "ipfs.gateway-url",
                "http://gw.test",
                "admin.token-file",
                Files.writeString(directory.resolve("t"), OPERATOR).toString(),
                "webhooks.allowed-networks",
                "[127.0.0.1/32]",
                "webhooks.key-file",
                Files.writeString(directory.resolve("key"), "ab".repeat(32)).toString()));
    gateway.server.startAgent("peer", daemon.api(), null);
    POLL.until(
        "the peer has joined",
        () -> ask("GET peer-gateways", OPERATOR, "").findValuesAsText("state").contains("ready"));
  }

  @AfterAll
  void stop() throws IOException {
    gateway.close();
    daemon.close();
  }

  private Request request(String route, String token) {
    String[] parts = route.split(" ", 2);
    return gateway
        .client
        .newRequest(gateway.server.adminUri().resolve("/v1/").resolve(parts[1]))
        .method(parts[0])
        .headers(fields -> fields.put("Authorization", "Bearer " + token));
  }

  private static JsonNode json(Request request) throws Exception {
    ContentResponse response = request.send();
    assertTrue(response.getStatus() < 300, response::getContentAsString);
    return JSON.readTree(response.getContent());
  }

  private JsonNode ask(String route, String token, String body) throws Exception {
    return json(
        request(route, token)
            .body(new StringRequestContent("application/json", body.replace('\'', '"'))));
  }

  /// Creates an owner with gateway settings, and returns its token.
  private String owner(String name, String settings) throws Exception {
    ask("POST owners", OPERATOR, "{'name':'" + name + "'}");
    ask("PATCH owners/" + name + "/gateway", OPERATOR, settings);
    return ask("POST owners/" + name + "/tokens", OPERATOR, "{}").path("token").asText();
  }

  private static String form(String text) {
    return "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"f\"\r\n\r\n"
        + text
        + "\r\n--b--\r\n";
  }

  /// Uploads a file, and returns its root.
  private JsonNode upload(String target, String token, String text) throws Exception {
    return json(request("POST " + target, token)
            .body(new StringRequestContent("multipart/form-data; boundary=b", form(text))))
        .at("/roots/0");
  }

  private JsonNode uploadWithTus(String token, String text) throws Exception {
    String name = Base64.getEncoder().encodeToString("f".getBytes(UTF_8));
    ContentResponse created =
        request("POST uploads", token)
            .headers(
                fields ->
                    fields
                        .put("Tus-Resumable", "1.0.0")
                        .put("Upload-Length", text.length())
                        .put("Upload-Metadata", "filename " + name))
            .send();
    assertEquals(201, created.getStatus(), created::getContentAsString);
    String upload = created.getHeaders().get("Location");
    json(
        request("PATCH " + upload, token)
            .headers(fields -> fields.put("Tus-Resumable", "1.0.0").put("Upload-Offset", "0"))
            .body(new StringRequestContent("application/offset+octet-stream", text)));
    return ask("GET " + upload, token, "").at("/roots/0");
  }

  /// Reads the `url` of a link from the gateway, without a token.
  private ContentResponse open(JsonNode link) throws Exception {
    URI url = URI.create(link.path("url").asText());
    String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
    return gateway.get(url.getRawPath() + query, "Host", url.getHost());
  }

  private void await(int status, JsonNode link) {
    POLL.until(link.toString(), () -> open(link).getStatus(), actual -> actual == status);
  }

  private long egress(String owner) throws Exception {
    return ask("GET owners/" + owner + "/gateway", OPERATOR, "").path("egress_bytes").asLong();
  }

  @Test
  void links_toASharedCid_areBilledAndCountedOnlyForTheirOwner() throws Exception {
    String text = "shared by three";
    String oldest = owner("oldest", "{}");
    String cid = upload("uploads", oldest, text).path("cid").asText();
    Map<String, String> tokens =
        Map.of(
            "plain", owner("plain", "{}"),
            "hosted", owner("hosted", "{'host':'hosted.test'}"),
            "closed", owner("closed", "{'access':'restricted'}"));

    for (Map.Entry<String, String> owner : tokens.entrySet()) {
      String token = owner.getValue();
      await(200, upload("uploads", token, text));
      assertEquals(text, open(uploadWithTus(token, text)).getContentAsString());
      ContentResponse shown = open(ask("GET pins/" + cid + "/link", token, ""));
      assertEquals(text, shown.getContentAsString());
      assertEquals(
          !owner.getKey().equals("closed"),
          shown.getHeaders().get("Cache-Control").contains("immutable"));
    }

    String access = "GET pins/" + cid + "/access";
    POLL.until(
        "all reads count", () -> ask(access, OPERATOR, "").path("access_count").asInt() == 9);
    for (Map.Entry<String, String> owner : tokens.entrySet()) {
      POLL.until("the reads are billed", () -> egress(owner.getKey()) == 3L * text.length());
      assertEquals(3, ask(access, owner.getValue(), "").path("access_count").asInt());
    }
    assertEquals(0, egress("oldest"));
    assertEquals(0, ask(access, oldest, "").path("access_count").asInt());
  }

  @Test
  void links_ofARestrictedOwner_neverExceedOrOutlastTheirCredential() throws Exception {
    String token = owner("private", "{'access':'restricted'}");
    JsonNode brief = ask("POST owners/private/tokens", token, "{'expires_in':'30m'}");
    String secret = brief.path("token").asText();
    String end = brief.path("expires_at").asText().replaceFirst("\\.\\d+", "");
    JsonNode uploaded = upload("uploads", secret, "private");
    String cid = uploaded.path("cid").asText();
    String reader =
        ask("POST owners/private/tokens", secret, "{'right':'read'}").path("token").asText();
    JsonNode signed =
        ask("POST owners/private/links", secret, "{'path':'" + cid + "','expires_in':'24h'}");
    JsonNode shown = ask("GET pins/" + cid + "/link", reader, "");
    JsonNode uploadUrl = ask("POST upload-urls", secret, "{'bytes_max':99,'expires_in':'2h'}");
    JsonNode unrelated = ask("GET pins/" + cid + "/link", token, "");
    for (JsonNode credential : List.of(signed, shown, uploadUrl)) {
      assertEquals(end, credential.path("expires_at").asText());
    }
    List.of(uploaded, signed, shown).forEach(link -> await(200, link));

    // Neither an upload URL nor an operator's read-only token permits reading the content.
    await(401, upload(uploadUrl.path("url").asText(), OPERATOR, "private"));
    String viewer =
        ask("POST tokens", OPERATOR, "{'label':'v','right':'read'}").path("token").asText();
    assertTrue(ask("GET pins/" + cid + "/link", viewer, "").path("path").isNull());

    ask("DELETE tokens/" + brief.path("id").asText(), token, "");
    List.of(uploaded, signed, shown).forEach(link -> await(403, link));
    assertEquals(200, open(unrelated).getStatus());
  }

  @Test
  void linksAndUploadUrls_ofTheConfiguredToken_endWhenItChanges() throws Exception {
    String token = owner("rotated", "{'access':'restricted'}");
    JsonNode own = upload("uploads", token, "rotated");
    String path = "{'path':'" + own.path("cid").asText() + "'}";
    JsonNode link = ask("POST owners/rotated/links", OPERATOR, path);
    String url =
        ask("POST upload-urls", OPERATOR, "{'owner':'rotated','bytes_max':99}")
            .path("url")
            .asText();
    await(200, link);

    gateway.reload("admin.token-file", Files.writeString(directory.resolve("u"), "new").toString());
    try {
      await(403, link);
      Request form =
          request("POST " + url, "")
              .body(new StringRequestContent("multipart/form-data; boundary=b", form("late")));
      assertEquals(410, form.send().getStatus());
      assertEquals(200, open(own).getStatus());
      assertEquals(200, open(ask("POST owners/rotated/links", "new", path)).getStatus());
    } finally {
      gateway.reload("admin.token-file", directory.resolve("t").toString());
    }
  }

  @Test
  void operatorToken_createdByALimitedOne_inheritsItsExpiryAndNetworks() throws Exception {
    String body = "{'label':'guest','right':'administer'%s}";
    JsonNode guest =
        ask("POST tokens", OPERATOR, body.formatted(",'expires_in':'1h','networks':['127.0.0.1']"));
    String secret = guest.path("token").asText();

    JsonNode created = ask("POST tokens", secret, body.formatted(""));

    assertEquals(
        Instant.parse(guest.path("expires_at").asText()).toEpochMilli(),
        Instant.parse(created.path("expires_at").asText()).toEpochMilli());
    assertEquals(guest.path("networks"), created.path("networks"));
    for (Map.Entry<String, Integer> more :
        Map.of(",'expires_in':'2h'", 400, ",'networks':['127.0.0.2']", 403).entrySet()) {
      String json = body.formatted(more.getKey()).replace('\'', '"');
      Request request =
          request("POST tokens", secret).body(new StringRequestContent("application/json", json));
      assertEquals(more.getValue(), request.send().getStatus());
    }
    JsonNode host = ask("POST tokens", secret, "{'label':'host','right':'peer'}");
    assertTrue(host.path("expires_at").isNull());
  }

  @Test
  void site_withAnAlias_isServedOnBothNames() throws Exception {
    String token = owner("site", "{'host':'site.test','aliases':['www.site.test'],'site':'home'}");
    upload("uploads?name=home", token, "home page");

    for (String host : List.of("site.test", "www.site.test")) {
      POLL.until(
          host, () -> gateway.get("/", "Host", host).getContentAsString().equals("home page"));
    }
    POLL.until("both reads are billed", () -> egress("site") == 2L * "home page".length());
  }

  @Test
  void egress_nearAndAtTheQuota_warnsByWebhookAlertAndApi() throws Exception {
    String token = owner("metered", "{'egress_bytes_max':100}");
    String hook =
        "{'url':'%s/hook','events':['quota.warning','quota.exceeded']}"
            .formatted(gateway.server.adminUri());
    String log =
        "GET owners/metered/webhooks/%s/deliveries"
            .formatted(ask("POST owners/metered/webhooks", token, hook).path("id").asText());
    JsonNode root = upload("uploads", token, "x".repeat(80));

    for (String level : List.of("warning", "exceeded")) {
      await(200, root);
      POLL.until(
          level,
          () -> ask("GET alerts", OPERATOR, "").toString().contains("egress_quota_" + level));
      assertEquals(
          level, ask("GET owners/metered/gateway", token, "").path("egress_quota").asText());
    }

    assertEquals(429, open(root).getStatus());
    Set<String> events = new HashSet<>();
    for (JsonNode delivery : ask(log, token, "").path("deliveries")) {
      JsonNode body = JSON.readTree(delivery.path("body").asText());
      events.add(
          body.path("type").asText() + " " + body.path("data").toString().replace('"', '\''));
    }
    assertEquals(
        Set.of(
            "quota.warning {'owner':'metered','resource':'egress','used':80,'allowed':100}",
            "quota.exceeded {'owner':'metered','resource':'egress','used':160,'allowed':100}"),
        events);
    ask("PATCH owners/metered/gateway", OPERATOR, "{'egress_bytes_max':1000}");
    assertFalse(ask("GET alerts", OPERATOR, "").toString().contains("egress_quota_"));
  }
}
