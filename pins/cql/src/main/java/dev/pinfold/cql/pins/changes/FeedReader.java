package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinStore.Feed;
import dev.pinfold.pins.PinStore.PinChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// Reads the change feed by merging the segments of all writers in order of change number.
///
/// Reads stop at the horizon, the low watermark of all writers, so the result is final and has no
/// gaps. A page boundary never separates changes that have the same number.
///
/// Safe for use by many threads.
public final class FeedReader {

  /// Retention of changes, in microseconds: shorter than the TTL of their segment's rows.
  private static final long KEPT_MICROS = 9L * 24 * 3_600_000_000L;

  /// Maximum lag of a follower without new changes. Beyond it the position advances, so that it
  /// never falls out of the retention; in steps, so that an idle follower keeps its position for a
  /// while.
  private static final long IDLE_MICROS = 3_600_000_000L;

  private static final long STEP_MICROS = 600_000_000L;
  private static final int PAGE_MAX = 10_000;

  /// The least limit of a read, which leaves room for aborted changes. Without a limit, the
  /// database would return thousands of rows of a busy segment, whatever the reader needs.
  private static final int ROWS_MIN = 16;

  /// ScyllaDB's limit on the partitions of one statement.
  private static final int KEYS_MAX = 100;

  private static final String BORN = "born";
  private static final String LOADED = "loaded";
  private static final String READ = "SELECT value FROM facts WHERE name = ?";
  private static final String RANGE =
      " FROM feed WHERE writer = ? AND segment = ? AND number > ? AND number < ? LIMIT ?";
  private static final String AGE = "UPDATE facts SET value = ? WHERE name = ? IF value = ?";

  private final Cql cql;
  private final LongSupplier horizon;
  private final IntSupplier writers;
  private volatile long born;

  /// The number of the bulk load, whose pins are not in the feed.
  private volatile long loaded;

  private final PreparedStatement segments;
  private final PreparedStatement changes;
  private final PreparedStatement withEvents;
  private final PreparedStatement latest;

  /// A change with the entries that it added to its pin's history.
  public record Entry(PinChange change, List<PinEvent> events) {}

  /// A page of entries.
  ///
  /// @param last the number to continue after
  public record Entries(List<Entry> entries, long last) {}

  /// @param horizon low watermark of all writers
  /// @param writers an upper bound of the writer ids, as of the last horizon
  public FeedReader(Cql cql, LongSupplier horizon, IntSupplier writers, long now) {
    this.writers = writers;
    this.cql = cql;
    this.horizon = horizon;
    this.born = Slots.fact(cql, BORN, bytes(now)).getLong();
    Row row = cql.one(cql.prepare(READ).bind(LOADED));
    ByteBuffer load = row == null ? null : row.getByteBuffer("value");
    this.loaded = load == null ? Long.MIN_VALUE : load.getLong();
    // A scan of the table would wait for a killed ScyllaDB node until the others mark it as down.
    this.segments = cql.prepare("SELECT writer, segment FROM feed_segments WHERE writer IN ?");
    this.changes = cql.prepare("SELECT number, cid, removed, at, state" + RANGE);
    this.withEvents = cql.prepare("SELECT number, cid, removed, at, state, events" + RANGE);
    this.latest =
        cql.prepare(
            "SELECT number, cid, state FROM feed"
                + " WHERE writer = ? AND segment = ? AND number < ? ORDER BY number DESC LIMIT ?");
  }

