package dev.pinfold.pins.egress;

import dev.pinfold.base.Threads;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The counts that one server sends to the store at a time. Members exchange it as JSON.
///
/// @param meter identifies the server process
/// @param sequence increases with each batch. A meter repeats a batch unchanged until it is applied
public record EgressBatch(String meter, long sequence, List<Charge> charges, List<Reads> reads) {

  /// An owner's egress on one UTC day.
  public record Charge(int owner, long epochDay, Egress egress) {}

  /// The reads of one pin.
  public record Reads(String cid, long count, long lastMillis) {}

  private static final int WRITERS_MAX = 16;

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
    runAll(writes);
  }

  /// Runs the writes concurrently, so that they share group commits. None outlives the call.
  private static void runAll(List<Runnable> writes) {
    Queue<Runnable> queue = new ConcurrentLinkedQueue<>(writes);
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    Runnable writer =
        () -> {
          try {
            for (Runnable write = queue.poll(); write != null; write = queue.poll()) {
              write.run();
            }
          } catch (RuntimeException | Error e) {
            queue.clear();
            failure.compareAndSet(null, e);
          }
        };
    List<Thread> helpers =
        IntStream.range(1, Math.min(WRITERS_MAX, writes.size() / WRITERS_MAX))
            .mapToObj(_ -> Thread.ofVirtual().name("egress-writer").start(writer))
            .toList();
    writer.run();
    helpers.forEach(Threads::join);
    if (failure.get() instanceof RuntimeException e) {
      throw e;
    }
    if (failure.get() instanceof Error e) {
      throw e;
    }
  }
}
