package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.FeedSegment.Index;
import dev.pinfold.cql.pins.changes.LaneReader.Change;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Watermark;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore.Feed;
import dev.pinfold.pins.PinStore.PinChange;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/// Reads the change feed by merging the lanes of a range in order of change number.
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

  private static final String BORN = "born";
  private static final String LOADED = "loaded";
  private static final String READ = "SELECT value FROM facts WHERE name = ?";

  private static final String AGE = "UPDATE facts SET value = ? WHERE name = ? IF value = ?";

  private final Cql cql;
  private final Supplier<Watermark> watermark;
  private final SegmentDirectory directory;
  private final LaneReader lanes;
  private volatile long born;

  /// The number of the bulk load, whose pins are not in the feed.
  private volatile long loaded;

  /// The last change below a number.
  private record Last(long end, long number) {}

  private volatile Last last = new Last(0, 0);

  /// A change with its details.
  public record Entry(PinChange change, FeedPayload payload) {
    private Entry(Change stored) {
      this(stored.change(), FeedPayload.decode(stored.events()));
    }
  }

  /// A page of entries.
  ///
  /// @param last the number to continue after
  public record Entries(List<Entry> entries, long last) {}

  /// @param watermark the progress of all writers
  /// @param writers an upper bound of the writer ids, as of the last watermark
  public FeedReader(Cql cql, Supplier<Watermark> watermark, IntSupplier writers, long now) {
    this.cql = cql;
    this.watermark = watermark;
    this.directory = new SegmentDirectory(cql, writers);
    this.lanes = new LaneReader(cql);

    this.born = Slots.fact(cql, BORN, bytes(now)).getLong();
    Row row = cql.one(cql.prepare(READ).bind(LOADED));
    ByteBuffer load = row == null ? null : row.getByteBuffer("value");
    this.loaded = load == null ? Long.MIN_VALUE : load.getLong();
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
  public Feed changes(KeyRange range, long after, int max) {
    Watermark now = watermark.get();
    List<PinChange> page =
        read(Index.PINS, range, after, now, max).stream().map(Change::change).toList();
    return new Feed(
        page, page.isEmpty() ? Math.max(after, idle(now.horizon())) : page.getLast().number());
  }

  /// Returns the settled changes of a range of pins below `end`.
  public List<Entry> entriesBelow(KeyRange range, long after, long end, int max) {
    return read(Index.PINS, range, after, watermark.get().and(new Watermark(end, 0)), max).stream()
        .map(Entry::new)
        .toList();
  }

  /// Returns the changes that can have request events for the owners of a range, with their history
  /// entries.
  public Entries entries(KeyRange owners, long after, int max) {
    Watermark now = watermark.get();
    List<Entry> page =
        read(Index.OWNERS, owners, after, now, max).stream().map(Entry::new).toList();
    // A range without events keeps up with the others, so that their positions can be merged.
    long idle = Math.max(idle(now.horizon()), owners.level() == 0 ? after : now.end() - 1);
    return new Entries(
        page, page.isEmpty() ? Math.max(after, idle) : page.getLast().change().number());
  }

  private List<Change> read(Index index, KeyRange range, long after, Watermark now, int max) {
    long kept = now.horizon() - KEPT_MICROS;
    if (after < loaded || (after < kept && kept > born)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.CHANGES_GONE,
                  "The changes after this number are no longer retained; start again with a full scan of the pins.")
              .with("after", after)
              .with("kept", Math.max(kept, loaded)));
    }
    Page page =
        new Page(
            Math.max(after, 0),
            now.end(),
            Math.clamp(max, 1, PAGE_MAX),
            index == Index.PINS ? range : KeyRange.ALL);
    if (page.after < page.end - 1) {
      directory
          .between(page.after, page.end, kept)
          .forEach((series, starts) -> {
            for (int lane : series.lanes(index, range)) {
              page.add(series, starts, lane);
            }
          });
    }
    return List.copyOf(page.found);
  }

  /// The first changes of several lanes.
  private final class Page {
    /// A change can be in the lanes of several owners.
    final NavigableSet<Change> found =
        new TreeSet<>(Comparator.comparingLong(Change::number).thenComparingInt(Change::writer));

    final long after;
    final int max;
    final KeyRange pins;

    /// It drops once the page is full.
    long end;

    Page(long after, long end, int max, KeyRange pins) {
      this.after = after;
      this.end = end;
      this.max = max;
      this.pins = pins;
    }

    void add(FeedSegment.Series series, NavigableSet<Long> starts, int lane) {
      for (long start : starts.tailSet(Objects.requireNonNullElse(starts.floor(after), after))) {
        if (start >= end) {
          return;
        }
        FeedSegment segment = new FeedSegment(series, start);
        long position = Math.max(after, start - 1);
        while (position < Math.min(end, segment.end()) - 1) {
          LaneReader.Span span =
              lanes.next(segment, lane, position, Math.min(end, segment.end()), max);
          span.changes().forEach(this::add);
          position = span.last();
        }
      }
    }

    private void add(Change change) {
      if (change.number() > after && change.number() < end && pins.contains(change.key())) {
        found.add(change);
        while (found.size() >= max) {
          long last = found.last().number();
          end = last + 1;
          if (found.size()
                  - found.descendingSet().stream().takeWhile(each -> each.number() == last).count()
              < max) {
            return;
          }
          while (found.last().number() == last) {
            found.pollLast();
          }
        }
      }
    }
  }

  private long idle(long end) {
    return (end - IDLE_MICROS) / STEP_MICROS * STEP_MICROS;
  }

  /// See [dev.pinfold.pins.PinStore#lastChange].
  public long last() {
    Watermark now = watermark.get();
    long end = now.end();
    Last known = last;
    long found = Math.max(Math.max(idle(now.horizon()), loaded), known.number());
    long searched = Math.max(found, known.end() - 1);
    if (searched >= end - 1) {
      return found;
    }
    for (Map.Entry<FeedSegment.Series, NavigableSet<Long>> series :
        directory.between(searched, end, now.horizon() - KEPT_MICROS).entrySet()) {
      for (long start : series.getValue().headSet(end, false).descendingSet()) {
        FeedSegment segment = new FeedSegment(series.getKey(), start);
        for (int lane :
            segment.end() > searched
                ? series.getKey().lanes(Index.PINS, KeyRange.ALL)
                : List.<Integer>of()) {
          long number = lanes.last(segment, lane, searched, end);
          found = number > searched ? number : found;
          searched = number;
        }
        if (start <= searched) {
          break;
        }
      }
    }
    last = new Last(end, found);
    return found;
  }

  /// Returns the segments in which a writer can have changes from a number on.
  Set<FeedSegment> segments(int writer, long number) {
    return directory.of(writer, number);
  }
}
