package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.RequestFilter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.RequestPage;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.service.RequestSearch;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists the requests of the pins with one health. The cursor is the last CID that is completely
/// listed, or `CID.REQUEST` if the page ends within the requests of a pin.
record HealthFilter(PinStore store, HealthMonitor monitor) {

  /// An exempt pin usually has no request to list.
  private static final List<PinHealth> SELECTABLE =
      List.copyOf(EnumSet.complementOf(EnumSet.of(PinHealth.EXEMPT)));

  static PinHealth parse(String word) {
    return SELECTABLE.stream()
        .filter(health -> health.word().equals(word.replace('-', '_')))
        .findAny()
        .orElseThrow(
            () ->
                Parameters.invalid(
                    "health",
                    word,
                    SELECTABLE.stream().map(PinHealth::word).collect(Collectors.joining(", "))));
  }

  /// Reads at most `limit` requests, so a page can be short without being the last.
  RequestPage page(PinHealth health, RequestQuery query, int limit, @Nullable String cursor) {
    List<String> parts = cursor == null ? List.of() : List.of(cursor.split("\\.", 2));
    Cid after = parts.isEmpty() ? null : cursorCid(parts.getFirst());
    RequestId listed = parts.size() < 2 ? null : RequestFilter.behind(parts.getLast());
    HealthMonitor.Page page =
        after != null && listed != null
            ? new HealthMonitor.Page(List.of(after), after)
            : monitor.list(health, after, limit);

    List<PinRequest> found = new ArrayList<>();
    int read = 0;
    long bytes = 0;
    for (Cid cid : page.cids()) {
      List<RequestId> ids = requests(store.pin(cid), query.owner(), listed);
      for (RequestId id : ids) {
        PinRequest request = store.request(id);
        if (request != null && query.withOwner(request.owner()).matches(request)) {
          found.add(request);
          bytes += request.spec().heapBytes();
        }
        if (++read == limit || bytes >= PinStore.PAGE_BYTES) {
          return new RequestPage(found, id.equals(ids.getLast()) ? cid.toString() : cid + "." + id);
        }
      }
    }
    return new RequestPage(found, page.next() == null ? null : page.next().toString());
  }

  private static List<RequestId> requests(@Nullable Pin pin, int owner, @Nullable RequestId after) {
    if (pin == null) {
      return List.of();
    }
    return pin.requests().stream()
        .filter(RequestRef::isActive)
        .filter(ref -> owner == RequestSearch.EVERYBODY || ref.owner() == owner)
        .map(RequestRef::id)
        .filter(id -> after == null || id.compareTo(after) > 0)
        .toList();
  }

  private static Cid cursorCid(String text) {
    try {
      return Cid.parse(text);
    } catch (ProblemException _) {
      throw Parameters.invalid("cursor", text, "the \"next\" value of the previous page");
    }
  }
}
