package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.access.TokenLimits;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.pins.egress.EgressBatch;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnerGatewayTest {
  private static final String ALICE = "/v1/owners/alice/gateway";
  private static final String BOB = "/v1/owners/bob/gateway";
  private static final String HOST = "{'host':'Files.Test'}";

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    server.services.owners().ensure("alice");
    server.services.owners().ensure("bob");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private Answer patch(String target, String body) {
    return server.patch(target, body.replace('\'', '"'));
  }

  @Test
  void change_invalidValue_changesNothing() {
    String before = server.get(ALICE).body();
    for (String field :
        List.of(
            "'host':'https://a.test'",
            "'host':'a.test:80'",
            "'host':'127.0.0.1'",
            "'site':'blog'",
            "'aliases':['files.test']",
            "'host':'files.test','aliases':['a.test:80']",
            "'access':'private'",
            "'egress_bytes_max':-1",
            "'host':'files.test','egress_bytes_per_second':1")) {
      assertEquals(400, patch(ALICE, "{" + field + "}").status(), field);
    }
    assertEquals(before, server.get(ALICE).body());
    assertEquals(200, patch(BOB, HOST).status());
  }

  @Test
  void change_hostOfAnotherOwner_isRejectedUntilItIsReleased() {
    assertEquals("files.test", patch(ALICE, HOST).json().path("host").asText());
    server.pass(Duration.ofHours(1));
    assertEquals("host_in_use", patch(BOB, HOST).code());
    patch(ALICE, "{'host':null}");
    assertEquals(200, patch(BOB, HOST).status());
    server.delete("/v1/owners/bob");
    server.departures.step();
    server.pass(Duration.ofMinutes(1));
    server.departures.step();
    assertEquals(200, patch(ALICE, HOST).status());
  }

  private String hosts(String target, String body) {
    JsonNode settings = patch(target, body).json();
    return settings.path("host").asText() + " " + settings.path("aliases");
  }

  @Test
  void change_aliases_areReservedAndReleasedLikeTheHost() {
    assertEquals(
        "a.test [\"b.test\",\"c.test\"]",
        hosts(ALICE, "{'host':'a.test','aliases':['B.test','b.test','c.test']}"));
    server.pass(Duration.ofHours(1));
    assertEquals("host_in_use", patch(BOB, "{'host':'b.test'}").code());
    assertEquals("host_in_use", patch(BOB, "{'host':'d.test','aliases':['a.test']}").code());

    assertEquals("b.test [\"c.test\"]", hosts(ALICE, "{'host':'b.test'}"));
    assertEquals("b.test [\"d.test\"]", hosts(ALICE, "{'aliases':['d.test']}"));
    assertEquals("null []", hosts(ALICE, "{'host':null}"));
    assertEquals(
        200, patch(BOB, "{'host':'a.test','aliases':['b.test','c.test','d.test']}").status());
  }

  @Test
  void offerLink_ofASharedPin_namesTheCallerOrAPublicOwner() {
    String cid = TestServer.cid("shared");
    server.beat("p", "one");
    server.put("/v1/owners/alice/pins/" + cid, "{}");
    server.put("/v1/owners/bob/pins/" + cid, "{}");
    patch(ALICE, "{'access':'restricted'}");
    String route = "/v1/pins/" + cid + "/link?path=";
    String link = "/ipfs/" + cid + "/a%20b?access=";

    assertEquals(
        link + "owner-" + server.owners.require("bob").number(),
        server.get(route + "a%20b").json().path("path").asText());
    assertEquals(400, server.get(route + "a/..").status());
    server.askAs(new Principal("alice", Right.PIN, true));
    String own = server.get(route + "a%20b").json().path("path").asText();
    assertTrue(own.startsWith(link + server.owners.require("alice").number() + "."), own);
  }

  @Test
  void routes_duringARollingUpgrade_createOnlyWhatRelease100Serves() {
    String cid = TestServer.cid("own");
    server.beat("p", "one");
    server.put("/v1/owners/alice/pins/" + cid, "{}");
    patch(ALICE, "{'access':'restricted'}");
    String hash = server.owners.tokens().issue("alice", "", null, null).token().hash();
    Function<Right, JsonNode> link =
        right -> {
          server.askAs(new Principal("alice", right, true, null, hash, TokenLimits.NONE));
          return server.get("/v1/pins/" + cid + "/link").json().path("path");
        };

    server.upgrading = true;
    assertEquals(
        "upgrade_incomplete", patch(ALICE, "{'host':'a.test','aliases':['b.test']}").code());
    assertEquals(4, link.apply(Right.PIN).asText().split("\\.", -1).length);
    assertTrue(link.apply(Right.READ).isNull());
    server.upgrading = false;
    assertEquals(5, link.apply(Right.READ).asText().split("\\.", -1).length);
  }

  @Test
  void access_ofASharedPin_showsEachOwnerOnlyItsOwnReads() {
    String cid = TestServer.cid("shared");
    server.beat("p", "one");
    server.put("/v1/owners/alice/pins/" + cid, "{}");
    server.put("/v1/owners/bob/pins/" + cid, "{}");
    int alice = server.services.owners().require("alice").number();
    Instant now = server.services.clock().instant();
    for (int batch = 1; batch <= 2; batch++) {
      EgressBatch.Reads reads =
          new EgressBatch.Reads(cid, 5, now.toEpochMilli(), Map.of(alice, 4L));
      new EgressBatch("meter", batch, List.of(), List.of(reads))
          .applyTo(server.services.store(), server.services.registry(), LocalDate.EPOCH, now);
    }
    String path = "/v1/pins/" + cid + "/access";

    assertEquals(10, server.get(path).json().path("access_count").asLong());
    server.askAs(new Principal("alice", Right.PIN, true));
    assertEquals(8, server.get(path).json().path("access_count").asLong());
    assertTrue(server.get(path).json().path("last_access").isTextual());
    server.askAs(new Principal("bob", Right.PIN, true));
    assertEquals(0, server.get(path).json().path("access_count").asLong());
    assertTrue(server.get(path).json().path("last_access").isNull());
  }

  @Test
  void routes_ownersToken_reachOnlyItsOwnAccessAndContent() {
    String own = TestServer.cid("own");
    String other = TestServer.cid("other");
    server.beat("p", "one");
    server.put("/v1/owners/alice/pins/" + own, "{}");
    server.put("/v1/owners/bob/pins/" + other, "{}");
    server.askAs(new Principal("agent", Right.PIN));
    assertEquals(403, patch(ALICE, HOST).status());
    server.askAs(new Principal("alice", Right.PIN, true));
    Function<String, Answer> link =
        path -> server.post("/v1/owners/alice/links", "{\"path\":\"" + path + "\"}");
    assertTrue(
        link.apply(own + "/a b")
            .json()
            .path("path")
            .asText()
            .startsWith("/ipfs/" + own + "/a%20b?access="));
    assertEquals(400, link.apply(own + "/../" + other).status());
    assertEquals(404, link.apply(other).status());
    assertEquals(200, patch(ALICE, "{'access':'restricted'}").status());
    assertTrue(server.get("/v1/pins/" + own + "/access").json().path("last_access").isNull());
    assertEquals(404, server.get("/v1/pins/" + other + "/access").status());
    for (Answer denied :
        List.of(
            patch(ALICE, HOST),
            patch(ALICE, "{'aliases':[]}"),
            patch(ALICE, "{'egress_bytes_max':0}"),
            patch(BOB, "{}"),
            server.get(BOB),
            server.post("/v1/owners/bob/links", "{}"),
            server.delete("/v1/owners/bob/links"))) {
      assertEquals(403, denied.status());
    }
  }
}
