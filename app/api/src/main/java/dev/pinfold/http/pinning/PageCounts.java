package dev.pinfold.http.pinning;

import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.Tally;
import dev.pinfold.pins.RequestQuery;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts list results and caches the count for the next page, so that a paginated list is counted
/// only once.
/// A count is exact up to [#EXACT]. Above that it may be a lower bound, which still exceeds
/// [#EXACT].
/// Thread-safe.
final class PageCounts {

  static final int EXACT = 10_000;

  /// The scan limit for queries without a maintained count. The margin above [#EXACT] lasts for
  /// several pages.
  private static final int COUNT_MAX = EXACT + 2_000;

  private static final int KNOWN_MAX = 1_000;

  /// A page that a client may request next.
  /// @param behind its cursor; null if it is requested by time
  record Place(RequestQuery query, @Nullable RequestId behind) {}

  /// A cached count, valid while the owner's request counts by status are unchanged.
  private record Known(Tally tally, Map<PinStatus, Long> owned) {}

  private final PinStore store;
  private final Map<Place, Known> known =
      new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Place, Known> eldest) {
          return size() > KNOWN_MAX;
        }
      };

  PageCounts(PinStore store) {
    this.store = store;
  }

  /// The count for one page, which can be cached for the following page.
  final class Count {
    private final Tally tally;
    private final Map<PinStatus, Long> owned;

    private Count(Tally tally, Map<PinStatus, Long> owned) {
      this.tally = tally;
      this.owned = owned;
    }

    long number() {
      return tally.count();
    }

    /// Caches the count for another page.
    /// @param less the number of results that the other page's query excludes
    void keepFor(Place next, int less) {
      Known remaining = new Known(new Tally(tally.count() - less, tally.exact()), owned);
      synchronized (known) {
        known.put(next, remaining);
      }
    }
  }

  /// Counts the results of a page's query.
  Count count(Place page) {
    // Read these first, so that a concurrent change invalidates the cached count.
    Map<PinStatus, Long> owned = store.requestCounts(page.query().owner());
    Known told;
    synchronized (known) {
      told = known.remove(page);
    }
    if (told != null
        && told.owned().equals(owned)
        && (told.tally().exact() || told.tally().count() > EXACT)) {
      return new Count(told.tally(), owned);
    }
    return new Count(store.count(page.query(), COUNT_MAX), owned);
  }
}
