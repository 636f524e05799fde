package dev.pinfold.pins.service;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.List;
import java.util.stream.Stream;

/// The swarm connections between the peers' IPFS daemons: which ones each agent should open, and
/// which ones it has reported. Without a DHT, daemons exchange blocks only over such connections.
///
/// Thread-safe.
public final class DaemonMesh {

  /// Each daemon connects to this many others, so clusters up to that size form a full mesh.
  public static final int NEIGHBORS_MAX = 128;

  private record Links(List<String> connected, boolean isolated) {}

  private static final RecordTable<Links> LINKS =
      RecordTable.of(RecordKind.DAEMON_LINKS, Links.class);

  private final Peers peers;
  private final Registry registry;

  DaemonMesh(Peers peers, Registry registry) {
    this.peers = peers;
    this.registry = registry;
  }

  /// Returns the peers whose daemons this peer's daemon should be connected to: the available ones
  /// among those that follow it in a ring ordered by peer id.
  public List<Peer> neighbors(Peer peer) {
    return Stream.concat(
            peers.after(peer.id(), NEIGHBORS_MAX).stream(),
            peers.after("", NEIGHBORS_MAX).stream()
                .filter(other -> other.id().compareTo(peer.id()) < 0))
        .limit(NEIGHBORS_MAX)
        .filter(other -> peers.isAlive(other) && other.error().isEmpty())
        .filter(other -> !other.ipfsAddresses().isEmpty() && !other.ipfsId().equals(peer.ipfsId()))
        .toList();
  }

  /// Stores the IPFS peer ids of the neighbors that a peer's daemon is connected to.
  ///
  /// @param isolated whether the daemon should be on the public network, and has no peer there
  public void report(String peer, List<String> connected, boolean isolated) {
    Links links = new Links(connected.stream().sorted().toList(), isolated);
    if (!links.equals(LINKS.get(registry, peer))) {
      LINKS.put(registry, peer, links);
    }
  }

  /// Returns whether a running daemon should be on the public network, and has no peer there.
  public boolean isIsolated(Peer peer) {
    return peers.isAlive(peer)
        && peer.error().isEmpty()
        && LINKS.getOrDefault(registry, peer.id()).isolated();
  }

  /// Returns the IPFS peer ids that a peer last reported as connected.
  public List<String> connected(String peer) {
    return LINKS.getOrDefault(registry, peer).connected();
  }
}
