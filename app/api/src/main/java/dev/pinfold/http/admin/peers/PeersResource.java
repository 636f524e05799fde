package dev.pinfold.http.admin.peers;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.exchange.PeerIdRule;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Serves the routes that show and remove IPFS peers.
public final class PeersResource {

  /// Names the session of an agent.
  static final String SESSION_HEADER = "X-Pinfold-Session";

  private final Peers peers;
  private final Reconciler reconciler;
  private final PinStore store;
  private final HealthMonitor health;
  private final Audit audit;

  public PeersResource(
      Peers peers, Reconciler reconciler, PinStore store, HealthMonitor health, Audit audit) {
    this.peers = peers;
    this.reconciler = reconciler;
    this.store = store;
    this.health = health;
    this.audit = audit;
  }

  /// The id in the path.
  public static String id(Exchange exchange) {
    return PeerIdRule.check("peer", exchange.path("peer"));
  }

  /// The peer in the path, which must have sent a heartbeat.
  static String known(Exchange exchange, Peers peers) {
    String id = id(exchange);
    if (peers.find(id) == null) {
      throw notFound(id);
    }
    String session = exchange.header(SESSION_HEADER);
    if (session != null) {
      peers.sessions().check(id, session);
    }
    return id;
  }

  /// Reads the optional field `tags` of a request.
  public static Map<String, String> tags(Members body) {
    return Heartbeat.tags(body.object());
  }

  static RuntimeException notFound(String id) {
    return Failure.of(404, ErrorCodes.PEER_NOT_FOUND, "Peer not found.").with("peer", id).raise();
  }

  public void list(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "after", "limit");
    int limit = (int) parameters.number("limit", Peers.PEERS_MAX, 1, Peers.PEERS_MAX);
    List<Peer> found =
        peers.after(Objects.requireNonNullElse(parameters.text("after"), ""), limit + 1);
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("peers");
          found.stream().limit(limit).forEach(peer -> print(peer, json));
          json.endArray();
          if (found.size() > limit) {
            json.text("next", found.get(limit - 1).id());
          }
          json.endObject();
        }));
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    String id = id(exchange);
    Peer peer = peers.find(id);
    if (peer == null) {
      throw notFound(id);
    }
    exchange.json(Json.document(json -> print(peer, json)));
  }

  /// Counts the pins that would have no replica without a peer.
  public void lastReplicas(Exchange exchange) {
    Parameters.of(exchange);
    String id = id(exchange);
    if (peers.find(id) == null && !hasPlacements(id)) {
      throw notFound(id);
    }
    PinStore.Tally tally = health.lastReplicas(id);
    int uploads = reconciler.modes().unreplicatedUploads(List.of(id)).size();
    exchange.json(
        PinJson.tally(new PinStore.Tally(tally.count() + uploads, tally.exact() && uploads == 0)));
  }

  private boolean hasPlacements(String id) {
    return store.placementCounts(id).values().stream().anyMatch(placements -> placements > 0);
  }

  /// Removes a peer and reallocates its pins. This also works for a peer known only from its
  /// placements, as after an import or an interrupted removal.
  public void remove(Exchange exchange) {
    Parameters.of(exchange);
    String id = id(exchange);
    boolean isNamed = hasPlacements(id);
    Peer removed = peers.remove(id);
    if (removed == null && !isNamed) {
      throw notFound(id);
    }
    reconciler.triggers().removed(id);
    audit.note(
        exchange,
        AuditEvent.Kind.PEER_REMOVED,
        null,
        removed == null || removed.name().isEmpty() || removed.name().equals(id)
            ? id
            : id + " (" + removed.name() + ")");
    exchange.empty(204);
  }

  private void print(Peer peer, JsonWriter json) {
    Map<PlacementStatus, Long> counts = store.placementCounts(peer.id());
    long queue = 0;
    for (Map.Entry<PlacementStatus, Long> count : counts.entrySet()) {
      queue += count.getKey().isSettled() ? 0 : count.getValue();
    }
    Instant down = peers.downSince(peer);
    json.beginObject()
        .text("id", peer.id())
        .text("name", peer.name())
        .bool("alive", peers.isAlive(peer))
        .bool("confirmed", peers.confirmations().hasConfirmedAll(peer.id()))
        .text("seen", Rfc3339.format(peer.seen()))
        .text("joined", Rfc3339.format(peer.joined()))
        .text("agent_version", peer.version())
        .texts("tags", peer.tags())
        .beginObject("ipfs")
        .bool("up", peer.error().isEmpty())
        .text("error", peer.error())
        .text("down_since", down == null ? null : Rfc3339.format(down))
        .text("peer_id", peer.ipfsId())
        .text("version", peers.daemonVersion(peer.id()))
        .bool("isolated", peers.mesh().isIsolated(peer))
        .texts("addresses", peer.ipfsAddresses())
        .number("free_bytes", peer.freeBytes())
        .number("repo_bytes", peer.repoBytes())
        .endObject();
    CapacityResource.print(peers.space(peer.id()), json);
    PoolJson.print(peers.space(peer.id()).pool(), json);
    RepairResource.printMode(peer.id(), peers, reconciler.modes(), json);
    PinJson.counts(counts, json);
    json.number("queue", queue).endObject();
  }
}
