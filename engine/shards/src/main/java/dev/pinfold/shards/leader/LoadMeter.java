package dev.pinfold.shards.leader;

import dev.pinfold.documents.storage.Keys;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.transaction.CollectionState;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.plan.Load;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Measures the size and request rate of a shard, per range of slots, and its active users.
///
/// Safe for use by many threads.
final class LoadMeter {
  private static final Duration EVERY = Duration.ofSeconds(3);

  /// The smoothing windows for request rates and for growth.
  private static final Duration RATE_SPAN = Duration.ofSeconds(30);
  private static final Duration GROWTH_SPAN = Duration.ofHours(1);

  final TagSketch users = new TagSketch(System::nanoTime);
  private final AtomicLongArray requests = new AtomicLongArray(Load.PARTS);
  private volatile @Nullable Load load;
  private long measured = System.nanoTime();

  void count(Slots slots, int slot) {
    if (slots.has(slot)) {
      requests.incrementAndGet((int) ((long) (slot - slots.from()) * Load.PARTS / slots.size()));
    }
  }

  /// Returns the last measurement, or null before the first.
  @Nullable Load load() {
    return load;
  }

  /// Takes a measurement if one is due. Only one thread may call this.
  void measure(Engine engine, Shard shard) {
    Load last = load != null && load.slots().equals(shard.slots()) ? load : null;
    if (last == null && load != null) { // The slots have changed.
      users.clear();
    }
    double nanos = (double) (System.nanoTime() - measured);
    if (last != null && nanos < EVERY.toNanos()) {
      return;
    }
    measured = System.nanoTime();
    List<CollectionState> collections =
        engine.collections().stream()
            .filter(collection -> CollectionInfo.numberOf(collection.name()) != 0)
            .toList();
    List<Long> bytes = bytes(engine.store(), collections, shard.slots());
    List<Double> rates = new ArrayList<>();
    for (int part = 0; part < Load.PARTS; part++) {
      double rate = requests.getAndSet(part, 0) * 1e9 / nanos;
      rates.add(
          last == null ? 0 : smoothed(last.rates().get(part), rate, nanos / RATE_SPAN.toNanos()));
    }
    double growth =
        last == null
            ? 0
            : smoothed(
                (double) last.growth(),
                (bytes.stream().mapToLong(part -> part).sum() - last.allBytes())
                    * (Duration.ofDays(1).toNanos() / nanos),
                nanos / GROWTH_SPAN.toNanos());
    load =
        new Load(
            shard.id(),
            shard.slots(),
            collections.stream().mapToLong(CollectionState::count).sum(),
            bytes,
            rates,
            (long) growth);
  }

  private static double smoothed(double before, double now, double spans) {
    return now + (before - now) * Math.exp(-spans);
  }

  /// Returns the size of each range. Indexes are not ordered by slot, so their size is distributed
  /// in proportion to the documents.
  private static List<Long> bytes(Store store, List<CollectionState> collections, Slots slots) {
    byte[] first = {};
    byte[] last = {(byte) 0xFF};
    double withIndexes =
        1
            + (double) store.sizeBetween(Table.INDEXES, first, last)
                / Math.max(1, store.sizeBetween(Table.DOCUMENTS, first, last));
    return IntStream.range(0, Load.PARTS)
        .mapToObj(
            part ->
                (long)
                    (withIndexes
                        * collections.stream()
                            .mapToLong(
                                collection ->
                                    store.sizeBetween(
                                        Table.DOCUMENTS,
                                        Keys.slotStart(
                                            collection.id(), slots.partStart(part, Load.PARTS)),
                                        Keys.slotStart(
                                            collection.id(),
                                            slots.partStart(part + 1, Load.PARTS))))
                            .sum()))
        .toList();
  }
}
