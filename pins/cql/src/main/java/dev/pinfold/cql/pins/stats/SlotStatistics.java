package dev.pinfold.cql.pins.stats;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.rules.Change;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects one server's statistics in memory, and writes them to the [StatsTable] once per
/// interval. Recording an operation sends no statement. A crash loses the last interval, which a
/// [recount][#correct] makes up for.
///
/// Safe for use by many threads.
public final class SlotStatistics implements AutoCloseable {

  static final Duration INTERVAL = Duration.ofMinutes(1);

  private static final Logger LOG = System.getLogger(SlotStatistics.class.getName());
  private static final String CHECK = "check";

  private final Slots slots;
  private final StatsTable table;
  private final String writer;
  private final List<RangeTraffic> traffic =
      Stream.generate(RangeTraffic::new).limit(SlotRange.COUNT).toList();
  private final PeriodicTask task;

  /// The net additions since the start.
  private final RangeSizes added;

  private volatile List<SlotRange> hot = List.of();

  /// What the writer id's earlier holders added, for the ranges that have changed since the start.
  @GuardedBy("this")
  private final Map<Integer, SlotRange> inherited = new HashMap<>();

  @GuardedBy("this")
  private final Map<Integer, SlotRange> written = new HashMap<>();

  @GuardedBy("this")
  private long intervalStart = System.nanoTime();

  public SlotStatistics(Cql cql, Slots slots, int writer) {
    this.slots = slots;
    this.table = new StatsTable(cql);
    this.writer = Integer.toString(writer);
    this.added = new RangeSizes(slots);
    this.task = PeriodicTask.every("cql-statistics", INTERVAL, this::flush).on(Thread.ofVirtual());
  }

  /// Starts writing in the background.
  public void start() {
    task.startAfter(INTERVAL);
  }

  /// Records a read of a pin.
  public void read(Cid cid) {
    traffic.get(added.rangeOf(cid)).count(cid, false);
  }

  /// Records an applied change.
  ///
  /// @param before returns a request as it was before the change, or null if it did not exist
  public void changed(Cid cid, Change change, Function<RequestId, @Nullable PinRequest> before) {
    int range = added.rangeOf(cid);
    traffic.get(range).count(cid, true);
    List<PinRequest> old = new ArrayList<>(change.removed());
    for (PinRequest request : change.put()) {
      PinRequest replaced = before.apply(request.id());
      if (replaced != null) {
        old.add(replaced);
      }
    }
    added.add(range, -1, change.before(), old);
    added.add(range, 1, change.after(), change.put());
  }

  /// Returns the ranges that were hot in this server's last interval, without sizes. Does not
  /// block.
  public List<SlotRange> hot() {
    return hot;
  }

  /// Ends the interval and writes its statistics. A short interval counts as a whole one, so that a
  /// few operations do not look like a high rate.
  public synchronized void flush() {
    long now = System.nanoTime();
    double seconds = Math.max(now - intervalStart, INTERVAL.toNanos()) / 1e9;
    intervalStart = now;
    List<SlotRange> rates =
        IntStream.range(0, SlotRange.COUNT)
            .mapToObj(range -> traffic.get(range).end(range, seconds))
            .filter(one -> one.readsPerSecond() + one.writesPerSecond() > 0)
            .toList();
    hot = SlotRange.hot(rates);
    write(rates);
  }

  /// Writes totals, not increments, so a write that has failed can be repeated.
  private synchronized void write(List<SlotRange> rates) {
    List<Integer> unknown = new ArrayList<>();
    for (int range = 0; range < SlotRange.COUNT; range++) {
      if (added.bytes.get(range) != 0 && !inherited.containsKey(range)) {
        unknown.add(range);
      }
    }
    for (SlotRange stored : table.sizes(writer, unknown)) {
      inherited.put(stored.range(), stored);
    }
    List<SlotRange> sizes = new ArrayList<>();
    for (SlotRange base : inherited.values()) {
      int range = base.range();
      SlotRange total = plus(base, added.pins.get(range), added.bytes.get(range));
      if (!total.equals(written.get(range))) {
        sizes.add(total);
        written.remove(range);
      }
    }
    table.write(writer, sizes, rates);
    for (SlotRange total : sizes) {
      written.put(total.range(), total);
    }
  }

  private static SlotRange plus(SlotRange base, long pins, long bytes) {
    return new SlotRange(base.range(), base.pins() + pins, base.bytes() + bytes, 0, 0, null);
  }

  /// Returns empty sums for a full scan.
  public RangeSizes recount() {
    return new RangeSizes(slots);
  }

  /// Stores the sizes of one share of a bulk load. Idempotent.
  public void loaded(int share, RangeSizes found) {
    List<SlotRange> sizes =
        IntStream.range(0, SlotRange.COUNT)
            .filter(range -> found.bytes.get(range) != 0)
            .mapToObj(range ->
                new SlotRange(range, found.pins.get(range), found.bytes.get(range), 0, 0, null))
            .toList();
    table.write("load-" + share, sizes, List.of());
  }

  /// Makes the stored sizes equal to the result of a full scan.
  public synchronized void correct(RangeSizes found) {
    write(List.of());
    List<SlotRange> stored = table.read();
    List<SlotRange> corrections = new ArrayList<>();
    for (SlotRange old : table.sizes(CHECK, stored.stream().map(SlotRange::range).toList())) {
      int range = old.range();
      SlotRange corrected =
          plus(
              old,
              found.pins.get(range) - stored.get(range).pins(),
              found.bytes.get(range) - stored.get(range).bytes());
      if (!corrected.equals(old)) {
        corrections.add(corrected);
      }
    }
    table.write(CHECK, corrections, List.of());
  }

  /// Writes the sizes that are still in memory.
  @Override
  public void close() {
    task.close();
    try {
      write(List.of());
    } catch (ProblemException e) {
      warn(e);
    }
  }

  private static void warn(Exception failure) {
    LOG.log(Logger.Level.WARNING, "could not write the partition statistics", failure);
  }
}
