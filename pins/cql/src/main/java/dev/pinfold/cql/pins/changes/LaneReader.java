package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Tokens;
import dev.pinfold.pins.PinStore.PinChange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the partitions of the feed, and caches the changes that it has read last from each. The
/// followers on one server therefore read a change once, unless one of them lags behind.
///
/// Thread-safe.
final class LaneReader {

  /// The least limit of a read, which leaves room for aborted changes. Without a limit, the
  /// database would return thousands of rows of a busy segment, whatever the reader needs.
  private static final int ROWS_MIN = 16;

  private static final int ROWS_MAX = 10_000;
  private static final int CACHED_PER_LANE = 5_000;
  private static final int ROW_BYTES = 256;

  /// An applied change.
  ///
  /// @param writer distinguishes changes with the same number
  /// @param key see [dev.pinfold.pins.PinStore#keyOf]
  /// @param events an encoded [FeedPayload]
  record Change(PinChange change, int writer, long key, @Nullable ByteBuffer events) {

    long number() {
      return change.number();
    }
  }

  /// All changes of a partition after one number and up to another, in order.
  record Span(long after, long last, List<Change> changes) {

    private int bytes() {
      return ROW_BYTES
          + changes.stream()
              .mapToInt(each -> ROW_BYTES + (each.events() == null ? 0 : each.events().remaining()))
              .sum();
    }

    private Span extend(Span next) {
      List<Change> all = Stream.concat(changes.stream(), next.changes.stream()).toList();
      long first =
          all.size() > CACHED_PER_LANE ? all.get(all.size() - CACHED_PER_LANE).number() : after;
      return new Span(
          first, next.last, all.stream().dropWhile(each -> each.number() <= first).toList());
    }
  }

  private record Partition(int lane, long segment) {}

  private final Cql cql;
  private final PreparedStatement forward;
  private final PreparedStatement backward;
  private final Cache<Partition, Span> spans =
      Caffeine.newBuilder()
          .maximumWeight(Runtime.getRuntime().maxMemory() / 64)
          .weigher((Partition _, Span span) -> span.bytes())
          .expireAfterAccess(Duration.ofMinutes(1))
          .build();

  LaneReader(Cql cql) {
    this.cql = cql;
    String range = " FROM feed WHERE writer = ? AND segment = ? AND number >= ? AND number < ?";
    this.forward =
        cql.prepare("SELECT number, slot, cid, removed, at, state, events" + range + " LIMIT ?");
    this.backward =
        cql.prepare("SELECT number, cid, state" + range + " ORDER BY number DESC LIMIT ?");
  }

  /// Returns the next changes of a partition. The span covers at least the number after `after`,
  /// and may start earlier and end later than requested.
  ///
  /// @param end at most the low watermark
  Span next(FeedSegment segment, int lane, long after, long end, int wanted) {
    Partition partition = new Partition(lane, segment.start());
    Span cached = spans.getIfPresent(partition);
    if (cached != null && cached.after() <= after && after < cached.last()) {
      return cached;
    }
    Span read = read(segment, lane, after, end, wanted);
    spans
        .asMap()
        .merge(
            partition,
            read,
            (old, _) ->
                old.last() == after ? old.extend(read) : old.last() < read.last() ? read : old);
    return read;
  }

  private Span read(FeedSegment segment, int lane, long after, long end, int wanted) {
    for (int limit = Math.min(wanted, ROWS_MAX) + ROWS_MIN; ; limit *= 2) {
      List<Row> rows =
          all(
              forward.bind(
                  lane, segment.start(), segment.key(after + 1, 0), segment.key(end, 0), limit));
      // The limit can separate changes that have the same number.
      long last =
          (rows.size() < limit ? end : segment.number(rows.getLast().getLong("number"))) - 1;
      if (last > after) {
        return new Span(
            after,
            last,
            rows.stream()
                .filter(LaneReader::isChange)
                .map(row -> change(segment, row))
                .filter(each -> each.number() <= last)
                .toList());
      }
    }
  }

  private static Change change(FeedSegment segment, Row row) {
    long key = row.getLong("number");
    ByteBuffer events = row.getByteBuffer("events");
    return new Change(
        new PinChange(
            segment.number(key),
            Objects.requireNonNull(row.getInstant("at")),
            PinRows.cid(row),
            row.getBoolean("removed")),
        segment.writer(key),
        Tokens.ofSlot(row.getInt("slot")),
        // A copy, so that the cache does not keep the whole response.
        events == null ? null : ByteBuffer.allocate(events.remaining()).put(events).flip());
  }

  /// Returns the last change of a partition between two numbers, or `after` if it has none.
  long last(FeedSegment segment, int lane, long after, long end) {
    long before = segment.key(end, 0);
    for (int limit = ROWS_MIN; ; limit = Math.min(2 * limit, ROWS_MAX)) {
      List<Row> rows =
          all(backward.bind(lane, segment.start(), segment.key(after + 1, 0), before, limit));
      for (Row row : rows) {
        before = row.getLong("number");
        if (isChange(row)) {
          return segment.number(before);
        }
      }
      if (rows.size() < limit) {
        return after;
      }
    }
  }

  private List<Row> all(BoundStatement read) {
    return cql.all(List.of(read)).getFirst();
  }

  /// A row with nothing but a mark belongs to an intent that was never written.
  static boolean isChange(Row row) {
    return row.isNull("state") && !row.isNull("cid");
  }
}
