package dev.pinfold.pins.records;

import dev.pinfold.base.Threads;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes many independent records.
public final class ConcurrentWrites {

  private static final int WRITERS_MAX = 16;

  private ConcurrentWrites() {}

  /// Runs the writes concurrently, so that they share group commits. None outlives the call.
  public static void runAll(List<Runnable> writes) {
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
            .mapToObj(_ -> Thread.ofVirtual().name("record-writer").start(writer))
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
