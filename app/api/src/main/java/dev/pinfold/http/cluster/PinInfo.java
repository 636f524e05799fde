package dev.pinfold.http.cluster;

import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Priority;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Writes the per-peer status of pins in IPFS Cluster's format, using the peers known at
/// construction. With a filter, only matching peers are written, and a pin matches if any of its
/// peers does.
/// Thread-safe.
final class PinInfo {

  private static final int PRIORITY_ATTEMPTS_MAX = 5;
  private static final Duration PRIORITY_AGE_MAX = Duration.ofDays(1);

  private final Map<String, Peer> peers = new LinkedHashMap<>();
  private final Outages outages;
  private final Topology topology;
  private final Set<TrackerStatus> wanted;
  private final @Nullable String only;
  private final Instant now;

  /// @param wanted the statuses to print; empty for all
  PinInfo(Peers known, Set<TrackerStatus> wanted, Instant now) {
    this(known, wanted, null, now);
  }

  /// @param only the one peer to consider; null for all
  PinInfo(Peers known, Set<TrackerStatus> wanted, @Nullable String only, Instant now) {
    for (Peer peer : known.all()) {
      peers.put(peer.id(), peer);
    }
    this.only = only;
    this.outages = known.outages();
    this.topology = known.topology();
    this.wanted = wanted;
    this.now = now;
  }

  // ---- the filter

  /// Returns whether a pin matches the filter.
  boolean matches(Pin pin) {
    if (wanted.isEmpty()) {
      return !pin.isReleased();
    }
    Map<String, Placement> placements = pin.placements();
    if (only != null) {
      return wanted.contains(status(only, pin, placements.get(only)));
    }
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      if (wanted.contains(status(entry.getKey(), pin, entry.getValue()))) {
        return true;
      }
    }
    // Peers without a placement have a status, too.
    return wanted.contains(TrackerStatus.of(pin, null))
        && !placements.keySet().containsAll(peers.keySet());
  }

  /// Returns the placement statuses under which the work queues contain every matching pin, or null
  /// if a full scan is needed.
  @Nullable Set<PlacementStatus> queued(PinStore store) {
    Set<PlacementStatus> statuses = TrackerStatus.placements(wanted);
    if (wanted.contains(TrackerStatus.CLUSTER_ERROR)) {
      statuses.addAll(unanswered(store));
    }
    boolean inQueues =
        !wanted.isEmpty()
            && TrackerStatus.OF_PLACEMENTS.containsAll(wanted)
            && statuses.stream().noneMatch(PlacementStatus::isSettled);
    return inQueues ? statuses : null;
  }

  /// Returns the statuses of placements on unavailable peers, from the per-peer counts.
  private Set<PlacementStatus> unanswered(PinStore store) {
    Set<PlacementStatus> found = EnumSet.noneOf(PlacementStatus.class);
    // The remainder of the totals belongs to unknown peers.
    Map<PlacementStatus, Long> others = new EnumMap<>(store.placementCounts(null));
    for (String id : peers.keySet()) {
      store
          .placementCounts(id)
          .forEach(
              (status, count) -> {
                others.merge(status, -count, Long::sum);
                if (count > 0 && !isAvailable(id)) {
                  found.add(status);
                }
              });
    }
    others.forEach(
        (status, count) -> {
          if (count > 0) {
            found.add(status);
          }
        });
    return found;
  }

  // ---- printing

  /// @param pin null for a CID that is not pinned
  byte[] document(Cid cid, @Nullable Pin pin) {
    return Json.document(json -> write(cid, pin, json));
  }

  void write(Cid cid, @Nullable Pin pin, JsonWriter json) {
    PinSpec spec = pin == null ? PinSpec.DEFAULT : pin.spec();
    json.beginObject()
        .text("cid", cid.toString())
        .text("name", spec.name())
        .texts("allocations", pin == null ? List.of() : pin.allocations())
        .texts("origins", spec.origins())
        .text("created", Rfc3339.format(pin == null ? Rfc3339.ZERO : pin.created()))
        .texts("metadata", spec.metadata().isEmpty() ? null : spec.metadata());
    ExtensionFields.write(spec, json);
    String waiting = pin == null ? "" : topology.waitReason(pin, spec);
    if (!waiting.isEmpty()) {
      json.text("waiting", waiting);
    }
    json.beginObject("peer_map");
    Map<String, Placement> placements = pin == null ? Map.of() : pin.placements();
    for (String id : peers.keySet()) {
      peer(id, pin, placements.get(id), json);
    }
    placements.forEach(
        (id, placement) -> {
          if (!peers.containsKey(id)) {
            peer(id, pin, placement, json);
          }
        });
    json.endObject().endObject();
  }

  private boolean isAvailable(String id) {
    return peers.containsKey(id) && outages.reason(id) == null;
  }

  /// Returns `cluster_error` for a placement on a peer whose agent or daemon is down, as IPFS
  /// Cluster does.
  private TrackerStatus status(String id, @Nullable Pin pin, @Nullable Placement placement) {
    return placement == null || isAvailable(id)
        ? TrackerStatus.of(pin, placement)
        : TrackerStatus.CLUSTER_ERROR;
  }

  private void peer(String id, @Nullable Pin pin, @Nullable Placement placement, JsonWriter json) {
    TrackerStatus status = status(id, pin, placement);
    if ((only != null && !only.equals(id)) || (!wanted.isEmpty() && !wanted.contains(status))) {
      return;
    }
    Peer peer = peers.get(id);
    json.beginObject(id).text("peername", peer == null ? "" : peer.name());
    if (peer != null && !peer.ipfsId().isEmpty()) {
      json.text("ipfs_peer_id", peer.ipfsId());
    }
    if (peer != null && !peer.ipfsAddresses().isEmpty()) {
      json.texts("ipfs_peer_addresses", peer.ipfsAddresses());
    }
    json.text("status", status.word())
        .text("timestamp", Rfc3339.format(placement == null ? now : placement.observed()))
        .text("error", error(id, status, placement))
        .number("attempt_count", attempts(placement))
        .bool("priority_pin", pin != null && placement != null && isUrgent(pin, placement, now));
    Instant due = placement == null ? null : placement.due();
    if (status == TrackerStatus.PIN_ERROR && due != null) {
      json.text("next_retry", Rfc3339.format(due));
    }
    json.endObject();
  }

  /// Counts the attempt that is in progress too, as IPFS Cluster does.
  private static int attempts(@Nullable Placement placement) {
    if (placement == null) {
      return 0;
    }
    boolean running =
        placement.status() == PlacementStatus.PINNING
            || placement.status() == PlacementStatus.UNPINNING;
    return placement.attempts() + (running ? 1 : 0);
  }

  private String error(String id, TrackerStatus status, @Nullable Placement placement) {
    if (status == TrackerStatus.CLUSTER_ERROR) {
      return Objects.requireNonNullElse(outages.reason(id), "unknown peer");
    }
    return placement == null ? "" : placement.error();
  }

  private static boolean isUrgent(Pin pin, Placement placement, Instant now) {
    return placement.status() != PlacementStatus.PINNED
        && pin.spec().type() == PinType.DATA
        && pin.spec().priority() != Priority.LOW
        && placement.attempts() <= PRIORITY_ATTEMPTS_MAX
        && pin.created().plus(PRIORITY_AGE_MAX).isAfter(now);
  }
}
