package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Priority;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/// The agent with a daemon that crashes, fails or returns incomplete responses.
final class AgentFaultsTest extends AgentFixture {

  @Test
  void killedDaemonIsReportedAndWorkResumesWithoutFailures() throws IOException {
    List<String> cids = local(20);
    String searching = want(absent());
    Agent agent = agent();
    await(searching, Status.PINNING);

    kubo.kill();
    want(cids);
    Await.until("the outage is reported", () -> !server.heartbeat().daemon().up());
    assertNotNull(server.heartbeat().daemon().error());
    assertEquals(kubo.id(), server.heartbeat().daemon().ipfsPeerId());

    kubo.restart();
    provide(searching);
    awaitAllPinned();
    assertEquals(21, pins().size());
    assertEquals(0, agent.figures().counts().failed());
  }

  @Test
  void interruptedNarrowingKeepsTheRootBlockThroughACollection() throws IOException {
    String leaf = local();
    String root = parentOf(leaf);
    kubo.run("pin", "add", root);
    proxy.script(
        "pin/add",
        exchange -> {
          if (exchange.args().contains(root)) {
            exchange.refuse("interrupted");
          } else {
            proxy.forward(exchange);
          }
        });
    try (KuboClient faulty = new KuboClient(proxy.api(), KuboTimeouts.DEFAULT)) {
      assertThrows(
          ProblemException.class, () -> new PinNarrower(faulty, new PinFilter()).narrow(root));
    }

    kubo.run("repo", "gc");
    assertFalse(kubo.hasBlock(leaf));
    assertTrue(kubo.hasBlock(root));

    proxy.script("pin/add", proxy::forward);
    server.want(narrowing(root));
    agent();
    await(root, Status.PINNED);
    assertEquals(root + " direct", kubo.run("pin", "ls"));
  }

  @Test
  void offlineItemOfALaterEpochCancelsARunningSearch() {
    String cid = want(absent());
    Agent agent = agent();
    await(cid, Status.PINNING);

    server.want(recursive(cid, true, false));
    await(cid, Status.FAILED);
    assertEquals(2, server.last(cid).epoch());
    assertEquals(1, agent.figures().counts().cancelled());
  }

  @Test
  void rootFirstItemPinsAndReportsTheRootWhileTheRestIsMissing() throws IOException {
    String leaf = absent();
    String root = want(parentOf(leaf));
    agent();
    await(root, Status.PINNING);

    server.want(recursive(root, false, true));
    Await.until("the root is reported", () -> server.last(root).rootBytes() > 0);
    assertEquals(daemon.blocks().read(Cid.parse(root)).length, server.last(root).rootBytes());
    assertEquals(root + " direct", kubo.run("pin", "ls"));

    provide(leaf);
    await(root, Status.PINNED);
    assertEquals(root + " recursive", kubo.run("pin", "ls", "--type=recursive"));
  }

  private static WorkItem recursive(String cid, boolean offline, boolean rootFirst) {
    return new WorkItem(
        cid,
        WorkItem.Action.PIN,
        true,
        2,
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
        offline,
        rootFirst,
        NamedOrigins.NONE);
  }

  private static WorkItem narrowing(String cid) {
    return new WorkItem(
        cid,
        WorkItem.Action.PIN,
        false,
        1,
        0,
        List.of(),
        null,
        0,
        Priority.NORMAL,
        WorkItem.UNLIMITED,
        false,
        true,
        WorkItem.Backup.NONE,
        false,
        false,
        false,
        NamedOrigins.NONE);
  }

  @Test
  void daemonErrorFailsTheItem() {
    proxy.script("pin/add", exchange -> exchange.refuse("disk full"));
    String cid = local();
    server.want(WorkItem.pin(cid, 3));
    Agent agent = agent();
    await(cid, Status.FAILED);
    assertEquals("disk full", server.last(cid).error());
    assertEquals(3, server.last(cid).epoch());
    assertTrue(agent.figures().daemonUp());
  }

