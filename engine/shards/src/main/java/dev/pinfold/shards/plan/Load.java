package dev.pinfold.shards.plan;

import dev.pinfold.shards.map.Slots;
import java.util.List;

/// The size and request rate of a shard, as measured by its leader.
///
/// @param slots the shard's slots at the time of the measurement
/// @param bytes the size of documents and indexes in each of [#PARTS] equal ranges of the slots
/// @param rates the requests per second in each range
/// @param growth the growth in bytes per day
public record Load(
    int shard, Slots slots, long documents, List<Long> bytes, List<Double> rates, long growth) {
  public static final int PARTS = 16;

  public long allBytes() {
    long sum = 0;
    for (long part : bytes) {
      sum += part;
    }
    return sum;
  }

  public double rate() {
    double sum = 0;
    for (double part : rates) {
      sum += part;
    }
    return sum;
  }

  /// Returns the slot that divides the bytes, or the requests, most evenly.
  int middle(boolean byRate) {
    List<? extends Number> parts = byRate ? rates : bytes;
    double half = (byRate ? rate() : allBytes()) / 2.0;
    int best = PARTS / 2;
    double least = Double.MAX_VALUE;
    double before = 0;
    for (int part = 1; part < PARTS; part++) {
      before += parts.get(part - 1).doubleValue();
      double miss = Math.abs(before - half);
      if (miss < least || (miss == least && part <= PARTS / 2)) {
        least = miss;
        best = part;
      }
    }
    return Math.clamp(
        slots.partStart(best, PARTS), slots.from() + 1, Math.max(slots.from() + 1, slots.to() - 1));
  }

  /// Estimates the size of a subrange from the measured parts that it overlaps.
  long bytesOf(Slots range) {
    double sum = 0;
    for (int part = 0; part < PARTS; part++) {
      int from = slots.partStart(part, PARTS);
      int to = slots.partStart(part + 1, PARTS);
      int common = Math.min(to, range.to()) - Math.max(from, range.from());
      sum += common <= 0 ? 0 : (double) bytes.get(part) * common / (to - from);
    }
    return (long) sum;
  }
}
