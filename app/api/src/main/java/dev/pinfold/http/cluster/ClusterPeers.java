package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PeerId;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The IPFS Cluster REST routes for peer identity, health and garbage collection.
///
/// Each agent appears as a cluster peer. Agents register through their heartbeats, so peers cannot
/// be added through this API.
final class ClusterPeers {

  private static final String JSON = "application/json";
  private static final String RPC = "/ipfscluster/1.0/rpc";

  private final Peers peers;
  private final SweepTriggers sweeps;
  private final ServerIdentity identity;
  private final Collecting collecting;
  private final LocalPeer local;

  ClusterPeers(
      Peers peers,
      SweepTriggers sweeps,
      ServerIdentity identity,
      LocalPeer local,
      Collecting collecting) {
    this.peers = peers;
    this.sweeps = sweeps;
    this.identity = identity;
    this.collecting = collecting;
    this.local = local;
  }

  void version(Exchange exchange) {
    exchange.json(
        Json.document(
            json ->
                json.beginObject().text("version", ServerIdentity.CLUSTER_VERSION).endObject()));
  }

  /// Describes the local peer, or the server itself if there is none.
  void id(Exchange exchange) {
    Peer peer = local.find();
    exchange.json(Json.document(peer == null ? this::self : json -> id(peer, json)));
  }

  /// Clients expect every peer to have a daemon, so the server shows that of the first live peer.
  private void self(JsonWriter json) {
    List<Peer> alive = alive();
    Peer first = alive.isEmpty() ? null : alive.getFirst();
    id(
        identity.id(),
        identity.name(),
        identity.addresses(),
        "",
        first == null ? "" : first.ipfsId(),
        first == null ? List.of() : first.ipfsAddresses(),
        "",
        json);
  }

  private List<Peer> alive() {
    return peers.all().stream().filter(peers::isAlive).toList();
  }

  /// Returns the error message for an unresponsive peer.
  static String silent(Peer peer) {
    return "the peer has not been heard of since " + peer.seen();
  }

  private void id(Peer peer, JsonWriter json) {
    id(
        peer.id(),
        peer.name(),
        List.of(),
        peers.isAlive(peer) ? "" : silent(peer),
        peer.ipfsId(),
        peer.ipfsAddresses(),
        peer.error(),
        json);
  }

  private void id(
      String id,
      String name,
      List<String> addresses,
      String error,
      String ipfsId,
      List<String> ipfsAddresses,
      String ipfsError,
      JsonWriter json) {
    json.beginObject()
        .text("id", id)
        .texts("addresses", addresses)
        .texts("cluster_peers", peers.all().stream().map(Peer::id).toList())
        .texts("cluster_peers_addresses", List.of())
        .text("version", ServerIdentity.CLUSTER_VERSION)
        .text("commit", "")
        .text("rpc_protocol_version", RPC)
        .text("error", error)
        .beginObject("ipfs")
        .text("id", ipfsId)
        .texts("addresses", ipfsAddresses)
        .text("error", ipfsError)
        .endObject()
        .text("peername", name)
        .endObject();
  }

  /// Lists all peers. If there are none, lists the server itself, because clients expect a peer.
  void list(Exchange exchange) {
    exchange.stream(
        JSON,
        WhenEmpty.NO_CONTENT,
        sink -> {
          List<Peer> all = peers.all();
          if (all.isEmpty()) {
            sink.item(Json.document(this::self));
          }
          for (Peer peer : all) {
            sink.item(Json.document(json -> id(peer, json)));
          }
        });
  }

