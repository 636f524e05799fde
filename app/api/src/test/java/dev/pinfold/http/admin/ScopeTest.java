package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.pins.service.Quota;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An owner sees and changes only what is hers.
class ScopeTest {

  private static final String SHARED = TestServer.cid("shared");
  private static final String HIS = TestServer.cid("his");

  @TempDir Path directory;
  private TestServer server;
  private String his;
  private String hers;
  private String job;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    server.beat("a", "s");
    server.owners.ensure("alice");
    server.owners.ensure("bob");
    add("bob", HIS);
    his = add("bob", SHARED).json().path("id").asText();
    hers = add("alice", SHARED).json().path("id").asText();
    job = post("/v1/jobs", "{'action':'retry','filter':'owner=bob'}").json().path("id").asText();
    server.askAs(new Principal("alice", Right.PIN, true));
  }

  @AfterEach
  void close() {
    server.close();
  }

  private Answer post(String target, String json) {
    return server.post(target, json.replace('\'', '"'));
  }

  private Answer add(String owner, String cid) {
    return post(
        "/v1/requests",
        "{'owner':'%1$s','cid':'%2$s','change':{'name':'%1$s'}}".formatted(owner, cid));
  }

  @Test
  void events_ofAnOlderPin_startWithTheOwnRequest() {
    server.pass(Duration.ofSeconds(1));
    add("alice", HIS);

    assertEquals(
        List.of("requested"),
        server.get("/v1/pins/" + HIS + "/events").json().findValuesAsText("kind"));
  }

  @Test
  void nothingOfOthersIsShown() {
    for (Answer answer :
        List.of(
            server.get("/v1/pins?owner=*"),
            server.get("/v1/search"),
            server.get("/v1/search?q=" + SHARED),
            server.get("/v1/pins?owner=*&cid=" + SHARED),
            server.get("/v1/pins/" + SHARED),
            server.get("/v1/pins/" + SHARED + "/events"),
            post("/v1/pins/" + SHARED + "/recover", ""))) {
      assertEquals(
          List.of("alice"),
          answer.json().findValues("owner").stream()
              .map(JsonNode::textValue)
              .filter(Objects::nonNull)
              .toList());
    }
    assertEquals(1, server.get("/v1/pins/" + SHARED).json().path("request_count").asInt());
    assertEquals(1, server.get("/v1/pins/count?owner=*").json().path("count").asInt());
    assertEquals("[]", server.get("/v1/pins/" + HIS + "/events").json().path("events").toString());
    assertEquals("[]", server.get("/v1/jobs").json().path("jobs").toString());
    assertEquals("not_pinned", server.get("/v1/pins/" + HIS).code());
    assertEquals("job_not_found", server.get("/v1/jobs/" + job).code());
    for (String target :
        List.of(
            "/v1/pins?owner=bob",
            "/v1/search?owner=bob",
            "/v1/pins?health=healthy",
            "/v1/pins/count?owner=bob",
            "/v1/owners/bob",
            "/v1/owners/bob/health",
            "/v1/owners/nobody")) {
      assertEquals("not_for_owners", server.get(target).code(), target);
    }
  }

  @Test
  void nothingOfOthersIsChanged() {
    assertEquals("request_not_found", server.delete("/v1/requests/" + his).code());
    assertEquals("request_not_found", server.patch("/v1/requests/" + his, "{}").code());
    assertEquals("not_pinned", post("/v1/pins/" + HIS + "/recover", "").code());
    assertEquals("job_not_found", post("/v1/jobs/" + job + "/stop", "").code());
    assertEquals("not_for_owners", add("bob", TestServer.cid("new")).code());
    assertEquals(400, post("/v1/jobs", "{'action':'remove','requests':['" + his + "']}").status());
    for (String order :
        List.of(
            "{'action':'remove','filter':'owner=bob'}",
            "{'action':'retry','failing':true}",
            "{'action':'add','owner':'bob','pins':[]}")) {
      assertEquals("not_for_owners", post("/v1/jobs", order).code(), order);
    }
    post("/v1/jobs", "{'action':'remove','filter':'owner=*'}");
    server.jobs.round();
    server.askAs(new Principal("admin"));
    assertEquals(
        List.of("bob", "bob"), server.get("/v1/pins?owner=*").json().findValuesAsText("owner"));
  }

  @Test
  void sheMayAskForNoMoreThanOfThePinningService() {
    String target = "/v1/requests/" + hers;
    assertEquals("not_for_owners", server.patch(target, "{\"replication_max\":3}").code());
    assertEquals("not_for_owners", server.patch(target, "{\"priority\":\"high\"}").code());
    assertEquals(
        "low", server.patch(target, "{\"priority\":\"low\"}").json().path("priority").asText());
    assertEquals("pinned_already", add("alice", SHARED).code());
    server.owners.change("alice", Quota.UNLIMITED, true);
    assertEquals("owner_suspended", server.delete(target).code());
    assertEquals("owner_suspended", post("/v1/pins/" + SHARED + "/recover", "").code());
    assertEquals(
        "owner_suspended", post("/v1/jobs", "{'action':'retry','filter':'owner=*'}").code());
  }
}
