package dev.pinfold.pins.names;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Stores the tracked names and their number. Thread-safe.
public record NameRecords(Registry registry) {

  private static final String COUNT = "count";

  public @Nullable TrackedName find(String id) {
    return decode(RecordKind.TRACKED_NAMES.get(registry, id));
  }

  private static @Nullable TrackedName decode(byte @Nullable [] record) {
    return record == null ? null : NameJson.decode(record);
  }

  /// Returns the names with IDs after `after`, in the order of their IDs.
  public List<TrackedName> page(String after, int max) {
    return RecordKind.TRACKED_NAMES.list(registry, after, max).values().stream()
        .map(NameJson::decode)
        .toList();
  }

  /// Returns the names of one owner with IDs after `after`.
  public List<TrackedName> page(int owner, String after, int max) {
    String prefix = TrackedName.prefixOf(owner);
    return RecordKind.TRACKED_NAMES
        .list(registry, after.compareTo(prefix) > 0 ? after : prefix, max)
        .entrySet()
        .stream()
        .filter(entry -> entry.getKey().startsWith(prefix))
        .map(entry -> NameJson.decode(entry.getValue()))
        .toList();
  }

  /// Stores a new name, for which the caller has [reserved][#reserve] a place.
  ///
  /// @return false if the name exists
  public boolean insert(TrackedName name) {
    AtomicBoolean absent = new AtomicBoolean();
    RecordKind.TRACKED_NAMES.update(
        registry,
        name.id(),
        stored -> {
          absent.set(stored == null);
          return stored == null ? NameJson.encode(name) : stored;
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
    byte[] result =
        RecordKind.TRACKED_NAMES.update(
            registry,
            id,
            stored -> {
              existed.set(stored != null);
              TrackedName next = stored == null ? null : change.apply(NameJson.decode(stored));
              return next == null ? null : NameJson.encode(next);
            });
    if (existed.get() && result == null) {
      addToCount(-1, Long.MAX_VALUE);
    }
    return decode(result);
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
    RecordKind.TRACKED_NAME_COUNT.update(
        registry,
        COUNT,
        stored -> {
          fits.set(countIn(stored) + delta <= max);
          return fits.get() ? withCount(stored, countIn(stored) + delta) : stored;
        });
    return fits.get();
  }

  /// Returns the state of the counter, for [#correctCount].
  public byte @Nullable [] counter() {
    return RecordKind.TRACKED_NAME_COUNT.get(registry, COUNT);
  }

  /// Repairs the counter after a full scan, unless it has changed since the scan began. A crash
  /// can leave it too high, and an import does not include it.
  public void correctCount(byte @Nullable [] counter, long scanned) {
    if (countIn(counter) != scanned) {
      RecordKind.TRACKED_NAME_COUNT.update(
          registry,
          COUNT,
          stored -> Arrays.equals(stored, counter) ? withCount(stored, scanned) : stored);
    }
  }

  private static long countIn(byte @Nullable [] counter) {
    return RecordJson.readOrEmpty(counter).path(COUNT).asLong();
  }

  private static byte[] withCount(byte @Nullable [] counter, long count) {
    long revision = RecordJson.readOrEmpty(counter).path("revision").asLong();
    return RecordJson.write(
        RecordJson.readOrEmpty(null).put(COUNT, Math.max(0, count)).put("revision", revision + 1));
  }
}
