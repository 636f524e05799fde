package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.GarbageCollection;
import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.AgentOptions.Limits;
import dev.pinfold.agent.session.ServerOutageLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The agent's side of the protocol: epochs, leases, acknowledgements and restarts.
final class AgentTest extends AgentFixture {

  @Test
  void pinsEveryItemOnceAndBatchesTheCalls() {
    List<String> cids = want(local(300));
    Agent agent = agent();
    awaitAllPinned();
    assertEquals(Set.copyOf(cids), pins());
    Await.until("all are counted", () -> agent.figures().counts().pinned() == 300);
    assertTrue(proxy.pinCalls.stream().anyMatch(call -> call.size() > 1), "no call was a batch");
    assertTrue(server.acknowledgeCalls() < 300, "no acknowledgements were batched");
    Await.until(
        "nothing is in flight",
        () -> agent.figures().inFlight().equals(new Heartbeat.InFlight(0, 0, 0, 0)));
  }

  @Test
  void unpinSucceedsWhetherOrNotThePinExists() {
    server.want(WorkItem.unpin(pinned(local(1)).getFirst(), 1));
    server.want(WorkItem.unpin(absent(), 1));
    agent();
    Await.until("both are gone", () -> server.all(Status.PINNED) && pins().isEmpty());
  }

  @Test
  void repeatedItemsDoNotStartTwice() {
    List<String> cids = want(absent(10));
    server.repeating(true);
    Agent agent = agent();
    Await.until("items were repeated", () -> agent.figures().counts().known() >= 50);
    assertEquals(10, agent.figures().inFlight().pinning());
    server.repeating(false);
    cids.forEach(this::provide);
    awaitAllPinned();
  }

  @Test
  void reportsProgressRepeatedly() {
    String cid = want(absent());
    agent();
    Await.until("three reports arrived", () -> server.states(cid).size() >= 3);
    provide(cid);
    await(cid, Status.PINNED);
  }

  @Test
  void unpinCancelsARunningPin() {
    String cid = want(absent());
    Agent agent = agent();
    await(cid, Status.PINNING);
    server.want(WorkItem.unpin(cid, 2));
    await(cid, null);
    assertEquals(1, agent.figures().counts().cancelled());
    assertEquals(0, agent.figures().counts().failed());
  }

  @Test
  void staleReportOfAPinIsFollowedByTheUnpin() {
    String cid = want(absent());
    Agent agent = agent();
    await(cid, Status.PINNING);
    server.wantSilently(WorkItem.unpin(cid, 2));
    provide(cid);
    await(cid, null);
    assertEquals(Set.of(), pins());
    assertTrue(agent.figures().counts().stale() >= 1);
  }

  @Test
  void work_pinThatArrivesAfterANewerUnpin_isIgnored() {
    String cid = want(absent());
    Agent agent = agent();
    await(cid, Status.PINNING);
    CompletableFuture<Boolean> sent = new CompletableFuture<>();
    CompletableFuture<Boolean> arrival = new CompletableFuture<>();
    server.beforeWorkArrives =
        () -> {
          sent.complete(true);
          arrival.join();
        };
    long known;
    try {
      server.want(WorkItem.pin(cid, 2));
      Await.until("the response is on its way", sent::isDone);
      server.wantSilently(WorkItem.unpin(cid, 3));
      provide(cid);
      await(cid, null);
      known = agent.figures().counts().known();
    } finally {
      arrival.complete(true);
    }
    String other = want(local(1)).getFirst();
    await(other, Status.PINNED);

    assertEquals(Set.of(other), pins());
    assertEquals(known + 1, agent.figures().counts().known());
  }

  @Test
  void pinDuringAnUnpinFollowsIt() {
    String cid = pinned(local(1)).getFirst();
    CountDownLatch latch = new CountDownLatch(1);
    proxy.script(
        "pin/rm",
        exchange -> {
          latch.await();
          proxy.forward(exchange);
        });
    server.want(WorkItem.unpin(cid, 1));
    agent();
    await(cid, Status.UNPINNING);
    server.want(WorkItem.pin(cid, 2));
    latch.countDown();
    await(cid, Status.PINNED);
    assertEquals(Set.of(cid), pins());
  }

