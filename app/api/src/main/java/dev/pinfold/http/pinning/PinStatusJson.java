package dev.pinfold.http.pinning;

import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.rules.NoSpace;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.QuotaFailures;
import dev.pinfold.pins.states.RequestState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes requests as the specification's `PinStatus` and `PinResults`.
final class PinStatusJson {

  private static final int ERRORS_MAX = 3;

  private final PinStore store;
  private final Peers peers;
  private final Delegates delegates;

  PinStatusJson(PinStore store, Peers peers, Delegates delegates) {
    this.store = store;
    this.peers = peers;
    this.delegates = delegates;
  }

  /// `PinStatus`
  byte[] one(PinRequest request) {
    return one(request, null);
  }

  /// `PinStatus`
  ///
  /// @param known the pin that the request is on; null if it has to be read
  byte[] one(PinRequest request, @Nullable Pin known) {
    Map<Cid, Pin> pins = known == null ? pins(List.of(request)) : Map.of(known.cid(), known);
    return Json.document(json -> write(request, pins, json));
  }

  /// `PinResults`
  void results(Listing page, JsonWriter json) {
    json.beginObject()
        .number("count", Math.min(page.count(), Integer.MAX_VALUE))
        .beginArray("results");
    page.forEach(requests -> {
      for (int from = 0; from < requests.size(); from += PinStreams.PINS) {
        List<PinRequest> some =
            requests.subList(from, Math.min(requests.size(), from + PinStreams.PINS));
        Map<Cid, Pin> pins = pins(some);
        some.forEach(request -> write(request, pins, json));
      }
    });
    json.endArray().endObject();
  }

  /// Returns the response lines of a bulk request, in the order of the requests.
  ///
  /// @param lines the line number of each request
  List<byte[]> lines(List<PinRequest> requests, List<Long> lines) {
    Map<Cid, Pin> pins = pins(requests);
    byte[][] documents = new byte[requests.size()][];
    for (int i = 0; i < documents.length; i++) {
      PinRequest request = requests.get(i);
      long line = lines.get(i);
      documents[i] =
          Json.document(json -> {
            json.beginObject().number("line", line).name("pin");
            write(request, pins, json);
            json.endObject();
          });
    }
    return List.of(documents);
  }

  private void write(PinRequest request, Map<Cid, Pin> pins, JsonWriter json) {
    Pin stored = pins.get(request.cid());
    Topology topology = peers.topology();
    Pin pin = topology.view(stored, request.id());
    Outages outages = peers.outages();
    PinStatus status = request.status();

    String error = status == PinStatus.PINNED ? "" : details(pin, status);
    if (pin != null && error.isEmpty()) {
      error = topology.waitReason(pin, request.spec());
    }
    if (error.isEmpty() && status == PinStatus.FAILED) {
      error = RequestState.ATTEMPTS_FAILED;
    }
    if (pin != null && pin.hasRejectedOnQuota(request.id())) {
      error = OverQuota.REJECTED;
    } else if (status == PinStatus.PINNED && pin != null && outages.isUnavailable(pin)) {
      status = outages.status(pin);
      error = outages.reasons(pin).limit(ERRORS_MAX).collect(Collectors.joining("; "));
    }
    write(request, pin, status, error, json);
  }

  /// `PinStatus` of a request that was removed because of its owner's byte quota.
  byte[] one(QuotaFailures.Failed failed) {
    return Json.document(
        json -> write(failed.request(), null, PinStatus.FAILED, failed.reason(), json));
  }

  private void write(
      PinRequest request, @Nullable Pin pin, PinStatus status, String error, JsonWriter json) {
    json.beginObject()
        .text("requestid", request.id().toString())
        .text("status", status.word())
        .text("created", created(request))
        .beginObject("pin");
    PinObject.write(request.cid(), request.spec(), json);
    json.endObject().texts("delegates", delegates.of(request, pin));
    Map<String, String> info = new TreeMap<>();
    if (!error.isEmpty()) {
      info.put("status_details", error);
    }
    if (pin != null && pin.size() > 0) {
      info.put("dag_size", Long.toString(pin.size()));
    }
    if (!info.isEmpty()) {
      json.texts("info", info);
    }
    json.endObject();
  }

  /// Returns the creation time from the ID, which is the sort key of lists. It always has three
  /// fractional digits, because clients send it back to paginate and some keep no more.
  static String created(PinRequest request) {
    String text = Rfc3339.format(Instant.ofEpochMilli(request.id().millis()));
    String upToSecond = text.substring(0, 19);
    String fraction = text.length() == 20 ? "." : text.substring(19, text.length() - 1);
    return upToSecond + fraction + "0".repeat(4 - fraction.length()) + "Z";
  }

  /// Loads the pins of requests, for their sizes, peers and errors.
  private Map<Cid, Pin> pins(List<PinRequest> requests) {
    return PinBatches.byCid(store, requests.stream().map(PinRequest::cid).distinct().toList());
  }

  /// Returns why a request has failed or is still waiting, as far as its peers have reported that.
  private static String details(@Nullable Pin pin, PinStatus status) {
    if (pin == null) {
      return "";
    }
    boolean failed = status == PinStatus.FAILED;
    return pin.placements().values().stream()
        .filter(placement ->
            placement.status() == PlacementStatus.FAILED
                || (!failed && placement.status() == PlacementStatus.PINNING))
        .filter(placement -> !placement.error().isEmpty())
        .map(failed ? Placement::error : Placement::waitReason)
        .map(NoSpace::summary)
        .distinct()
        .limit(ERRORS_MAX)
        .collect(Collectors.joining("; "));
  }
}