  @Test
  void errorAfterProgressReachesTheServer() {
    proxy.script(
        "pin/add",
        exchange -> {
          if (exchange.parameter("offline").isEmpty()) {
            exchange.line("{\"Progress\":7}");
            exchange.fail("no space left on device");
          } else {
            proxy.forward(exchange);
          }
        });
    String cid = want(parentOf(absent()));
    agent();
    await(cid, Status.FAILED);
    assertEquals("no space left on device", server.last(cid).error());
  }

  @Test
  void itemThatRepeatedlyCrashesTheDaemonFails() {
    proxy.script("pin/add", _ -> {});
    String cid = want(local());
    Agent agent = agent();
    await(cid, Status.FAILED);
    assertTrue(agent.figures().counts().daemonOutages() > 2);
  }

  @Test
  void workIsTakenAlthoughVerificationFails() {
    scriptPinList(exchange -> exchange.send(403, "forbidden"));
    String cid = want(local());
    Agent agent = agent();
    await(cid, Status.PINNED);
    assertEquals(0, agent.figures().counts().verifications());
  }

  /// Replaces the listing of all pins. Queries for one CID still reach the daemon.
  private void scriptPinList(FaultProxy.Script script) {
    proxy.script(
        "pin/ls",
        exchange -> {
          if (exchange.arg().isEmpty()) {
            script.answer(exchange);
          } else {
            proxy.forward(exchange);
          }
        });
  }

  @Test
  void truncatedPinListCausesNoDrift() {
    List<String> cids = pinned(local(20));
    cids.forEach(cid -> server.believe(cid, Status.PINNED));
    String first = "{\"Type\":\"recursive\",\"Cid\":\"" + cids.getFirst() + "\"}";
    scriptPinList(exchange -> exchange.line(first));
    Agent agent = idleAgent();
    scriptPinList(exchange -> {
      exchange.line(first);
      exchange.fail("failed to read a pin record");
    });
    agent.verify();
    assertEquals(List.of(), server.drifts());
  }

  @Test
  void pinIsNotAddedWhileItIsUnknownWhetherItExists() {
    idleAgent();
    proxy.script("pin/ls", exchange -> exchange.refuse("the datastore is closed"));
    String cid = want(local());
    await(cid, Status.FAILED);
    assertEquals("the datastore is closed", server.last(cid).error());
    assertEquals(List.of(), proxy.added());
  }

  @Test
  void pinsAlthoughTheRepositorySizeIsForbidden() {
    proxy.script("repo/stat", exchange -> exchange.send(403, "forbidden"));
    String cid = want(local());
    agent();
    await(cid, Status.PINNED);
    assertEquals(-1, server.heartbeat().daemon().freeBytes());
  }

  @Test
  void pinsAlthoughTheRepositorySizeNeverArrives() {
    proxy.script("repo/stat", _ -> new CountDownLatch(1).await());
    String cid = want(local());
    agent();
    await(cid, Status.PINNED);
    assertTrue(server.heartbeat().daemon().up());
    assertEquals(-1, server.heartbeat().daemon().freeBytes());
  }

  @Test
  void outageIsReportedWithTheLastKnownSizes() {
    try (LogLines log = new LogLines(DaemonMonitor.class)) {
      Agent agent = agent();
      Await.until(
          "the sizes are known",
          () -> server.heartbeat() != null && server.heartbeat().daemon().freeBytes() > 0);
      proxy.script("id", exchange -> exchange.refuse("the daemon is shutting down"));
      Await.until("the outage is reported", () -> !server.heartbeat().daemon().up());
      assertEquals("the daemon is shutting down", server.heartbeat().daemon().error());
      assertTrue(server.heartbeat().daemon().freeBytes() > 0);
      proxy.script("id", exchange -> exchange.refuse("it does not\\nstart"));
      Await.until(
          "the latest error is reported",
          () -> "it does not start".equals(server.heartbeat().daemon().error()));
      proxy.script("id", proxy::forward);
      Await.until("the daemon is back", () -> agent.figures().daemonUp());
      Await.until("three lines are logged", () -> log.texts().size() == 3);
      String up = "daemon is up: version=" + daemon.id().agentVersion();
      assertEquals(
          List.of(up, "daemon is down; work is paused: the daemon is shutting down", up),
          log.texts());
      assertFalse(log.hasTraces());
    }
  }
}