  @Test
  void resultsAreKeptWhileTheServerIsDown() {
    List<String> cids = want(absent(8));
    Agent agent = agent();
    Await.until("work has started", () -> server.all(Status.PINNING));
    server.away(true);
    cids.forEach(this::provide);
    Await.until("all are pinned", () -> pins().size() == 8);
    Await.until("calls fail", () -> agent.figures().counts().serverFailures() > 3);
    assertFalse(server.all(Status.PINNED));
    server.away(false);
    awaitAllPinned();
    assertEquals(8, agent.figures().counts().pinned());
  }

  @Test
  void finishedItemsDoNotRestartWhileTheirResultsAreUnacknowledged() {
    want(local(8));
    server.deaf(true);
    server.repeating(true);
    Agent agent = agent();
    Await.until("all are pinned", () -> agent.figures().counts().pinned() >= 8);
    long known = agent.figures().counts().known();
    Await.until("items were repeated", () -> agent.figures().counts().known() >= known + 40);
    assertEquals(8, agent.figures().counts().pinned());
    server.deaf(false);
    awaitAllPinned();
  }

  @Test
  void droppedResultsAreRecoveredByRepeatedItems() {
    want(local(12));
    server.deaf(true);
    Agent agent = agent(new Limits(12, 1, 40, 4, 2, 10, 1000, 8), NO_STALL);
    // Of twelve results, four wait and two are in flight.
    Await.until("results are dropped", () -> agent.figures().counts().dropped() >= 6);
    server.deaf(false);
    server.repeating(true);
    awaitAllPinned();
  }

  @Test
  void rejectedAcknowledgementDoesNotBlockOthers() {
    List<String> cids = want(local(10));
    server.poison(cids.get(3));
    Agent agent = agent();
    Await.until(
        "the others are recorded",
        () -> cids.stream().filter(cid -> server.status(cid) == Status.PINNED).count() == 9);
    Await.until("it is dropped", () -> agent.figures().counts().dropped() > 0);
  }

  @Test
  void existingPinKeepsItsNameAndSatisfiesADirectPin() throws IOException {
    idleAgent();
    List<String> cids = local(3);
    kubo.run("pin", "add", "--name=by hand", cids.get(0), cids.get(1), cids.get(2));
    want(cids.get(0));
    server.want(new WorkItem(cids.get(1), WorkItem.Action.PIN, false, 1, 0, List.of(), null));
    server.want(new WorkItem(cids.get(2), WorkItem.Action.PIN, true, 1, 0, List.of(), local()));
    awaitAllPinned();
    assertEquals(List.of(), proxy.added());
    assertEquals(
        3, kubo.run("pin", "ls", "--names").lines().filter(l -> l.endsWith("by hand")).count());
  }

  @Test
  void updateIsPreferredAndFallsBackToAdd() {
    String old = pinned(List.of(parentOf(local()))).getFirst();
    List<String> blocks = absent(2);
    String updated = parentOf(blocks.get(0));
    String added = parentOf(blocks.get(1));
    List<String> updates = new CopyOnWriteArrayList<>();
    proxy.script(
        "pin/update",
        exchange -> {
          updates.add(exchange.args().getLast());
          proxy.forward(exchange);
        });
    server.want(new WorkItem(updated, WorkItem.Action.PIN, true, 1, 0, List.of(), old));
    server.want(new WorkItem(added, WorkItem.Action.PIN, true, 1, 0, List.of(), local()));
    agent();
    Await.until("both tried an update", () -> updates.containsAll(List.of(updated, added)));
    blocks.forEach(this::provide);
    awaitAllPinned();
    assertEquals(Set.of(old, updated, added), pins());
  }

  @Test
  void restartedAgentFinishesTheWorkOfItsPredecessor() {
    List<String> cids = want(absent(6));
    Agent first = agent();
    Await.until("work has started", () -> server.all(Status.PINNING));
    first.close();
    String session = server.heartbeat().session();
    cids.forEach(this::provide);
    agent();
    awaitAllPinned();
    assertNotEquals(session, server.heartbeat().session());
  }

