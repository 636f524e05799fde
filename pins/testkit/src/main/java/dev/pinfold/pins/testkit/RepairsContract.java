package dev.pinfold.pins.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.reconcile.ModeChanges.DrainState;
import dev.pinfold.pins.reconcile.Obstacle;
import dev.pinfold.pins.reconcile.Rebalance;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.state.StateJson;
import dev.pinfold.pins.usage.PeerBytes;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// Repairs, drains and rebalancing across a failover, judged by the content of [FakeHosts].
abstract class RepairsContract extends FleetSection {

  RepairsContract(PinStoreContract contract) {
    super(contract);
  }

  @Test
  void repair_twoServersAndAFailover_keepsTheOrderAndTheLimit() {
    fleet.join("r", "a", "b", "c", "d");
    fleet.pin(8, 3, "a", "c", "d");
    List<Cid> last = fleet.pin(6, 3, "a", "b", "c");
    set(PeerMode.CORDONED, "d");
    fleet.join("r", "spare");
    fleet.host("spare").working = false;
    fleet.stop("a", "b");
    fleet.run(8);
    assertEquals(WINDOW, queued("spare"));

    fleet.failOver();
    fleet.addServer();
    fleet.run(8);
    assertEquals(WINDOW, queued("spare"));
    fleet.host("spare").working = true;
    fleet.until(() -> fleet.copied == 14);
    List<Boolean> urgent = fleet.host("spare").content.stream().map(last::contains).toList();
    assertTrue(urgent.lastIndexOf(true) < 2 * WINDOW, urgent.toString());
  }

  @Test
  void drain_twoPeersAcrossAFailover_isSafeOnlyAfterTheCopiesAreSynced() {
    fleet.join("r", "a", "b");
    fleet.pin(6, 2, "a", "b");
    fleet.pin(1, -1);
    set(PeerMode.DRAINING, "a", "b");
    awaitBlocked("a", Obstacle.Reason.NO_TARGET);

    fleet.join("r", "c", "d");
    fleet.host("d").syncing = false;
    fleet.failOver();
    fleet.until(() -> fleet.copied == 14);
    fleet.run(3);
    assertEquals(DrainState.COPYING, drain("a").state());
    fleet.host("d").syncing = true;
    awaitSafe("a", "b");
    fleet.until(() -> sizes("a", "b").equals(List.of(0, 0)));
    assertEquals(14, fleet.copied);
  }

  @Test
  void recount_wrongTotalAfterARollback_isCorrectedOnEveryServer() {
    fleet.join("r", "a", "b");
    fleet.pin(3, 1, "a");
    fleet.pin(1, 1, "b");
    long bytes = 3 * FakeHosts.PIN_BYTES;
    fleet.until(() -> store.peerBytes("a").pinned() == bytes);
    // This has the effect of an earlier release, which changes a size without counting it.
    long[] error = new long[PeerBytes.VALUES];
    error[1] = 70;
    RecordKind.PEER_RECOUNTS.put(
        registry, "a", ("{\"correction\":" + Arrays.toString(error) + "}").getBytes(UTF_8));
    assertEquals(bytes + 70, allocatedOnNewServer("a"));

    RecordKind.PEERS.update(
        registry,
        "a",
        json ->
            StateJson.write(
                StateJson.read(Objects.requireNonNull(json), ObjectNode.class).without("disk")));
    assertEquals(bytes, allocatedOnNewServer("a"));
    assertEquals(bytes, allocatedOnNewServer("a"));
  }

  private long allocatedOnNewServer(String peer) {
    Services server = fleet.addServer();
    while (server.work().space().step()) {
      // Each step is one page.
    }
    return server.peers().space(peer).allocatedBytes();
  }

  @Test
  void rebalance_rateLimitAndFailover_movesWhatTheDryRunPlanned() {
    fleet.join("r", "a", "b");
    fleet.pin(9, 2);
    fleet.join("r", "c");
    assertEquals(6, reconciler().rebalancer().plan().pins());
    reconciler().rebalancer().start(FakeHosts.PIN_BYTES / 2, false);
    fleet.run(4);
    assertEquals(2, fleet.copied);

    fleet.host("c").working = false;
    fleet.run(2);
    fleet.failOver();
    fleet.run(2);
    fleet.host("c").working = true;
    awaitRebalance(Rebalance.State.DONE);
    fleet.until(() -> sizes("a", "b", "c").equals(List.of(6, 6, 6)));
    assertEquals(6, fleet.copied);
  }
}
