package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.pins.writers.Watermark;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.KeyRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Queues ordered by time: expiring requests, and records with a limited retention.
public final class ExpiryQueues {

  private static final int LOOK_MIN = 8;
  private static final int LOOK_MAX = 64;
  private static final int AHEAD_MAX = 8;

  private static final int PART_BITS = Integer.numberOfTrailingZeros(Entries.PARTS);

  /// How far a poll of the expiring requests looks ahead.
  private static final Duration LOOK_AHEAD = Duration.ofMinutes(1);

  /// A range has no request that expires up to a time, unless a pin has changed since.
  private record Quiet(long newest, Instant until) {}

  private final Map<KeyRange, Quiet> quiet = new ConcurrentHashMap<>();

  private final Cql cql;
  private final SlicedList lists;
  private final CheckedLists checked;

  ExpiryQueues(Cql cql, SlicedList lists, CheckedLists checked) {
    this.cql = cql;
    this.lists = lists;
    this.checked = checked;
  }

  /// Returns the parts of a queue that belong to a range. Ranges above the level of the parts share
  /// one, and divide it by [#isIn].
  private static List<ListKey> parts(IntFunction<ListKey> list, KeyRange range) {
    return range.at(PART_BITS).stream().map(part -> list.apply(part.index())).toList();
  }

  private static boolean isIn(KeyRange range, Cid cid) {
    return range.level() <= PART_BITS
        || ((KeyRange.keyOf(cid.toString()) ^ range.index())
                & ((1 << (range.level() - PART_BITS)) - 1))
            == 0;
  }

  /// Reads all parts of a queue as one. Used by one thread.
  private final class Reader {
    private final List<ListKey> queue;
    private final KeyRange range;
    private final Place to;
    private final int limit;
    private @Nullable Place from = Place.FIRST;
    private int ahead = 1;

    Reader(IntFunction<ListKey> list, KeyRange range, Place to, int wanted) {
      this.queue = parts(list, range);
      this.range = range;
      this.to = to;
      this.limit = Math.clamp(2L * wanted / queue.size(), LOOK_MIN, LOOK_MAX);
    }

    /// Reads the next entries; null at the end.
    @Nullable List<SlicedList.Hint> next() {
      Place at = from;
      if (at == null || at.compareTo(to) >= 0) {
        return null;
      }
      SlicedList.Block block = lists.read(queue, at, to, limit, ahead);
      from = block.covered();
      ahead = block.hints().isEmpty() ? Math.min(AHEAD_MAX, 2 * ahead) : 1;
      return block.hints().stream().filter(hint -> isIn(range, hint.entry().cid())).toList();
    }
  }

  /// Requests that expire at `by` or earlier. Ordered by milliseconds; nanoseconds order only the
  /// requests of one answer.
  ///
  /// @param progress of all writers, which shows whether any pin has changed since the last call
  List<PinRequest> due(KeyRange range, Instant by, int max, Watermark progress) {
    Quiet known = quiet.get(range);
    if (known != null && known.newest() == progress.newest() && !by.isAfter(known.until())) {
      return List.of();
    }
    if (known != null
        && known.newest() == progress.newest()
        && progress.newest() < progress.horizon()) {
      Instant until = by.plus(LOOK_AHEAD);
      if (due(range, until, 1).isEmpty()) {
        quiet.put(range, new Quiet(progress.newest(), until));
        return List.of();
      }
    } else {
      quiet.put(range, new Quiet(progress.newest(), Instant.MIN));
    }
    return due(range, by, max);
  }

  private List<PinRequest> due(KeyRange range, Instant by, int max) {
    List<PinRequest> due = new ArrayList<>();
    Reader reader = new Reader(Entries::due, range, Place.before(Entries.position(by) + 1), max);
    for (List<SlicedList.Hint> some = reader.next(); some != null; some = reader.next()) {
      for (CheckedLists.Checked entry : checked.check(some)) {
        PinRequest request = entry.found().request();
        if (due.size() < max && request != null && entry.holds() && !end(request).isAfter(by)) {
          due.add(request);
        }
      }
      if (due.size() == max) {
        break;
      }
    }
    due.sort(Comparator.comparing(ExpiryQueues::end).thenComparing(PinRequest::id));
    return due;
  }

  private static Instant end(PinRequest request) {
    return Objects.requireNonNull(request.spec().expireAt());
  }

  /// Recorded operations.
  ///
  /// @param next start of the next page; null at the end
  public record Noted(List<Forgettable.Done> done, @Nullable Place next) {}

  /// Reads recorded operations from a place on, ordered by time.
  Noted noted(Place from, int wanted) {
    Reader reader = new Reader(Entries::forget, KeyRange.ALL, Place.END, wanted);
    reader.from = from;
    List<Forgettable.Done> done = new ArrayList<>();
    List<SlicedList.Hint> some = reader.next();
    if (some != null) {
      for (SlicedList.Hint hint : some) {
        if (Forgettable.of(hint.entry().place(), hint.entry().cid())
            instanceof Forgettable.Done each) {
          done.add(each);
        }
      }
    }
    return new Noted(done, reader.from);
  }

  /// Records older than `before`, the oldest first. Not validated: a pin may be back.
  List<Forgettable> forgettable(KeyRange range, Instant before, int max) {
    List<Forgettable> old = new ArrayList<>();
    long position = Entries.position(before);
    Reader reader = new Reader(Entries::forget, range, Place.before(position), max);
    for (List<SlicedList.Hint> some = reader.next(); some != null; some = reader.next()) {
      for (SlicedList.Hint hint : some) {
        if (old.size() < max) {
          old.add(Forgettable.of(hint.entry().place(), hint.entry().cid()));
        }
      }
      if (old.size() == max) {
        break;
      }
    }
    return old;
  }

  /// Deletes forgotten records from the queue.
  ///
  /// @param number at least the number of their insertion
  void forgotten(List<Forgettable> old, long number) {
    List<Statement<?>> deletions = new ArrayList<>();
    old.forEach(each -> deletions.add(lists.deletion(Entries.forget(each), number)));
    cql.write(deletions);
  }
}
