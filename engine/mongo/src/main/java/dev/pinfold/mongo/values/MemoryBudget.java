package dev.pinfold.mongo.values;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/// The estimated heap usage of one message, command, cursor or transaction, drawn from a
/// [MemoryPool].
///
/// Safe for use by many threads.
public final class MemoryBudget implements AutoCloseable {
  /// The estimated heap size of a field without its text. A document or array takes as much again.
  public static final int FIELD_BYTES = 96;

  private static final long BYTES_MAX = 600 << 20;

  /// The unit in which memory is drawn from the pool, to avoid locking it for each value.
  private static final int STEP = 16 << 10;

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration RETRY = Duration.ofMillis(10);

  private final MemoryPool pool;
  private final String user;

  /// The bytes that are not drawn from the pool, so that small commands run even if it is full.
  private long allowance = 2 * STEP;
  private long held;
  private long carried;
  private long drawn;

  public MemoryBudget(MemoryPool pool, String user) {
    this.pool = pool;
    this.user = user;
  }

  /// Estimates the heap size of a value. Stops counting above the limit of a budget.
  public static long sizeOf(BsonValue value) {
    return sizeOf(value, 0, 0);
  }

  private static long sizeOf(BsonValue value, long before, int depth) {
    Code.OVERFLOW.unless(depth <= Values.DEPTH_MAX, "a value is nested too deeply");
    long size = before + FIELD_BYTES / 2;
    if (size > BYTES_MAX) {
      return size;
    }
    switch (value) {
      case BsonDocument document -> {
        size += FIELD_BYTES;
        for (Map.Entry<String, BsonValue> member : document.entrySet()) {
          size =
              sizeOf(
                  member.getValue(), size + FIELD_BYTES / 2 + member.getKey().length(), depth + 1);
        }
      }
      case BsonArray array -> {
        for (BsonValue element : array) {
          size = sizeOf(element, size, depth + 1);
        }
      }
      default -> size += 2L * Values.length(value);
    }
    return size;
  }

  /// Charges bytes if there is room, and returns whether there was.
  public synchronized boolean tryReserve(long bytes) {
    long lacking = held + carried + bytes - allowance - drawn;
    if (lacking > 0) {
      long more = Math.max(lacking, STEP);
      if (held + carried + bytes > BYTES_MAX || !pool.tryTake(user, more)) {
        return false;
      }
      drawn += more;
    }
    held += bytes;
    return true;
  }

  /// Charges bytes, and fails if there is no room.
  public void reserve(long bytes) {
    if (!tryReserve(bytes)) {
      throw exceeded();
    }
  }

  /// Charges memory for a message, waiting for other operations to release some if that can help.
  ///
  /// @param least the bytes without which the message must be refused
  /// @param peak the bytes that running it may take. They are charged up to two thirds of a user's
  /// share, so that very large messages run one at a time.
  /// @param tick is called while waiting, and throws to cancel
  public void await(long least, long peak, Runnable tick) {
    long share = Math.min(BYTES_MAX, pool.shareMax());
    long bytes = Math.max(least, Math.min(peak, share / 3 * 2));
    for (long start = System.nanoTime(); !tryReserve(bytes); ) {
      if (least > share || System.nanoTime() - start > PATIENCE.toNanos()) {
        throw exceeded();
      }
      tick.run();
      LockSupport.parkNanos(RETRY.toNanos());
    }
  }

  private static CommandException exceeded() {
    return Code.EXCEEDED_MEMORY_LIMIT.of(
        "the operation exceeded its memory limit: process less data at once, close idle cursors, or increase the server's heap");
  }

  /// Charges a retained value.
  public <T extends BsonValue> T hold(T value) {
    reserve(sizeOf(value));
    return value;
  }

  /// Charges the document that is passing through a pipeline, in place of the previous one.
  public synchronized BsonDocument carry(BsonDocument document) {
    long size = sizeOf(document);
    carried = 0;
    reserve(size);
    held -= size;
    carried = size;
    return document;
  }

  /// Runs work, and then releases everything that it has charged.
  public <T extends @Nullable Object> T scoped(Supplier<T> work) {
    long before = held();
    try {
      return work.get();
    } finally {
      releaseTo(before);
    }
  }

  public void release(BsonValue value) {
    releaseTo(held() - sizeOf(value));
  }

  public synchronized long held() {
    return held;
  }

  /// Releases everything charged since the usage was the given number of bytes.
  public synchronized void releaseTo(long bytes) {
    held = bytes;
    if (drawn > held + carried + 2 * STEP) {
      settle();
    }
  }

  /// Sets the usage to a number of bytes that are already allocated, even if there is no room.
  public synchronized void resetTo(long bytes) {
    held = bytes;
    settle();
  }

  private void settle() {
    long needed = Math.max(0, held + carried - allowance);
    if (needed != drawn) {
      pool.add(user, needed - drawn);
      drawn = needed;
    }
  }

  /// Returns whether this budget draws on the pool while its user holds more than is free.
  public synchronized boolean isShort() {
    return drawn > 0 && !pool.isModest(user);
  }

  /// Ends the allowance, for a budget that outlives its command.
  public synchronized void retain() {
    allowance = 0;
    settle();
  }

  /// Retains the budget for an idle cursor. Fails if memory is short and the user's other cursors
  /// hold more than half of a share, so that idle cursors leave room for running commands.
  ///
  /// @param idle returns the bytes that the user's other cursors hold
  public void park(LongSupplier idle) {
    retain();
    if (isShort() && idle.getAsLong() > pool.shareMax() / 2) {
      throw exceeded();
    }
  }

  @Override
  public synchronized void close() {
    carried = 0;
    resetTo(0);
  }
}
