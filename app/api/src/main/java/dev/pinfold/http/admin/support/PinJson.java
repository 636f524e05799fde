package dev.pinfold.http.admin.support;

import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.fields.ExtensionFields;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Scrubs;
import dev.pinfold.pins.states.RequestState;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Writes pins, requests and events in the admin API's JSON format.
public final class PinJson {

  private final PinStore store;
  private final Peers peers;
  private final Owners owners;

  private final boolean states;

  public PinJson(PinStore store, Peers peers, Owners owners) {
    this(store, peers, owners, false);
  }

  /// Returns a writer that adds each request's `state`, for which a list must read the errors.
  public PinJson withStates() {
    return new PinJson(store, peers, owners, true);
  }

  private PinJson(PinStore store, Peers peers, Owners owners, boolean states) {
    this.states = states;
    this.store = store;
    this.peers = peers;
    this.owners = owners;
  }

  /// Writes a request with all fields.
  public void request(PinRequest request, JsonWriter json) {
    requests(List.of(request), Details.NONE, json);
  }

  /// The optional fields of a list of requests.
  ///
  /// @param errors whether to show why an unfinished request has failed, and whether it is retried
  /// @param sizes whether to show the bytes that a request keeps
  public record Details(boolean errors, boolean sizes) {
    public static final Details NONE = new Details(false, false);
    public static final Details ALL = new Details(true, true);
  }

  /// Writes requests. It reads their pins only for the details, for a storage class, or during an
  /// outage.
  public void requests(List<PinRequest> requests, Details details, JsonWriter json) {
    Outages outages = peers.outages();
    for (int from = 0; from < requests.size(); from += PinStreams.PINS) {
      List<PinRequest> some =
          requests.subList(from, Math.min(requests.size(), from + PinStreams.PINS));
      List<Cid> cids =
          some.stream()
              .filter(request ->
                  details.sizes()
                      || (request.status() == PinStatus.PINNED
                          ? !outages.isEmpty()
                          : details.errors())
                      || PlacementNotes.label(request.spec()) != null)
              .map(PinRequest::cid)
              .distinct()
              .toList();
      Map<Cid, Pin> pins = PinBatches.byCid(store, cids);
      some.forEach(request -> request(request, pins.get(request.cid()), details, outages, json));
    }
  }

  /// Returns a pin without the replicas of storage classes that the caller does not use on it.
  public @Nullable Pin withinClasses(@Nullable Pin pin, Scope scope) {
    return pin == null || scope.only() == null
        ? pin
        : peers.topology().view(pin, scope.requests(pin));
  }

  /// @param shared the request's pin; null if it was not read
  private void request(
      PinRequest request, @Nullable Pin shared, Details details, Outages outages, JsonWriter json) {
    Pin pin = peers.topology().view(shared, request.id());
    PinStatus status = request.status();
    RequestState state = RequestState.of(status);
    String error = "";
    if (pin != null && status == PinStatus.PINNED && outages.isUnavailable(pin)) {
      status = outages.status(pin);
      state = RequestState.UNAVAILABLE;
      error = outages.reasons(pin).findFirst().orElse("");
    } else if (pin != null && status != PinStatus.PINNED && details.errors()) {
      state =
          status != PinStatus.FAILED && RequestState.isRetrying(pin)
              ? RequestState.RETRYING
              : state;
      error = pin.hasRejectedOnQuota(request.id()) ? OverQuota.REJECTED : failure(pin);
      error = error.isEmpty() && status == PinStatus.FAILED ? RequestState.ATTEMPTS_FAILED : error;
    }
    String waiting =
        pin == null || status == PinStatus.FAILED
            ? ""
            : peers.topology().waitReason(pin, request.spec());

    json.beginObject()
        .text("id", request.id().toString())
        .text("owner", owners.nameOf(request.owner()))
        .text("cid", request.cid().toString())
        .text("status", status.word())
        .text("created", Rfc3339.format(request.created()))
        .number("version", request.version())
        .bool("keyed", request.keyed());
    if (states) {
      json.text("state", state.word());
    }
    spec(request.spec(), json);
    if (!error.isEmpty()) {
      json.text("error", error);
    }
    if (!waiting.isEmpty()) {
      json.text("waiting", waiting);
    }
    if (state == RequestState.RETRYING) {
      json.bool("retrying", true);
    }
    if (details.sizes() && pin != null && !pin.isReleased() && pin.size() > 0) {
      json.number("size_bytes", pin.size());
    }
    json.endObject();
  }

  private static String failure(Pin pin) {
    return pin.placements().values().stream()
        .filter(placement -> placement.status() == PlacementStatus.FAILED)
        .map(Placement::error)
        .findFirst()
        .orElse("");
  }

  private static void spec(PinSpec spec, JsonWriter json) {
    Instant expireAt = spec.expireAt();
    json.text("name", spec.name())
        .text("type", spec.type().word())
        .text("mode", spec.mode().word())
        .number("max_depth", spec.maxDepth())
        .number("replication_min", spec.replicationMin())
        .number("replication_max", spec.replicationMax())
        .text("expire_at", expireAt == null ? null : Rfc3339.format(expireAt))
        .texts("metadata", spec.metadata())
        .texts("origins", spec.origins())
        .texts("user_allocations", PlacementNotes.preferred(spec))
        .text("pin_update", text(spec.pinUpdate()))
        .text("reference", text(spec.reference()))
        .number("shard_size", spec.shardSize());
    ExtensionFields.writeAll(spec, json);
  }

