package dev.pinfold.mongo.values;

import java.util.concurrent.atomic.AtomicLong;
import org.bson.BsonValue;

/// The memory budget of one cursor or transaction, drawn from a pool that all of them share.
///
/// Safe for use by many threads.
public final class MemoryBudget implements AutoCloseable {
  /// The approximate ratio of a value's heap size to its encoded size.
  public static final int ON_HEAP = 6;

  private static final long BYTES_MAX = 100 << 20;

  private final AtomicLong shared;
  private final AtomicLong held = new AtomicLong();

  /// @param shared the bytes remaining in the shared pool
  public MemoryBudget(AtomicLong shared) {
    this.shared = shared;
  }

  /// Charges a retained value to the budget.
  public <T extends BsonValue> T hold(T value) {
    int size = Values.size(value);
    long left = shared.addAndGet(-size);
    Code.EXCEEDED_MEMORY_LIMIT.unless(
        held.addAndGet(size) <= BYTES_MAX && left >= 0,
        "a sort, group or transaction exceeded its memory limit: process fewer documents, or increase the server's heap");
    return value;
  }

  public void release(BsonValue value) {
    releaseTo(held() - Values.size(value));
  }

  public long held() {
    return held.get();
  }

  /// Releases everything charged since the usage was the given number of bytes.
  public void releaseTo(long bytes) {
    shared.addAndGet(held.getAndSet(bytes) - bytes);
  }

  @Override
  public void close() {
    releaseTo(0);
  }
}
