package dev.pinfold.pins.quotas;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stores the quota that unfinished resumable uploads have reserved: their bytes, and one pin each.
/// An owner has one record, so concurrent reservations are decided atomically on every store.
///
/// Thread-safe.
public final class UploadReservations {

  /// The reservation of one upload.
  public record Entry(long bytes, long createdMillis) {}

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
      return decode(
          RecordKind.UPLOAD_RESERVATIONS.update(
              registry,
              Integer.toString(owner),
              json -> {
                Map<String, Entry> entries = decode(json);
                change.accept(entries);
                return entries.isEmpty() ? null : encode(entries);
              }));
    } finally {
      cache.invalidate(owner);
    }
  }

  /// Passes the reservations of all owners, with the IDs of their uploads.
  public void forEach(BiConsumer<String, Entry> each) {
    RecordKind.UPLOAD_RESERVATIONS.forEach(registry, (_, json) -> decode(json).forEach(each));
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
        .get(
            owner,
            _ -> decode(RecordKind.UPLOAD_RESERVATIONS.get(registry, Integer.toString(owner))))
        .entrySet()
        .stream()
        .filter(entry -> !entry.getKey().equals(own))
        .map(Map.Entry::getValue);
  }

  private static byte[] encode(Map<String, Entry> entries) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    ArrayNode uploads = json.putArray("uploads");
    entries.forEach(
        (id, entry) ->
            uploads
                .addObject()
                .put("id", id)
                .put("bytes", entry.bytes())
                .put("created", entry.createdMillis()));
    return RecordJson.write(json);
  }

  private static Map<String, Entry> decode(byte @Nullable [] json) {
    Map<String, Entry> entries = new TreeMap<>();
    for (JsonNode upload : RecordJson.readOrEmpty(json).path("uploads")) {
      entries.put(
          upload.path("id").asText(),
          new Entry(upload.path("bytes").asLong(), upload.path("created").asLong()));
    }
    return entries;
  }
}
