package dev.pinfold.bench.cql;

import dev.pinfold.bench.PinLines;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// The database's processor time for a pin in the best case, which is the limit of [CostPart]. One
/// store applies large batches, and nothing polls, conflicts or reads a pin before it is changed.
///
/// @param writeMicros the writes from the request to `pinned` on two peers
/// @param readMicros one read of the pin
record LeastCost(double writeMicros, double readMicros) {

  private static final int BATCH = 250;
  private static final List<String> PEERS = List.of("a", "b");
  private static final PinLines LINES = new PinLines(false);

  /// Two of four peers use the same of two servers for one pin in three. Only then are their
  /// reports combined.
  private static final int COMBINED_EVERY = 3;

  /// Measures the store as it is.
  static LeastCost ofAllTables(BenchRing ring, String keyspace, int pins) {
    return measure(ring, ring.open(keyspace, 1), pins);
  }

  /// Measures only the conditional writes, without lists, counts, events and the feed.
  static LeastCost ofPinsTable(BenchRing ring, String keyspace, int pins) {
    try (Cql cql = ring.open(keyspace, 1)) {
      return measure(ring, Recorder.withoutSecondaryData(cql), pins);
    }
  }

  private static LeastCost measure(BenchRing ring, Cql cql, int pins) {
    try (CqlPinStore store = BenchRing.store(cql, Clock.systemUTC(), "bench")) {
      // The store stops reading pins before it changes them once its cache has proved current.
      List<Cid> _ = pin(store, pins, BATCH);
      long start = micros(ring);
      List<Cid> cids = new ArrayList<>();
      for (int first = 0; first < pins; first += BATCH) {
        cids.addAll(pin(store, first, Math.min(BATCH, pins - first)));
      }
      long written = micros(ring);
      store.pins(cids).forEach(Objects::requireNonNull);
      return new LeastCost(
          (double) (written - start) / pins, (double) (micros(ring) - written) / pins);
    }
  }

  private static long micros(BenchRing ring) {
    return 1_000 * Arrays.stream(ring.processorMillis()).sum();
  }

  private static List<Cid> pin(CqlPinStore store, int first, int count) {
    List<Submission> requests = new ArrayList<>();
    for (int number = first; number < first + count; number++) {
      requests.add(request(number));
    }
    List<Submission> earlier = new ArrayList<>();
    List<Submission> later = new ArrayList<>();
    List<Cid> cids = new ArrayList<>();
    for (Outcome outcome : store.apply(requests)) {
      Pin pin = Objects.requireNonNull(outcome.orThrow().pin());
      earlier.add(report(pin, PEERS.getFirst()));
      (cids.size() % COMBINED_EVERY == 0 ? earlier : later).add(report(pin, PEERS.getLast()));
      cids.add(pin.cid());
    }
    store.apply(earlier).forEach(Outcome::orThrow);
    store.apply(later).forEach(Outcome::orThrow);
    return cids;
  }

  private static Submission request(int number) {
    var pin = LINES.imported(number);
    Instant now = Instant.now();
    return Submission.of(
        new Command.Want(
            pin.cid(),
            RequestId.of(now.toEpochMilli(), 1, number),
            false,
            pin.spec(),
            now,
            Allocator.fixed(PEERS, PEERS),
            null));
  }

  private static Submission report(Pin pin, String peer) {
    long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
    return Submission.of(
        new Command.Acknowledge(pin.cid(), peer, epoch, Command.Observation.PINNED, "", 1));
  }
}
