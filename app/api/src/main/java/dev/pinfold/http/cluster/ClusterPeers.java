package dev.pinfold.http.cluster;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Failure;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PeerId;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Sweeps;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The IPFS Cluster REST routes for peer identity, health, metrics and garbage collection.
///
/// Each agent appears as a cluster peer. Agents register through their heartbeats, so peers cannot
/// be added through this API.
final class ClusterPeers {

  private static final String JSON = "application/json";
  private static final String RPC = "/ipfscluster/1.0/rpc";
  private static final Duration METRIC_LIFE = Duration.ofSeconds(30);

  private final Peers peers;
  private final Sweeps sweeps;
  private final ServerIdentity identity;
  private final Collecting collecting;
  private final Clock clock;

  ClusterPeers(
      Peers peers, Sweeps sweeps, ServerIdentity identity, Collecting collecting, Clock clock) {
    this.peers = peers;
    this.sweeps = sweeps;
    this.identity = identity;
    this.collecting = collecting;
    this.clock = clock;
  }

  void version(Exchange exchange) {
    exchange.json(
        Json.document(
            json ->
                json.beginObject().text("version", ServerIdentity.CLUSTER_VERSION).endObject()));
  }

  void id(Exchange exchange) {
    exchange.json(Json.document(this::self));
  }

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
      throw Failure.of(400, "invalid_body", "error decoding request body").raise();
    }
    String id;
    try {
      id = PeerId.parse(text).toString();
    } catch (ProblemException e) {
      throw Failure.of(400, "invalid_peer_id", "error decoding peer_id").raise();
    }
    Peer peer = peers.find(id);
    if (peer == null) {
      throw Failure.of(
              500,
              "peers_join_by_themselves",
              "peers register automatically: start \"pinfold agent\" next to the IPFS daemon of "
                  + id)
          .raise();
    }
    exchange.json(Json.document(json -> id(peer, json)));
  }

  void remove(Exchange exchange) {
    String id = ClusterFailures.peer(exchange);
    if (peers.find(id) == null) {
      throw Failure.of(404, "peer_not_found", "peer not found: " + id).raise();
    }
    peers.remove(id);
    sweeps.removed(id);
    exchange.empty(204);
  }

  // ---- health

  /// The server appears as a peer without a daemon that is linked to all others. `ipfs-cluster-ctl`
  /// draws one node per key of the link maps, so every peer and daemon needs a key.
  void graph(Exchange exchange) {
    List<Peer> alive = alive();
    Map<String, SortedSet<String>> links = daemonLinks(alive);
    exchange.json(
        Json.document(
            json -> {
              json.beginObject()
                  .text("cluster_id", identity.id())
                  .beginObject("id_to_peername")
                  .text(identity.id(), identity.name());
              alive.forEach(peer -> json.text(peer.id(), peer.name()));
              json.endObject().beginObject("ipfs_links");
              links.forEach((daemon, others) -> json.texts(daemon, List.copyOf(others)));
              json.endObject()
                  .beginObject("cluster_links")
                  .texts(identity.id(), alive.stream().map(Peer::id).toList());
              alive.forEach(peer -> json.texts(peer.id(), List.of(identity.id())));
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

  void alerts(Exchange exchange) {
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              for (Peer peer : peers.all()) {
                if (!peers.isAlive(peer)) {
                  metric("ping", peer, "", json)
                      .text("triggered_at", Rfc3339.format(peer.seen()))
                      .endObject();
                }
              }
              json.endArray();
            }));
  }

  void bandwidth(Exchange exchange) {
    exchange.json(Json.document(json -> json.beginObject().endObject()));
  }

  // ---- metrics

  void metricNames(Exchange exchange) {
    exchange.json(
        Json.document(
            json -> {
              json.beginArray().text("freespace").text("ping");
              tags().forEach(tag -> json.text("tag:" + tag));
              json.endArray();
            }));
  }

  private SortedSet<String> tags() {
    SortedSet<String> tags = new TreeSet<>();
    peers.all().forEach(peer -> tags.addAll(peer.tags().keySet()));
    return tags;
  }

  void metrics(Exchange exchange) {
    String name = exchange.path("name");
    String tag = name.startsWith("tag:") ? name.substring(4) : "";
    boolean known =
        name.equals("ping") || name.equals("freespace") || (!tag.isEmpty() && tags().contains(tag));
    if (!known || peers.all().isEmpty()) {
      exchange.json(Json.document(JsonWriter::nul));
      return;
    }
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              for (Peer peer : peers.all()) {
                String value =
                    switch (name) {
                      case "ping" -> "";
                      case "freespace" -> Long.toString(peer.freeBytes());
                      default -> peer.tags().getOrDefault(tag, "");
                    };
                metric(name, peer, value, json).endObject();
              }
              json.endArray();
            }));
  }

  private JsonWriter metric(String name, Peer peer, String value, JsonWriter json) {
    Instant expire = peer.seen().plus(METRIC_LIFE);
    return json.beginObject()
        .text("name", name)
        .text("peer", peer.id())
        .text("value", value)
        .number("expire", nanos(expire))
        .bool("valid", expire.isAfter(clock.instant()))
        .number("weight", name.equals("freespace") ? peer.freeBytes() : 0)
        .bool("partitionable", name.startsWith("tag:"))
        .number("received_at", nanos(peer.seen()));
  }

  private static long nanos(Instant time) {
    return Math.addExact(Math.multiplyExact(time.getEpochSecond(), 1_000_000_000L), time.getNano());
  }

  // ---- garbage collection

  /// Collects garbage on all peers, or with `local=true` only on the server's own daemon. The
  /// response is one JSON object, streamed as each peer finishes, which can take hours.
  void collectGarbage(Exchange exchange) {
    boolean local = exchange.query().first("local", "").equals("true");
    exchange.waits();
    exchange.stream(
        JSON,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          CollectedPeers answer = new CollectedPeers(sink);
          if (local) {
            answer.ended(collecting.here());
          } else {
            collecting.everywhere(answer);
          }
          answer.end();
        });
  }
}
