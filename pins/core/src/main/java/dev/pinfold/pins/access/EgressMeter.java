package dev.pinfold.pins.access;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.access.AccessDecision.Grant;
import dev.pinfold.pins.egress.Egress;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.egress.EgressBatch.Charge;
import dev.pinfold.pins.egress.EgressBatch.Reads;
import dev.pinfold.pins.egress.EgressLedger;
import dev.pinfold.pins.usage.UsageChange;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Counts one server's gateway traffic in memory, and sends it to the store in [EgressBatch]es. A
/// batch is repeated until it is acknowledged. A crash loses the counts that were not yet applied.
///
/// Thread-safe.
public final class EgressMeter {
  private static final Logger LOG = System.getLogger(EgressMeter.class.getName());

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration STOP_BACKOFF = Duration.ofMillis(100);

  /// The most owners, and the most pins, in a batch.
  private static final int BATCH_MAX = 1_000;

  /// The most pins with unsent reads. The reads of further pins are billed but not counted.
  private static final int PINS_MAX = 50_000;

  /// An owner's counts that a reader of the store may not see yet.
  private static final class Unbilled {
    final SortedMap<Long, Egress> days = new TreeMap<>();
    long batch;
    long batchBytes;

    long bytes() {
      return Egress.sum(days.values()).bytes();
    }
  }

  private record PinReads(long count, long lastMillis, Map<Integer, Long> payers) {}

  private final String id = Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), 36);
  private final Consumer<EgressBatch> store;
  private final Clock clock;
  private final EgressRates rates = new EgressRates(System::nanoTime);
  private final Object flushing = new Object();

  // Guarded by this.
  private final Map<Integer, Unbilled> owners = new HashMap<>();
  private final SequencedSet<Integer> dueOwners = new LinkedHashSet<>();
  private final SequencedMap<Cid, PinReads> duePins = new LinkedHashMap<>();
  private @Nullable EgressBatch inFlight;
  private long inFlightNanos;
  private long sequence;
  private long droppedReads;

  /// @param store applies a batch on the leader, or throws
  public EgressMeter(Consumer<EgressBatch> store, Clock clock) {
    this.store = store;
    this.clock = clock;
  }

  /// Counts a successful response for its payer and its pins. Does not block.
  public synchronized void served(Grant grant) {
    long now = clock.millis();
    add(grant.payer(), new Egress(0, 1));
    for (Pin pin : grant.pins()) {
      PinReads before = duePins.get(pin.cid());
      if (before == null && duePins.size() >= PINS_MAX) {
        droppedReads++;
      } else {
        Map<Integer, Long> payers = before == null ? new TreeMap<>() : before.payers();
        if (grant.payer() != 0) {
          payers.merge(grant.payer(), 1L, Long::sum);
        }
        duePins.put(pin.cid(), new PinReads(before == null ? 1 : before.count() + 1, now, payers));
      }
    }
  }

  /// Counts body bytes that were written to the reader. Does not block.
  ///
  /// @return the nanoseconds to wait before the next write, for the payer's rate limit
  public long sent(Grant grant, long bytes) {
    add(grant.payer(), new Egress(bytes, 0));
    return rates.deduct(grant.payer(), grant.bytesPerSecond(), bytes);
  }

  /// Returns the nanoseconds to wait before the first write of a response.
  public long pause(Grant grant) {
    return rates.deduct(grant.payer(), grant.bytesPerSecond(), 0);
  }

  private synchronized void add(int owner, Egress egress) {
    if (owner != 0) {
      long day = Math.floorDiv(clock.millis(), UsageChange.DAY_SECONDS * 1_000);
      owners.computeIfAbsent(owner, _ -> new Unbilled()).days.merge(day, egress, Egress::plus);
      dueOwners.add(owner);
    }
  }

  String id() {
    return id;
  }

  EgressRates rates() {
    return rates;
  }

  /// Returns an owner's billed bytes plus those of this meter that they do not include.
  synchronized long used(int owner, EgressLedger.Billed billed) {
    Unbilled own = owners.get(owner);
    return own == null
        ? billed.bytes()
        : billed.bytes() + own.bytes() + (own.batch > billed.sequence() ? own.batchBytes : 0);
  }

  /// Returns the bytes that the store has not acknowledged.
  public synchronized long unbilledBytes() {
    return owners.values().stream()
        .mapToLong(
            own -> own.bytes() + (inFlight != null && own.batch == sequence ? own.batchBytes : 0))
        .sum();
  }

  /// Returns how long the current batch has been waiting for the store.
  public synchronized Duration delay() {
    return Duration.ofNanos(inFlight == null ? 0 : System.nanoTime() - inFlightNanos);
  }

  /// Returns the number of reads that are missing from the pins' access counts.
  public synchronized long droppedReads() {
    return droppedReads;
  }

  /// Sends one batch. If that fails, the next call repeats the batch.
  ///
  /// @return false if there was nothing to send
  public boolean flush() {
    synchronized (flushing) {
      EgressBatch batch = nextBatch();
      if (batch == null) {
        return false;
      }
      store.accept(batch);
      synchronized (this) {
        inFlight = null;
      }
      return true;
    }
  }

  private synchronized @Nullable EgressBatch nextBatch() {
    if (inFlight != null) {
      return inFlight;
    }
    owners.keySet().retainAll(dueOwners);
    if (dueOwners.isEmpty() && duePins.isEmpty()) {
      return null;
    }
    sequence++;
    List<Charge> charges = new ArrayList<>();
    while (!dueOwners.isEmpty() && charges.size() < BATCH_MAX) {
      int owner = dueOwners.removeFirst();
      Unbilled own = Objects.requireNonNull(owners.get(owner));
      own.days.forEach((day, egress) -> charges.add(new Charge(owner, day, egress)));
      own.batch = sequence;
      own.batchBytes = own.bytes();
      own.days.clear();
    }
    List<Reads> reads = new ArrayList<>();
    while (!duePins.isEmpty() && reads.size() < BATCH_MAX) {
      Map.Entry<Cid, PinReads> pin = duePins.pollFirstEntry();
      reads.add(
          new Reads(
              pin.getKey().toString(),
              pin.getValue().count(),
              pin.getValue().lastMillis(),
              pin.getValue().payers()));
    }
    inFlightNanos = System.nanoTime();
    inFlight = new EgressBatch(id, sequence, charges, reads);
    return inFlight;
  }

  /// Sends batches in the background. Returns the action that stops this and sends the rest, which
  /// must run after the last response and while the store is open.
  public Runnable start() {
    PeriodicTask task =
        PeriodicTask.every(
            "egress-meter",
            INTERVAL,
            () -> {
              rates.removeFull();
              flush();
            });
    task.startAfter(INTERVAL);
    return () -> {
      task.finish();
      drain();
    };
  }

  private void drain() {
    long start = System.nanoTime();
    ProblemException failure = null;
    do {
      try {
        if (!flush()) {
          return;
        }
      } catch (ProblemException e) {
        failure = e;
        LockSupport.parkNanos(STOP_BACKOFF.toNanos());
      }
    } while (System.nanoTime() - start < STOP_TIMEOUT.toNanos());
    LOG.log(
        Logger.Level.WARNING,
        "stopping with unrecorded gateway reads; up to "
            + unbilledBytes()
            + " bytes are not billed",
        failure);
  }
}