  private static ByteBuffer bytes(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).flip();
  }

  /// Returns the change number at which the feed starts. Asking for changes after a lower number
  /// returns the whole feed. Older changes can only have come from a backup, in which case some may
  /// be missing without notice.
  public long born() {
    return born;
  }

  /// Notes that there have been changes since an earlier number.
  public void born(long earlier) {
    if (cql.decide(cql.prepare(AGE).bind(bytes(earlier), BORN, bytes(born))).orThrow()) {
      born = earlier;
    }
  }

  /// Records a bulk load. Followers from before it must scan the pins again.
  public void loaded(long number) {
    cql.write(
        List.of(
            cql.prepare("INSERT INTO facts (name, value) VALUES (?, ?)")
                .bind(LOADED, bytes(number))));
    loaded = number;
  }

  /// See [dev.pinfold.pins.PinStore#changes].
  public Feed changes(long after, int max) {
    return changes(after, horizon.getAsLong(), max);
  }

  /// Returns changes below `end`, which must not exceed the low watermark.
  public Feed changes(long after, long end, int max) {
    List<PinChange> page = rows(changes, after, end, max).stream().map(FeedReader::change).toList();
    return new Feed(page, page.isEmpty() ? Math.max(after, idle(end)) : page.getLast().number());
  }

  /// Returns the same changes as [#changes(long, int)], with their history entries.
  public Entries entries(long after, int max) {
    long end = horizon.getAsLong();
    List<Entry> page =
        rows(withEvents, after, end, max).stream()
            .map(row -> new Entry(change(row), Events.decode(row.getByteBuffer("events"))))
            .toList();
    return new Entries(
        page, page.isEmpty() ? Math.max(after, idle(end)) : page.getLast().change().number());
  }

  private static PinChange change(Row row) {
    return new PinChange(
        number(row),
        Objects.requireNonNull(row.getInstant("at")),
        PinRows.cid(row),
        row.getBoolean("removed"));
  }

  private static long number(Row row) {
    return row.getLong("number");
  }

  private List<Row> rows(PreparedStatement query, long after, long end, int max) {
    long kept = end - KEPT_MICROS;
    if (after < loaded || (after < kept && kept > born)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.CHANGES_GONE,
                  "The changes after this number are no longer retained; start again with a full scan of the pins.")
              .with("after", after)
              .with("kept", Math.max(kept, loaded)));
    }
    int most = Math.clamp(max, 1, PAGE_MAX);
    // Read after the horizon: a segment is in the directory before its changes are settled.
    List<Row> found = new ArrayList<>();
    segments()
        .forEach(
            (writer, ofWriter) -> found.addAll(read(query, writer, ofWriter, after, end, most)));
    found.sort(Comparator.comparingLong(FeedReader::number));
    int cut = Math.min(most, found.size());
    while (cut > 0 && cut < found.size() && number(found.get(cut)) == number(found.get(cut - 1))) {
      cut++;
    }
    return found.subList(0, cut);
  }

  private long idle(long end) {
    return (end - IDLE_MICROS) / STEP_MICROS * STEP_MICROS;
  }

  /// See [dev.pinfold.pins.PinStore#lastChange].
  public long last() {
    long end = horizon.getAsLong();
    long last = Math.max(idle(end), loaded);
    for (Map.Entry<Integer, TreeSet<Long>> writer : segments().entrySet()) {
      last = Math.max(last, last(writer.getKey(), writer.getValue(), last, end));
    }
    return last;
  }

  /// The last change of a writer below `end`, if it is greater than `least`; else `least`.
  private long last(int writer, TreeSet<Long> ofWriter, long least, long end) {
    for (long segment : ofWriter.descendingSet()) {
      if (segment < end) {
        long last = lastIn(writer, segment, least, end);
        if (last > least) {
          return last;
        }
        if (segment <= least) {
          return least;
        }
      }
    }
    return least;
  }

  /// Returns the last change of a segment between `least` and `end`, or `least` if it has none.
  private long lastIn(int writer, long segment, long least, long end) {
    long before = end;
    for (int limit = ROWS_MIN; ; limit = Math.min(2 * limit, PAGE_MAX)) {
      List<Row> rows = all(latest.bind(writer, segment, before, limit));
      for (Row row : rows) {
        before = row.getLong("number");
        if (before <= least || isChange(row)) {
          return Math.max(before, least);
        }
      }
      if (rows.size() < limit) {
        return least;
      }
    }
  }

  private List<Row> all(BoundStatement read) {
    return cql.all(List.of(read)).getFirst();
  }

  /// The segments of each writer, by their first numbers. About one an hour for each writer.
  public Map<Integer, TreeSet<Long>> segments() {
    Map<Integer, TreeSet<Long>> all = new TreeMap<>();
    List<BoundStatement> reads =
        IntStream.range(0, writers.getAsInt())
            .boxed()
            .gather(Gatherers.windowFixed(KEYS_MAX))
            .map(ids -> segments.bind(ids))
            .toList();
    for (Row row : cql.all(reads).stream().flatMap(List::stream).toList()) {
      all.computeIfAbsent(row.getInt("writer"), _ -> new TreeSet<>()).add(row.getLong("segment"));
    }
    return all;
  }

  private List<Row> read(
      PreparedStatement query, int writer, TreeSet<Long> ofWriter, long after, long end, int most) {
    List<Row> found = new ArrayList<>();
    Long first = ofWriter.floor(after);
    for (long segment : first == null ? ofWriter : ofWriter.tailSet(first)) {
      if (segment >= end || found.size() >= most) {
        break;
      }
      readSegment(query, writer, segment, after, end, most, found);
    }
    return found;
  }

  /// Adds the changes of a segment to `found`, until it has `most` of them.
  private void readSegment(
      PreparedStatement query,
      int writer,
      long segment,
      long after,
      long end,
      int most,
      List<Row> found) {
    long position = after;
    boolean more = true;
    while (more && found.size() < most) {
      int limit = most - found.size() + ROWS_MIN;
      List<Row> rows = all(query.bind(writer, segment, position, end, limit));
      for (Row row : rows) {
        position = row.getLong("number");
        if (isChange(row) && found.size() < most) {
          found.add(row);
        }
      }
      more = rows.size() == limit;
    }
  }

  /// A row with nothing but a mark belongs to an intent that was never written.
  private static boolean isChange(Row row) {
    return row.isNull("state") && !row.isNull("cid");
  }
}
