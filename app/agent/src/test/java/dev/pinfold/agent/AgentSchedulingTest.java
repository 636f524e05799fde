package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions.Limits;
import dev.pinfold.base.access.AddressPolicy;
import dev.pinfold.base.access.Network;
import dev.pinfold.model.Priority;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/// Unavailable content must not block other work. Unless a test sets a stall timeout, such content
/// waits forever, so the other work can finish only if the scheduler lets it pass.
final class AgentSchedulingTest extends AgentFixture {

  /// One transfer slot and twelve search slots.
  private static final Limits NARROW = new Limits(1, 1, 400, 1_000, 50, 10, 1000, 8);

  private String want(String cid, int owner, Priority priority) {
    server.want(
        new WorkItem(cid, WorkItem.Action.PIN, true, 1, 0, List.of(), null, owner, priority));
    return cid;
  }

  private void awaitRunning(Agent agent, int running, int queued) {
    Await.until(
        running + " run and " + queued + " wait",
        () -> {
          Heartbeat.InFlight now = agent.figures().inFlight();
          return now.pinning() == running && now.queued() == queued;
        });
  }

  @Test
  void localPinsAndUnpinsPassFullSearchAndTransferLanes() {
    String unwanted = pinned(local(1)).getFirst();
    want(absent(40));
    absent(5).forEach(block -> want(parentOf(block)));
    Agent agent = agent(NARROW, NO_STALL);
    awaitRunning(agent, 13, 32);

    server.want(WorkItem.unpin(unwanted, 1));
    String cid = want(parentOf(local()));
    await(cid, Status.PINNED);
    await(unwanted, null);
    assertEquals(Set.of(cid), pins());

    String checked = parentOf(local());
    server.want(
        new WorkItem(
            checked,
            WorkItem.Action.PIN,
            true,
            1,
            0,
            List.of(),
            null,
            0,
            Priority.NORMAL,
            WorkItem.UNLIMITED,
            true,
            false,
            WorkItem.Backup.NONE,
            false,
            false,
            false,
            NamedOrigins.NONE));
    await(checked, Status.PINNED);
  }

  @Test
  void missingMemberDoesNotFailItsBatch() {
    List<String> local = local(60);
    for (int i = 0; i < local.size(); i++) {
      want(local.get(i));
      if (i % 10 == 0) {
        want(absent());
        want(parentOf(absent()));
      }
    }
    Agent agent = agent();
    local.forEach(cid -> await(cid, Status.PINNED));
    assertEquals(Set.copyOf(local), pins());
    assertEquals(0, agent.figures().counts().failed());
  }

  @Test
  void slowMemberDoesNotHoldUpItsBatch() {
    List<String> cids = want(local(40));
    String slow = cids.get(20);
    proxy.script(
        "pin/add",
        exchange -> {
          if (exchange.args().contains(slow)) {
            new CountDownLatch(1).await();
          }
          proxy.forward(exchange);
        });
    agent();
    cids.stream().filter(cid -> !cid.equals(slow)).forEach(cid -> await(cid, Status.PINNED));
    await(slow, Status.PINNING);
  }

  @Test
  void anotherOwnerGetsASearchSlot() {
    absent(30).forEach(cid -> want(cid, 1, Priority.CRITICAL));
    Agent agent = agent(NARROW, NO_STALL);
    awaitRunning(agent, 12, 18);

    String other = want(absent(), 2, Priority.LOW);
    await(other, Status.PINNING);
    provide(other);
    await(other, Status.PINNED);
    assertEquals(0, agent.figures().counts().failed(), "a preempted search is not a failure");
  }

  @Test
  void raisedPriorityTakesTheTransferSlot() {
    String first = want(parentOf(absent()), 1, Priority.NORMAL);
    Agent agent = agent(NARROW, NO_STALL);
    await(first, Status.PINNING);
    String block = absent();
    String second = want(parentOf(block), 1, Priority.NORMAL);
    awaitRunning(agent, 1, 1);

    want(second, 1, Priority.HIGH);
    await(second, Status.PINNING);
    provide(block);
    await(second, Status.PINNED);
  }

  @Test
  void stalledSearchGivesUpItsSlotLongBeforeTheStallTimeout() {
    // The slice is a twelfth of the timeout. The twelve searches that no other item waits behind
    // are never cut short.
    List<String> cids = want(absent(13));
    Agent agent = agent(NARROW, Duration.ofSeconds(36));
    Await.until("one has failed", () -> agent.figures().counts().failed() > 0);
    Await.until("all have started", () -> cids.stream().noneMatch(c -> server.states(c).isEmpty()));
    assertEquals(1, agent.figures().counts().failed());
  }

