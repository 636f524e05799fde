package dev.pinfold.pins.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.hosts.Enrollments;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Tokens;
import dev.pinfold.pins.space.CollectionScheduler;
import dev.pinfold.pins.usage.UsageChange;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The contract tests that every [Registry] must pass. To run them, write a subclass that opens the
/// registry.
public abstract class RegistryContract {

  private Registry registry;

  /// Opens a registry that is empty.
  protected abstract Registry open();

  /// Closes what [#open] gave, and opens what it has kept.
  protected abstract Registry reopen();

  @BeforeEach
  void begin() {
    registry = open();
  }

  private static byte[] json(String text) {
    return text.getBytes(UTF_8);
  }

  private Tokens tokens() {
    return new Owners(registry, Clock.systemUTC(), new SecureRandom()).tokens();
  }

  @Test
  void egressBatches_repeatedByConcurrentServers_countOnce() {
    Instant now = ContractSection.START;
    LocalDate today = UsageChange.dayOf(now);
    PinStore store = new MemoryPinStore(new PinRules(RetryPolicy.DEFAULT), new SettableClock(now));
    List<EgressBatch.Charge> charges =
        IntStream.rangeClosed(1, 32)
            .mapToObj(
                owner -> new EgressBatch.Charge(owner, today.toEpochDay(), new Egress(1L << 40, 1)))
            .toList();
    // Not a parallel stream: a replicated store needs the common pool during an election.
    try (ExecutorService servers = Executors.newCachedThreadPool()) {
      Stream.of("a", "a", "b")
          .map(meter -> new EgressBatch(meter, 1, charges, List.of()))
          .map(
              batch ->
                  CompletableFuture.runAsync(
                      () -> batch.applyTo(store, registry, today, now), servers))
          .toList()
          .forEach(CompletableFuture::join);
    }
    EgressLedger ledger = new EgressLedger(reopen());
    charges.forEach(charge -> assertEquals(2L << 40, ledger.monthBytes(charge.owner(), now)));
  }

  /// Starts a server to which one nearly full peer reports.
  private CollectionScheduler schedulerOf(String peer) {
    Instant now = ContractSection.START;
    Clock clock = new SettableClock(now);
    Services server =
        Services.over(
            new MemoryPinStore(new PinRules(RetryPolicy.DEFAULT), clock),
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    server.health().disable();
    server
        .work()
        .heartbeat(
            new Peer(peer, peer, peer, List.of(), "", 100, 900, Map.of(), "1", now, now),
            "session");
    CollectionScheduler scheduler = server.work().space().collections();
    scheduler.setWatermark(80);
    return scheduler;
  }

  @Test
  void collectionLease_twoServersAtOnce_admitsOnePeerAtATime() throws Exception {
    List<String> peers = List.of("a", "b");
    List<CollectionScheduler> servers = peers.stream().map(this::schedulerOf).toList();
    List<Callable<@Nullable String>> heartbeats =
        List.of(
            () -> servers.get(0).heartbeat("a", "", null, true),
            () -> servers.get(1).heartbeat("b", "", null, true));
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<@Nullable String>> offers = threads.invokeAll(heartbeats);
      int winner = peers.indexOf(Objects.requireNonNull(servers.getFirst().running()));
      int loser = 1 - winner;
      assertNull(offers.get(loser).get());

      String id = Objects.requireNonNull(offers.get(winner).get());
      assertNull(servers.get(loser).heartbeat(peers.get(winner), id, "", true));
      assertNotNull(heartbeats.get(loser).call());
      assertEquals(peers.get(loser), servers.get(winner).running());
    }
  }

