package dev.pinfold.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.service.Peer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The status of pins where peers are silent, and what lists of them read.
class PinInfoTest {

  private static final Cid PINNED = TestCluster.cid("pinned");
  private static final Cid QUEUED = TestCluster.cid("queued");

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TestCluster(directory);
    cluster.live("peer-1", "ipfs-1");
    cluster.live("peer-2", "ipfs-2");
    for (Cid cid : Set.of(PINNED, QUEUED)) {
      assertEquals(200, cluster.ask("POST", "/pins/" + cid).status());
    }
    cluster.observe("peer-1", PINNED, Observation.PINNED);
    cluster.observe("peer-2", PINNED, Observation.PINNED);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void silence(String silent) {
    cluster.pass(Duration.ofHours(1));
    cluster.live(silent.equals("peer-1") ? "peer-2" : "peer-1", "ipfs");
  }

  /// Statuses by peer, by CID.
  private Map<String, Map<String, String>> list(String filter) {
    MemoryTransport answer = cluster.ask("GET", "/pins?filter=" + filter);
    Map<String, Map<String, String>> found = new TreeMap<>();
    for (JsonObject pin : TestCluster.lines(answer)) {
      Map<String, String> statuses = new TreeMap<>();
      Map<String, JsonValue> peers = pin.required("peer_map").asObject().members();
      peers.forEach((id, peer) -> statuses.put(id, peer.asObject().required("status").asText()));
      found.put(pin.required("cid").asText(), statuses);
    }
    return found;
  }

  private Set<PlacementStatus> queued(TrackerStatus... wanted) {
    PinInfo info = new PinInfo(cluster.peers, Set.of(wanted), cluster.clock.instant());
    return Objects.requireNonNullElse(info.queued(cluster.store), Set.of(PlacementStatus.PINNED));
  }

  @Test
  void aPeerThatIsSilentHasAnErrorWhateverItSaidLast() {
    assertEquals(Map.of(), list("error"));
    silence("peer-2");
    Map<String, String> silent = Map.of("peer-2", "cluster_error");
    assertEquals(
        Map.of(PINNED.toString(), silent, QUEUED.toString(), silent), list("cluster_error"));
    assertEquals(list("cluster_error"), list("error"));
    assertEquals(Map.of(PINNED.toString(), Map.of("peer-1", "pinned")), list("pinned"));
    assertEquals(Map.of(QUEUED.toString(), Map.of("peer-1", "pin_queued")), list("queued"));
    String body = cluster.ask("GET", "/pins/" + PINNED).body();
    assertTrue(body.contains("\"error\":\"the peer's agent has sent no heartbeat since "), body);
  }

  @Test
  void aPeerWhoseDaemonIsDownHasAnErrorUntilTheDaemonReturns() {
    Instant now = cluster.clock.instant();
    cluster.peers.heartbeat(
        new Peer("peer-2", "", "", List.of(), "connection refused", -1, -1, Map.of(), "", now, now),
        "session");
    Map<String, String> down = Map.of("peer-2", "cluster_error");
    assertEquals(Map.of(PINNED.toString(), down, QUEUED.toString(), down), list("error"));
    assertEquals(Map.of(PINNED.toString(), Map.of("peer-1", "pinned")), list("pinned"));
    String body = cluster.ask("GET", "/pins/" + PINNED).body();
    assertTrue(body.contains("the peer's IPFS daemon is down: connection refused"), body);

    cluster.live("peer-2", "ipfs-2");
    assertEquals(Map.of(), list("error"));
  }

  @Test
  void errorsAreInTheQueuesUnlessASilentPeerHoldsPins() {
    TrackerStatus[] errors = {
      TrackerStatus.CLUSTER_ERROR, TrackerStatus.PIN_ERROR, TrackerStatus.UNPIN_ERROR
    };
    assertEquals(Set.of(PlacementStatus.FAILED, PlacementStatus.UNPIN_FAILED), queued(errors));
    silence("peer-2");
    PinInfo info = new PinInfo(cluster.peers, Set.of(errors), cluster.clock.instant());
    assertNull(info.queued(cluster.store));
  }
}