  void add(Exchange exchange) {
    String text;
    try {
      JsonValue body = Json.parse(exchange.bytes());
      text = body instanceof JsonValue.JsonObject object ? object.required("peer_id").asText() : "";
    } catch (ProblemException e) {
      throw Failure.of(400, ErrorCodes.INVALID_BODY, "error decoding request body").raise();
    }
    String id;
    try {
      id = PeerId.parse(text).toString();
    } catch (ProblemException e) {
      throw Failure.of(400, ErrorCodes.INVALID_PEER_ID, "error decoding peer_id").raise();
    }
    Peer peer = peers.find(id);
    if (peer == null) {
      throw Failure.of(
              500,
              ErrorCodes.PEERS_JOIN_BY_THEMSELVES,
              "peers register automatically: start \"pinfold agent\" next to the IPFS daemon of "
                  + id)
          .raise();
    }
    exchange.json(Json.document(json -> id(peer, json)));
  }

  void remove(Exchange exchange) {
    String id = ClusterFailures.peer(exchange);
    if (peers.find(id) == null) {
      throw Failure.of(404, ErrorCodes.PEER_NOT_FOUND, "peer not found: " + id).raise();
    }
    peers.remove(id);
    sweeps.removed(id);
    exchange.empty(204);
  }

  // ---- health

  /// All peers are linked to the server. The local peer stands for it; without one, it appears as a
  /// peer without a daemon. `ipfs-cluster-ctl` draws one node per key of the link maps, so every
  /// peer and daemon needs a key.
  void graph(Exchange exchange) {
    List<Peer> alive = alive();
    Map<String, SortedSet<String>> links = daemonLinks(alive);
    Peer here = local.find();
    String hub = here == null ? identity.id() : here.id();
    List<Peer> others = alive.stream().filter(peer -> !peer.id().equals(hub)).toList();
    exchange.json(
        Json.document(
            json -> {
              json.beginObject()
                  .text("cluster_id", hub)
                  .beginObject("id_to_peername")
                  .text(hub, here == null ? identity.name() : here.name());
              others.forEach(peer -> json.text(peer.id(), peer.name()));
              json.endObject().beginObject("ipfs_links");
              links.forEach((daemon, linked) -> json.texts(daemon, List.copyOf(linked)));
              json.endObject()
                  .beginObject("cluster_links")
                  .texts(hub, others.stream().map(Peer::id).toList());
              others.forEach(peer -> json.texts(peer.id(), List.of(hub)));
              json.endObject().beginObject("cluster_trust_links");
              alive.forEach(peer -> json.bool(peer.id(), true));
              json.endObject().beginObject("cluster_to_ipfs");
              alive.stream()
                  .filter(peer -> links.containsKey(peer.ipfsId()))
                  .forEach(peer -> json.text(peer.id(), peer.ipfsId()));
              json.endObject().endObject();
            }));
  }

  /// Returns the swarm connections between the daemons that are up, in both directions.
  private Map<String, SortedSet<String>> daemonLinks(List<Peer> alive) {
    List<Peer> up =
        alive.stream().filter(peer -> peer.error().isEmpty() && !peer.ipfsId().isEmpty()).toList();
    Map<String, SortedSet<String>> links = new TreeMap<>();
    up.forEach(peer -> links.put(peer.ipfsId(), new TreeSet<>()));
    for (Peer peer : up) {
      for (String other : peers.mesh().connected(peer.id())) {
        SortedSet<String> back = links.get(other);
        if (back != null) {
          back.add(peer.ipfsId());
          Objects.requireNonNull(links.get(peer.ipfsId())).add(other);
        }
      }
    }
    return links;
  }

  void bandwidth(Exchange exchange) {
    exchange.json(Json.document(json -> json.beginObject().endObject()));
  }

  // ---- garbage collection

  /// Collects garbage on all peers, or with `local=true` only on the local peer. The
  /// response is one JSON object, streamed as each peer finishes, which can take hours.
  void collectGarbage(Exchange exchange) {
    boolean isLocal = LocalPeer.isRequested(exchange);
    Peer peer = isLocal ? local.require() : null;
    exchange.waits();
    exchange.stream(
        JSON,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          CollectedPeers answer = new CollectedPeers(sink);
          if (peer != null) {
            collecting.on(peer, answer);
          } else if (isLocal) {
            answer.ended(collecting.here());
          } else {
            collecting.everywhere(answer);
          }
          answer.end();
        });
  }
}
