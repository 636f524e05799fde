package dev.pinfold.http.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.auth.Right;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.Quota;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the requests and actors that the history of a pin names.
class PinActorsTest {

  private static final String A = TestServer.cid("a");
  private static final String B = TestServer.cid("b");
  private static final String LINE =
      """
      {"cid":"%s","name":"%s","type":"pin","replication_factor_min":1,"replication_factor_max":1,\
      "allocations":["peer-1"],"max_depth":-1,"timestamp":"2020-01-02T03:04:05Z"}
      """;

  private TestServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new TestServer(directory);
    server.owners.create("alice", Quota.UNLIMITED);
    server.beat("peer-1", "1");
  }

  @AfterEach
  void close() {
    server.close();
  }

  private List<JsonNode> events(String cid) {
    return server
        .get("/v1/pins/" + cid + "/events")
        .json()
        .path("events")
        .valueStream()
        .filter(event -> event.path("peer").isNull())
        .toList()
        .reversed();
  }

  private List<String> actors(String cid) {
    return events(cid).stream()
        .map(event -> event.path("kind").asText() + " " + event.path("actor").asText())
        .toList();
  }

  private String request(String cid) {
    return String.valueOf(Objects.requireNonNull(server.store.pin(Cid.parse(cid))).lead());
  }

  @Test
  void imports_createRepeatAndAlterPins_areNamedWithoutAnEventPerPin() {
    server.post("/v1/import?owner=alice", LINE.formatted(A, "one"));
    server.post("/v1/import?owner=alice", LINE.formatted(A, "one") + LINE.formatted(B, "one"));
    assertEquals(List.of(), server.store.events(Cid.parse(A), 10));
    assertEquals(List.of(), server.store.events(Cid.parse(B), 10));
    server.post("/v1/import?owner=alice", LINE.formatted(A, "two"));
    String id = request(A);
    server.delete("/v1/requests/" + id);

    assertEquals(List.of("requested import:2"), actors(B));
    assertEquals(
        List.of("requested import:1", "changed import:3", "released user:admin"), actors(A));
    events(A).forEach(event -> assertEquals(id, event.path("request").asText()));
    assertEquals(
        List.of("import:3", "import:2", "import:1"),
        server.get("/v1/events?kind=import_begun").json().findValuesAsText("details"));
  }

  @Test
  void request_madeByAnImportedListChangedByAJobAndExpired_namesEachActor() {
    server.post("/v1/import?owner=alice", A + "\n");
    String id = request(A);
    server.askAs(new Principal("alice", Right.PIN, true));
    String job =
        server
            .post(
                "/v1/jobs",
                """
                {"action":"change","requests":["%s"],"change":{"expire_in":"1h"}}
                """
                    .formatted(id))
            .json()
            .path("id")
            .asText();
    server.jobs.round();
    server.pass(Duration.ofHours(2));
    server.services.housekeeping().round();

    assertEquals(List.of("requested import:1", "changed job:" + job, "expired expiry"), actors(A));
    events(A).forEach(event -> assertEquals(id, event.path("request").asText()));
  }
}
