package dev.pinfold.http.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.PinDigests;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.GarbageCollections;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The server's side of what agents and the server say to each other.
class AgentProtocolTest {

  private static final String CID = TestServer.cid("content");

  /// A heartbeat without its closing brace.
  private static final String CHECKING =
      "{\"session\":\"s1\",\"checks_deletions\":true,\"confirmation\":{},\"ipfs\":{\"up\":true}";

  @TempDir Path directory;
  private TestServer server;

  @BeforeEach
  void start() {
    server = new TestServer(directory);
    server.post("/v1/owners", "{\"name\":\"alice\"}");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void pin(String cid, String options) {
    assertEquals(200, server.put("/v1/owners/alice/pins/" + cid, options).status());
  }

  private void unpin(String cid) {
    assertEquals(200, server.delete("/v1/owners/alice/pins/" + cid).status());
  }

  private List<JsonNode> work() {
    Answer answer = server.get("/v1/peers/p1/work?max=10&wait_ms=0");
    assertEquals(200, answer.status());
    assertEquals("application/x-ndjson", answer.headers().get("content-type"));
    return answer.lines();
  }

  private JsonNode acknowledge(String cid, long epoch, String state, String more) {
    Answer answer =
        server.post(
            "/v1/peers/p1/acks",
            "{\"cid\":\"%s\",\"epoch\":%d,\"state\":\"%s\"%s}\n"
                .formatted(cid, epoch, state, more));
    assertEquals(200, answer.status(), answer.body());
    return answer.lines().getFirst();
  }

  private String status(String cid) {
    return server
        .get("/v1/pins/" + cid)
        .json()
        .path("placements")
        .path("p1")
        .path("status")
        .asText();
  }

  @ParameterizedTest
  @CsvSource({"'', 0", "another-daemon, 8"})
  void work_burst_isFreshUnlessTheDaemonHasAnUpload(String uploadDaemon, int fresh) {
    server.beat("p1", "s1");
    String key = "upload " + uploadDaemon + " " + TestServer.cid("0");
    RecordKind.SERVER.put(server.mover.serving().registry(), key, "{}".getBytes(UTF_8));
    for (int i = 0; i < 8; i++) {
      pin(TestServer.cid(Integer.toString(i)), "{}");
    }
    List<JsonNode> items = work();
    assertEquals(8, items.size());
    assertEquals(fresh, items.stream().filter(item -> item.path("fresh").asBoolean()).count());
  }

  @Test
  void heartbeat_agentOfAnEarlierProtocol_isRejected() {
    for (String fields : List.of("", ",\"swarm\":{\"connected\":[]}")) {
      var response =
          server.put("/v1/peers/old", "{\"session\":\"s\",\"ipfs\":{\"up\":true}" + fields + "}");
      assertEquals(409, response.status());
      assertEquals("agent_outdated", response.code());
      assertEquals(404, server.get("/v1/peers/old").status());
    }
  }

  @Test
  void learnsOfAPeerByItsFirstHeartbeat() {
    assertEquals(404, server.get("/v1/peers/p1").status());
    Answer answer = server.beat("p1", "s1");
    assertEquals(200, answer.status());
    assertEquals(10_000, answer.json().path("interval_ms").asInt());
    JsonNode peer = server.get("/v1/peers/p1").json();
    assertTrue(peer.path("alive").asBoolean());
    assertEquals("name of p1", peer.path("name").asText());
    assertEquals("eu", peer.path("tags").path("region").asText());
    assertEquals(1000, peer.path("ipfs").path("free_bytes").asLong());
    assertEquals(-1, peer.path("ipfs").path("repo_bytes").asLong());
    assertTrue(peer.path("ipfs").path("up").asBoolean());
    server.pass(Duration.ofMinutes(1));
    assertFalse(server.get("/v1/peers/p1").json().path("alive").asBoolean());
  }

  @Test
  void agentWithoutTheCheckIsGivenNoCollection() {
    server.put("/v1/peers/p1", CHECKING + "}");
    String id = server.collections.ask("p1");

    assertFalse(server.beat("p1", "older").json().has("gc"));
    assertTrue(server.collections.outcome("p1", id).error().contains("upgrade the agent"));
    assertEquals("gc_refused", server.post("/v1/peers/p1/gc", "").code());

    server.put("/v1/peers/p1", CHECKING + "}");
    assertEquals(202, server.post("/v1/peers/p1/gc", "").status());
  }

  @Test
  void otherPinThatMayBeTheOnlyCopyIsNotRemoved() {
    server.beat("p2", "s1");
    server.put("/v1/owners/alice/pins/" + CID, "{\"replication_min\":1,\"replication_max\":1}");
    server.put("/v1/peers/p1", CHECKING + "}");
    String body = "{\"cids\":[\"" + CID + "\"]}";

    String error =
        server.post("/v1/peers/p1/other-pins/remove", body).json().path("error").asText();

    assertTrue(error.contains("may be its only copy"), error);
    assertEquals(
        "other_pins_unavailable", server.post("/v1/peers/p2/other-pins/remove", body).code());
  }

  @Test
  void asksForGarbageToBeCollected() {
    server.put("/v1/peers/p1", CHECKING + "}");
    String id = server.collections.ask("p1");
    assertEquals(id, server.put("/v1/peers/p1", CHECKING + "}").json().path("gc").asText());
    String told = CHECKING + ",\"gc\":{\"id\":\"" + id + "\",";
    Answer running = server.put("/v1/peers/p1", told + "\"state\":\"running\",\"removed\":1}}");
    assertEquals(id, running.json().path("gc").asText());
    Answer failed =
        server.put(
            "/v1/peers/p1",
            told + "\"state\":\"failed\",\"removed\":2,\"freed\":[\"Qm1\"],\"error\":\"no\"}}");
    assertFalse(failed.json().has("gc"));
    assertEquals(
        new GarbageCollections.Outcome(2, List.of("Qm1"), "no"),
        server.collections.outcome("p1", id));
    assertEquals(
        "$.gc.state",
        server.put("/v1/peers/p1", told + "\"state\":\"?\"}}").details().path("place").asText());
  }

  @Test
  void noticesThatADaemonIsDown() {
    server.put(
        "/v1/peers/p1",
        "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":false,\"error\":\"connection refused\"},\"new\":1}");
    JsonNode ipfs = server.get("/v1/peers").json().path("peers").path(0).path("ipfs");
    assertFalse(ipfs.path("up").asBoolean());
    assertEquals("connection refused", ipfs.path("error").asText());
  }

  @Test
  void refusesHeartbeatsThatAreNone() {
    assertEquals("invalid_peer", server.beat("a%7Cb", "s").code());
    assertEquals("invalid_peer", server.beat("a%2Fb", "s").code());
    assertEquals("invalid_peer", server.beat("p".repeat(129), "s").code());
    assertEquals(200, server.beat("A.b_c-d:1", "s").status());
    assertEquals(
        "$.session",
        server.put("/v1/peers/p1", "{\"ipfs\":{\"up\":true}}").details().path("place").asText());
    assertEquals(
        "$.ipfs",
        server.put("/v1/peers/p1", "{\"session\":\"s\"}").details().path("place").asText());
  }

  @Test
  void knowsNothingOfAPeerThatHasNotTold() {
    assertEquals("peer_not_found", server.get("/v1/peers/p9/work").code());
    assertEquals("peer_not_found", server.post("/v1/peers/p9/acks", "").code());
    assertEquals("peer_not_found", server.get("/v1/peers/p9/placements").code());
    assertEquals("peer_not_found", server.post("/v1/peers/p9/drift", "").code());
    assertEquals("peer_not_found", server.delete("/v1/peers/p9").code());
  }

  @Test
  void followsAPinFromItsRequestToItsEnd() {
    server.beat("p1", "s1");
    String origin =
        "/ip4/11.0.0.1/tcp/4001/p2p/12D3KooWGHTKzeT4KaLGLrbKKyT8zKrBPXAUBRzCAN6ZMDMo4M6M";
    pin(CID, "{\"mode\":\"direct\",\"origins\":[\"" + origin + "\"]}");
    JsonNode item = work().getFirst();
    assertEquals(CID, item.path("cid").asText());
    assertEquals("pin", item.path("action").asText());
    assertEquals("direct", item.path("mode").asText());
    assertEquals(origin, item.path("origins").path(0).asText());
    assertEquals(0, item.path("attempts").asInt());
    assertTrue(work().isEmpty(), "it is leased");

    long epoch = item.path("epoch").asLong();
    assertEquals("accepted", acknowledge(CID, epoch, "pinning", "").path("result").asText());
    assertEquals("pinning", status(CID));
    JsonNode pinned = acknowledge(CID, epoch, "pinned", ",\"error\":null,\"size_bytes\":42");
    assertEquals("accepted", pinned.path("result").asText());
    assertEquals("accepted", acknowledge(CID, epoch, "pinned", "").path("result").asText());
    assertEquals("pinned", status(CID));
    assertEquals(42, server.get("/v1/pins/" + CID).json().path("size_bytes").asLong());

    unpin(CID);
    JsonNode going = work().getFirst();
    assertEquals("unpin", going.path("action").asText());
    long later = going.path("epoch").asLong();
    assertTrue(later > epoch);
    acknowledge(CID, later, "unpinned", "");
    assertEquals(404, server.get("/v1/pins/" + CID).status());
  }

  @Test
  void saysWhatIsWantedNowWhereAnAcknowledgementIsStale() {
    server.beat("p1", "s1");
    pin(CID, "{\"mode\":\"direct\"}");
    long first = work().getFirst().path("epoch").asLong();
    unpin(CID);
    JsonNode stale = acknowledge(CID, first, "pinned", "");
    assertEquals("stale", stale.path("result").asText());
    assertEquals("unpin", stale.path("now").asText());
    long second = stale.path("epoch").asLong();
    pin(CID, "{\"mode\":\"direct\"}");
    JsonNode again = acknowledge(CID, second, "unpinned", "");
    assertEquals("none", again.path("now").asText());
    JsonNode item = work().getFirst();
    assertTrue(item.path("epoch").asLong() > second);
    assertEquals("direct", item.path("mode").asText());
    JsonNode none = acknowledge(TestServer.cid("unknown"), 1, "pinned", "");
    assertEquals("none", none.path("now").asText());
    assertEquals(0, none.path("epoch").asLong());
  }

  @Test
  void triesAgainAfterAFailureAndWhenAsked() {
    server.beat("p1", "s1");
    pin(CID, "{}");
    long epoch = work().getFirst().path("epoch").asLong();
    acknowledge(CID, epoch, "failed", ",\"error\":\"no\\nproviders\"");
    assertEquals("pin_error", status(CID));
    assertTrue(work().isEmpty());
    server.pass(Duration.ofSeconds(11));
    assertEquals(1, work().getFirst().path("attempts").asInt());
    acknowledge(CID, epoch, "failed", ",\"error\":\"no providers\"");
    Answer recovered = server.post("/v1/pins/" + CID + "/recover?peer=p1", "");
    assertEquals(200, recovered.status());
    assertEquals("pin_queued", status(CID));
    assertEquals(1, work().size());
  }

  @Test
  void handsOutAgainWhatAnEarlierSessionHad() {
    server.beat("p1", "s1");
    pin(CID, "{}");
    assertEquals("", server.send(new MemoryTransport("HEAD", "/v1/peers/p1/work")).body());
    assertEquals(1, work().size());
    server.beat("p1", "s1");
    assertEquals(0, work().size());
    server.beat("p1", "s2");
    assertEquals(1, work().size());
  }

  @Test
  void handsOutAgainWhatALeaseHasRunOutOf() {
    server.beat("p1", "s1");
    pin(CID, "{}");
    assertEquals(1, work().size());
    server.pass(Duration.ofMinutes(6));
    server.beat("p1", "s1");
    assertEquals(1, work().size());
  }

  @Test
  void waitsForWork() throws InterruptedException {
    server.beat("p1", "s1");
    MemoryTransport waiting =
        new MemoryTransport("GET", "/v1/peers/p1/work?max=10&wait_ms=30000").finish();
    Thread thread = server.start(waiting);
    pin(CID, "{}");
    thread.join();
    assertEquals(CID, Answer.of(waiting).lines().getFirst().path("cid").asText());
    Answer none = server.get("/v1/peers/p1/work?wait_ms=20");
    assertEquals(200, none.status());
    assertEquals("", none.body());
  }

  @Test
  void work_responseFails_isHandedOutAgainAtOnce() throws InterruptedException {
    server.beat("p1", "s1");
    pin(CID, "{}");
    server
        .start(new MemoryTransport("GET", "/v1/peers/p1/work?wait_ms=0").finish().failResponse())
        .join();

    assertEquals(1, work().size());
    assertEquals(0, work().size());
  }

  @Test
  void refusesABatchWithALineThatIsNone() {
    server.beat("p1", "s1");
    Answer answer =
        server.post(
            "/v1/peers/p1/acks",
            "{\"cid\":\"%s\",\"epoch\":1,\"state\":\"pinned\"}\n\n{\"cid\":\"x\"}\n"
                .formatted(CID));
    assertEquals(400, answer.status());
    assertEquals(3, answer.details().path("line_of_body").asInt());
    String wrongState = "{\"cid\":\"%s\",\"epoch\":1,\"state\":\"lost\"}".formatted(CID);
    assertEquals(
        "$.state", server.post("/v1/peers/p1/acks", wrongState).details().path("place").asText());
    String noEpoch = "{\"cid\":\"%s\",\"state\":\"pinned\"}".formatted(CID);
    assertEquals(
        "$.epoch", server.post("/v1/peers/p1/acks", noEpoch).details().path("place").asText());
    String line = "{\"cid\":\"%s\",\"epoch\":1,\"state\":\"pinned\"}\n".formatted(CID);
    assertEquals(413, server.post("/v1/peers/p1/acks", line.repeat(1_001)).status());
    assertEquals(400, server.get("/v1/peers/p1/work?max=1001").status());
    assertEquals(400, server.get("/v1/peers/p1/work?wait_ms=-1").status());
  }

  @Test
  void listsPlacementsInPages() {
    server.beat("p1", "s1");
    List<String> cids = new ArrayList<>();
    for (int i = 0; i < 25; i++) {
      cids.add(TestServer.cid("c" + i));
      pin(cids.getLast(), "{}");
    }
    unpin(cids.getFirst());
    List<String> found = new ArrayList<>();
    String after = "";
    int pages = 0;
    while (true) {
      List<JsonNode> lines =
          server
              .get("/v1/peers/p1/placements?max=10" + (after.isEmpty() ? "" : "&after=" + after))
              .lines();
      for (JsonNode line : lines.subList(0, lines.size() - 1)) {
        found.add(line.path("cid").asText());
        assertEquals(
            found.getLast().equals(cids.getFirst()) ? "unpin_queued" : "queued",
            line.path("status").asText());
      }
      pages++;
      JsonNode next = lines.getLast().path("next");
      if (next.isNull()) {
        break;
      }
      after = next.asText();
    }
    assertEquals(3, pages);
    assertEquals(cids.stream().sorted().toList(), found.stream().sorted().toList());
    assertEquals(400, server.get("/v1/peers/p1/placements?after=x").status());

    List<JsonNode> going = server.get("/v1/peers/p1/placements?status=unpin_queued,failed").lines();
    assertEquals(2, going.size());
    assertEquals(cids.getFirst(), going.getFirst().path("cid").asText());
    assertTrue(going.getLast().path("next").isNull());
    List<JsonNode> pinned = server.get("/v1/peers/p1/placements?status=pinned").lines();
    assertEquals(1, pinned.size());
    assertEquals(
        "invalid_parameter", server.get("/v1/peers/p1/placements?status=pin_error").code());
  }

  @Test
  void aDigestChangesWithItsBucketWhichCanBeListedAlone() {
    server.beat("p1", "s1");
    pin(CID, "{}");
    pin(TestServer.cid("other"), "{}");
    JsonNode before = server.get("/v1/peers/p1/digests").json();
    assertEquals(2, before.path("queued").asInt());
    for (JsonNode item : work()) {
      if (item.path("cid").asText().equals(CID)) {
        acknowledge(CID, item.path("epoch").asLong(), "pinned", "");
      }
    }
    JsonNode after = server.get("/v1/peers/p1/digests").json();
    int bucket = PinDigests.bucket(CID);
    for (int i = 0; i < PinDigests.BUCKETS; i++) {
      assertEquals(
          i == bucket ? PinDigests.term(CID, true) : 0,
          HexFormat.fromHexDigitsToLong(after.path("digests").path(i).asText())
              - HexFormat.fromHexDigitsToLong(before.path("digests").path(i).asText()));
    }
    List<JsonNode> lines = server.get("/v1/peers/p1/placements?buckets=" + bucket).lines();
    assertEquals(List.of(CID, ""), lines.stream().map(line -> line.path("cid").asText()).toList());
    for (String invalid : List.of("256", "-1", "x", "99999999999")) {
      assertEquals(
          "invalid_parameter", server.get("/v1/peers/p1/placements?buckets=" + invalid).code());
    }
    assertEquals("peer_not_found", server.get("/v1/peers/p9/digests").code());
  }

  @Test
  void settlesDifferences() {
    server.beat("p1", "s1");
    String lost = TestServer.cid("lost");
    String found = TestServer.cid("found");
    String going = TestServer.cid("going");
    String foreign = TestServer.cid("foreign");
    String agreed = TestServer.cid("agreed");
    for (String cid : List.of(lost, found, going, agreed)) {
      pin(cid, "{}");
    }
    for (JsonNode item : work()) {
      String state = item.path("cid").asText().equals(found) ? "failed" : "pinned";
      acknowledge(item.path("cid").asText(), item.path("epoch").asLong(), state, "");
    }
    unpin(going);
    StringBuilder drift = new StringBuilder();
    drift.append("{\"cid\":\"").append(lost).append("\",\"held\":false}\n");
    for (String cid : List.of(found, going, foreign, agreed)) {
      drift.append("{\"cid\":\"").append(cid).append("\",\"held\":true}\n");
    }
    List<JsonNode> answers = server.post("/v1/peers/p1/drift", drift.toString()).lines();
    assertEquals(
        List.of("queued", "settled", "queued", "ignored", "settled"),
        answers.stream().map(line -> line.path("result").asText()).toList());
    assertEquals(lost, answers.getFirst().path("cid").asText());
    assertEquals("pin_queued", status(lost));
    assertEquals("pinned", status(found));
    assertEquals(
        "$.held",
        server.post("/v1/peers/p1/drift", "{\"cid\":\"x\"}").details().path("place").asText());
  }

  @Test
  void letsAPeerGoForGood() {
    server.beat("p1", "s1");
    pin(CID, "{}");
    JsonNode peer = server.get("/v1/peers/p1").json();
    assertEquals(1, peer.path("placements").path("pin_queued").asInt());
    assertEquals(1, peer.path("queue").asInt());
    assertEquals(204, server.delete("/v1/peers/p1").status());
    assertEquals(404, server.get("/v1/peers/p1").status());
    assertEquals(0, server.get("/v1/peers").json().path("peers").size());
    // Its agent runs on.
    assertEquals(409, server.beat("p1", "s1").status());
    assertEquals("peer_removed", server.beat("p1", "s1").code());
    assertEquals("peer_not_found", server.get("/v1/peers/p1/work").code());
    assertEquals(200, server.beat("p1", "s2").status());
  }

  @Test
  void malformedAddressesOfAHolderDoNotOverflowAnotherPeersWorkItem() {
    String cid = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";
    StringBuilder addresses = new StringBuilder("\"/ip4/127.0.0.1/tcp/4001\"");
    for (int i = 0; i < 15; i++) {
      addresses.append(",\"/").append(i).append("\\u0001".repeat(1_000)).append('"');
    }
    String heartbeat =
        "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true,\"addresses\":["
            + addresses
            + "]}}";
    assertEquals(200, server.put("/v1/peers/p1", heartbeat).status());
    server.beat("p2", "s");
    pin(cid, "{}");
    acknowledge(cid, work().getFirst().path("epoch").asLong(), "pinned", "");
    Answer item = server.get("/v1/peers/p2/work?max=1&wait_ms=0");
    assertTrue(item.body().length() < 1 << 16, "agents reject longer lines");
    assertEquals(1, item.lines().getFirst().path("origins").size());
  }

  @Test
  void contradictingSizeRaisesAnAlertUntilThePeerMeasuresAgain() {
    String cid = "QmUNLLsPACCz1vLxQVkXqqLX5R1X345qqfHbsf67hvA3Nn";
    server.beat("p1", "s");
    pin(cid, "{}");
    long epoch = work().getFirst().path("epoch").asLong();
    acknowledge(cid, epoch, "pinned", ",\"size_bytes\":4");
    acknowledge(cid, epoch, "pinned", ",\"size_bytes\":" + Long.MAX_VALUE);
    String alerts = server.get("/v1/alerts").body();
    assertTrue(alerts.contains("\"name\":\"size_disputed\",\"subject\":\"p1\""), alerts);
    JsonNode placement = server.get("/v1/peers/p1/placements").lines().getFirst();
    acknowledge(cid, placement.path("measure").asLong(), "pinned", ",\"size_bytes\":4");
    assertFalse(server.get("/v1/alerts").body().contains("size_disputed"));
  }
}
