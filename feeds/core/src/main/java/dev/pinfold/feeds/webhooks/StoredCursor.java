package dev.pinfold.feeds.webhooks;

import dev.pinfold.feeds.webhooks.Webhook.Position;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The stored position of the [EventCollector] of one range of owners.
///
/// A new half of a range starts at the position of the whole. A restored or migrated store has
/// larger ranges again, and each starts at the lowest position of its parts.
///
/// Not thread-safe.
final class StoredCursor {

  private static final String PREFIX = "cursor";
  private static final RecordTable<Position> POSITIONS =
      RecordTable.of(RecordKind.WEBHOOK_STATE, Position.class);

  private final Registry registry;
  private final KeyRange range;

  /// The records of parts of the range, which its own replaces.
  private final List<String> parts = new ArrayList<>();

  private @Nullable Position stored;
  private Position position;

  /// @param needed selects the ranges with webhooks. The positions of the others are not current
  StoredCursor(Registry registry, KeyRange range, Predicate<KeyRange> needed) {
    this.registry = registry;
    this.range = range;
    Map<String, Position> all = new HashMap<>();
    POSITIONS.forEach(registry, PREFIX, all::put);
    this.stored = all.get(id(range));
    Position inherited = null;
    for (KeyRange whole = range; inherited == null && whole != null; whole = whole.parent()) {
      inherited = all.get(id(whole));
    }
    List<Position> found = new ArrayList<>();
    collect(range, POSITIONS.orDefault(inherited), all, needed, found);
    this.position =
        found.stream()
            .min(Comparator.comparingLong(Position::number))
            .orElse(POSITIONS.orDefault(inherited));
  }

  private void collect(
      KeyRange whole,
      Position inherited,
      Map<String, Position> all,
      Predicate<KeyRange> needed,
      List<Position> found) {
    Position own = all.getOrDefault(id(whole), inherited);
    if (!whole.equals(range) && all.containsKey(id(whole))) {
      parts.add(id(whole));
    }
    boolean divided =
        IntStream.rangeClosed(whole.level() + 1, KeyRange.LEASED_LEVEL_MAX)
            .anyMatch(
                level -> whole.at(level).stream().anyMatch(part -> all.containsKey(id(part))));
    if (divided) {
      whole.at(whole.level() + 1).forEach(half -> collect(half, own, all, needed, found));
    } else if (needed.test(whole)) {
      found.add(own);
    }
  }

  private static String id(KeyRange range) {
    return range.level() == 0 ? PREFIX : PREFIX + " " + range;
  }

  Position position() {
    return position;
  }

  /// Stores a position, and returns false if another server has stored one meanwhile.
  boolean save(Position next) {
    Position expected = stored;
    if (!next.equals(
        POSITIONS.update(registry, id(range), old -> Objects.equals(old, expected) ? next : old))) {
      return false;
    }
    stored = next;
    position = next;
    parts.forEach(id -> POSITIONS.remove(registry, id));
    parts.clear();
    return true;
  }
}
