package dev.pinfold.pins.egress;

import dev.pinfold.model.Cid;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RecentReads;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.Marker;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The number and the last time of each pin's gateway reads. They are in a record of their own, so
/// a read changes neither the pin's version nor the change feed.
///
/// Thread-safe.
public final class AccessCounts {
  /// The id of the mark that any pin was read.
  private static final String ID = "pin-access";

  /// The most owners in one record. The one with the oldest read is dropped first.
  private static final int PAYERS_MAX = 256;

  /// The reads of one pin.
  ///
  /// @param last null if the pin was never read
  public record Count(long reads, @Nullable Instant last) {}

  /// The stored reads of one pin.
  ///
  /// @param since the time of the first read
  /// @param payers each owner's number followed by the times of its last reads, least recent first
  /// @param paid the number of reads by owner
  private record Stored(
      long count,
      @Nullable Instant since,
      @Nullable Instant last,
      List<List<Long>> payers,
      Map<Integer, Long> paid,
      List<BatchMark.Entry> meters) {}

  private static final RecordTable<Stored> COUNTS =
      RecordTable.of(RecordKind.PIN_ACCESS, Stored.class);

  private static final RecordTable<Marker> MARK = RecordTable.of(RecordKind.SERVER, Marker.class);

  private final PinStore store;
  private final Registry registry;

  public AccessCounts(PinStore store, Registry registry) {
    this.store = store;
    this.registry = registry;
  }

  /// Returns the reads that one owner has paid for. They reveal nothing about other owners.
  public Count of(Cid cid, int owner) {
    Stored record = COUNTS.getOrDefault(registry, cid.toString());
    List<Instant> times = payers(record).getOrDefault(owner, RecentReads.NONE).times();
    long reads = record.paid.getOrDefault(owner, 0L);
    return new Count(reads, reads == 0 || times.isEmpty() ? null : times.getLast());
  }

  /// Returns the reads of all owners.
  public Count of(Cid cid) {
    Stored record = COUNTS.getOrDefault(registry, cid.toString());
    return new Count(record.count, record.last);
  }

  /// Returns the last reads of a pin by the number of the owner who paid for them.
  public Map<Integer, RecentReads> recent(Cid cid) {
    return payers(COUNTS.getOrDefault(registry, cid.toString()));
  }

  private static Map<Integer, RecentReads> payers(Stored record) {
    Map<Integer, RecentReads> payers = new LinkedHashMap<>();
    for (List<Long> entry : record.payers) {
      payers.put(
          entry.getFirst().intValue(),
          new RecentReads(entry.stream().skip(1).map(Instant::ofEpochMilli).toList()));
    }
    return payers;
  }

  private static Stored plus(Stored record, EgressBatch.Reads reads, BatchMark mark) {
    Instant now = mark.now();
    Instant time = Instant.ofEpochMilli(Math.min(now.toEpochMilli(), reads.lastMillis()));
    Map<Integer, RecentReads> payers = payers(record);
    reads
        .payers()
        .forEach(
            (owner, count) -> {
              RecentReads old = Objects.requireNonNullElse(payers.remove(owner), RecentReads.NONE);
              payers.put(owner, old.asOf(now).plus(count, time));
            });
    Map<Integer, Long> paid = new LinkedHashMap<>();
    List<List<Long>> entries = new ArrayList<>();
    payers.entrySet().stream()
        .skip(Math.max(0, payers.size() - PAYERS_MAX))
        .forEach(
            payer -> {
              int owner = payer.getKey();
              paid.put(
                  owner,
                  record.paid.getOrDefault(owner, 0L) + reads.payers().getOrDefault(owner, 0L));
              entries.add(
                  Stream.concat(
                          Stream.of((long) owner),
                          payer.getValue().times().stream().map(Instant::toEpochMilli))
                      .toList());
            });
    long last = Math.max(record.last == null ? 0 : record.last.toEpochMilli(), reads.lastMillis());
    return new Stored(
        record.count + reads.count(),
        Objects.requireNonNullElse(record.since, now),
        Instant.ofEpochMilli(Math.min(now.toEpochMilli(), last)),
        entries,
        paid,
        mark.addTo(record.meters));
  }

  /// Enables the cleanup, which a store without a gateway does not need.
  void markUsed() {
    if (!isUsed()) {
      MARK.put(registry, ID, new Marker());
    }
  }

  void add(EgressBatch.Reads reads, BatchMark mark) {
    COUNTS.edit(registry, reads.cid(), old -> mark.isIn(old.meters) ? old : plus(old, reads, mark));
    // The cleanup may already have passed the removal of the pin.
    removeIfOrphaned(reads.cid());
  }

  void removeIfOrphaned(String cid) {
    if (store.pin(Cid.parse(cid)) == null) {
      RecordKind.PIN_ACCESS.remove(registry, cid);
    }
  }

  boolean isUsed() {
    return MARK.contains(registry, ID);
  }

  void remove(PinStore.PinChange removal) {
    String cid = removal.cid().toString();
    Stored record = COUNTS.get(registry, cid);
    // A newer record belongs to a pin that was created again.
    if (record != null
        && (record.since == null
            || !record.since.isAfter(removal.at())
            || store.pin(removal.cid()) == null)) {
      RecordKind.PIN_ACCESS.remove(registry, cid);
    }
  }
}
