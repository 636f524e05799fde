package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What was changed is told with who did it.
class EventsTest {

  private static final String LINE = "{\"cid\":\"%s\"}\n";

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /// Kind, owner and details of each event, the oldest first.
  private List<String> told(String query) {
    Answer answer = server.get("/v1/events?limit=1000" + query);
    assertEquals(200, answer.status(), answer.body());
    List<String> told = new ArrayList<>();
    for (JsonNode event : answer.json().path("events")) {
      assertEquals("admin", event.path("caller").asText());
      assertFalse(event.path("request_id").asText().isEmpty());
      told.add(
          event.path("kind").asText()
              + " "
              + event.path("owner").asText()
              + " "
              + event.path("details").asText());
    }
    return told.reversed();
  }

  @Test
  void ownersQuotasAndTokens() {
    server.post("/v1/owners", "{\"name\":\"alice\",\"pins_max\":5}", "X-Request-Id", "made");
    server.patch("/v1/owners/alice", "{\"pins_max\":7,\"suspended\":true}");
    JsonNode token = server.post("/v1/owners/alice/tokens", "{\"label\":\"laptop\"}").json();
    String id = token.path("id").asText();
    server.delete("/v1/tokens/" + id);
    assertEquals(
        List.of(
            "owner_created alice pins_max 0 to 5",
            "owner_changed alice pins_max 5 to 7, suspended",
            "token_created alice " + id + " laptop",
            "token_revoked alice " + id + " laptop"),
        told(""));
    String all = server.get("/v1/events").body();
    assertFalse(all.contains(token.path("token").asText()), "no secret");
    assertEquals(
        "made",
        server.get("/v1/events?kind=owner_created").json().at("/events/0/request_id").asText());
    assertEquals(List.of(), told("&caller=somebody"));
    assertEquals(4, told("&owner=alice").size());
    assertEquals("kind", server.get("/v1/events?kind=x").details().path("parameter").asText());
    assertEquals("cursor", server.get("/v1/events?cursor=x").details().path("parameter").asText());
  }

  @Test
  void refusalsAreNoChanges() {
    server.post("/v1/owners", "{\"name\":\"a b\"}");
    server.patch("/v1/owners/nobody", "{\"pins_max\":7}");
    server.delete("/v1/tokens/012345");
    assertEquals(List.of(), told(""));
  }

  @Test
  void importsThatHavePins() {
    String pins = LINE.formatted(TestServer.cid("a")) + LINE.formatted(TestServer.cid("b"));
    server.post("/v1/import?dry-run=true", pins);
    server.post("/v1/import", "");
    assertEquals(List.of(), told(""));
    server.post("/v1/import", pins + LINE.formatted("x"));
    assertEquals(
        List.of("import_begun cluster import:1", "import_ended cluster 2 imported, 1 rejected"),
        told(""));
  }
}
