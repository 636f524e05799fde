package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Export;
import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.OtherPinsRequest;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.GuardedCollection;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Garbage collections, purges and removals of other pins, judged by the blocks and pins that the
/// daemon has afterwards.
final class AgentCollectionTest extends AgentFixture {

  /// Returns the error of a collection, or null.
  private @Nullable String collect(String id) {
    server.collect(id);
    return awaitEnd(id);
  }

  private @Nullable String awaitEnd(String id) {
    Await.until(
        "the collection has ended",
        () -> {
          Heartbeat heartbeat = server.heartbeat();
          GarbageCollection gc = heartbeat == null ? null : heartbeat.collection();
          return gc != null && gc.id().equals(id) && gc.state() != GarbageCollection.State.RUNNING;
        });
    return server.heartbeat().collection().error();
  }

  private List<String> stored(String... cids) {
    return List.of(cids).stream().filter(daemon.blocks()::has).toList();
  }

  private void protect(String cid, boolean recursive) {
    server.protectedPins.add(new Export.Root(cid, recursive));
  }

  @ParameterizedTest
  @ValueSource(strings = {"gc-1", "auto-1"})
  void lostPinIsPinnedAgainBeforeTheCollection(String id) throws IOException {
    idleAgent();
    String leaf = local();
    String root = parentOf(leaf);
    String garbage = local();
    server.believe(root, Status.PINNED);
    AtomicBoolean pinnedBefore = new AtomicBoolean();
    proxy.script(
        "repo/gc",
        exchange -> {
          pinnedBefore.set(kubo.isPinned(root));
          proxy.forward(exchange);
        });

    assertNull(collect(id));

    assertTrue(pinnedBefore.get());
    assertEquals(List.of(root, leaf), stored(root, leaf, garbage));
    assertTrue(server.drifts().contains(new Drift(root, false)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void partialDagOfAProtectedPinStays(boolean diskFull) {
    idleAgent();
    String leaf = local();
    String inner = parentOf(absent(), leaf);
    String root = parentOf(absent(), inner);
    String belowDirect = local();
    String direct = parentOf(belowDirect);
    protect(absent(), true);
    protect(root, true);
    protect(direct, false);
    if (diskFull) {
      proxy.script("block/put", exchange -> exchange.refuse("write: no space left on device"));
    }

    assertNull(collect("gc-1"));

    assertEquals(
        List.of(root, inner, leaf, direct), stored(root, inner, leaf, direct, belowDirect));
    assertEquals(Set.of(), pins());

    server.protectedPins.clear();
    assertNull(collect("gc-2"));
    assertEquals(List.of(), stored(root, inner, leaf, direct));
  }

  @Test
  void collection_searchIsRunning_stopsItAndRepeatsItAfterwards() {
    idleAgent();
    AtomicInteger searches = new AtomicInteger();
    AtomicInteger duringCollection = new AtomicInteger();
    proxy.script(
        "block/stat",
        exchange -> {
          searches.addAndGet(exchange.parameter("offline").equals("true") ? 0 : 1);
          proxy.forward(exchange);
        });
    proxy.script(
        "repo/gc",
        exchange -> {
          duringCollection.set(searches.get());
          proxy.forward(exchange);
        });
    want(absent());
    Await.until("the search has started", () -> searches.get() == 1);

    assertNull(collect("gc-1"));

    assertEquals(1, duringCollection.get());
    Await.until("the search is repeated", () -> searches.get() == 2);
  }

  @Test
  void partialDagOfAnUnfinishedPlacementStays() {
    idleAgent();
    String leaf = local();
    String queued = parentOf(absent(), leaf);
    String released = local();
    server.believe(queued, Status.QUEUED);
    server.believe(released, Status.UNPIN_QUEUED);

    assertNull(collect("gc-1"));

    assertEquals(List.of(queued, leaf), stored(queued, leaf, released));
  }

  @Test
  void unreadableBlockOfAProtectedPinPreventsTheCollection() {
    idleAgent();
    String root = parentOf(local());
    String garbage = local();
    protect(root, true);
    proxy.script("block/get", exchange -> exchange.refuse("too many open files"));

    assertTrue(String.valueOf(collect("gc-1")).contains("too many open files"));
    assertEquals(List.of(root, garbage), stored(root, garbage));
    await(want(local()), Status.PINNED);
  }

  @Test
  void emptyNodeBelowAPinPreventsTheCollection() {
    idleAgent();
    String root = parentOf(local());
    String garbage = local();
    daemon.pinAdd(root, true, _ -> {});
    protect(root, true);
    proxy.script("block/get", exchange -> exchange.send(200, ""));

    assertTrue(String.valueOf(collect("gc-1")).contains("block " + root + " is empty"));
    assertEquals(List.of(root, garbage), stored(root, garbage));
  }

  @Test
  void serverWithoutTheListPreventsTheCollection() {
    idleAgent();
    String garbage = local();
    server.beforeProtectedPins =
        () -> {
          throw new ProblemException(Problem.of(Problem.Kind.NOT_FOUND, "server_failed", "404"));
        };

    assertTrue(String.valueOf(collect("gc-1")).contains("upgrade all servers"));
    assertEquals(List.of(garbage), stored(garbage));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lossOfAllPinsDuringTheCheckPreventsTheCollection(boolean placed) {
    idleAgent();
    String cid = pinned(local(1)).getFirst();
    if (placed) {
      server.believe(cid, Status.PINNED);
    } else {
      protect(cid, true);
    }
    // The check lists the direct pins once, and then the recursive pins for the last time.
    AtomicBoolean compared = new AtomicBoolean();
    proxy.script(
        "pin/ls",
        exchange -> {
          if (exchange.arg().isEmpty()
              && compared.getAndSet(exchange.parameter("type").equals("direct"))) {
            pins().forEach(daemon::pinRm);
          }
          proxy.forward(exchange);
        });

    assertTrue(String.valueOf(collect("gc-1")).contains("lost the pin"));
    assertEquals(List.of(cid), stored(cid));
  }

  @Test
  void removalOfAnUploadsPinDuringTheCheckPreventsNothing() {
    idleAgent();
    String uploaded = pinned(local(1)).getFirst();
    protect(uploaded, true);
    protect(parentOf(absent()), true);
    proxy.script(
        "block/put",
        exchange -> {
          daemon.pinRm(uploaded);
          proxy.forward(exchange);
        });

    assertNull(collect("gc-1"));
  }

  @Test
  void withdrawalCancelsARunningCollection() throws InterruptedException {
    idleAgent();
    protect(parentOf(absent()), true);
    CountDownLatch called = new CountDownLatch(1);
    AtomicBoolean disconnected = new AtomicBoolean();
    proxy.script(
        "repo/gc",
        exchange -> {
          called.countDown();
          exchange.awaitClient();
          disconnected.set(true);
        });
    server.collect("gc-1");
    Await.until("the daemon collects", () -> called.getCount() == 0);
    assertFalse(pins().isEmpty());

    server.collect(null);

    assertTrue(String.valueOf(awaitEnd("gc-1")).contains("withdrew"));
    Await.until("the call is cancelled", disconnected::get);
    assertEquals(Set.of(), pins());
  }

  @Test
  void verificationRemovesDeniedPinsOfBothModes() {
    List<String> recursive = pinned(local(2));
    String direct = local();
    daemon.pinAdd(direct, false, _ -> {});
    server.denylist.addAll(List.of(recursive.getFirst(), direct));

    idleAgent();

    assertEquals(Set.of(recursive.getLast()), pins());
  }

  @Test
  void purgeCollectsOnlyIfTheDaemonHasDeniedBlocks() {
    idleAgent();
    String garbage = local();
    assertNull(collect("purge-1"));
    assertEquals(List.of(garbage), stored(garbage));

    String denied = pinned(local(1)).getFirst();
    server.denylist.add(denied);
    assertNull(collect("purge-2"));
    assertEquals(List.of(), stored(garbage, denied));
    assertEquals(Set.of(), pins());
  }

  @Test
  void purgeFailsWhileAnotherPinContainsADeniedBlock() {
    idleAgent();
    String denied = local();
    String root = pinned(List.of(parentOf(denied))).getFirst();
    String unpinned = parentOf(root);
    protect(unpinned, true);
    server.denylist.add(denied);

    assertTrue(String.valueOf(collect("purge-1")).contains(denied));
    assertEquals(
        Map.of(root, denied, unpinned, denied), server.heartbeat().collection().containing());
    assertEquals(Set.of(root), pins());
  }

  @Test
  void purge_besideAnEmptyNode_deletesOnlyTheDeniedBlockAndFails() {
    idleAgent();
    String root = parentOf(local());
    String hidden = local();
    String denied = local();
    daemon.pinAdd(root, true, _ -> {});
    protect(root, true);
    server.denylist.add(denied);
    proxy.script("block/get", exchange -> exchange.send(200, ""));

    assertTrue(String.valueOf(collect("purge-1")).contains("block " + root + " is empty"));
    assertEquals(List.of(root, hidden), stored(root, hidden, denied));

    proxy.script("block/get", proxy::forward);
    assertNull(collect("purge-2"));
    assertEquals(List.of(root), stored(root, hidden));
  }

  /// Pins a new parent of a block, and deletes the file of that parent.
  private String brokenPin(String leaf) throws IOException {
    String root = parentOf(leaf);
    daemon.pinAdd(root, true, _ -> {});
    Files.delete(kubo.blockFile(root));
    return root;
  }

  @Test
  void purge_besideABrokenReplica_deletesTheDeniedBlockAndKeepsTheHiddenOnes() throws IOException {
    idleAgent();
    String hidden = local();
    String root = brokenPin(hidden);
    server.believe(root, Status.FAILED);
    protect(root, true);
    String obstacle = root + " lacks a block with links";
    assertTrue(String.valueOf(collect("gc-1")).contains(obstacle));

    for (String purge : List.of("purge-1", "purge-2")) {
      String denied = local();
      server.denylist.add(denied);
      assertTrue(String.valueOf(collect(purge)).contains(obstacle));
      assertTrue(String.valueOf(collect("gc-after-" + purge)).contains(obstacle));
      kubo.run("repo", "gc");
      assertEquals(List.of(hidden), stored(hidden, denied));
    }

    server.protectedPins.clear();
    server.believe(root, Status.UNPIN_QUEUED);
    assertNull(collect("purge-3"));
    assertEquals(List.of(), stored(hidden));
    assertEquals(Set.of(), pins());
  }

  @Test
  void purge_besideABrokenManualPin_failsAndNamesIt() throws IOException {
    idleAgent();
    String root = brokenPin(local());
    server.denylist.add(local());

    assertTrue(String.valueOf(collect("purge-1")).contains(root + " lacks a block with links"));
    assertTrue(pins().contains(root));
  }

  @Test
  void purgeRepeatsACollectionThatHasDeletedOnlyTheRoot() {
    idleAgent();
    String root = local();
    String belowRoot = local();
    server.denylist.add(root);
    proxy.script(
        "repo/gc",
        exchange -> {
          kubo.run("block", "rm", root);
          exchange.refuse("interrupted");
        });
    assertEquals("interrupted", collect("purge-1"));

    proxy.script("repo/gc", proxy::forward);
    assertNull(collect("purge-2"));
    assertEquals(List.of(), stored(belowRoot));
  }

  @Test
  void otherPinsAreListedAfterACursorAndRemoved() {
    String placed = want(local());
    List<String> others = pinned(local(3)).stream().sorted().toList();
    idleAgent();
    await(placed, Status.PINNED);

    assertEquals(
        List.of(new Export.Root(others.get(1), true), new Export.Root(others.get(2), true)),
        ask(new OtherPinsRequest("list", others.getFirst(), List.of())).pins());
    String unpinned = local();
    assertEquals(
        Set.of(unpinned),
        ask(new OtherPinsRequest("remove", "", List.of(unpinned, others.get(1)))).kept().keySet());
    assertEquals(Set.of(placed, others.get(0), others.get(2)), pins());
  }

  private OtherPinsRequest.Result ask(OtherPinsRequest request) {
    server.otherPinsRequest = request;
    Await.until("the result", () -> server.otherPinsResults.containsKey(request.id()));
    return server.otherPinsResults.get(request.id());
  }

  @Test
  void guardsOfACrashedCollectionAreRemoved() throws InterruptedException {
    String root = parentOf(absent());
    GuardedCollection crashed = new GuardedCollection(daemon);
    crashed.protect(root, true);
    crashed.prepare();
    assertFalse(pins().isEmpty());
    idleAgent();

    assertNull(collect("gc-1"));

    assertEquals(Set.of(), pins());
    assertEquals(List.of(), stored(root));
  }
}
