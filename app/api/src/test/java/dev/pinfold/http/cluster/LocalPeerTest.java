package dev.pinfold.http.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pinfold.http.error.FailureException;
import dev.pinfold.pins.service.Peer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalPeerTest {

  @Test
  void isTheConfiguredPeerOrTheOnlyOne(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory)) {
      LocalPeer unconfigured = new LocalPeer(cluster.peers, null, null);
      cluster.live("peer-1", "ipfs-1");
      assertEquals(cluster.peers.find("peer-1"), unconfigured.require());
      Instant now = cluster.clock.instant();
      cluster.peers.heartbeat(
          new Peer("peer-2", "berlin", "ipfs-2", List.of(), "", 1, 0, Map.of(), "", now, now), "s");
      assertNull(unconfigured.require());
      for (String setting : List.of("peer-2", "berlin")) {
        assertEquals(
            cluster.peers.find("peer-2"), new LocalPeer(cluster.peers, setting, null).require());
      }
      assertThrows(FailureException.class, new LocalPeer(cluster.peers, "paris", null)::require);
    }
  }
}
