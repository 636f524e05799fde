package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists and counts the requests of one owner or of all owners. Stores index requests by owner, so
/// a page across all owners costs one lookup per owner.
///
/// Thread-safe.
public final class RequestSearch {

  /// Stands for all owners in a query.
  public static final int EVERYBODY = 0;

  private static final int OWNERS_MAX = 1_000;

  /// Sums over all owners are used for this many times as long as they took.
  private static final int TOTALS_KEPT = 20;

  private final PinStore store;
  private final Owners owners;

  private @Nullable Map<PinStatus, Long> totals;
  private long totalsEndNanos = System.nanoTime();

  RequestSearch(PinStore store, Owners owners) {
    this.store = store;
    this.owners = owners;
  }

  /// A page of requests, newest first.
  ///
  /// @param next the id to resume after; null on the last page
  public record Page(List<PinRequest> requests, @Nullable RequestId next) {}

  /// Lists requests.
  ///
  /// @param behind null to begin with the newest
  /// @throws ProblemException `too_many_owners`
  public Page list(RequestQuery query, int max, @Nullable RequestId behind) {
    String token = behind == null ? null : store.tokenBehind(behind);
    TreeMap<RequestId, PinRequest> found = new TreeMap<>();
    // Of what is older than this, something is not read, or left out.
    RequestId floor = null;
    for (int owner : ownersOf(query)) {
      RequestQuery hers = query.withOwner(owner);
      if (floor != null) {
        hers = hers.withTimes(Instant.ofEpochMilli(floor.millis() - 1), query.before());
      }
      PinStore.RequestPage page = store.requests(hers, max, token);
      page.requests().forEach(request -> found.put(request.id(), request));
      if (page.next() != null) {
        RequestId last = page.requests().getLast().id();
        floor = floor == null || last.compareTo(floor) > 0 ? last : floor;
      }
      if (floor != null) {
        found.headMap(floor).clear();
      }
      if (trim(found, max)) {
        floor = found.firstKey();
      }
    }
    return new Page(List.copyOf(found.descendingMap().values()), floor);
  }

  /// Leaves what fits a page, and returns whether there was more.
  private static boolean trim(TreeMap<RequestId, PinRequest> found, int max) {
    int kept = 0;
    long length = 0;
    for (PinRequest request : found.descendingMap().values()) {
      if (kept++ == max || length >= PinStore.PAGE_BYTES) {
        found.headMap(request.id(), true).clear();
        return true;
      }
      length += request.spec().textLength();
    }
    return false;
  }

  /// Counts as [PinStore#count] does.
  ///
  /// @throws ProblemException `too_many_owners`
  public PinStore.Tally count(RequestQuery query, int max) {
    long sum = 0;
    for (int owner : ownersOf(query)) {
      PinStore.Tally hers = store.count(query.withOwner(owner), Math.clamp(max - sum, 1, max));
      sum += hers.count();
      if (!hers.exact()) {
        return new PinStore.Tally(sum, false);
      }
    }
    return new PinStore.Tally(sum, true);
  }

  /// Requests of all owners by status, of a moment ago; null if the owners are too many.
  public synchronized @Nullable Map<PinStatus, Long> totals() {
    long start = System.nanoTime();
    if (start - totalsEndNanos >= 0) {
      List<Integer> all = everybody();
      totals = all.size() > OWNERS_MAX ? null : sum(all);
      totalsEndNanos = start + TOTALS_KEPT * (System.nanoTime() - start);
    }
    return totals;
  }

  private Map<PinStatus, Long> sum(List<Integer> numbers) {
    Map<PinStatus, Long> sums = new EnumMap<>(PinStatus.class);
    for (int owner : numbers) {
      store.requestCounts(owner).forEach((status, count) -> sums.merge(status, count, Long::sum));
    }
    return Map.copyOf(sums);
  }

  private List<Integer> everybody() {
    // A list of owners asks hundreds of partitions on CQL. One who is gone has no requests.
    List<Integer> numbers = owners.numbers().limit(OWNERS_MAX + 1).boxed().toList();
    if (numbers.size() <= OWNERS_MAX) {
      return numbers;
    }
    return owners.list("", OWNERS_MAX + 1).stream().map(Owner::number).toList();
  }

  private List<Integer> ownersOf(RequestQuery query) {
    if (query.owner() != EVERYBODY) {
      return List.of(query.owner());
    }
    List<Integer> numbers =
        query.cids().isEmpty()
            ? everybody()
            : PinBatches.abridged(store, query.cids()).stream()
                .filter(Objects::nonNull)
                .flatMap(pin -> pin.requests().stream())
                .filter(ref -> !ref.id().isRetention())
                .map(RequestRef::owner)
                .distinct()
                .toList();
    if (numbers.size() > OWNERS_MAX) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.TOO_MANY_OWNERS,
                  "there are too many owners to search across all of them; specify an owner or a CID")
              .with("allowed", OWNERS_MAX));
    }
    return numbers;
  }
}
