package dev.pinfold.pins.health;

import dev.pinfold.base.Interval;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Stores the lists of one range's pins that are not healthy, for the servers that do not hold it.
/// A list is divided by key into parts of about [#PART] CIDs, and only changed parts are written.
///
/// Not thread-safe.
final class SharedLists {

  private static final int PART = 1_000;

  /// The parts of a shrinking list are merged only when they are this many levels too small.
  private static final int SLACK = 3;

  private static final List<PinHealth> LISTED =
      List.copyOf(EnumSet.complementOf(EnumSet.of(PinHealth.HEALTHY)));

  private record Part(int level, List<Cid> cids) {}

  private static final RecordTable<Part> PARTS =
      RecordTable.of(RecordKind.HEALTH_LISTS, Part.class);

  private final Registry registry;
  private final KeyRange range;
  private final HealthTable table;
  private final Interval passes;

  /// A former holder's last write can arrive late, so all parts are written again at intervals.
  private final Interval rewrites;

  private final Map<PinHealth, Long> versions = new EnumMap<>(PinHealth.class);
  private final Map<PinHealth, Integer> levels = new EnumMap<>(PinHealth.class);
  private final Map<String, UUID> written = new HashMap<>();
  private final Deque<Runnable> pass = new ArrayDeque<>();
  private RangeSummary.@Nullable Lists stored;

  SharedLists(Registry registry, KeyRange range, HealthTable table, InstantSource clock) {
    this.registry = registry;
    this.range = range;
    this.table = table;
    this.passes = new Interval(clock, Duration.ofSeconds(2));
    this.rewrites = Interval.started(clock, Duration.ofMinutes(1));
  }

  private static String id(KeyRange range, PinHealth health, int part) {
    return range + " " + health.word() + " " + part;
  }

  /// Returns the stored part of a range's list that contains a key, or null if it is being
  /// replaced.
  static @Nullable List<Cid> read(
      Registry registry, KeyRange range, PinHealth health, KeyRange part) {
    Part found = PARTS.get(registry, id(range, health, number(range, part)));
    return found == null || found.level() != part.level() ? null : found.cids();
  }

  private static int number(KeyRange range, KeyRange part) {
    return part.index() - KeyRange.of(range.first(), part.level()).index();
  }

  /// Returns the state after the last complete pass, or null before it.
  RangeSummary.@Nullable Lists stored() {
    return stored;
  }

  /// Writes one part, and returns whether more are waiting.
  ///
  /// @param position with `outages`, what the table reflects now
  boolean step(long position, RangeSummary.Outages outages) {
    if (pass.isEmpty() && passes.take()) {
      if (rewrites.take()) {
        versions.keySet().removeAll(levels.keySet());
        written.replaceAll((_, _) -> new UUID(0, 0));
      }
      LISTED.forEach(this::plan);
      RangeSummary.Lists reached = new RangeSummary.Lists(Map.copyOf(levels), position, outages);
      pass.add(() -> stored = reached);
    }
    do {
      if (!pass.isEmpty()) {
        pass.getFirst().run();
        pass.removeFirst();
      }
    } while (pass.size() == 1);
    return !pass.isEmpty();
  }

  private void plan(PinHealth health) {
    long version = table.changes(health);
    if (Objects.equals(versions.put(health, version), version)) {
      return;
    }
    long count = table.count(health);
    int needed = range.level() + Long.SIZE - Long.numberOfLeadingZeros(count / PART);
    int before = levels.getOrDefault(health, needed);
    int level = needed > before || needed <= before - SLACK ? needed : before;
    List<KeyRange> parts = count == 0 ? List.of() : range.at(level);
    parts.forEach(part -> pass.add(() -> write(health, part)));
    pass.add(() -> removeFrom(health, parts.size()));
    levels.compute(health, (_, _) -> count == 0 ? null : level);
  }

  private void write(PinHealth health, KeyRange range) {
    String id = id(this.range, health, number(this.range, range));
    Part part =
        new Part(
            range.level(),
            table.list(health, range, null, Integer.MAX_VALUE).stream()
                .map(HealthTable.Row::cid)
                .toList());
    UUID hash = UUID.nameUUIDFromBytes(PARTS.encode(part));
    if (!hash.equals(written.get(id))) {
      written.remove(id);
      PARTS.put(registry, id, part);
      written.put(id, hash);
    }
  }

  /// Removes the parts that a longer list has left, also one of an earlier holder. The first part
  /// is emptied instead, because other servers may read it until they see the next summary.
  private void removeFrom(PinHealth health, int first) {
    if (first == 0 && written.containsKey(id(range, health, 0))) {
      write(health, range);
    }
    for (int part = Math.max(1, first); PARTS.remove(registry, id(range, health, part)); part++) {
      written.remove(id(range, health, part));
    }
  }
}
