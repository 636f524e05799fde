package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;

/// An owner and a peer that a release knew go on where they were.
final class GoingOn {

  private static final JsonMapper JSON = new JsonMapper();

  private GoingOn() {}

  static void check(Served server) throws Exception {
    changes(server);
    works(server);
  }

  private static void changes(Served server) throws Exception {
    String path = "/v1/owners/alice/pins/" + ServerMaker.cid(0);
    JsonNode before = JSON.readTree(server.get("admin", path));
    JsonNode changed = JSON.readTree(server.ask("admin", "PUT", path, "{\"name\":\"anders\"}"));
    assertEquals(before.path("id"), changed.path("id"));
    assertTrue(changed.path("version").asLong() > before.path("version").asLong());
    assertEquals(changed, JSON.readTree(server.get("admin", path)));
    server.ask("admin", "DELETE", path, "");
    assertEquals(404, server.send("admin", "GET", path, "").status());
  }

  private static void works(Served server) throws Exception {
    JsonNode peer = JSON.readTree(server.get("admin", "/v1/peers")).at("/peers/0");
    String at = "/v1/peers/" + peer.path("id").asText();
    server.ask(
        "admin", "PUT", at, "{\"session\":\"another\",\"confirmation\":{},\"ipfs\":{\"up\":true}}");
    List<String> work = server.get("admin", at + "/work?max=1000").lines().toList();
    assertTrue(work.size() >= peer.at("/placements/pin_queued").asInt(), work::toString);
    JsonNode item = JSON.readTree(work.getFirst());
    // `pinned` or `unpinned`
    String done = item.path("action").asText() + "ned";
    String told =
        "{\"cid\":\"%s\",\"epoch\":%d,\"state\":\"%s\"}"
            .formatted(item.path("cid").asText(), item.path("epoch").asLong(), done);
    String answer = server.ask("admin", "POST", at + "/acks", told);
    assertEquals("accepted", JSON.readTree(answer).path("result").asText());
  }
}
