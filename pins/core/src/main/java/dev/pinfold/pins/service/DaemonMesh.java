package dev.pinfold.pins.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// The swarm connections between the peers' IPFS daemons: which ones each agent should open, and
/// which ones it has reported. Without a DHT, daemons exchange blocks only over such connections.
///
/// Thread-safe.
public final class DaemonMesh {

  /// Each daemon connects to this many others, so clusters up to that size form a full mesh.
  public static final int NEIGHBORS_MAX = 128;

  private static final String CONNECTED = "connected";
  private static final JsonMapper JSON = new JsonMapper();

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
  public void report(String peer, List<String> connected) {
    ObjectNode json = JSON.createObjectNode();
    connected.stream().sorted().forEach(json.putArray(CONNECTED)::add);
    byte[] record = json.toString().getBytes(UTF_8);
    if (!Arrays.equals(record, RecordKind.DAEMON_LINKS.get(registry, peer))) {
      RecordKind.DAEMON_LINKS.put(registry, peer, record);
    }
  }

  /// Returns the IPFS peer ids that a peer last reported as connected.
  public List<String> connected(String peer) {
    byte[] record = RecordKind.DAEMON_LINKS.get(registry, peer);
    List<String> connected = new ArrayList<>();
    if (record != null) {
      try {
        JSON.readTree(record).path(CONNECTED).forEach(id -> connected.add(id.asText()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return connected;
  }
}
