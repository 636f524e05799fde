package dev.pinfold.pins.quotas;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Stores the quota that unfinished resumable uploads have reserved: their bytes, and one pin each.
/// An owner has one record, so concurrent reservations are decided atomically on every store.
///
/// Thread-safe.
public final class UploadReservations {

  /// The reservation of one upload.
  public record Entry(long bytes, @JsonProperty("created") long createdMillis) {}

  private record Upload(String id, @JsonUnwrapped Entry entry) {}

  private record Reservations(List<Upload> uploads) {

    Map<String, Entry> byId() {
      Map<String, Entry> entries = new TreeMap<>();
      uploads.forEach(upload -> entries.put(upload.id, upload.entry));
      return entries;
    }
  }

  private static final RecordTable<Reservations> TABLE =
      RecordTable.of(RecordKind.UPLOAD_RESERVATIONS, Reservations.class);

  private final Registry registry;
  private final Cache<Integer, Map<String, Entry>> cache = RecordCache.create();
  private final ScopedValue<String> inUse = ScopedValue.newInstance();

  public UploadReservations(Registry registry) {
    this.registry = registry;
  }

  /// Adds a reservation.
  ///
  /// @param fits tests the owner's other reservations; it may run more than once
  /// @return false if the test has failed
  public boolean add(int owner, String upload, Entry entry, Predicate<Collection<Entry>> fits) {
    return update(
            owner,
            entries -> {
              if (!entries.containsKey(upload) && fits.test(entries.values())) {
                entries.put(upload, entry);
              }
            })
        .containsKey(upload);
  }

  /// Removes a reservation, if it exists.
  public void remove(int owner, String upload) {
    update(owner, entries -> entries.remove(upload));
  }

  private Map<String, Entry> update(int owner, Consumer<Map<String, Entry>> change) {
    try {
      return TABLE
          .edit(
              registry,
              Integer.toString(owner),
              old -> {
                Map<String, Entry> entries = old.byId();
                change.accept(entries);
                return new Reservations(
                    entries.entrySet().stream()
                        .map(each -> new Upload(each.getKey(), each.getValue()))
                        .toList());
              })
          .byId();
    } finally {
      cache.invalidate(owner);
    }
  }

  /// Passes the reservations of all owners, with the IDs of their uploads.
  public void forEach(BiConsumer<String, Entry> each) {
    TABLE.forEach(registry, (_, stored) -> stored.byId().forEach(each));
  }

  /// Runs an action whose quota checks, on this thread, may use the reservation of an upload.
  public void spend(String upload, Runnable action) {
    ScopedValue.where(inUse, upload).run(action);
  }

  /// Returns the bytes that are reserved and not available to the calling thread.
  public long bytes(int owner) {
    return unavailable(owner).mapToLong(Entry::bytes).sum();
  }

  /// Returns the number of pins that are reserved and not available to the calling thread.
  public long pins(int owner) {
    return unavailable(owner).count();
  }

  private Stream<Entry> unavailable(int owner) {
    String own = inUse.orElse("");
    return cache
        .get(owner, _ -> TABLE.getOrDefault(registry, Integer.toString(owner)).byId())
        .entrySet()
        .stream()
        .filter(entry -> !entry.getKey().equals(own))
        .map(Map.Entry::getValue);
  }
}
