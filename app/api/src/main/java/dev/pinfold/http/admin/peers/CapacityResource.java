package dev.pinfold.http.admin.peers;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.service.AuditEvent;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.space.CollectionGate;
import dev.pinfold.pins.space.CollectionScheduler;
import dev.pinfold.pins.space.FleetSpace;
import dev.pinfold.pins.space.ProtectedPins;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Serves the peers' disk space, and controls garbage collection.
public record CapacityResource(Services services, Audit audit) {
  public void get(Exchange exchange) {
    Parameters.of(exchange);
    exchange.json(Json.document(this::printFleet));
  }

  private void printFleet(JsonWriter json) {
    FleetSpace fleet = services.work().space();
    json.beginObject()
        .number("capacity_bytes", fleet.total(PeerSpace::capacityBytes))
        .number("used_bytes", fleet.total(PeerSpace::usedBytes))
        .number("free_bytes", fleet.freeBytes())
        .number("allocated_bytes", fleet.total(PeerSpace::allocatedBytes));
    FleetSpace.Forecast forecast = fleet.forecast();
    if (forecast != null) {
      Instant full = forecast.full();
      json.number("growth_bytes_per_day", forecast.bytesPerDay())
          .text("full_at", full == null ? null : Rfc3339.format(full));
    }
    CollectionScheduler collections = fleet.collections();
    json.beginObject("gc")
        .number("watermark_percent", collections.watermark())
        .text("running", collections.running())
        .text("suspended", collections.watermark() == 0 ? null : collections.suspension())
        .text("paused_since", pausedSince())
        .endObject()
        .beginArray("peers");
    for (Peer peer : services.peers().all()) {
      json.beginObject().text("id", peer.id()).text("name", peer.name());
      print(services.peers().space(peer.id()), json);
      json.number("garbage_bytes", collections.garbageBytes(peer.id()));
      CollectionScheduler.Result last = collections.last(peer.id());
      if (last != null) {
        json.beginObject("last_gc")
            .text("at", Rfc3339.format(last.at()))
            .text("error", last.error())
            .endObject();
      }
      json.endObject();
    }
    json.endArray().endObject();
  }

  static void print(PeerSpace space, JsonWriter json) {
    PeerSpace.Disk disk = space.disk();
    json.beginObject("space")
        .number("capacity_bytes", space.capacityBytes())
        .number("used_bytes", space.usedBytes())
        .number("free_bytes", space.freeBytes())
        .number("room_bytes", space.room())
        .number("allocated_bytes", space.allocatedBytes())
        .number("pending_bytes", space.pendingBytes())
        .number("used_percent", space.usedPercent())
        .bool("full", space.isFull())
        .number("reserve_bytes", disk == null ? 0 : disk.reserveBytes())
        .bool("file_system_measured", disk != null && disk.fileSystem())
        .endObject();
  }

  private CollectionGate gate() {
    return new CollectionGate(services.registry());
  }

  private @Nullable String pausedSince() {
    Instant since = gate().pausedSince();
    return since == null ? null : Rfc3339.format(since);
  }

  public void pause(Exchange exchange) {
    Parameters.of(exchange);
    gate().pause(services.clock().instant());
    services.peers().all().forEach(peer -> services.work().requestHeartbeat(peer.id()));
    changed(exchange, "garbage collection paused");
  }

  public void resume(Exchange exchange) {
    Parameters.of(exchange);
    gate().resume();
    changed(exchange, "garbage collection resumed");
  }

  private void changed(Exchange exchange, String details) {
    audit.note(exchange, AuditEvent.Kind.CLUSTER_CHANGED, null, details);
    exchange.json(
        Json.document(json -> json.beginObject().text("paused_since", pausedSince()).endObject()));
  }

  public void protectedPins(Exchange exchange) {
    String after = Parameters.of(exchange, "after").text("after");
    ProtectedPins.Page page =
        new ProtectedPins(services.store(), services.health())
            .page(PeersResource.known(exchange, services.peers()), after);
    exchange.json(
        Json.document(json -> {
          json.beginObject().beginArray("pins");
          for (Pin pin : page.pins()) {
            json.beginObject()
                .text("cid", pin.cid().toString())
                .text("mode", pin.mode().word())
                .endObject();
          }
          json.endArray().text("next", page.next()).endObject();
        }));
  }

  public void collect(Exchange exchange) {
    Parameters.of(exchange);
    String id = services.collections().ask(PeersResource.known(exchange, services.peers()));
    exchange.answer(
        202,
        "application/json",
        Json.document(json -> json.beginObject().text("id", id).endObject()));
  }
}
