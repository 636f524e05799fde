package dev.pinfold.bench.endurance;

import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.endurance.Account.Time;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/// The record of the pins that the store had at the start. They are removed in the order of their
/// numbers, which is random with respect to their CIDs.
///
/// Thread-safe.
final class LoadedPins {

  private final long count;
  private final Time billedSince;
  private final AtomicLong taken = new AtomicLong();

  LoadedPins(long count, Time billedSince) {
    this.count = count;
    this.billedSince = billedSince;
  }

  /// Returns the number of the next pin to remove, if one is left.
  OptionalLong take() {
    long number = taken.getAndIncrement();
    return number < count ? OptionalLong.of(number) : OptionalLong.empty();
  }

  /// Returns a time after which no loaded pin was created.
  Instant createdBy() {
    return PinLines.created(count).plusSeconds(1);
  }

  Time billedSince() {
    return billedSince;
  }

  long remaining() {
    return Math.max(0, count - taken.get());
  }

  Digest digest() {
    return LongStream.range(count - remaining(), count)
        .parallel()
        .mapToObj(number -> Digest.of(PinLines.cid(number), PinLines.name(number)))
        .reduce(Digest.EMPTY, Digest::plus);
  }
}
