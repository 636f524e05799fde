package dev.pinfold.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.cli.CommandRun;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Follows the health of bulk-loaded pins through the admin API, the metrics and the commands.
@Timeout(120)
class PinHealthTest {

  private static final String SINGLE = "QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG";
  private static final String DOUBLE =
      "bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy";

  @TempDir Path directory;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, Long> confirmations = new HashMap<>();
  private RunningServer server;

  @BeforeEach
  void start() throws Exception {
    String lines =
        """
        {"cid":"%s","replication_factor_min":1,"replication_factor_max":1,"allocations":["a"]}
        {"cid":"%s","replication_factor_min":2,"replication_factor_max":2,"allocations":["a","b"]}
        """
            .formatted(SINGLE, DOUBLE);
    Path file = Files.writeString(directory.resolve("pins.ndjson"), lines);
    Path data = directory.resolve("data");
    CommandRun load = CommandRun.of("load", file.toString(), "--pinned", "--data", data.toString());
    assertEquals(0, load.code(), load.err());
    server = RunningServer.start(data, Map.of("heartbeat", "1m"), 0);
  }

  @AfterEach
  void stop() {
    http.close();
    server.close();
  }

  private String call(String method, String path, String body, int status) throws Exception {
    HttpResponse<String> response =
        http.send(
            HttpRequest.newBuilder(server.server().adminUri().resolve(path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertEquals(status, response.statusCode(), response.body());
    return response.body();
  }

  private JsonNode get(String path) throws Exception {
    return new JsonMapper().readTree(call("GET", path, "", 200));
  }

  /// Sends the two heartbeats with which an agent confirms its replicas.
  private void heartbeat(String peer, boolean up) throws Exception {
    long confirmation = confirmations.getOrDefault(peer, 0L);
    long time = 0;
    for (int i = 0; i < 2; i++) {
      String body =
          "{'session':'s','confirmation':{'id':%d,'synced':%d},'ipfs':{'up':%s,'error':'%s','peer_id':'%s'}}"
              .formatted(confirmation, time, up, up ? "" : "refused", peer);
      String response = call("PUT", "/v1/peers/" + peer, body.replace('\'', '"'), 200);
      JsonNode request = new JsonMapper().readTree(response).path("confirmation");
      confirmation = request.path("id").asLong();
      time = request.path("time").asLong();
      confirmations.put(peer, confirmation);
    }
  }

  /// Runs a drain, for which both peers have to confirm that they are still up.
  private CommandRun drain(String peer) throws Exception {
    CompletableFuture<CommandRun> run =
        CompletableFuture.supplyAsync(() -> server.run("peer", "drain", peer, "--wait"));
    while (!run.isDone()) {
      heartbeat("a", true);
      heartbeat("b", true);
      Thread.sleep(100);
    }
    return run.join();
  }

  private void await(String health, int count) throws Exception {
    while (get("/v1/overview").path("health").path(health).asInt(-1) != count) {
      Thread.sleep(20);
    }
  }

  @Test
  void peerCommands_noSparePeer_reportTheImpactAndTheBlockedDrain() throws Exception {
    heartbeat("a", true);
    heartbeat("b", true);
    CommandRun impact = server.run("peer", "impact", "a");
    assertEquals(List.of(1, SINGLE), List.of(impact.code(), impact.out().strip()));
    assertEquals(0, server.run("peer", "impact", "b").code());
    assertEquals(0, server.run("peer", "maintenance", "b", "--for", "2h").code());
    assertEquals("maintenance", get("/v1/peers/b").path("mode").asText());

    CommandRun drain = drain("a");
    assertEquals(1, drain.code());
    assertTrue(drain.err().contains("no other peer can accept"), drain.err());
    assertTrue(get("/v1/alerts").findValuesAsText("name").contains("drain_blocked"));
    assertTrue(server.run("peer", "ls").out().contains("drain blocked"));
    assertEquals(0, server.run("peer", "uncordon", "a", "b").code());
    assertEquals(List.of("active", "active"), get("/v1/peers").findValuesAsText("mode"));

    heartbeat("c", true);
    assertTrue(server.run("peer", "drain", "c", "--wait").out().contains("safe to remove"));
    assertEquals(0, server.run("peer", "repair", "--resume").code());
    assertEquals(0, server.run("peer", "rebalance", "--dry-run").code());
    assertEquals(0, server.run("peer", "rebalance", "--rate", "1MB", "--wait").code());
    assertEquals(2, server.run("peer", "rebalance", "--stop", "--continuous").code());
    call("PUT", "/v1/peers/a/mode", "{\"mode\":\"maintenance\"}", 400);
    call("PUT", "/v1/peers/a/mode", "{\"mode\":\"gone\"}", 400);
    call("PUT", "/v1/peers/x/mode", "{\"mode\":\"cordoned\"}", 404);
    call("GET", "/v1/outage-impact?peers=a&after=a/x", "", 400);
    call("GET", "/v1/outage-impact", "", 400);
  }

  @Test
  void doctor_pinsAreUnavailableAndADrainIsBlocked_reportsEachAlertOnce() throws Exception {
    heartbeat("a", true);
    heartbeat("b", true);
    assertEquals(1, drain("b").code());
    assertTrue(doctor().contains("drain_blocked b"), doctor());

    heartbeat("a", false);
    heartbeat("b", false);
    await("unavailable", 2);
    String report = doctor();
    assertTrue(report.contains("pins_unavailable: unavailable pins: 2"), report);
    assertTrue(report.contains("IPFS daemon error: refused"), report);
    assertFalse(report.contains("daemon_down"), report);
    assertTrue(report.matches("(?s).*warning +peers +0 of 2 are healthy.*"), report);
  }

  private String doctor() {
    return CommandRun.of(
            "doctor",
            "--data=" + directory.resolve("unused"),
            "--set=admin.listen=" + server.server().adminUri().getAuthority(),
            "--set=cluster.listen=127.0.0.1:0",
            "--set=pinning.listen=127.0.0.1:0",
            "--set=ipfs.add-api=null")
        .out();
  }

  @Test
  void outageOfAHolderIsCountedListedAndAlerted() throws Exception {
    heartbeat("a", true);
    heartbeat("b", true);
    for (String owner : List.of("alice", "bob")) {
      server.run("owner", "create", owner);
      call(
          "POST",
          "/v1/owners/" + owner + "/bulk/pin",
          "{\"cid\":\"" + SINGLE + "\",\"replication_min\":1,\"replication_max\":1}\n",
          200);
    }
    await("healthy", 2);
    assertEquals(List.of(), get("/v1/alerts").findValuesAsText("name"));

    heartbeat("a", false);
    await("unavailable", 1);
    assertEquals(
        List.of("pins_unavailable", "pins_under_replicated", "daemon_down"),
        get("/v1/alerts").findValuesAsText("name"));
    assertTrue(
        call("GET", "/metrics", "", 200).contains("pinfold_pin_health{health=\"unavailable\"} 1"));
    assertEquals("under_replicated", get("/v1/pins/" + DOUBLE).path("health").asText());
    Map.of("unavailable", SINGLE, "under-replicated", DOUBLE, "healthy", "")
        .forEach(
            (health, cid) ->
                assertEquals(
                    cid, server.run("pin", "ls", "--health", health, "-o", "name").out().strip()));

    List<String> owners = new ArrayList<>();
    for (String cursor = ""; cursor != null; ) {
      JsonNode page = get("/v1/pins?health=unavailable&limit=1" + cursor);
      owners.addAll(page.findValuesAsText("owner"));
      cursor = page.path("next").isNull() ? null : "&cursor=" + page.path("next").asText();
    }
    assertEquals(List.of("alice", "bob", "cluster"), owners.stream().sorted().toList());
    assertEquals(
        List.of("bob"), get("/v1/pins?health=unavailable&owner=bob").findValuesAsText("owner"));
    call("GET", "/v1/pins?health=sick", "", 400);
    call("GET", "/v1/pins?health=unavailable&cursor=x", "", 400);
    call("GET", "/v1/peers/unknown/last-replicas", "", 404);

    CommandRun unconfirmed = server.run("peer", "rm", "a");
    assertEquals(2, unconfirmed.code());
    assertTrue(unconfirmed.err().contains("--yes"), unconfirmed.err());
    assertEquals("a", get("/v1/peers/a").path("id").asText());

    CommandRun removal = server.run("peer", "rm", "a", "--yes");
    assertEquals(0, removal.code());
    assertTrue(removal.err().contains("the last replica of 1 pin"), removal.err());
    while (get("/v1/pins/" + SINGLE).path("placements").has("a")) {
      Thread.sleep(20);
    }
    assertEquals("unavailable", get("/v1/pins/" + SINGLE).path("health").asText());
  }

  @Test
  void serverWithoutCountsStillJudgesSinglePins() throws Exception {
    server.close();
    server = RunningServer.start(directory.resolve("data"), Map.of("count-health", "false"), 0);
    assertTrue(get("/v1/overview").path("health").isMissingNode());
    assertTrue(call("GET", "/v1/pins?health=unavailable", "", 400).contains("health_disabled"));
    assertEquals("unavailable", get("/v1/pins/" + SINGLE).path("health").asText());
  }

  @Test
  void rebalanceWait_firstServerFails_continuesOnTheNext() throws Exception {
    AtomicBoolean failed = new AtomicBoolean();
    HttpServer first =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    first.createContext(
        "/",
        exchange -> {
          try (exchange) {
            boolean down =
                failed.compareAndExchange(false, exchange.getRequestMethod().equals("PUT"));
            if (!down) {
              exchange.sendResponseHeaders(200, 0);
              exchange
                  .getResponseBody()
                  .write("{\"state\":\"running\"}".getBytes(StandardCharsets.UTF_8));
            }
          }
        });
    first.start();
    try {
      String both =
          "http://127.0.0.1:" + first.getAddress().getPort() + "," + server.server().adminUri();
      CommandRun run = CommandRun.of("peer", "rebalance", "--wait-timeout", "30s", "--admin", both);
      assertEquals(0, run.code(), run.err());
      assertTrue(failed.get());
    } finally {
      first.stop(0);
    }
  }
}
