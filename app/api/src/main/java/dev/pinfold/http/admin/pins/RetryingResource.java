package dev.pinfold.http.admin.pins;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinDetails;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.http.admin.support.Scope;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Serves the requests that are still queued or pinning after a failed attempt. No store counts or
/// indexes them, so they are found by a limited scan of the pins with a failed placement.
public record RetryingResource(Services services) {

  private static final int PAGE = 25;
  private static final int PAGE_MAX = 100;
  private static final int SCANNED_MAX = 1_000;
  private static final int FOUND_MAX = 10_000;

  public void list(Exchange exchange) {
    Parameters parameters = Parameters.of(exchange, "owner", "limit", "cursor");
    int owner = Scope.of(exchange, services.owners()).number(parameters.required("owner"));
    int limit = (int) parameters.number("limit", PAGE, 0, PAGE_MAX);
    RequestId after = RequestFilter.behind(parameters.text("cursor"));
    exchange.hold(PinStreams.HELD_BYTES);

    NavigableMap<RequestId, PinStatus> found = new TreeMap<>(Comparator.reverseOrder());
    boolean exact = scan(owner, found);
    Set<RequestId> rest = (after == null ? found : found.tailMap(after, false)).keySet();
    List<RequestId> ids = rest.stream().limit(limit).toList();
    String next = limit > 0 && rest.size() > limit ? ids.getLast().toString() : null;
    PinStore store = services.store();
    PinJson pins = new PinJson(services.store(), services.peers(), services.owners());
    exchange.json(
        json -> {
          json.beginObject()
              .number("queued", Collections.frequency(found.values(), PinStatus.QUEUED))
              .number("pinning", Collections.frequency(found.values(), PinStatus.PINNING))
              .bool("exact", exact)
              .beginArray("pins");
          // Requests can be large, so each is read just before it is written.
          ids.stream()
              .map(store::request)
              .filter(Objects::nonNull)
              .<List<PinRequest>>map(List::of)
              .forEach(one -> pins.requests(one, PinDetails.read(store, one, true, true), json));
          json.endArray().text("next", next).endObject();
        });
  }

  /// Collects an owner's retrying requests, and returns whether it has found them all.
  private boolean scan(int owner, NavigableMap<RequestId, PinStatus> found) {
    String token = null;
    int scanned = 0;
    do {
      PinStore.PinPage page =
          services.store().unsettled(Set.of(PlacementStatus.FAILED), PAGE_MAX, token);
      for (Pin pin : page.pins()) {
        for (RequestRef ref : PinDetails.isRetrying(pin) ? pin.requests() : List.<RequestRef>of()) {
          if (!ref.id().isRetention()
              && ref.isActive()
              && (owner == RequestSearch.EVERYBODY || owner == ref.owner())) {
            found.put(ref.id(), pin.status());
          }
        }
      }
      scanned += Math.max(1, page.pins().size());
      token = page.next();
    } while (token != null && scanned < SCANNED_MAX && found.size() < FOUND_MAX);
    return token == null;
  }
}
