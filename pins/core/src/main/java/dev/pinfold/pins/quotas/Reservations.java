package dev.pinfold.pins.quotas;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The ledger of the quota that unfinished uploads have reserved: their bytes, and one pin each.
/// Every quota check subtracts it, also those of pin requests and fetches.
///
/// The entry of a resumable upload is stored. An owner has one record, so concurrent reservations
/// are decided atomically on every store. A running upload has a [Hold] in this server's memory,
/// which replaces its stored entry.
///
/// A hold stops counting just before its requests are written, while its owner is
/// [locked][ByteLimits#exclusively]. A check with that lock is therefore exact. Any other check
/// must read the usage before the ledger, so that it never counts an upload twice.
///
/// Thread-safe.
public final class Reservations {

  /// The reservation of one upload.
  public record Entry(String id, long bytes, @JsonProperty("created") long createdMillis) {}

  private record Stored(List<Entry> uploads) {}

  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.UPLOAD_RESERVATIONS, Stored.class);

  private final Registry registry;
  private final Clock clock;
  private final Cache<Integer, List<Entry>> cache = RecordCache.create();

  /// The open holds by owner. Each list is immutable.
  private final Map<Integer, List<Hold>> holds = new ConcurrentHashMap<>();

  private final ScopedValue<Hold> spending = ScopedValue.newInstance();

  public Reservations(Registry registry, Clock clock) {
    this.registry = registry;
    this.clock = clock;
  }

  /// The reservation of an upload that this server is receiving or pinning.
  public final class Hold implements AutoCloseable {
    private final int owner;
    private final String id;
    private final long createdMillis = clock.millis();
    private final long storedBytes;
    private volatile long bytes;
    private volatile boolean converted;
    private volatile boolean cancelled;

    private Hold(int owner, String id, long bytes) {
      this.owner = owner;
      this.id = id;
      this.storedBytes = bytes;
      this.bytes = bytes;
    }

    public long bytes() {
      return bytes;
    }

    public boolean isCancelled() {
      return cancelled;
    }

    /// Sets the reserved bytes, but not below the stored entry. To raise them, the caller must have
    /// locked the owner.
    public void resize(long total) {
      bytes = Math.max(storedBytes, total);
    }

    /// Runs an action whose quota checks, on this thread, may use the reservation.
    public <T> T spend(Supplier<T> action) {
      return ScopedValue.where(spending, this).call(action::get);
    }

    /// Ends the hold. A stored entry then counts again.
    @Override
    public void close() {
      holds.computeIfPresent(
          owner,
          (_, open) -> {
            List<Hold> rest = open.stream().filter(hold -> hold != this).toList();
            return rest.isEmpty() ? null : rest;
          });
    }
  }

  /// Opens a hold without a check. The caller must close it.
  ///
  /// @param bytes those of the upload's stored entry, or 0
  public Hold open(int owner, String id, long bytes) {
    Hold hold = new Hold(owner, id, bytes);
    holds.merge(owner, List.of(hold), (a, b) -> Stream.concat(a.stream(), b.stream()).toList());
    return hold;
  }

  /// Returns the bytes of the hold that this thread is spending, or 0.
  public long spendableBytes() {
    return spending.isBound() ? spending.get().bytes : 0;
  }

  /// Stops counting the hold that this thread is spending, whose requests are about to be written.
  public void convert() {
    if (spending.isBound()) {
      spending.get().converted = true;
    }
  }

  /// Frees the holds of an upload, and returns whether it had one.
  public boolean cancel(int owner, String id) {
    List<Hold> found = holds(owner).stream().filter(hold -> hold.id.equals(id)).toList();
    found.forEach(hold -> hold.cancelled = true);
    return !found.isEmpty();
  }

  /// Stores an entry.
  ///
  /// @param fits tests the owner's other reservations; it may run more than once
  /// @return false if the test has failed
  public boolean add(int owner, String id, long bytes, Predicate<List<Entry>> fits) {
    Entry entry = new Entry(id, bytes, clock.millis());
    List<Hold> open = holds(owner);
    return has(
        update(
            owner,
            old ->
                has(old, id) || !fits.test(merged(open, old, null))
                    ? old
                    : Stream.concat(old.stream(), Stream.of(entry)).toList()),
        id);
  }

  /// Removes a stored entry, if it exists.
  public void remove(int owner, String id) {
    update(owner, old -> old.stream().filter(entry -> !entry.id.equals(id)).toList());
  }

  private static boolean has(List<Entry> entries, String id) {
    return entries.stream().anyMatch(entry -> entry.id.equals(id));
  }

  private List<Entry> update(int owner, UnaryOperator<List<Entry>> change) {
    try {
      return TABLE.edit(
              registry, Integer.toString(owner), old -> new Stored(change.apply(old.uploads)))
          .uploads;
    } finally {
      cache.invalidate(owner);
    }
  }

  /// Passes the stored entries of all owners.
  public void forEachStored(Consumer<Entry> each) {
    TABLE.forEach(registry, (_, stored) -> stored.uploads.forEach(each));
  }

  /// Makes the next read see the changes of other servers.
  public void refresh(int owner) {
    cache.invalidate(owner);
  }

  /// Returns the reservations that are not available to the calling thread. Each counts as one pin.
  public List<Entry> of(int owner) {
    // A converted hold closes only after its entry is removed, so the holds are read first.
    List<Hold> open = holds(owner);
    return merged(open, stored(owner), spending.isBound() ? spending.get() : null);
  }

  /// Returns the bytes of the reservations that are not available to the calling thread.
  public long bytes(int owner) {
    return sum(of(owner));
  }

  public static long sum(List<Entry> entries) {
    return entries.stream().mapToLong(Entry::bytes).sum();
  }

  private static List<Entry> merged(List<Hold> open, List<Entry> stored, @Nullable Hold except) {
    if (open.isEmpty()) {
      return stored;
    }
    List<Entry> entries = new ArrayList<>(stored);
    for (Hold hold : open) {
      entries.removeIf(entry -> entry.id.equals(hold.id));
      if (hold != except && !hold.converted && !hold.cancelled) {
        entries.add(new Entry(hold.id, hold.bytes, hold.createdMillis));
      }
    }
    return entries;
  }

  private List<Hold> holds(int owner) {
    return holds.getOrDefault(owner, List.of());
  }

  private List<Entry> stored(int owner) {
    return cache.get(owner, _ -> TABLE.getOrDefault(registry, Integer.toString(owner)).uploads);
  }
}