  /// Each attempt has its own [Tokens], like the servers that share a store.
  @Test
  void onlyOneOfConcurrentEnrollmentsGetsThePeer() throws Exception {
    List<String> secrets =
        Stream.generate(() -> Tokens.newSecret(new SecureRandom())).limit(6).toList();
    List<Callable<String>> attempts = new ArrayList<>();
    for (String secret : secrets) {
      attempts.add(
          () -> {
            try {
              tokens().enroll("a", secret, Map.of());
              return secret;
            } catch (ProblemException e) {
              return e.problem().code();
            }
          });
    }
    List<String> winners = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (Future<String> attempt : threads.invokeAll(attempts)) {
        winners.add(attempt.get());
      }
    }
    winners.removeIf("peer_enrolled"::equals);
    registry = reopen();

    assertEquals(1, winners.size(), winners.toString());
    assertEquals(
        winners, secrets.stream().filter(secret -> tokens().authenticate(secret) != null).toList());
  }

  private Peers peers() {
    return new Peers(registry, ServiceSettings.DEFAULT, Clock.systemUTC());
  }

  /// Sends the heartbeat of a host with a peer token, which claims to be in the region `claimed`.
  private static Map<String, String> tagsAfterClaim(Peers server, String id, String session) {
    server.heartbeat(server.withoutOwnTags(peerIn(id, "claimed")), session);
    return Objects.requireNonNull(server.find(id)).tags();
  }

  private static Peer peerIn(String id, String region) {
    Instant now = Instant.now();
    return new Peer(id, id, id, List.of(), "", 1, 0, Map.of("region", region), "1", now, now);
  }

  @Test
  void peerTags_enrolledOrFrozen_holdOnEveryServerAndAfterARemoval() {
    Map<String, String> eu = Map.of("region", "eu");
    Peers started = peers();
    // Release 1.0.0 has stored the tags that this host reported, and none with its token.
    tokens().issueForPeer("old", null);
    started.heartbeat(peerIn("old", "eu"), "1");
    tokens().enroll("new", Tokens.newSecret(new SecureRandom()), eu);

    for (String id : List.of("old", "new")) {
      assertEquals(eu, tagsAfterClaim(started, id, "1"), id);
      started.remove(id);
    }
    registry = reopen();
    assertEquals(eu, tagsAfterClaim(peers(), "old", "2"));
    assertEquals(eu, tagsAfterClaim(peers(), "new", "2"));

    Peers other = peers();
    new Enrollments(registry, 2).setTags("old", Map.of());
    other.refresh();
    assertEquals(Map.of(), Objects.requireNonNull(other.find("old")).tags());
  }

  @Test
  void joinTokens_issuedDeclaredOrOfRelease1_expireAfterADay() {
    SettableClock clock = new SettableClock(ContractSection.START);
    Tokens tokens = new Owners(registry, clock, new SecureRandom()).tokens();
    String issued = tokens.issueForServer("hosts", "join", null).text();
    String declared = HexFormat.of().formatHex(Sha256.of("declared"));
    tokens.declareJoinToken("declared");
    registry.put(
        "tokens",
        HexFormat.of().formatHex(Sha256.of("old")),
        json("{\"label\":\"join\",\"right\":\"join\",\"created\":" + clock.millis() + "}"));

    for (boolean valid : List.of(true, false)) {
      clock.advance(Duration.ofHours(13));
      tokens.declareJoinToken("declared");
      assertEquals(valid, tokens.isStoredOrDeclared(declared));
      assertEquals(valid, tokens.authenticate(issued) != null);
      assertEquals(valid, tokens.authenticate("old") != null);
    }
  }

  @Test
  void keepsRecordsByKindAndId() {
    assertNull(registry.get("k", "a"));
    registry.put("k", "a", json("{\"n\":1}"));
    registry.put("other", "a", json("{\"n\":2}"));
    registry.put("k", "a", json("{\"n\":3}"));
    registry = reopen();
    assertArrayEquals(json("{\"n\":3}"), registry.get("k", "a"));
    assertArrayEquals(json("{\"n\":2}"), registry.get("other", "a"));
    assertTrue(registry.remove("k", "a"));
    assertFalse(registry.remove("k", "a"));
    assertNull(registry.get("k", "a"));
  }

  /// The stores index or partition `audit` and `tier-due`, which can have many records.
  @ParameterizedTest
  @ValueSource(strings = {"k", "audit", "tier-due"})
  void listsWhatWasPutInTheOrderOfIds(String kind) {
    for (String id : List.of("c", "a", "e", "b", "d")) {
      registry.put(kind, id, json("{\"id\":\"" + id + "\"}"));
    }
    SortedMap<String, byte[]> some = registry.list(kind, "a", 3);
    assertEquals(List.of("b", "c", "d"), List.copyOf(some.keySet()));
    some.forEach((id, record) -> assertArrayEquals(json("{\"id\":\"" + id + "\"}"), record));
    assertEquals(5, registry.list(kind, "", 100).size());
    assertEquals(0, registry.list(kind, "e", 100).size());
    assertEquals(0, registry.list("nothing", "", 100).size());
    registry.remove(kind, "b");
    assertEquals(List.of("a", "c"), List.copyOf(registry.list(kind, "", 2).keySet()));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 80})
  void listsOnlyTheIdsWithAPrefix(int others) {
    for (int i = 0; i < others; i++) {
      registry.put("k", (i % 2 == 0 ? "a" : "c") + i, json("{}"));
    }
    for (String id : List.of("b", "b1", "b2", "b\u00f6")) {
      registry.put("k", id, json("{}"));
    }

    assertEquals(List.of("b", "b1", "b2", "b\u00f6"), ids("b", "", 10));
    assertEquals(List.of("b", "b1"), ids("b", "a0", 2));
    assertEquals(List.of("b1", "b2"), ids("b", "b", 2));
    assertEquals(List.of(), ids("b", "c", 10));
    assertEquals(List.of("b2"), ids("b", "b1" + "z".repeat(600), 1));
    registry.remove("k", "b1");
    registry.put("k", "b0", json("{}"));
    registry = reopen();
    assertEquals(List.of("b0", "b2"), ids("b", "b", 2));
  }

  private List<String> ids(String prefix, String after, int max) {
    return List.copyOf(registry.list("k", prefix, after, max).keySet());
  }

  @Test
  void changesARecordAsOneStep() {
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (int i = 0; i < 200; i++) {
        threads.execute(
            () ->
                registry.update(
                    "k",
                    "n",
                    before -> {
                      int n = before == null ? 0 : Integer.parseInt(new String(before, UTF_8));
                      return json(Integer.toString(n + 1));
                    }));
      }
    }
    assertArrayEquals(json("200"), registry.get("k", "n"));
    assertNull(registry.update("k", "n", _ -> null));
    assertNull(registry.get("k", "n"));
  }

  @Test
  void pagesGoThroughAllIdsOnce() {
    Set<String> ids = new TreeSet<>();
    for (int i = 0; i < 300; i++) {
      String id = (i % 3 == 0 ? "owner-" : i % 3 == 1 ? "Owner " : "\u00f6") + i * 7919 % 1_000;
      registry.put("k", id, json("{\"n\":" + i + "}"));
      ids.add(id);
    }
    Set<String> seen = new TreeSet<>();
    SortedMap<String, byte[]> page = registry.list("k", "", 7);
    while (!page.isEmpty()) {
      page.keySet().forEach(id -> assertTrue(seen.add(id), "listed twice: " + id));
      page = registry.list("k", page.lastKey(), 7);
    }
    assertEquals(ids, seen);
  }

  @Test
  void whatIsRemovedOnceIsRemovedByOne() {
    AtomicInteger removed = new AtomicInteger();
    for (int i = 0; i < 20; i++) {
      registry.put("k", "n", json("{}"));
      try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
        for (int t = 0; t < 4; t++) {
          threads.execute(
              () -> {
                if (registry.remove("k", "n")) {
                  removed.incrementAndGet();
                }
              });
        }
      }
      assertNull(registry.get("k", "n"));
    }
    assertEquals(20, removed.get());
  }
}
