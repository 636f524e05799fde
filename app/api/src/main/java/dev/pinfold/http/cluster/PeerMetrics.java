package dev.pinfold.http.cluster;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The IPFS Cluster REST routes for the peers' metrics and alerts, derived from their heartbeats.
final class PeerMetrics {

  private static final String FREE_SPACE = "freespace";
  private static final String PING = "ping";
  private static final String PIN_QUEUE = "pinqueue";
  private static final String TAG = "tag:";
  private static final Duration LIFETIME = Duration.ofSeconds(30);

  /// IPFS Cluster's default `weight_bucket_size`.
  private static final long QUEUE_BUCKET = 100_000;

  private final Peers peers;
  private final PinStore store;
  private final Clock clock;

  PeerMetrics(Peers peers, PinStore store, Clock clock) {
    this.peers = peers;
    this.store = store;
    this.clock = clock;
  }

  void names(Exchange exchange) {
    SortedSet<String> names = new TreeSet<>(List.of(FREE_SPACE, PING, PIN_QUEUE));
    peers.all().forEach(peer -> peer.tags().keySet().forEach(tag -> names.add(TAG + tag)));
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              names.forEach(json::text);
              json.endArray();
            }));
  }

  void values(Exchange exchange) {
    String name = exchange.path("name");
    List<Peer> reporting = peers.all().stream().filter(peer -> has(peer, name)).toList();
    if (reporting.isEmpty()) {
      exchange.json(Json.document(JsonWriter::nul));
      return;
    }
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              reporting.forEach(peer -> metric(name, peer, json).endObject());
              json.endArray();
            }));
  }

  void alerts(Exchange exchange) {
    exchange.json(
        Json.document(
            json -> {
              json.beginArray();
              for (Peer peer : peers.all()) {
                if (!peers.isAlive(peer)) {
                  metric(PING, peer, json)
                      .text("triggered_at", Rfc3339.format(peer.seen()))
                      .endObject();
                }
              }
              json.endArray();
            }));
  }

  private static boolean has(Peer peer, String name) {
    return switch (name) {
      case FREE_SPACE, PING, PIN_QUEUE -> true;
      default -> name.startsWith(TAG) && peer.tags().containsKey(name.substring(TAG.length()));
    };
  }

  private record Reading(String value, long weight) {}

  private Reading read(String name, Peer peer) {
    return switch (name) {
      case FREE_SPACE -> new Reading(Long.toString(peer.freeBytes()), peer.freeBytes());
      case PING -> new Reading(ping(peer), 0);
      case PIN_QUEUE -> {
        long queued = store.placementCounts(peer.id()).getOrDefault(PlacementStatus.QUEUED, 0L);
        yield new Reading(Long.toString(queued), -queued / QUEUE_BUCKET);
      }
      default -> new Reading(peer.tags().getOrDefault(name.substring(TAG.length()), ""), 0);
    };
  }

  private static String ping(Peer peer) {
    byte[] value =
        Json.document(
            json -> {
              json.beginObject().text("peer_name", peer.name());
              if (!peer.ipfsId().isEmpty()) {
                json.text("ipfs_id", peer.ipfsId());
              }
              if (!peer.ipfsAddresses().isEmpty()) {
                json.texts("ipfs_addresses", peer.ipfsAddresses());
              }
              json.endObject();
            });
    return new String(value, StandardCharsets.UTF_8).strip();
  }

  /// Writes a metric and leaves its object open.
  private JsonWriter metric(String name, Peer peer, JsonWriter json) {
    Instant expire = peer.seen().plus(LIFETIME);
    Reading reading = read(name, peer);
    return json.beginObject()
        .text("name", name)
        .text("peer", peer.id())
        .text("value", reading.value())
        .number("expire", nanos(expire))
        .bool("valid", expire.isAfter(clock.instant()))
        .number("weight", reading.weight())
        .bool("partitionable", name.startsWith(TAG))
        .number("received_at", nanos(peer.seen()));
  }

  private static long nanos(Instant time) {
    return Math.addExact(Math.multiplyExact(time.getEpochSecond(), 1_000_000_000L), time.getNano());
  }
}
