package dev.pinfold.pins.states;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists and counts requests by [RequestState]. The retrying and the unavailable ones are found by
/// a limited scan, and are left out of the other states. Thread-safe.
public record StateSearch(Services services) {

  private static final int SCAN_PAGE = 100;
  private static final int SCANNED_MAX = 1_000;
  private static final int FOUND_MAX = 10_000;

  /// The requests that are in a derived state.
  ///
  /// @param stored their stored statuses, newest first
  /// @param exact whether the scan has found all of them
  public record Scan(NavigableMap<RequestId, PinStatus> stored, boolean exact) {

    /// Returns the number of requests with a stored status.
    public long count(PinStatus status) {
      return stored.values().stream().filter(status::equals).count();
    }
  }

  /// Finds the requests of one owner or of [all][RequestSearch#EVERYBODY] in a derived state.
  public Scan scan(int owner, RequestState derived) {
    NavigableMap<RequestId, PinStatus> found = new TreeMap<>(Comparator.reverseOrder());
    boolean exact =
        derived == RequestState.RETRYING
            ? scanRetrying(owner, found)
            : scanUnavailable(owner, found);
    return new Scan(found, exact);
  }

  private boolean scanRetrying(int owner, Map<RequestId, PinStatus> found) {
    String token = null;
    int scanned = 0;
    do {
      PinStore.PinPage page =
          services.store().unsettled(Set.of(PlacementStatus.FAILED), SCAN_PAGE, token);
      page.pins().forEach(pin -> add(owner, pin, RequestState.RETRYING, found));
      scanned += Math.max(1, page.pins().size());
      token = page.next();
    } while (token != null && scanned < SCANNED_MAX && found.size() < FOUND_MAX);
    return token == null;
  }

  private boolean scanUnavailable(int owner, Map<RequestId, PinStatus> found) {
    Outages outages = services.peers().outages();
    if (outages.isEmpty() || !services.health().isEnabled()) {
      return outages.isEmpty();
    }
    HealthMonitor.Page page;
    try {
      page = services.health().list(PinHealth.UNAVAILABLE, null, SCANNED_MAX);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.HEALTH_NOT_READY)) {
        return false;
      }
      throw e;
    }
    for (Pin pin : PinBatches.abridged(services.store(), page.cids())) {
      if (pin != null && found.size() < FOUND_MAX) {
        add(owner, pin, RequestState.UNAVAILABLE, found);
      }
    }
    return page.next() == null && found.size() < FOUND_MAX && services.health().hasCountedPeers();
  }

  private void add(int owner, Pin pin, RequestState state, Map<RequestId, PinStatus> found) {
    for (RequestRef ref :
        owner == RequestSearch.EVERYBODY ? pin.requests() : pin.requests().ofOwner(owner)) {
      if (ref.isActive() && !ref.id().isRetention() && stateOf(pin, ref.id()) == state) {
        found.put(ref.id(), pin.statusOf(ref));
      }
    }
  }

  /// Returns null if the request is gone.
  private @Nullable RequestState stateOf(@Nullable Pin pin, RequestId id) {
    Pin own = services.peers().topology().view(pin, id);
    return own == null ? null : RequestState.of(own, services.peers().outages());
  }

  /// Returns an owner's counts, or null for all owners if they are too many.
  public @Nullable Map<RequestState, Tally> counts(int owner) {
    Map<PinStatus, Long> stored =
        owner == RequestSearch.EVERYBODY
            ? services.search().totals()
            : services.store().requestCounts(owner);
    if (stored == null) {
      return null;
    }
    Scan retrying = scan(owner, RequestState.RETRYING);
    Scan unavailable = scan(owner, RequestState.UNAVAILABLE);
    Map<RequestState, Tally> counts = new EnumMap<>(RequestState.class);
    counts.put(RequestState.RETRYING, new Tally(retrying.stored().size(), retrying.exact()));
    counts.put(
        RequestState.UNAVAILABLE, new Tally(unavailable.stored().size(), unavailable.exact()));
    for (PinStatus status : PinStatus.values()) {
      long others = retrying.count(status) + unavailable.count(status);
      counts.put(
          RequestState.of(status),
          new Tally(Math.max(0, stored.getOrDefault(status, 0L) - others), true));
    }
    return counts;
  }

  /// Counts like [RequestSearch#count]. Requests that a scan misses count under their stored
  /// status.
  ///
  /// @param state null for any
  public Tally count(RequestQuery query, @Nullable RequestState state, int max) {
    if (state == null) {
      return services.search().count(query, max);
    }
    if (state.isDerived()) {
      Scan scan = scan(query.owner(), state);
      return new Tally(countMatches(scan, query), scan.exact());
    }
    RequestQuery stored = withStatusOf(query, state);
    Tally all = services.search().count(stored, max);
    long others =
        switch (state) {
          case PINNED -> countMatches(scan(query.owner(), RequestState.UNAVAILABLE), stored);
          case QUEUED, PINNING -> countMatches(scan(query.owner(), RequestState.RETRYING), stored);
          default -> 0;
        };
    return new Tally(Math.max(0, all.count() - others), all.exact());
  }

  private static RequestQuery withStatusOf(RequestQuery query, RequestState state) {
    return query.withStatuses(Set.of(PinStatus.valueOf(state.name())));
  }

  private long countMatches(Scan scan, RequestQuery query) {
    return scan.stored().entrySet().stream()
        .filter(entry -> query.statuses().isEmpty() || query.statuses().contains(entry.getValue()))
        .filter(entry -> query.isByStatus() || match(entry.getKey(), query) != null)
        .count();
  }

  private @Nullable PinRequest match(RequestId id, RequestQuery query) {
    PinRequest request = services.store().request(id);
    return request != null && query.withOwner(id.owner()).matches(request) ? request : null;
  }

  /// Lists like [RequestSearch#list]. A page can be short or empty without being the last.
  ///
  /// @param state null for any
  public RequestSearch.Page list(
      RequestQuery query, @Nullable RequestState state, int max, @Nullable RequestId behind) {
    if (state == null) {
      return services.search().list(query, max, behind);
    }
    if (state.isDerived()) {
      return page(scan(query.owner(), state), query, max, behind);
    }
    RequestSearch.Page page = services.search().list(withStatusOf(query, state), max, behind);
    Outages outages = services.peers().outages();
    if (state == RequestState.FAILED || (state == RequestState.PINNED && outages.isEmpty())) {
      return page;
    }
    List<Cid> cids = page.requests().stream().map(PinRequest::cid).distinct().toList();
    Map<Cid, Pin> pins = PinBatches.byCid(services.store(), cids);
    return new RequestSearch.Page(
        page.requests().stream()
            .filter(request -> {
              RequestState now = stateOf(pins.get(request.cid()), request.id());
              return now == null || !now.isDerived();
            })
            .toList(),
        page.next());
  }

  /// Returns a page of the requests that a scan has found.
  public RequestSearch.Page page(
      Scan scan, RequestQuery query, int max, @Nullable RequestId behind) {
    List<PinRequest> found = new ArrayList<>();
    long bytes = 0;
    for (RequestId id :
        (behind == null ? scan.stored() : scan.stored().tailMap(behind, false)).keySet()) {
      PinRequest request = match(id, query);
      if (request != null) {
        if (found.size() == max || bytes >= PinStore.PAGE_BYTES) {
          return new RequestSearch.Page(found, found.isEmpty() ? null : found.getLast().id());
        }
        found.add(request);
        bytes += request.spec().heapBytes();
      }
    }
    return new RequestSearch.Page(found, null);
  }
}
