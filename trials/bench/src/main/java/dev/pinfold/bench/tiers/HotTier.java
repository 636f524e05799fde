package dev.pinfold.bench.tiers;

import dev.pinfold.model.Tier;
import dev.pinfold.pins.RecentReads;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.TierPolicy.Stay;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// A hot tier of limited size under one [TierPolicy]. As on a server, a pin is reviewed when it is
/// read or due, and a hot pin without room waits for repeated reads or a visit of misplaced pins.
final class HotTier {

  final TierPolicy policy;
  long served;
  long bytesUp;
  long bytesDown;
  long promotions;
  long earlyDemotions;

  private final long[] sizes;
  private final RecentReads[] reads;
  private final Stay[] stays;
  private final long[] promotedAt;
  private final BitSet stored = new BitSet();
  private final BitSet waiting = new BitSet();
  private final NavigableMap<Instant, List<Integer>> due = new TreeMap<>();
  private long room;
  private long smallestWaiting = Long.MAX_VALUE;

  /// All pins start as hot, and the first ones fill the tier.
  HotTier(TierPolicy policy, long[] sizes, RecentReads[] reads, long capacity, Instant start) {
    this.policy = policy;
    this.sizes = sizes;
    this.reads = reads;
    this.room = capacity;
    this.stays = new Stay[sizes.length];
    this.promotedAt = new long[sizes.length];
    Arrays.fill(stays, new Stay(Tier.HOT, start));
    for (int pin = 0; pin < sizes.length; pin++) {
      place(pin);
      schedule(pin, start);
    }
    bytesUp = 0;
  }

  /// Serves the reads of one step from the pin's old place, and then promotes it if it qualifies.
  void read(int pin, int count, Instant now) {
    served += stored.get(pin) ? count : 0;
    if (stored.get(pin) || !policy.isPopular(reads[pin], now)) {
      return;
    }
    if (waiting.get(pin)) {
      place(pin);
    } else {
      Stay next = policy.next(stays[pin], reads[pin], now);
      if (next.tier() == Tier.HOT) {
        stays[pin] = next;
        promotions++;
        promotedAt[pin] = now.getEpochSecond();
        place(pin);
        schedule(pin, now);
      }
    }
  }

  void finishStep(Instant now) {
    if (room >= smallestWaiting) {
      smallestWaiting = Long.MAX_VALUE;
      for (int pin = waiting.nextSetBit(0); pin >= 0; pin = waiting.nextSetBit(pin + 1)) {
        place(pin);
      }
    }
    while (!due.isEmpty() && !due.firstKey().isAfter(now)) {
      due.pollFirstEntry().getValue().forEach(pin -> review(pin, now));
    }
  }

  private void review(int pin, Instant now) {
    stays[pin] = policy.next(stays[pin], reads[pin], now);
    if (stays[pin].tier() == Tier.HOT) {
      schedule(pin, now);
      return;
    }
    earlyDemotions +=
        now.getEpochSecond() - promotedAt[pin] < policy.coldAfter().toSeconds() ? 1 : 0;
    waiting.clear(pin);
    if (stored.get(pin)) {
      stored.clear(pin);
      room += sizes[pin];
      bytesDown += sizes[pin];
    }
  }

  private void schedule(int pin, Instant now) {
    due.computeIfAbsent(
            Objects.requireNonNull(policy.due(stays[pin], reads[pin], now)), _ -> new ArrayList<>())
        .add(pin);
  }

  private void place(int pin) {
    boolean fits = sizes[pin] <= room;
    waiting.set(pin, !fits);
    if (fits) {
      stored.set(pin);
      room -= sizes[pin];
      bytesUp += sizes[pin];
    } else {
      smallestWaiting = Math.min(smallestWaiting, sizes[pin]);
    }
  }
}