  private static @Nullable String text(@Nullable Cid cid) {
    return cid == null ? null : cid.toString();
  }

  /// Writes a pin with its placements, and some of its requests.
  public void pin(
      Pin pin, PinHealth health, Stream<PinRequest> requests, Scrubs scrubs, JsonWriter json) {
    Outages outages = peers.outages();
    PinStatus status = outages.status(pin);
    RequestState state = RequestState.of(pin, outages);

    json.beginObject()
        .text("cid", pin.cid().toString())
        .text("status", status.word())
        .text("state", state.word())
        .text("health", health.word())
        .number("version", pin.version())
        .text("created", Rfc3339.format(pin.created()))
        .text("updated", Rfc3339.format(pin.updated()))
        .number("size_bytes", pin.size())
        .text("mode", pin.mode().word())
        .bool("released", pin.isReleased())
        .number("replication_min", pin.replicationMin())
        .number("replication_max", pin.replicationMax())
        .texts("allocations", pin.allocations());
    replicasByTier(pin, json);
    placements(pin, outages, scrubs, json);
    json.number(
            "request_count", pin.requests().stream().filter(ref -> !ref.id().isMarker()).count())
        .beginArray("requests");
    requests.forEach(request -> request(request, pin, new Details(true, false), outages, json));

    json.endArray().endObject();
  }

  private void replicasByTier(Pin pin, JsonWriter json) {
    Topology topology = peers.topology();
    json.beginObject("tier_replicas");
    for (Tier tier : Tier.values()) {
      json.number(
          tier.word(),
          pin.placements().entrySet().stream()
              .filter(each ->
                  each.getValue().status() == PlacementStatus.PINNED
                      && topology.isInTier(each.getKey(), tier))
              .count());
    }
    json.endObject();
  }

  /// Writes a pin with its first matching placement and the number of matching placements.
  public void unsettled(Pin pin, List<Map.Entry<String, Placement>> matching, JsonWriter json) {
    json.beginObject()
        .text("cid", pin.cid().toString())
        .text("name", pin.spec().name())
        .text("status", pin.status().word())
        .text("state", RequestState.of(pin, peers.outages()).word())
        .number("matching", matching.size())
        .text("peer", matching.getFirst().getKey())
        .name("placement");
    placement(
        matching.getFirst().getKey(), matching.getFirst().getValue(), peers.outages(), null, json);
    json.endObject();
  }

  private static void placements(Pin pin, Outages outages, Scrubs scrubs, JsonWriter json) {
    json.beginObject("placements");
    pin.placements()
        .forEach((peer, placement) ->
            placement(peer, placement, outages, scrubs.verified(peer, placement), json.name(peer)));
    json.endObject();
  }

  private static void placement(
      String peer, Placement stored, Outages outages, @Nullable Instant verified, JsonWriter json) {
    Placement placement = outages.placement(peer, stored);
    Instant due = placement.due();
    json.beginObject()
        .text("status", placement.status().word())
        .bool("peer_down", outages.reason(peer) != null)
        .number("epoch", placement.epoch())
        .number("attempts", placement.attempts())
        .text("error", placement.status() == PlacementStatus.PINNING ? "" : placement.error())
        .text("waiting", placement.waitReason())
        .text("assigned", Rfc3339.format(placement.assigned()))
        .text("observed", Rfc3339.format(placement.observed()))
        .text("verified", timeOrNull(verified))
        .text("hashed", timeOrNull(placement.evidence().hashed()))
        .text("synced", timeOrNull(placement.evidence().synced()))
        .bool("damaged", placement.evidence().damaged())
        .text("due", due == null ? null : Rfc3339.format(due))
        .endObject();
  }

  /// Writes the statuses of a pin's placements by peer.
  public static void statuses(Pin pin, Outages outages, JsonWriter json) {
    json.beginObject("placements");
    pin.placements()
        .forEach((peer, placement) ->
            json.text(peer, outages.placement(peer, placement).status().word()));
    json.endObject();
  }

  /// Writes the number of placements by status.
  public static void counts(Map<PlacementStatus, Long> counts, JsonWriter json) {
    json.beginObject("placements");
    for (PlacementStatus status : PlacementStatus.values()) {
      json.number(status.word(), counts.getOrDefault(status, 0L));
    }
    json.endObject();
  }

  /// Writes an event. An owner does not see the actor of an event that all owners share.
  public void event(PinEvent event, Scope scope, JsonWriter json) {
    EventDetails details = EventDetails.of(event);
    String actor = event.kind() == PinEvent.Kind.EXPIRED ? "expiry" : details.actor();
    json.beginObject()
        .text("at", Rfc3339.format(event.at()))
        .text("kind", event.kind().name().toLowerCase(Locale.ROOT))
        .text("owner", event.owner() == 0 ? null : owners.nameOf(event.owner()))
        .text("peer", event.peer().isEmpty() ? null : event.peer())
        .text("request", Objects.toString(details.request(), null))
        .text("actor", scope.has(event.owner()) ? actor : null)
        .text("details", details.text())
        .endObject();
  }

  /// Returns the response to a request for a count.
  public static byte[] tally(Tally tally) {
    return Json.document(json ->
        json.beginObject().number("count", tally.count()).bool("exact", tally.exact()).endObject());
  }

  public static @Nullable String timeOrNull(@Nullable Instant time) {
    return time == null ? null : Rfc3339.format(time);
  }
}
