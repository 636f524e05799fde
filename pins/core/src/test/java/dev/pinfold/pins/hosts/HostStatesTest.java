package dev.pinfold.pins.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests snapshots for which the live peers were read before a concurrent change.
class HostStatesTest {

  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  private static final String PEER = "a";
  private static final Instant REPORTED = START.plusSeconds(1);

  private record Heartbeat(
      String id,
      String ipfsId,
      String error,
      long freeBytes,
      Map<String, String> tags,
      Instant seen)
      implements PeerView {}

  private final HostStates states = new HostStates();

  private PeerView heartbeat(int second, String error, HostReport report) {
    PeerView peer = new Heartbeat(PEER, "daemon", error, 100, Map.of(), START.plusSeconds(second));
    HostState state = states.of(peer);
    HostState.Daemon daemon = state.daemon().next(peer, report);
    states.put(peer, state.next(peer, report, daemon, false, Duration.ofSeconds(30)));
    return peer;
  }

  private Confirmations snapshot(PeerView live) {
    return states.snapshot(List.of(live), _ -> true, Topology.NONE);
  }

  private static boolean isSafe(Confirmations confirmations) {
    return confirmations.hasConfirmedAll(PEER)
        && confirmations.isDurable(PEER, REPORTED, Instant.EPOCH, START.plusSeconds(20));
  }

  private PeerView confirm() {
    heartbeat(0, "", HostReport.ofSession("first"));
    long id = START.toEpochMilli();
    return heartbeat(5, "", new HostReport("first", new HostReport.Progress(0, id, id + 5_000)));
  }

  @Test
  void snapshot_agentReportedAnOutageMeanwhile_confirmsNoReplica() {
    PeerView live = confirm();
    assertTrue(isSafe(snapshot(live)));

    heartbeat(10, "not asked yet", HostReport.ofSession("second"));

    assertFalse(snapshot(live).hasConfirmedAll(PEER));
    assertFalse(isSafe(snapshot(live)));
  }

  @Test
  void snapshot_peerWasRemovedMeanwhile_confirmsNoReplica() {
    PeerView live = confirm();
    assertTrue(snapshot(live).hasConfirmedAll(PEER));
    assertTrue(isSafe(snapshot(live)));

    states.remove(PEER);

    assertFalse(snapshot(live).hasConfirmedAll(PEER));
    assertFalse(isSafe(snapshot(live)));
  }
}
