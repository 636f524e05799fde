package dev.pinfold.feeds.search.lucene;

import dev.pinfold.base.Seldom;
import dev.pinfold.feeds.search.Hits;
import dev.pinfold.feeds.search.IdRange;
import dev.pinfold.feeds.sources.PinSource;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.RequestQuery.NameMatch;
import dev.pinfold.pins.service.RequestSearch;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Answers list queries by name substring, or by several tags and metadata entries, with exactly
/// the results that the store would return.
public final class LuceneIndex implements RequestIndex {
  private static final System.Logger LOG = System.getLogger(LuceneIndex.class.getName());

  private final PinSource pins;
  private final LongSupplier least;
  private final Supplier<@Nullable LuceneSink> sink;
  private final Seldom seldom = new Seldom();

  /// Creates an index with a fixed threshold.
  public LuceneIndex(PinSource pins, long least, Supplier<@Nullable LuceneSink> sink) {
    this(pins, () -> least, sink);
  }

  /// @param least the minimum number of requests that a query must cover to use the index
  /// @param sink called only for such queries; returns null if there is no index
  public LuceneIndex(PinSource pins, LongSupplier least, Supplier<@Nullable LuceneSink> sink) {
    this.pins = pins;
    this.least = least;
    this.sink = sink;
  }

  @Override
  public @Nullable Found list(RequestQuery query, int max, @Nullable RequestId behind) {
    RequestId from = behind;
    while (true) {
      Hits hits =
          search(
              query, IdRange.of(query, from), (recent, segments) -> newest(recent, segments, max));
      Found found = hits == null ? null : hits.verified(pins.store(), query, max);
      if (found == null || found.next() == null || !found.requests().isEmpty()) {
        return found;
      }
      from = found.next();
    }
  }

  private static Hits newest(List<RequestId> recent, List<Matches> segments, int max)
      throws IOException {
    TreeSet<RequestId> best =
        new TreeSet<>(recent.stream().sorted(Comparator.reverseOrder()).limit(max + 1L).toList());
    for (Matches segment : segments) {
      while (segment.next()) {
        RequestId id = segment.id();
        best.add(id);
        if (best.size() > max + 1 && best.removeFirst().equals(id)) {
          break;
        }
      }
    }
    List<RequestId> ids = List.copyOf(best.reversed());
    return ids.size() <= max
        ? new Hits(ids, null)
        : new Hits(ids.subList(0, max), ids.get(max - 1));
  }

  @Override
  public PinStore.@Nullable Tally count(RequestQuery query, int max) {
    return search(
        query,
        IdRange.of(query, null),
        (recent, segments) -> {
          long count = recent.size();
          for (Matches segment : segments) {
            while (count <= max && segment.next()) {
              count++;
            }
          }
          return new PinStore.Tally(Math.min(count, max), count <= max);
        });
  }

  @FunctionalInterface
  private interface Gathering<T> {
    T of(List<RequestId> recent, List<Matches> segments) throws IOException;
  }

  private <T> @Nullable T search(RequestQuery query, IdRange range, Gathering<T> gathering) {
    LuceneSink there = isWorth(query) ? sink.get() : null;
    IndexSnapshot moment = there == null ? null : there.acquire();
    if (moment == null) {
      return null;
    }
    try (Closeable _ = moment.reader()::decRef) {
      Map<Long, List<PinRequest>> recent = moment.recent(pins, pins.settled());
      if (recent == null) {
        return null;
      }
      List<Predicate<BytesRef>> residual = Entry.residual(query, recent.keySet());
      List<Matches> segments = new ArrayList<>();
      for (LeafReaderContext leaf : moment.reader().leaves()) {
        segments.add(new Matches(leaf.reader(), query, range, residual));
      }
      return gathering.of(
          recent.values().stream()
              .flatMap(List::stream)
              .filter(
                  request -> request.id().compareTo(range.to()) < 0 && Hits.matches(query, request))
              .map(PinRequest::id)
              .toList(),
          segments);
    } catch (IOException | RuntimeException e) {
      seldom.say(
          "",
          more ->
              LOG.log(
                  System.Logger.Level.WARNING,
                  "the search index failed, falling back to the store: " + e + more));
      return null;
    }
  }

  private boolean isWorth(RequestQuery query) {
    if (!query.cids().isEmpty()) {
      return false;
    }
    if (query.owner() == RequestSearch.EVERYBODY) {
      return pins.count() >= least.getAsLong();
    }
    NameMatch name = query.name();
    boolean walks =
        name == null
            ? query.metadata().size() + query.tags().size() > 1
            : name.kind() != NameMatch.Kind.WHOLE && !name.text().isEmpty();
    return walks
        && pins.store().requestCounts(query.owner()).values().stream()
                .mapToLong(Long::longValue)
                .sum()
            >= least.getAsLong();
  }
}
