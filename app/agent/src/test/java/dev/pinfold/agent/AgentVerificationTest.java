package dev.pinfold.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions.Limits;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Priority;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The agent keeps the server's record of pins and sizes equal to what the daemon has.
final class AgentVerificationTest extends AgentFixture {

  private List<String> believed(List<String> cids) {
    cids.forEach(cid -> server.believe(cid, Status.PINNED));
    return cids;
  }

  @Test
  void findsMissingAndUnexpectedPins() {
    List<String> held = believed(pinned(local(98)));
    List<String> missing = believed(local(2));
    server.believe(held.get(42), Status.FAILED);
    String foreign = pinned(local(1)).getFirst();
    // Memory for 20 pins at a time.
    Agent agent = agent(new Limits(4, 2, 16, 100, 2, 7, 20, 8), NO_STALL);
    Await.until("the agent has verified", () -> agent.figures().lastVerification() != null);
    assertEquals(
        Set.of(
            new Drift(missing.get(0), false),
            new Drift(missing.get(1), false),
            new Drift(held.get(42), true).asSynced(),
            new Drift(foreign, true).asSynced()),
        Set.copyOf(server.drifts()));
    assertEquals(4, server.drifts().size());
    assertEquals(2, agent.figures().counts().missing());
    assertEquals(0, agent.figures().counts().extra());
    awaitAllPinned();
    assertEquals(Set.copyOf(missing), Set.copyOf(proxy.added()));
    assertTrue(pins().contains(foreign));
  }

  @Test
  void adoptsAndMeasuresExistingPinsBeforeTakingWork() {
    List<String> held = want(pinned(local(30)));
    String fresh = want(local());
    Agent agent = agent();
    awaitAllPinned();
    assertEquals(Set.of(fresh), Set.copyOf(proxy.added()));
    assertEquals(1, agent.figures().counts().received());
    held.forEach(cid -> awaitSize(cid, bytes(cid)));
  }

  @Test
  void fetch_daemonPinsAfterTheCancellation_reportsThePin() {
    String leaf = absent();
    String cid = parentOf(local(), leaf);
    Agent agent = agent();
    Await.until("the agent has verified", () -> agent.figures().lastVerification() != null);
    server.want(
        new WorkItem(
            cid,
            WorkItem.Action.PIN,
            true,
            1,
            0,
            List.of(),
            null,
            1,
            Priority.NORMAL,
            1,
            false,
            false,
            WorkItem.Backup.NONE,
            false,
            false,
            false,
            NamedOrigins.NONE));
    await(cid, Status.FAILED);

    provide(leaf);
    pinned(List.of(cid));
    Await.until(
        "the pin is reported",
        () -> server.drifts().stream().anyMatch(drift -> drift.cid().equals(cid) && drift.held()));
  }

  private void awaitSize(String cid, long expected) {
    Await.until(cid + " has a size", () -> server.size(cid) > 0);
    assertEquals(expected, server.size(cid));
  }

  @Test
  void sizeIsTheSumOfDistinctBlocksWhateverTheLinksClaim() throws IOException {
    String file = kubo.add(new byte[3_000], "--cid-version=1");
    String leaf = local();
    String twice = parentOf(file, leaf, file);
    String direct = parentOf(file);
    String folder =
        "{\"Data\":{\"/\":{\"bytes\":\"CAE\"}},\"Links\":[{\"Name\":\"f\",\"Hash\":{\"/\":\"%s\"},\"Tsize\":1}]}"
            .formatted(file);
    String lying = put(folder, "dag-pb");
    String cbor = put("{\"file\":{\"/\":\"" + file + "\"}}", "dag-cbor");
    want(List.of(file, twice, lying));
    believed(pinned(List.of(cbor)));
    server.want(new WorkItem(direct, WorkItem.Action.PIN, false, 1, 0, List.of(), null));
    agent();
    awaitSize(file, 3_000);
    awaitSize(twice, bytes(twice) + 3_000 + bytes(leaf));
    awaitSize(direct, bytes(direct));
    awaitSize(lying, kubo.pipe(new byte[0], "block", "get", lying).length + 3_000);
    awaitSize(cbor, kubo.pipe(new byte[0], "block", "get", cbor).length + 3_000);
  }

  private String put(String json, String codec) throws IOException {
    byte[] cid = kubo.pipe(json.getBytes(UTF_8), "dag", "put", "--store-codec=" + codec);
    return new String(cid, UTF_8).strip();
  }

