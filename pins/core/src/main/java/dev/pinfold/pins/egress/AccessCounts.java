package dev.pinfold.pins.egress;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RecentReads;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The number and the last time of each pin's gateway reads. They are in a record of their own, so
/// a read changes neither the pin's version nor the change feed.
///
/// Thread-safe.
public final class AccessCounts {
  /// The id of the mark that any pin was read, and of the cleanup's position in the change feed.
  private static final String ID = "pin-access";

  private static final int CHANGES_MAX = 1_000;

  /// The most owners in one record. The one with the oldest read is dropped first.
  private static final int PAYERS_MAX = 256;

  /// The reads of one pin.
  ///
  /// @param last null if the pin was never read
  public record Count(long reads, @Nullable Instant last) {}

  private final PinStore store;
  private final Registry registry;

  public AccessCounts(PinStore store, Registry registry) {
    this.store = store;
    this.registry = registry;
  }

  /// Returns the reads that one owner has paid for. They reveal nothing about other owners.
  public Count of(Cid cid, int owner) {
    ObjectNode record = RecordJson.readOrEmpty(RecordKind.PIN_ACCESS.get(registry, cid.toString()));
    List<Instant> times = payers(record).getOrDefault(owner, RecentReads.NONE).times();
    long reads = record.path("paid").path(Integer.toString(owner)).asLong();
    return new Count(reads, reads == 0 || times.isEmpty() ? null : times.getLast());
  }

  /// Returns the reads of all owners.
  public Count of(Cid cid) {
    ObjectNode record = RecordJson.readOrEmpty(RecordKind.PIN_ACCESS.get(registry, cid.toString()));
    return new Count(
        record.path("count").asLong(),
        record.has("last") ? Instant.ofEpochMilli(record.path("last").asLong()) : null);
  }

  /// Returns the last reads of a pin by the number of the owner who paid for them.
  public Map<Integer, RecentReads> recent(Cid cid) {
    return payers(RecordJson.readOrEmpty(RecordKind.PIN_ACCESS.get(registry, cid.toString())));
  }

  private static Map<Integer, RecentReads> payers(ObjectNode record) {
    Map<Integer, RecentReads> payers = new LinkedHashMap<>();
    for (JsonNode entry : record.path("payers")) {
      payers.put(
          entry.path(0).asInt(),
          new RecentReads(
              entry
                  .valueStream()
                  .skip(1)
                  .map(time -> Instant.ofEpochMilli(time.asLong()))
                  .toList()));
    }
    return payers;
  }

  private static ObjectNode addPayers(ObjectNode record, EgressBatch.Reads reads, Instant now) {
    Instant time = Instant.ofEpochMilli(Math.min(now.toEpochMilli(), reads.lastMillis()));
    Map<Integer, RecentReads> payers = payers(record);
    reads
        .payers()
        .forEach(
            (owner, count) -> {
              RecentReads old = Objects.requireNonNullElse(payers.remove(owner), RecentReads.NONE);
              payers.put(owner, old.asOf(now).plus(count, time));
            });
    JsonNode before = record.path("paid");
    ObjectNode paid = record.putObject("paid");
    ArrayNode entries = record.putArray("payers");
    payers.entrySet().stream()
        .skip(Math.max(0, payers.size() - PAYERS_MAX))
        .forEach(
            payer -> {
              String owner = payer.getKey().toString();
              long added = reads.payers().getOrDefault(payer.getKey(), 0L);
              paid.put(owner, before.path(owner).asLong() + added);
              ArrayNode entry = entries.addArray().add(payer.getKey());
              payer.getValue().times().forEach(each -> entry.add(each.toEpochMilli()));
            });
    return record;
  }

  /// Enables the cleanup, which a store without a gateway does not need.
  void markUsed() {
    if (RecordKind.SERVER.get(registry, ID) == null) {
      RecordKind.SERVER.put(registry, ID, RecordJson.write(JsonNodeFactory.instance.objectNode()));
    }
  }

  void add(EgressBatch.Reads reads, BatchMark mark) {
    long now = mark.now().toEpochMilli();
    RecordKind.PIN_ACCESS.update(
        registry,
        reads.cid(),
        json ->
            mark.addOnce(
                json,
                record ->
                    addPayers(record, reads, mark.now())
                        .put("since", record.path("since").asLong(now))
                        .put("count", record.path("count").asLong() + reads.count())
                        .put(
                            "last",
                            Math.min(
                                now, Math.max(record.path("last").asLong(), reads.lastMillis())))));
    // The cleanup may already have passed the removal of the pin.
    removeIfOrphaned(reads.cid());
  }

  private void removeIfOrphaned(String cid) {
    if (store.pin(Cid.parse(cid)) == null) {
      RecordKind.PIN_ACCESS.remove(registry, cid);
    }
  }

  /// Deletes the records of the removed pins in the next page of the change feed. Without a valid
  /// position in the feed, as after a migration, it checks every record.
  ///
  /// @param cancelled ends that check early; a later call repeats it
  /// @return whether more changes are waiting
  public boolean cleanUp(BooleanSupplier cancelled) {
    if (RecordKind.SERVER.get(registry, ID) == null) {
      return false;
    }
    long position =
        RecordJson.readOrEmpty(RecordKind.PIN_ACCESS_CLEANUP.get(registry, ID))
            .path("after")
            .asLong(-1);
    PinStore.Feed feed = PinBatches.changesAfter(store, position, CHANGES_MAX);
    if (feed == null) {
      long last = store.lastChange();
      RecordKind.PIN_ACCESS.forEach(
          registry,
          (cid, _) -> {
            if (cancelled.getAsBoolean()) {
              throw new ProblemException(
                  Problem.of(
                      Problem.Kind.CANCELLED,
                      ErrorCodes.CANCELLED,
                      "the cleanup of access counts was interrupted"));
            }
            removeIfOrphaned(cid);
          });
      savePosition(last);
      return true;
    }
    feed.changes().stream().filter(PinStore.PinChange::removed).forEach(this::remove);
    // Saving the position is itself a commit, which must not cause the next save.
    if (!feed.changes().isEmpty() || feed.last() - position >= CHANGES_MAX / 2) {
      savePosition(feed.last());
    }
    return feed.changes().size() >= CHANGES_MAX
        || (feed.last() - position >= CHANGES_MAX && feed.last() < store.lastChange());
  }

  private void remove(PinStore.PinChange removal) {
    String cid = removal.cid().toString();
    byte[] json = RecordKind.PIN_ACCESS.get(registry, cid);
    // A newer record belongs to a pin that was created again.
    if (json != null
        && (RecordJson.read(json).path("since").asLong() <= removal.at().toEpochMilli()
            || store.pin(removal.cid()) == null)) {
      RecordKind.PIN_ACCESS.remove(registry, cid);
    }
  }

  private void savePosition(long after) {
    RecordKind.PIN_ACCESS_CLEANUP.put(
        registry, ID, RecordJson.write(JsonNodeFactory.instance.objectNode().put("after", after)));
  }
}
