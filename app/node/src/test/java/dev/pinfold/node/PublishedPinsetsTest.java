package dev.pinfold.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.RequestId;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.systems.Poll;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests what the public listing of a pinset reveals, and what it costs.
@Timeout(300)
class PublishedPinsetsTest {
  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private Server server;
  private Owner alice;
  private Owner bob;

  @BeforeEach
  void start() {
    Map<String, String> keys = new HashMap<>(Map.of("data", directory.toString()));
    Stream.of("cluster", "pinning", "admin")
        .forEach(api -> keys.put(api + ".listen", "127.0.0.1:0"));
    server = Server.start(NodeConfig.read(null, Map.of(), keys), 0);
    alice = server.owners().ensure("alice");
    bob = server.owners().ensure("bob");
  }

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  private static Cid cid(int number) {
    return Cid.parse("f01551220%064x".formatted(number));
  }

  private void pin(Owner owner, int number, PinMode mode, String... tags) {
    PinSpec spec =
        new PinSpec.Builder()
            .name("private")
            .metadata(Map.of("private", "private"))
            .mode(mode)
            .tags(List.of(tags))
            .build();
    server.service().want(owner, Wish.of(cid(number), spec, true));
  }

  private int admin(String method, String name, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(server.adminUri().resolve("/v1/publications/" + name))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  private HttpResponse<String> get(String path, String known) throws Exception {
    return client.send(
        HttpRequest.newBuilder(server.pinningUri().resolve("/pinsets/" + path))
            .header("If-None-Match", known)
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /// Waits for an index that differs from `old`.
  private HttpResponse<String> awaitIndex(String name, String old) throws Exception {
    HttpResponse<String> index = get(name, old);
    while (index.statusCode() != 200) {
      Thread.sleep(50);
      index = get(name, old);
    }
    return index;
  }

  private static String version(HttpResponse<String> index) {
    return index.headers().firstValue("ETag").orElseThrow();
  }

  private static List<String> pages(HttpResponse<String> index) {
    return Json.parse(index.body().getBytes(UTF_8)).asObject().required("pages").asTexts();
  }

  private Set<String> lines(String name, HttpResponse<String> index) throws Exception {
    Set<String> lines = new HashSet<>();
    for (String page : pages(index)) {
      get(name + "/" + page, "none").body().lines().forEach(lines::add);
    }
    return lines;
  }

  private static String line(int number, String rest) {
    return ("{'cid':'" + cid(number) + "'" + rest + "}").replace('\'', '"');
  }

  @Test
  void onlyThePublishedRequestsAreVisible() throws Exception {
    pin(bob, 1, PinMode.RECURSIVE, "public", "of-bob");
    pin(alice, 1, PinMode.DIRECT, "public");
    pin(alice, 2, PinMode.RECURSIVE, "draft");
    pin(bob, 2, PinMode.RECURSIVE, "public");
    pin(bob, 3, PinMode.RECURSIVE);
    assertEquals(200, admin("PUT", "both", "{'owner':'alice','tag':'public'}"));
    assertEquals(200, admin("PUT", "owner", "{'owner':'alice'}"));
    assertEquals(200, admin("PUT", "tag", "{'tag':'public'}"));
    assertEquals(200, admin("PUT", "all", "{'all':true}"));

    String direct = line(1, ",'mode':'direct','tags':['public']");
    String shared = line(1, ",'tags':['of-bob','public']");
    Map<String, Set<String>> expected =
        Map.of(
            "both", Set.of(direct),
            "owner", Set.of(direct, line(2, ",'tags':['draft']")),
            "tag", Set.of(shared, line(2, ",'tags':['public']")),
            "all", Set.of(shared, line(2, ",'tags':['draft','public']"), line(3, "")));
    for (String name : expected.keySet()) {
      assertEquals(expected.get(name), lines(name, awaitIndex(name, "none")), name);
    }
    assertEquals(
        404, get("both/" + pages(awaitIndex("all", "none")).getFirst(), "none").statusCode());
    assertEquals(404, get("other", "none").statusCode());
  }

  @Test
  void narrowingOrRemovingAPublicationHidesItsPages() throws Exception {
    pin(alice, 1, PinMode.RECURSIVE);
    pin(bob, 2, PinMode.RECURSIVE);
    admin("PUT", "set", "{'all':true}");
    HttpResponse<String> wide = awaitIndex("set", "none");

    admin("PUT", "set", "{'owner':'alice'}");

    assertEquals(Set.of(line(1, "")), lines("set", awaitIndex("set", version(wide))));
    assertEquals(404, get("set/" + pages(wide).getFirst(), "none").statusCode());
    assertEquals(204, admin("DELETE", "set", ""));
    while (get("set", "none").statusCode() != 404) {
      Thread.sleep(50);
    }
  }

  private void restrict(Owner owner, boolean restricted) {
    new OwnerGateways(server.services().registry())
        .change(
            owner.number(),
            _ -> new GatewaySettings("", "", restricted, 0, 0),
            Instant.now(),
            new SecureRandom());
  }

  @Test
  void listing_restrictedOwner_omitsItsRequestsAndEarlierPages() throws Exception {
    pin(alice, 1, PinMode.RECURSIVE, "public");
    pin(alice, 2, PinMode.RECURSIVE, "public", "of-alice");
    pin(bob, 2, PinMode.DIRECT, "public");
    Map<String, String> selections = Map.of("all", "{'all':true}", "tag", "{'tag':'public'}");
    Map<String, HttpResponse<String>> before = new HashMap<>();
    for (String name : selections.keySet()) {
      admin("PUT", name, selections.get(name));
      before.put(name, awaitIndex(name, "none"));
    }
    admin("PUT", "own", "{'owner':'alice'}");
    String own = version(awaitIndex("own", "none"));

    restrict(alice, true);

    for (String name : selections.keySet()) {
      assertEquals(
          Set.of(line(2, ",'mode':'direct','tags':['public']")),
          lines(name, awaitIndex(name, version(before.get(name)))));
      assertEquals(404, get(name + "/" + pages(before.get(name)).getFirst(), "none").statusCode());
    }
    int status =
        Poll.every(50, Duration.ofMinutes(1))
            .until("the index changes", () -> get("own", own).statusCode(), code -> code != 304);
    assertEquals(404, status);
    assertEquals(409, admin("PUT", "other", "{'owner':'alice'}"));
    restrict(alice, false);
    assertEquals(2, lines("own", awaitIndex("own", "none")).size());
  }

  @Test
  void invalidDefinitionsPublishNothing() throws Exception {
    assertEquals(400, admin("PUT", "set", "{}"));
    assertEquals(400, admin("PUT", "set", "{'all':true,'owner':'alice'}"));
    assertEquals(400, admin("PUT", "a%20b", "{'all':true}"));
    assertEquals(404, admin("PUT", "set", "{'owner':'nobody'}"));
    assertEquals(404, admin("DELETE", "set", ""));
  }

  @Test
  void aChangeReplacesOnePageAndReadingWritesNothing() throws Exception {
    server
        .service()
        .want(
            alice,
            IntStream.range(0, 2_000)
                .mapToObj(i -> Wish.of(cid(i), PinSpec.DEFAULT, true))
                .toList());
    admin("PUT", "set", "{'all':true}");
    long change = server.services().store().lastChange();
    HttpResponse<String> before = awaitIndex("set", "none");
    assertEquals(2_000, lines("set", before).size());
    assertEquals(304, get("set", version(before)).statusCode());
    assertEquals(change, server.services().store().lastChange());
    assertEquals(List.of(), server.peers().all());

    server.service().release(alice, cid(7));

    HttpResponse<String> after = awaitIndex("set", version(before));
    assertTrue(pages(after).size() > 3, after.body());
    assertEquals(1, pages(after).stream().filter(page -> !pages(before).contains(page)).count());
    assertEquals(1_999, lines("set", after).size());
    assertEquals(2_000, lines("set", before).size(), "a download in progress can finish");
  }

  @Test
  void aHandOverStopsThePublicationWithoutEmptyingIt() throws Exception {
    pin(alice, 1, PinMode.RECURSIVE);
    pin(bob, 2, PinMode.RECURSIVE);
    admin("PUT", "set", "{'owner':'alice'}");
    String before = version(awaitIndex("set", "none"));
    server.services().departures().handOver("alice", "bob");
    int status =
        Poll.every(50, Duration.ofMinutes(1))
            .until("the index changes", () -> get("set", before).statusCode(), code -> code != 304);
    assertEquals(404, status);
  }

  private void report(int number, Command.Observation observation, long size) {
    long epoch = server.services().store().pin(cid(number)).placements().get("p").epoch();
    server
        .services()
        .work()
        .acknowledge(
            List.of(new Command.Acknowledge(cid(number), "p", epoch, observation, "", size)));
  }

  @Test
  void aReplacementThatFailsItsQuotaIsOmittedAndTheOldRootStaysListed() throws Exception {
    Instant now = Instant.now();
    server
        .services()
        .work()
        .heartbeat(
            new Peer("p", "p", "p", List.of(), "", 1 << 30, 0, Map.of(), "1", now, now), "session");
    server.services().byteQuotas().set(alice, 100);
    PinSpec spec = new PinSpec.Builder().tags(List.of("public")).replication(1, 1).build();
    RequestId old = server.service().want(alice, Wish.of(cid(1), spec, false)).request().id();
    report(1, Command.Observation.PINNED, 50);
    server.service().want(bob, Wish.of(cid(2), spec, false));
    server.service().replace(alice, old, cid(2), spec, null);
    report(2, Command.Observation.PINNED, 5_000);

    admin("PUT", "set", "{'owner':'alice','tag':'public'}");
    assertEquals(
        Set.of(line(1, ",'size_bytes':50,'tags':['public']")),
        lines("set", awaitIndex("set", "none")));
    restrict(alice, true);
    admin("PUT", "all", "{'all':true}");
    assertEquals(
        Set.of(line(2, ",'size_bytes':5000,'tags':['public']")),
        lines("all", awaitIndex("all", "none")));
  }
}
