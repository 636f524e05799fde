package dev.pinfold.pins.names;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores the tracked names and their number. Thread-safe.
public record NameRecords(Registry registry) {

  private static final String COUNT = "count";

  /// The number of names.
  ///
  /// @param revision increases with each change
  public record Counter(long count, long revision) {

    Counter next(long changed) {
      return new Counter(Math.max(0, changed), revision + 1);
    }
  }

  private static final RecordTable<TrackedName> NAMES =
      RecordTable.of(RecordKind.TRACKED_NAMES, TrackedName.class);
  private static final RecordTable<Counter> COUNTER =
      RecordTable.of(RecordKind.TRACKED_NAME_COUNT, Counter.class);

  public @Nullable TrackedName find(String id) {
    return NAMES.get(registry, id);
  }

  /// Returns the names with IDs after `after`, in the order of their IDs.
  public List<TrackedName> page(String after, int max) {
    return List.copyOf(NAMES.list(registry, after, max).values());
  }

  /// Returns the names of one owner with IDs after `after`.
  public List<TrackedName> page(int owner, String after, int max) {
    return List.copyOf(NAMES.list(registry, TrackedName.prefixOf(owner), after, max).values());
  }

  /// Stores a new name, for which the caller has [reserved][#reserve] a place.
  ///
  /// @return false if the name exists
  public boolean insert(TrackedName name) {
    AtomicBoolean absent = new AtomicBoolean();
    NAMES.update(
        registry,
        name.id(),
        stored -> {
          absent.set(stored == null);
          return stored == null ? name : stored;
        });
    if (!absent.get()) {
      addToCount(-1, Long.MAX_VALUE);
    }
    return absent.get();
  }

  /// Changes an existing name atomically, or deletes it if `change` returns null.
  ///
  /// @return the result, or null if the name does not exist
  public @Nullable TrackedName update(
      String id, Function<TrackedName, @Nullable TrackedName> change) {
    AtomicBoolean existed = new AtomicBoolean();
    TrackedName result =
        NAMES.update(
            registry,
            id,
            stored -> {
              existed.set(stored != null);
              return stored == null ? null : change.apply(stored);
            });
    if (existed.get() && result == null) {
      addToCount(-1, Long.MAX_VALUE);
    }
    return result;
  }

  /// Returns whether a tracked name depends on the retention of `root` for `successor`.
  public boolean needsRetention(Cid root, RequestId successor) {
    TrackedName name = find(TrackedName.idOf(successor));
    return name != null && name.versions().needsRetention(root, successor);
  }

  /// Counts a name that is about to be inserted. Returns false if there are `max` already.
  public boolean reserve(long max) {
    return addToCount(1, max);
  }

  private boolean addToCount(int delta, long max) {
    AtomicBoolean fits = new AtomicBoolean();
    COUNTER.edit(
        registry,
        COUNT,
        old -> {
          fits.set(old.count + delta <= max);
          return fits.get() ? old.next(old.count + delta) : old;
        });
    return fits.get();
  }

  /// Returns the state of the counter, for [#correctCount].
  public Counter counter() {
    return COUNTER.getOrDefault(registry, COUNT);
  }

  /// Repairs the counter after a full scan, unless it has changed since the scan began. A crash
  /// can leave it too high, and an import does not include it.
  public void correctCount(Counter counter, long scanned) {
    if (counter.count != scanned) {
      COUNTER.edit(registry, COUNT, old -> old.equals(counter) ? old.next(scanned) : old);
    }
  }
}
