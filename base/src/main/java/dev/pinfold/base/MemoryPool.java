package dev.pinfold.base;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A memory budget that clients share. Code reserves the estimated size of data before it keeps
/// that data on the heap, and releases the reservation afterwards.
///
/// A client may hold at most three quarters of what the other clients have left, so no client can
/// exhaust the pool. A client that waits for memory delays no other client.
///
/// Every memory limit of a process derives from one setting, the maximum heap size: see
/// [#ofProcess], [#batchBytes] and [#nativeBytes].
///
/// Thread-safe.
public final class MemoryPool {

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// The other half of the heap is for the store, the server's fixed structures and garbage.
  private static final MemoryPool PROCESS = new MemoryPool(HEAP_BYTES / 2);

  private record Waiter(String client, long bytes, CountDownLatch granted) {}

  private final long capacity;
  private final Map<String, Long> byClient = new HashMap<>();
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long free;

  /// Creates a separate pool. Servers use [#ofProcess].
  public MemoryPool(long capacity) {
    this.capacity = capacity;
    this.free = capacity;
  }

  /// Returns the pool that all APIs and background tasks of this process share: half of the heap.
  public static MemoryPool ofProcess() {
    return PROCESS;
  }

  /// Returns the size at which a batch or a page ends, regardless of its number of items: 1/128 of
  /// the heap, between 1 MiB and 16 MiB. A batch always accepts its first item.
  public static long batchBytes() {
    return Math.clamp(HEAP_BYTES / 128, 1L << 20, 16L << 20);
  }

  /// Returns the limit for a native library that works outside the heap: as much as the heap.
  public static long nativeBytes() {
    return HEAP_BYTES;
  }

  /// Returns the size of the pool in bytes.
  public long capacity() {
    return capacity;
  }

  /// Returns the most that one client can ever reserve.
  public long shareMax() {
    return capacity / 4 * 3;
  }

  /// Returns the bytes that all clients have reserved.
  public synchronized long reserved() {
    return capacity - free;
  }

  /// Returns whether a client holds no more than is free.
  public synchronized boolean isModest(String client) {
    return byClient.getOrDefault(client, 0L) <= free;
  }

  /// Reserves bytes if the client's share allows it now, and returns whether it did.
  public synchronized boolean tryReserve(String client, long bytes) {
    if (bytes > free || byClient.getOrDefault(client, 0L) + bytes > 3 * (free - bytes)) {
      return false;
    }
    record(client, bytes);
    return true;
  }

  /// Reserves bytes, waiting for other reservations to end if necessary.
  ///
  /// @return false after the timeout, after an interrupt (which stays set), or immediately if the
  ///     amount exceeds [#shareMax]
  public boolean tryReserve(String client, long bytes, Duration timeout) {
    Waiter waiter;
    synchronized (this) {
      if (tryReserve(client, bytes)) {
        return true;
      }
      if (bytes > shareMax()) {
        return false;
      }
      waiter = new Waiter(client, bytes, new CountDownLatch(1));
      waiters.add(waiter);
    }
    try {
      if (waiter.granted().await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return true;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      // A waiter that has left the queue was granted its memory just after the timeout.
      return !waiters.remove(waiter);
    }
  }

  /// Records bytes that are already allocated, even if they exceed the client's share.
  public synchronized void charge(String client, long bytes) {
    record(client, bytes);
  }

  /// Releases bytes that were reserved or charged.
  public synchronized void release(String client, long bytes) {
    record(client, -bytes);
    if (!waiters.isEmpty()) {
      waiters.removeIf(this::grant);
    }
  }

  private boolean grant(Waiter waiter) {
    boolean granted = tryReserve(waiter.client(), waiter.bytes());
    if (granted) {
      waiter.granted().countDown();
    }
    return granted;
  }

  private void record(String client, long bytes) {
    free -= bytes;
    byClient.compute(
        client,
        (_, before) -> {
          long after = (before == null ? 0 : before) + bytes;
          return after == 0 ? null : after;
        });
  }
}
