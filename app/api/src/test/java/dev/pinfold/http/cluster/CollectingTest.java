package dev.pinfold.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.GarbageCollections.Outcome;
import dev.pinfold.pins.service.GarbageCollections.Told;
import dev.pinfold.pins.space.CollectionGate;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who collects garbage when a client asks for it, and what the client is told.
class CollectingTest extends KuboFixture {

  private static final Outcome FREED = new Outcome(3, List.of("Qm1", "Qm2"), "");

  @TempDir Path directory;
  private TestCluster cluster;
  private final List<Thread> agents = new ArrayList<>();

  @BeforeEach
  void open() {
    cluster = new TestCluster(directory, kubo.api());
  }

  @AfterEach
  void close() throws InterruptedException {
    for (Thread agent : agents) {
      agent.interrupt();
      agent.join();
    }
    cluster.close();
  }

  /// An agent that tells so when it has collected.
  ///
  /// @param outcome null for one that does not know how to
  private void agent(String peer, @Nullable Outcome outcome) {
    cluster.live(peer, "ipfs of " + peer);
    cluster.collections.register(peer, "session", outcome != null);
    agents.add(
        Thread.startVirtualThread(
            () -> {
              Told told = null;
              try {
                while (true) {
                  String id = cluster.collections.heartbeat(peer, told);
                  told = id == null || outcome == null ? told : new Told(id, outcome);
                  Thread.sleep(5);
                }
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            }));
  }

  private JsonObject collect(String query) {
    MemoryTransport answer = cluster.ask("POST", "/ipfs/gc" + query);
    assertEquals(200, answer.status(), answer::body);
    assertEquals("", answer.trailer());
    return Json.parse(answer.body().getBytes(StandardCharsets.UTF_8))
        .asObject()
        .required("peer_map")
        .asObject();
  }

  private static String garbage() throws IOException {
    return kubo.add("garbage".getBytes(StandardCharsets.UTF_8));
  }

  private static String error(JsonObject peers, String peer) {
    return peers.required(peer).asObject().required("error").asText();
  }

  @Test
  void everyPeerCollects() throws IOException {
    String garbage = garbage();
    agent("p1", FREED);
    agent("p2", new Outcome(0, List.of(), "no space"));
    JsonObject peers = collect("");
    assertEquals(Set.of("p1", "p2", "id"), peers.members().keySet());
    JsonObject first = peers.required("p1").asObject();
    assertNull(first.optional("error"));
    assertEquals(3, first.required("removed").asLong());
    assertEquals(
        List.of("Qm1", "Qm2"),
        first.required("keys").asElements().stream()
            .map(key -> key.asObject().required("key").asText())
            .toList());
    assertEquals("no space", error(peers, "p2"));
    // No more members than IPFS Cluster has, where they say it all.
    assertEquals(
        Set.of("peer", "peername", "keys"), peers.required("id").asObject().members().keySet());
    assertFalse(kubo.hasBlock(garbage));
    // A second request collects again.
    garbage();
    assertEquals(3, collect("").members().size());
    assertFalse(kubo.hasBlock(garbage));
  }

  @Test
  void whoCannotIsNotWaitedFor() throws IOException {
    cluster.live("silent", "ipfs-1");
    cluster.pass(Duration.ofHours(1));
    agent("old", null);
    breakRepository();
    JsonObject peers = collect("");
    assertTrue(error(peers, "silent").contains("has not been heard of"));
    assertTrue(error(peers, "old").contains("upgrade the agent"));
    assertTrue(error(peers, "id").contains("lacks a block"), () -> error(peers, "id"));
  }

  @Test
  void theDaemonBesideAnAgentIsLeftToIt() throws IOException {
    String garbage = garbage();
    agent("p1", FREED);
    cluster.live("p1", kubo.id());
    assertEquals(Set.of("p1"), collect("").members().keySet());
    assertTrue(kubo.hasBlock(garbage));
  }

  @Test
  void locallyTheServersOwnDaemonCollectsAlone() throws IOException {
    agent("p1", FREED);
    assertEquals(Set.of("id"), collect("?local=true").members().keySet());
    breakRepository();
    assertEquals(503, cluster.ask("POST", "/ipfs/gc?local=true").status());
  }

  @Test
  void daemonOfAPeerWithoutALiveAgentIsNotCollected() throws IOException {
    String garbage = garbage();
    cluster.live("p1", kubo.id());
    cluster.pass(Duration.ofHours(1));

    assertEquals(Set.of("p1"), collect("").members().keySet());
    assertEquals(Set.of("p1"), collect("?local=true").members().keySet());
    assertTrue(kubo.hasBlock(garbage));
  }

  @Test
  void serversOwnDaemonKeepsTheBlocksOfUnfinishedPins() throws IOException {
    String garbage = garbage();
    String wanted = kubo.add("wanted".getBytes(StandardCharsets.UTF_8));
    agent("p1", FREED);
    assertEquals(200, cluster.ask("POST", "/pins/" + wanted).status());

    assertEquals(Set.of("id"), collect("?local=true").members().keySet());

    assertTrue(kubo.hasBlock(wanted));
    assertFalse(kubo.hasBlock(garbage));
  }

  @Test
  void pauseEndsPendingRequestsAndRefusesNewOnes() throws IOException {
    String garbage = garbage();
    String running = cluster.collections.ask("p0");
    agent("p1", FREED);
    new CollectionGate(cluster.registry).pause(cluster.clock.instant());

    assertNull(cluster.collections.heartbeat("p0", new Told(running, null)));
    assertEquals(Outcome.failed(CollectionGate.PAUSED), cluster.collections.outcome("p0", running));
    JsonObject peers = collect("");
    assertEquals(CollectionGate.PAUSED, error(peers, "p1"));
    assertEquals(CollectionGate.PAUSED, error(peers, "id"));
    assertTrue(kubo.hasBlock(garbage));
  }

  @Test
  void pauseCancelsTheServersOwnCollectionBeforeItsFirstDeletion() throws Exception {
    CountDownLatch cancelled = new CountDownLatch(1);
    DaemonRelay.Tap pauseDuringTheCall =
        (chunk, client, daemon) -> {
          if (chunk.contains("/repo/gc")) {
            // Like a daemon that is marking blocks, the relay does not respond.
            new CollectionGate(cluster.registry).pause(cluster.clock.instant());
            client.transferTo(OutputStream.nullOutputStream());
            cancelled.countDown();
          } else {
            daemon.write(chunk.getBytes(StandardCharsets.ISO_8859_1));
          }
        };
    try (DaemonRelay relay = new DaemonRelay(kubo.api(), pauseDuringTheCall)) {
      cluster.close();
      cluster = new TestCluster(directory.resolve("relayed"), relay.api());
      String wanted = kubo.add("wanted".getBytes(StandardCharsets.UTF_8));
      agent("p1", FREED);
      assertEquals(200, cluster.ask("POST", "/pins/" + wanted).status());

      assertEquals(CollectionGate.PAUSED, error(collect(""), "id"));

      assertTrue(cancelled.await(1, TimeUnit.MINUTES));
      assertEquals(List.of(), kubo.pins());
    }
  }

  // ---- several servers, and time

  @Test
  void aWishReachesTheAgentOfAnotherServer() {
    GarbageCollections other = new GarbageCollections(cluster.registry, cluster.clock);
    assertNull(other.heartbeat("p1", null));
    String id = cluster.collections.ask("p1");
    assertEquals(id, cluster.collections.ask("p1"));
    cluster.pass(Duration.ofSeconds(6));
    assertEquals(id, other.heartbeat("p1", null));
    assertEquals(id, other.ask("p1"));
    assertEquals(id, other.heartbeat("p1", new Told(id, null)));
    assertNull(other.heartbeat("p1", new Told(id, FREED)));
    assertEquals(FREED, cluster.collections.outcome("p1", id));
  }

  @Test
  void serverWithAnOutdatedCacheDoesNotCancelARunningCollection() {
    GarbageCollections other = new GarbageCollections(cluster.registry, cluster.clock);
    assertNull(other.heartbeat("p1", null));
    String id = cluster.collections.ask("p1");

    assertEquals(id, other.heartbeat("p1", new Told(id, null)));
  }

  @Test
  void aWishEndsByItself() {
    String id = cluster.collections.ask("p1");
    cluster.pass(GarbageCollections.LONGEST.plusSeconds(1));
    assertNull(cluster.collections.heartbeat("p1", null));
    Outcome outcome = cluster.collections.outcome("p1", id);
    assertNotNull(outcome);
    assertTrue(outcome.error().contains("24 hours"));
    assertEquals(Set.of(), cluster.registry.list("server", "", 10).keySet());
  }

  @Test
  void anAgentThatIsBusyWithAnotherIsWaitedFor() {
    String id = cluster.collections.ask("p1");
    for (int i = 0; i < 10; i++) {
      assertEquals(id, cluster.collections.heartbeat("p1", new Told("another", null)));
    }
  }
}
