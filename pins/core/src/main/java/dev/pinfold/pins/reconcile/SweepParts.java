package dev.pinfold.pins.reconcile;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores the progress of a sweep per range, when a store has several. The holder of each range
/// runs that *part*. The server that holds the sweep's id merges the parts into the sweep's own
/// record, from which every server reports, and removes it after the last part.
///
/// Not thread-safe.
final class SweepParts {

  /// A sweep in one range. A sweep that is not divided has one part, for [KeyRange#ALL].
  record Id(SweepId sweep, KeyRange range) {

    boolean isWhole() {
      return range.level() == 0;
    }

    String stored() {
      return sweep.stored() + SEPARATOR + range;
    }
  }

  /// @param progress null once the part has ended
  private record Part(String run, @Nullable SweepRecord progress) {}

  private static final String SEPARATOR = " in ";
  private static final RecordTable<Part> PARTS = RecordTable.of(RecordKind.SWEEP_PARTS, Part.class);

  private final Registry registry;
  private final Ranges ranges;
  private final SweepQueue queue;
  private final Interval merges;
  private final Interval cleanups;

  /// This server's parts as it has last read or written them.
  private final Map<Id, Part> known = new HashMap<>();

  SweepParts(Registry registry, Ranges ranges, SweepQueue queue, InstantSource clock) {
    this.registry = registry;
    this.ranges = ranges;
    this.queue = queue;
    this.merges = new Interval(clock, Duration.ofMillis(900));
    this.cleanups = new Interval(clock, Duration.ofMinutes(1));
  }

  /// Returns this server's unfinished parts of the sweeps.
  Map<Id, SweepRecord> own(Map<SweepId, SweepRecord> sweeps) {
    List<KeyRange> held = ranges.held(Duty.HOUSEKEEPING);
    known.keySet().removeIf(id -> !held.contains(id.range()) || !sweeps.containsKey(id.sweep()));
    Map<Id, SweepRecord> own = new LinkedHashMap<>();
    sweeps.forEach((sweep, record) -> {
      if (!isDivided(sweep)) {
        if (ranges.holds(sweep.stored())) {
          own.put(new Id(sweep, KeyRange.ALL), record);
        }
        return;
      }
      for (KeyRange range : held) {
        Id id = new Id(sweep, range);
        SweepRecord progress = progress(known.computeIfAbsent(id, this::read), record.run());
        if (progress != null) {
          own.put(id, progress);
        }
      }
    });
    return own;
  }

  private boolean isDivided(SweepId sweep) {
    return sweep.isDivisible() && ranges.level() > 0;
  }

  private Part read(Id id) {
    return PARTS.getOrDefault(registry, id.stored());
  }

  /// Returns null if the part has ended.
  private static @Nullable SweepRecord progress(Part part, String run) {
    return part.run().equals(run) ? part.progress() : SweepRecord.start(run, "");
  }

  /// Stores the progress of a part, or its end if `next` is null. Returns false if the sweep was
  /// restarted, or another server has continued the part since `expected`.
  boolean save(Id id, SweepRecord expected, @Nullable SweepRecord next) {
    if (id.isWhole()) {
      return queue.replace(id.sweep(), expected, next);
    }
    Part before = known.remove(id);
    Part after = new Part(expected.run(), next);
    if (before == null || !expected.equals(progress(before, expected.run()))) {
      return false;
    }
    Part stored = PARTS.edit(registry, id.stored(), old -> old.equals(before) ? after : old);
    known.put(id, stored);
    return stored.equals(after);
  }

  /// Merges the parts of the sweeps that this server holds.
  void merge(Map<SweepId, SweepRecord> sweeps, FleetState state) {
    if (ranges.level() == 0 || !merges.take()) {
      return;
    }
    sweeps.forEach((sweep, record) -> {
      if (isDivided(sweep) && ranges.holds(sweep.stored())) {
        merge(sweep, record, state);
      }
    });
    if (cleanups.take() && ranges.holds(RecordKind.SWEEP_PARTS.storedName())) {
      PARTS.forEach(
          registry,
          (id, part) -> {
            SweepId sweep = SweepId.parse(id.substring(0, id.lastIndexOf(SEPARATOR)));
            if (!sweeps.containsKey(sweep) && queue.get(sweep) == null) {
              PARTS.replaceIf(registry, id, part::equals, null);
            }
          });
    }
  }

  private void merge(SweepId sweep, SweepRecord record, FleetState state) {
    Map<String, Part> stored = new HashMap<>();
    PARTS.forEach(registry, sweep.stored() + SEPARATOR, stored::put);
    List<KeyRange> all = ranges.all();
    List<SweepRecord> running =
        all.stream()
            .map(range -> PARTS.orDefault(stored.get(new Id(sweep, range).stored())))
            .flatMap(part -> Stream.ofNullable(progress(part, record.run())))
            .toList();
    if (running.size() < all.size() && sweep.isDrain() && state.isDraining(sweep.target())) {
      // A holder has not known of the drain yet.
      queue.begin(sweep);
      return;
    }
    SweepRecord merged = running.isEmpty() ? null : SweepRecord.merge(running);
    if (!record.equals(merged)) {
      queue.replace(sweep, record, merged);
    }
  }

  void clear() {
    known.clear();
  }
}
