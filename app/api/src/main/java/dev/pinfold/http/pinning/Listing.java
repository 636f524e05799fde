package dev.pinfold.http.pinning;

import dev.pinfold.http.pinning.PageCounts.Count;
import dev.pinfold.http.pinning.PageCounts.Place;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One page of an owner's requests.
/// Clients paginate either with `before` and the time of the last result, or with a cursor, which
/// is the last result's ID. To support `before`, a page never splits the requests of one
/// millisecond unless they alone exceed the page size.
/// A page may be too large to keep in memory. Beyond the store's first page, only IDs are kept, and
/// the requests are read again while the response is written.
final class Listing {

  private static final int READ_MAX = 1_000;

  /// One page read from the store.
  /// @param from the index of its first request in `ids`
  private record Part(int from, int max, @Nullable String token) {}

  private final PinStore store;
  private final RequestQuery query;
  private final List<PinRequest> first = new ArrayList<>();
  private final List<Part> others = new ArrayList<>();

  /// The IDs found, including one beyond the limit if more exist.
  private final List<RequestId> ids = new ArrayList<>();

  private int end;
  private long count;
  private @Nullable RequestId next;

  private Listing(PinStore store, ListParameters wanted) {
    this.store = store;
    RequestId behind = wanted.behind();
    this.query = behind == null ? wanted.query() : upTo(behind, wanted.query());
  }

  /// @param turn acquires a CPU slot once the page turns out to be large
  static Listing read(PinStore store, PageCounts counts, ListParameters wanted, Runnable turn) {
    Listing page = new Listing(store, wanted);
    page.find(wanted.behind(), wanted.limit(), turn);
    page.count(counts, wanted);
    return page;
  }

  /// Results on all pages, exact up to [PageCounts#EXACT]; always greater than this page if there
  /// is a next one.
  long count() {
    return count;
  }

  /// Returns the cursor of the next page, or null on the last page.
  @Nullable RequestId next() {
    return next;
  }

  /// Passes the requests in order, in chunks. Requests deleted in the meantime are omitted.
  void forEach(Consumer<List<PinRequest>> some) {
    some.accept(first.subList(0, Math.min(end, first.size())));
    for (int i = 0; i < others.size() && others.get(i).from() < end; i++) {
      Part part = others.get(i);
      int to = i + 1 < others.size() ? others.get(i + 1).from() : ids.size();
      Set<RequestId> here = new HashSet<>(ids.subList(part.from(), Math.min(end, to)));
      some.accept(
          store.requests(query, part.max(), part.token()).requests().stream()
              .filter(request -> here.contains(request.id()))
              .toList());
    }
  }

  private void find(@Nullable RequestId behind, int limit, Runnable turn) {
    String token = null;
    boolean more = true;
    while (more) {
      int max = Math.min(READ_MAX, limit + 1 - ids.size());
      int from = ids.size();
      PinStore.RequestPage page = store.requests(query, max, token);
      for (PinRequest request : page.requests()) {
        if (behind == null || request.id().compareTo(behind) < 0) {
          ids.add(request.id());
          if (from == 0) {
            first.add(request);
          }
        }
      }
      if (from > 0) {
        others.add(new Part(from, max, token));
      }
      token = page.next();
      more = token != null && ids.size() <= limit;
      if (more) {
        turn.run();
      }
    }
  }

  private void count(PageCounts counts, ListParameters wanted) {
    Place place = new Place(wanted.query(), wanted.behind());
    if (ids.size() <= wanted.limit()) {
      end = ids.size();
      count = wanted.behind() == null ? end : Math.max(end, counts.count(place).number());
      return;
    }
    end = end(wanted.limit());
    RequestId last = ids.get(end - 1);
    Count all = counts.count(place);
    all.keepFor(new Place(wanted.query(), last), 0);
    if (wanted.behind() == null && ids.get(end).millis() < last.millis()) {
      Instant before = Instant.ofEpochMilli(last.millis());
      all.keepFor(new Place(wanted.query().withTimes(wanted.query().after(), before), null), end);
    }
    count = Math.max(end + 1L, all.number());
    next = last;
  }

  /// Restricts the query to start at the cursor's millisecond, which the previous page may have
  /// split.
  private static RequestQuery upTo(RequestId behind, RequestQuery query) {
    Instant end = Instant.ofEpochMilli(behind.millis() + 1);
    Instant before = query.before();
    return query.withTimes(query.after(), before == null || end.isBefore(before) ? end : before);
  }

  /// Returns the end of the page: `limit`, or earlier if that would split a millisecond.
  private int end(int limit) {
    long split = ids.get(limit).millis();
    int last = limit;
    while (last > 0 && ids.get(last - 1).millis() == split) {
      last--;
    }
    return last == 0 ? limit : last;
  }
}
