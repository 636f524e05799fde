package dev.pinfold.mongo.values;

import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonValue;

/// The memory that one cursor or transaction may hold, out of what all of them share.
///
/// Safe for use by many threads.
public final class Allowance implements AutoCloseable {
  /// A value takes about so many times its bytes on the heap.
  public static final int ON_HEAP = 6;

  private static final long BYTES_MAX = 100 << 20;

  private final AtomicLong shared;
  private final AtomicLong held = new AtomicLong();

  /// @param shared the bytes that are left for all
  public Allowance(AtomicLong shared) {
    this.shared = shared;
  }

  /// Counts a value that is kept.
  public <T extends BsonValue> T hold(T value) {
    int size = Values.size(value);
    long left = shared.addAndGet(-size);
    Code.EXCEEDED_MEMORY_LIMIT.unless(
        held.addAndGet(size) <= BYTES_MAX && left >= 0,
        "a sort, group or transaction needs more memory than there is for it: narrow it, or give the server a larger heap");
    return value;
  }

  public void release(BsonValue value) {
    releaseTo(held() - Values.size(value));
  }

  public long held() {
    return held.get();
  }

  /// Gives back what was counted since it held so much.
  public void releaseTo(long bytes) {
    shared.addAndGet(held.getAndSet(bytes) - bytes);
  }

  @Override
  public void close() {
    releaseTo(0);
  }
}
