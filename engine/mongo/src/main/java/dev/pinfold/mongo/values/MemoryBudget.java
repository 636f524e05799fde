package dev.pinfold.mongo.values;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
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

  private static final Duration RETRY = Duration.ofMillis(10);

  private final MemoryPool pool;
  private final String user;
  private final SpillFiles files;

  /// The bytes that are not drawn from the pool, so that small commands run even if it is full.
  private long allowance = STEP / 2;
  private long held;
  private long carried;
  private long drawn;

  public MemoryBudget(MemoryPool pool, String user) {
    this(pool, user, new SpillFiles(user));
  }

  public MemoryBudget(MemoryPool pool, String user, SpillFiles files) {
    this.pool = pool;
    this.user = user;
    this.files = files;
  }

  /// Returns the temporary files for data that exceeds this budget. They are closed with it.
  public SpillFiles files() {
    return files;
  }

  /// Returns the size at which a stage moves its buffer to the disk.
  public long bufferBytes() {
    return Math.min(BYTES_MAX, pool.shareMax()) / 8;
  }

  /// Estimates the heap size of a value. Stops counting above the limit of a budget.
  public static long sizeOf(BsonValue value) {
    long size = sizeOf(value, 0, 0);
    Operation.progress(size);
    return size;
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
      if (held + carried + bytes > BYTES_MAX || !pool.tryReserve(user, more)) {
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

  /// Sets the usage, waiting for other operations to release memory if that can help.
  ///
  /// @param least the bytes without which the operation must be rejected
  /// @param peak the bytes that it may need. They are charged up to three fifths of a user's share,
  /// so that very large operations run one at a time.
  /// @param besides the bytes that the operation holds in other budgets, which waiting cannot free
  public void await(long least, long peak, long besides, Duration timeout) {
    long share = Math.min(BYTES_MAX, pool.shareMax());
    long bytes = Math.max(least, Math.min(peak, share / 5 * 3 - besides));
    if (bytes <= held()) {
      releaseTo(bytes);
      return;
    }
    for (long start = System.nanoTime(); !tryReserve(bytes - held()); ) {
      if (least + besides > share - share / 16 || System.nanoTime() - start > timeout.toNanos()) {
        throw exceeded();
      }
      Operation.check();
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
    release(sizeOf(value));
  }

  public synchronized void release(long bytes) {
    releaseTo(Math.max(0, held - bytes));
  }

  public synchronized long held() {
    return held;
  }

  /// Returns everything that is charged, including the document that is passing through a pipeline.
  public synchronized long used() {
    return held + carried;
  }

  /// Releases everything charged since the usage was the given number of bytes.
  public synchronized void releaseTo(long bytes) {
    held = bytes;
    if (drawn > held + carried + 4 * STEP) {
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
    if (needed > drawn) {
      pool.charge(user, needed - drawn);
    } else if (needed < drawn) {
      pool.release(user, drawn - needed);
    }
    drawn = needed;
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
    files.close();
  }
}
