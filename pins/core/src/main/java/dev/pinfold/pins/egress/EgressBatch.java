package dev.pinfold.pins.egress;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.ConcurrentWrites;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The counts that one server sends to the store at a time. Members exchange it as JSON.
///
/// @param meter identifies the server process
/// @param sequence increases with each batch. A meter repeats a batch unchanged until it is applied
public record EgressBatch(String meter, long sequence, List<Charge> charges, List<Reads> reads) {

  /// An owner's egress on one UTC day.
  public record Charge(int owner, long epochDay, Egress egress) {}

  /// The reads of one pin.
  ///
  /// @param payers the number of reads that each owner has paid for
  public record Reads(String cid, long count, long lastMillis, Map<Integer, Long> payers) {}

  /// Adds the counts to the store. Repeating this, also after a failure, counts nothing twice.
  ///
  /// @param firstOpen the first open day of the usage ledger
  public void applyTo(PinStore store, Registry registry, LocalDate firstOpen, Instant now) {
    EgressLedger ledger = new EgressLedger(registry);
    AccessCounts counts = new AccessCounts(store, registry);
    BatchMark mark = new BatchMark(meter, sequence, now);
    List<Runnable> writes = new ArrayList<>();
    charges.stream()
        .collect(Collectors.groupingBy(Charge::owner))
        .forEach((owner, own) -> writes.add(() -> ledger.add(owner, own, firstOpen, mark)));
    if (!reads.isEmpty()) {
      counts.markUsed();
    }
    reads.forEach(each -> writes.add(() -> counts.add(each, mark)));
    ConcurrentWrites.runAll(writes);
  }
}
