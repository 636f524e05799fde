package dev.pinfold.http.admin.owners;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.service.Services;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves an owner's pins that are unavailable or short of replicas. Health is not counted per
/// owner, so they are found by a limited scan of the service's unhealthy pins.
public record OwnerHealthResource(Services services) {

  private static final List<PinHealth> REPORTED =
      List.of(PinHealth.UNAVAILABLE, PinHealth.UNDER_REPLICATED);

  /// The most pins that are read for each reported health.
  private static final int SCANNED_MAX = 1_000;

  private static final int LISTED_MAX = 25;

  private record Finding(RequestRef request, PinHealth health) {}

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    int owner = Scope.of(exchange, services.owners()).owner(exchange.path("name")).number();
    exchange.hold(PinStreams.HELD_BYTES);
    Map<Cid, Finding> found = new LinkedHashMap<>();
    boolean counted = services.health().isEnabled();
    boolean exact = counted && scan(owner, found);
    exchange.json(
        Json.document(json -> {
          json.beginObject().bool("counted", counted).bool("exact", exact);
          for (PinHealth health : REPORTED) {
            json.number(
                health.word(),
                found.values().stream().filter(one -> one.health() == health).count());
          }
          json.beginArray("pins");
          for (Cid cid : found.keySet().stream().limit(LISTED_MAX).toList()) {
            Finding finding = Objects.requireNonNull(found.get(cid));
            PinRequest request = services.store().request(finding.request().id());
            json.beginObject()
                .text("cid", cid.toString())
                .text("name", request == null ? "" : request.spec().name())
                .text("health", finding.health().word())
                .endObject();
          }
          json.endArray().endObject();
        }));
  }

  /// Collects an owner's unhealthy pins, and returns whether it has found them all.
  private boolean scan(int owner, Map<Cid, Finding> found) {
    boolean exact = true;
    for (PinHealth health : REPORTED) {
      HealthMonitor.Page page = services.health().list(health, null, SCANNED_MAX);
      PinBatches.forEach(
          services.store(), page.cids(), (_, pins) -> pins.forEach(pin -> add(owner, pin, found)));
      exact &= page.next() == null;
    }
    return exact;
  }

  /// Judges a pin as its owner sees it, without the storage classes of other owners.
  private void add(int owner, @Nullable Pin pin, Map<Cid, Finding> found) {
    if (pin == null) {
      return;
    }
    List<RequestRef> own = pin.requests().ofOwner(owner);
    for (RequestRef request : own) {
      if (request.isActive() && !request.id().isRetention()) {
        Pin visible = services.peers().topology().view(pin, own);
        PinHealth health = services.health().of(visible);
        if (REPORTED.contains(health)) {
          found.put(pin.cid(), new Finding(request, health));
        }
        return;
      }
    }
  }
}
