package dev.pinfold.http.exchange;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.http.limit.FairShareLimiter;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.PinStore.PinScan;
import dev.pinfold.pins.PinsetEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Streams a consistent snapshot of the pinset, one line per pin, in no particular order.
/// Platform threads each scan a part of the store and format the lines. Virtual threads would
/// rarely block and would starve other requests. The number of concurrent streams is therefore
/// limited. Unsent lines are limited too, so memory use is constant and a slow client slows the
/// scan.
/// Thread-safe.
public final class PinStreams {

  /// The memory reserved for a response with pins: one page or the unsent lines, and the
  /// pins that are being read.
  public static final long HELD_BYTES = 2L * PinStore.PAGE_BYTES + MemoryPool.batchBytes();

  /// The memory reserved for a batch of writes: its lines, the affected pins and requests, and
  /// their updates. It also limits how many of one caller's writes can delay those of others.
  public static final long CHANGING_BYTES = 4 * HELD_BYTES;

  /// The number of pins per lookup, kept small because each may have large metadata.
  public static final int PINS = 32;

  /// More scan threads would not help, because one thread sends all lines.
  private static final int PARTS = 2;

  /// Chunks are large because each one wakes three threads.
  private static final int CHUNK_BYTES = 128 << 10;

  /// The maximum number of pins scanned per CPU slot.
  private static final int TURN_PINS = 500;

  /// The maximum number of unsent chunks.
  private static final int WAITING_MAX = 4 * PARTS;

  private final PinStore store;
  private final int max;
  private final FairShareLimiter streams;

  /// All streams together use no more processors than a single one.
  private final Semaphore turns = new Semaphore(PARTS, true);

  /// Creates the streams of a store.
  /// @param max the concurrent streams per caller; all callers together get fewer than twice as
  ///     many
  public PinStreams(PinStore store, int max) {
    this.store = store;
    this.max = max;
    this.streams = new FairShareLimiter(2L * max - 1);
  }

  /// Formats a pin.
  @FunctionalInterface
  public interface Line {

    /// Writes one value, or nothing to leave the pin out.
    void write(Pin pin, JsonWriter to);
  }

  /// A chunk of lines, or the end of a scan.
  private sealed interface Read {

    record Chunk(byte[] lines) implements Read {}

    record End() implements Read {}

    record Failed(RuntimeException cause) implements Read {}
  }

  /// Writes one line per pin to `sink`, with several lines per item.
  /// @throws ProblemException `too_many_streams` before the first item, if the limit is reached
  public void write(String caller, Line line, ItemSink sink) {
    write(caller, new Lines<>(PinScan::next, line::write), sink);
  }

  /// A faster variant of [#write] for lines that need only a [PinsetEntry].
  public void writeEntries(String caller, BiConsumer<PinsetEntry, JsonWriter> line, ItemSink sink) {
    write(caller, new Lines<>(PinScan::nextEntry, line), sink);
  }

  private void write(String caller, Lines<?> lines, ItemSink sink) {
    if (!streams.take(caller, 1)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.BUSY,
                  ErrorCodes.TOO_MANY_STREAMS,
                  "Too many full listings of the pinset are running. Retry when one has"
                      + " finished.")
              .with("allowed", max));
    }
    try {
      run(lines, sink);
    } finally {
      streams.give(caller, 1);
    }
  }

  private void run(Lines<?> lines, ItemSink sink) {
    BlockingQueue<Read> queue = new ArrayBlockingQueue<>(WAITING_MAX);
    List<Thread> readers = new ArrayList<>(PARTS);
    for (PinScan scan : store.scan(PARTS)) {
      readers.add(
          Thread.ofPlatform()
              .name("pin-stream")
              .daemon()
              .unstarted(() -> read(scan, lines, queue)));
    }
    readers.forEach(Thread::start);
    try {
      forward(queue, sink);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The stream was interrupted."),
          e);
    } finally {
      readers.forEach(Thread::interrupt);
      readers.forEach(Threads::join);
    }
  }

  private static void forward(BlockingQueue<Read> queue, ItemSink sink)
      throws InterruptedException {
    int open = PARTS;
    while (open > 0) {
      switch (queue.take()) {
        case Read.Chunk(byte[] lines) -> sink.item(lines);
        case Read.End() -> open--;
        case Read.Failed(RuntimeException cause) -> throw cause;
      }
    }
  }

  /// Runs one scan thread, which owns and closes the scan.
  private void read(PinScan scan, Lines<?> lines, BlockingQueue<Read> queue) {
    // The consumer always waits for a final item, unless it interrupted this thread.
    Read last =
        new Read.Failed(new IllegalStateException("A pinset scan thread terminated unexpectedly."));
    boolean isAwaited = true;
    try {
      try (scan) {
        write(scan, lines, queue);
        last = new Read.End();
      } catch (RuntimeException e) {
        last = new Read.Failed(e);
      } catch (OutOfMemoryError e) {
        last =
            new Read.Failed(new IllegalStateException("Out of memory while formatting a pin.", e));
      } catch (InterruptedException _) {
        isAwaited = false;
      } finally {
        if (isAwaited) {
          queue.put(last);
        }
      }
    } catch (InterruptedException _) {
      // The consumer has stopped.
    }
  }

  private void write(PinScan scan, Lines<?> lines, BlockingQueue<Read> queue)
      throws InterruptedException {
    JsonWriter chunk = new JsonWriter();
    boolean more = true;
    while (more) {
      turns.acquire();
      try {
        more = lines.fill(scan, chunk);
      } finally {
        turns.release();
      }
      if (chunk.size() >= CHUNK_BYTES || (!more && chunk.size() > 0)) {
        queue.put(new Read.Chunk(chunk.take()));
      }
    }
  }

  private record Lines<P>(Function<PinScan, @Nullable P> next, BiConsumer<P, JsonWriter> line) {

    /// Adds lines to a chunk.
    ///
    /// @return false at the end of the pins
    boolean fill(PinScan scan, JsonWriter chunk) {
      for (int i = 0; i < TURN_PINS && chunk.size() < CHUNK_BYTES; i++) {
        P pin = next.apply(scan);
        if (pin == null) {
          return false;
        }
        int before = chunk.size();
        line.accept(pin, chunk);
        if (chunk.size() > before) {
          chunk.endDocument();
        }
      }
      return true;
    }
  }
}