  @Test
  void explainsWhyAPinWaitsAndDoesNotBlameTheDaemon() {
    String root = want(absent());
    String partial = want(parentOf(local(), absent()));
    try (LogLines log = new LogLines(Worker.class)) {
      Agent agent = agent(LIMITS, Duration.ofSeconds(4));
      await(root, Status.FAILED);
      await(partial, Status.FAILED);
      assertTrue(
          server.texts(root).stream()
                  .filter(text -> text.startsWith("no provider found for "))
                  .count()
              > 1);
      assertTrue(server.last(root).error().matches("no provider found for \\d+ s"));
      String reason = server.last(partial).error();
      assertTrue(
          reason.matches(
              "\\d blocks? fetched so far; no provider of the next block found for \\d+ s"),
          reason);
      assertTrue(agent.figures().daemonUp());
      Await.until(
          "the failure is logged",
          () ->
              log.texts().stream()
                  .anyMatch(line -> line.contains(root + " attempt=1: no provider")));
    }

    provide(root);
    server.retry(root);
    await(root, Status.PINNED);
  }

  @Test
  void emptyBlockIsSuppliedForEachHashFunction() throws IOException {
    for (String hash : List.of("sha2-256", "blake2b-256")) {
      want(kubo.add(new byte[0], "--only-hash", "--cid-version=1", "--hash=" + hash));
    }
    daemon.repoGc(_ -> {});
    agent();
    awaitAllPinned();
  }

  @Test
  void dialsEachOriginOnceAndAlsoThoseThatArriveLater() {
    List<String> dialed = new CopyOnWriteArrayList<>();
    // Nothing is forwarded, so the daemon never dials these documentation addresses.
    proxy.script(
        "swarm/connect",
        exchange -> {
          dialed.add(exchange.arg());
          if (exchange.arg().endsWith("/hangs")) {
            new CountDownLatch(1).await();
          }
          exchange.send(200, "{\"Strings\":[\"connect success\"]}");
        });
    String cid = absent();
    List<String> origins =
        new ArrayList<>(
            List.of(
                "/ip4/192.0.2.2/tcp/1/p2p/hangs",
                "/ip4/127.0.0.1/tcp/1/p2p/a",
                "/ip4/192.0.2.1/tcp/1/p2p/a",
                "/ip4/192.0.2.1/udp/1/quic-v1/p2p/a"));
    server.want(new WorkItem(cid, WorkItem.Action.PIN, true, 1, 0, origins, null));
    agent();
    Await.until("two peers are dialed", () -> dialed.size() >= 2);
    origins.add("/ip4/192.0.2.3/tcp/1/p2p/later");
    server.want(new WorkItem(cid, WorkItem.Action.PIN, true, 1, 0, origins, null));
    Await.until("the third is dialed", () -> dialed.size() >= 3);
    provide(cid);
    await(cid, Status.PINNED);
    assertEquals(Set.of(origins.get(0), origins.get(2), origins.get(4)), Set.copyOf(dialed));
    assertEquals(3, dialed.size());
  }

  /// The hosts are IP addresses, so nothing is looked up, and the scripted daemon dials nothing.
  @Test
  void dial_namedOrigins_reachTheDaemonOnlyAsAllowedAddresses() {
    List<String> dialed = new CopyOnWriteArrayList<>();
    proxy.script(
        "swarm/connect",
        exchange -> {
          dialed.add(exchange.arg());
          exchange.send(200, "{\"Strings\":[\"connect success\"]}");
        });
    NamedOrigins named =
        new NamedOrigins(
            List.of("/dns4/127.0.0.1/tcp/1/p2p/a", "/dns4/127.0.0.2/tcp/1/p2p/a"),
            new AddressPolicy(List.of(Network.parse("127.0.0.2"))));
    server.want(
        new WorkItem(
            absent(),
            WorkItem.Action.PIN,
            true,
            1,
            0,
            List.of(),
            null,
            0,
            Priority.NORMAL,
            WorkItem.UNLIMITED,
            false,
            false,
            WorkItem.Backup.NONE,
            false,
            false,
            false,
            named));

    agent();

    Await.until("the origin is dialed", () -> !dialed.isEmpty());
    assertEquals(List.of("/ip4/127.0.0.2/tcp/1/p2p/a"), dialed);
  }
}