  @Test
  void closeFinishesRunningWorkAndTakesNoMore() {
    String running = want(absent());
    Agent agent = agent(LIMITS, times(Duration.ofMinutes(1), Duration.ofMinutes(2)), NO_STALL);
    await(running, Status.PINNING);
    Thread closing = Thread.ofVirtual().start(agent::close);
    Await.until("close waits", () -> closing.getState() == Thread.State.TIMED_WAITING);
    want(local());
    provide(running);
    Await.until("close returns", () -> !closing.isAlive());
    assertEquals(Status.PINNED, server.status(running));
    assertEquals(Set.of(running), pins());
  }

  @Test
  void garbageCollectionRunsOnceAndPinsWaitForIt() {
    daemon.repoGc(_ -> {});
    String garbage = local();
    CountDownLatch latch = new CountDownLatch(1);
    AtomicInteger collections = new AtomicInteger();
    proxy.script(
        "repo/gc",
        exchange -> {
          collections.incrementAndGet();
          latch.await();
          proxy.forward(exchange);
        });
    server.collect("gc-1");
    agent();
    Await.until(
        "it runs", () -> collections.get() == 1 && is(GarbageCollection.State.RUNNING, "gc-1", 0));
    // An identity CID contains its block, so the collection cannot remove it.
    String inline = want("bafkqaaly");
    assertEquals(List.of(), proxy.added());
    latch.countDown();
    await(inline, Status.PINNED);
    Await.until("it is done", () -> is(GarbageCollection.State.DONE, "gc-1", 1, garbage));
    assertEquals(1, collections.get());
    String more = local();
    server.collect("gc-2");
    Await.until("it ran again", () -> is(GarbageCollection.State.DONE, "gc-2", 1, more));
    server.collect(null);
    Await.until("the CIDs are dropped", () -> is(GarbageCollection.State.DONE, "gc-2", 1));
  }

  private boolean is(GarbageCollection.State state, String id, long removed, String... freed) {
    Heartbeat heartbeat = server.heartbeat();
    return heartbeat != null
        && new GarbageCollection(id, state, removed, List.of(freed), null)
            .equals(heartbeat.collection());
  }

  @Test
  void serverOutageIsLoggedOnceAtItsStartAndOnceAtItsEnd() {
    try (LogLines log = new LogLines(ServerOutageLog.class)) {
      Agent agent = idleAgent();
      server.away(true);
      Await.until("many calls fail", () -> agent.figures().counts().serverFailures() > 8);
      String cid = want(local());
      server.away(false);
      await(cid, Status.PINNED);
      Await.until("both lines are logged", () -> log.texts().size() >= 2);
      assertEquals(
          List.of(
              "server call failed and will be retried: server_unreachable: The server is away.",
              "server calls succeed again"),
          log.texts());
      assertFalse(log.hasTraces());
    }
  }

  @Test
  void restoredServerGetsANewSessionAndAVerification() {
    idleAgent();
    String session = server.heartbeat().session();
    String cid = absent();
    server.believe(cid, Status.PINNED);
    server.restored("first");
    Await.until("drift is reported", () -> !server.drifts().isEmpty());
    assertEquals(List.of(new Drift(cid, false)), server.drifts());
    Await.until("there is a new session", () -> !server.heartbeat().session().equals(session));
  }

  @Test
  void heartbeatsKeepTheirIntervalWhileTheServerIsDown() {
    Duration day = Duration.ofDays(1);
    Duration soon = Duration.ofMillis(20);
    Agent agent =
        agent(LIMITS, new AgentOptions.Times(day, soon, day, day, day, soon, day, day), NO_STALL);
    Await.until("the agent has verified", () -> agent.figures().lastVerification() != null);
    server.away(true);
    int before = server.heartbeatCalls.get();
    Await.until("heartbeats continue", () -> server.heartbeatCalls.get() > before + 5);
  }
}