  @Test
  void smallPinIsReportedOnceWithItsSize() {
    idleAgent();
    String cid = want(local());
    await(cid, Status.PINNED);
    assertEquals(bytes(cid), server.last(cid).sizeBytes());
    assertEquals(1, Collections.frequency(server.states(cid), Acknowledgement.State.PINNED));
  }

  @Test
  void slowMeasurementDoesNotHoldBackTheReport() {
    proxy.script("dag/stat", _ -> new CountDownLatch(1).await());
    want(local(3));
    agent();
    awaitAllPinned();
  }

  @Test
  void directPinDoesNotSatisfyARecursivePlacement() {
    List<String> cids = local(3);
    cids.forEach(cid -> daemon.pinAdd(cid, false, _ -> {}));
    server.believe(cids.get(0), Status.FAILED);
    server.believe(cids.get(1), Status.PINNED);
    server.want(new WorkItem(cids.get(2), WorkItem.Action.PIN, false, 1, 0, List.of(), null));
    agent();
    await(cids.get(2), Status.PINNED);
    assertEquals(List.of(new Drift(cids.get(1), false)), server.drifts());
    assertEquals(Status.FAILED, server.status(cids.get(0)));
  }

  @Test
  void noticesPinsThatVanishWithoutARestart() throws IOException {
    List<String> cids = want(List.of(local(), local(), kubo.add("version 0".getBytes(UTF_8))));
    agent();
    cids.forEach(cid -> Await.until("it is measured", () -> server.size(cid) > 0));
    cids.forEach(daemon::pinRm);
    Await.until("the pins are back", () -> pins().equals(Set.copyOf(cids)));
  }

  @Test
  void runsTheChecksThatTheServerRequests() {
    idleAgent();
    String held = believed(pinned(local(1))).getFirst();
    List<String> lost = believed(local(2));
    server.check(Map.of(held, true, lost.get(0), true), false);
    Await.until("the checked pin is back", () -> pins().contains(lost.get(0)));
    Await.until("both results are reported", () -> server.drifts().size() >= 2);
    assertEquals(
        Set.of(
            Drift.checked(held, daemon.blocks().read(Cid.parse(held)).length, true).asSynced(),
            new Drift(lost.get(0), false)),
        Set.copyOf(server.drifts()));

    server.check(Map.of(), true);
    Await.until("the other pin is back", () -> pins().contains(lost.get(1)));
  }

  @Test
  @Tag("daemons")
  void fetch_connectedHolderSendsNothing_replacesTheConnection() throws IOException {
    try (Kubo holder = Kubo.start()) {
      byte[] content = new byte[] {4, 5, 6};
      String cid = holder.add(content, "--only-hash");
      Set<String> afterDisconnect = new CopyOnWriteArraySet<>(Set.of("no disconnect"));
      // The holder has the block only for a new connection.
      proxy.script(
          "swarm/disconnect",
          exchange -> {
            daemon.swarmDisconnect(exchange.arg().substring("/p2p/".length()));
            afterDisconnect.clear();
            afterDisconnect.addAll(daemon.swarmPeers());
            holder.add(content);
            exchange.send(200, "{\"Strings\":[]}");
          });
      kubo.connect(holder);
      server.neighbor(holder.id(), holder.swarmAddress());
      server.want(
          new WorkItem(cid, WorkItem.Action.PIN, true, 1, 0, List.of(holder.swarmAddress()), null));

      agent(LIMITS, Duration.ofMinutes(1));

      await(cid, Status.PINNED);
      assertTrue(pins().contains(cid));
      assertEquals(Set.of(), afterDisconnect);
    }
  }

  @Test
  void connectsToItsNeighborAndRefillsAWipedDaemonFromIt() throws IOException {
    try (Kubo neighbor = Kubo.start()) {
      String cid = want(neighbor.add(new byte[600_000]));
      server.neighbor(neighbor.id(), neighbor.swarmAddress());
      agent();
      await(cid, Status.PINNED);
      Await.until(
          "the connection is reported",
          () -> server.heartbeat().swarm().connected().equals(List.of(neighbor.id())));

      kubo.wipe();
      Await.until("the content is back", () -> pins().contains(cid));
      assertEquals(kubo.id(), server.heartbeat().daemon().ipfsPeerId());
    }
  }
}
