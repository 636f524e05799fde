package dev.pinfold.http.exchange;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.FairShareLimiter;
import dev.pinfold.http.ItemSink;
import dev.pinfold.http.json.JsonWriter;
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

/// Streams the pinset: a line for each pin, all of one moment, in no particular order.
///
/// Platform threads read the store and write the lines, a part of the pinset each. Virtual threads
/// would seldom wait, and keep a carrier from all other requests; so the number of concurrent
/// streams is bounded. Lines that nobody has taken yet are bounded, too: memory does not grow with
/// the pinset, and readers wait for a slow client.
///
/// Safe for use by many threads.
public final class PinStreams {

  /// What an answer with pins holds of them at a time: a page, or the lines that wait.
  public static final long HELD_BYTES = 2L * PinStore.PAGE_BYTES;

  /// What a stream of changes holds: lines, the pins and requests that they change, and what
  /// becomes of these in the store.
  /// It bounds how many changes of one caller those of others wait for, too.
  public static final long CHANGING_BYTES = 4 * HELD_BYTES;

  /// How many pins are looked up at a time: each may have much metadata.
  public static final int PINS = 32;

  /// More would not help: all lines leave through one thread.
  private static final int PARTS = 2;

  /// Each chunk wakes three threads on its way.
  private static final int CHUNK_BYTES = 128 << 10;

  /// The most pins that are looked at in a turn.
  private static final int TURN_PINS = 500;

  /// The most chunks that wait to be taken.
  private static final int WAITING_MAX = 4 * PARTS;

  private final PinStore store;
  private final int max;
  private final FairShareLimiter streams;

  /// All streams together compute no more than one does alone: others need processors, too.
  private final Semaphore turns = new Semaphore(PARTS, true);

  /// Streams of a store.
  ///
  /// @param max the most that one caller has at once; all together have fewer than twice as many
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

  /// A chunk of lines, or the reason for the end.
  private sealed interface Read {

    record Chunk(byte[] lines) implements Read {}

    record End() implements Read {}

    record Failed(RuntimeException cause) implements Read {}
  }

  /// Writes a line for each pin to `sink`, several of them as one item.
  ///
  /// @throws ProblemException `too_many_streams` before the first item, if the limit is reached
  public void write(String caller, Line line, ItemSink sink) {
    write(caller, new Lines<>(PinScan::next, line::write), sink);
  }

  /// The same, and faster, for lines that need no more of a pin than the pinset shows.
  public void writeEntries(String caller, BiConsumer<PinsetEntry, JsonWriter> line, ItemSink sink) {
    write(caller, new Lines<>(PinScan::nextEntry, line), sink);
  }

  private void write(String caller, Lines<?> lines, ItemSink sink) {
    if (!streams.take(caller, 1)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.BUSY,
                  "too_many_streams",
                  "The whole pinset is being read too often now; ask again when that is done.")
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
          Problem.of(Problem.Kind.CANCELLED, "interrupted", "The stream was interrupted."), e);
    } finally {
      readers.forEach(Thread::interrupt);
      join(readers);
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

  /// Work of one reader. It owns the scan, and closes it.
  private void read(PinScan scan, Lines<?> lines, BlockingQueue<Read> queue) {
    // Somebody always waits for the last chunk, unless it was them who interrupted.
    Read last = new Read.Failed(new IllegalStateException("A reader of the pinset has died."));
    boolean isAwaited = true;
    try {
      try (scan) {
        write(scan, lines, queue);
        last = new Read.End();
      } catch (RuntimeException e) {
        last = new Read.Failed(e);
      } catch (OutOfMemoryError e) {
        last = new Read.Failed(new IllegalStateException("The memory was too small for a pin.", e));
      } catch (InterruptedException _) {
        isAwaited = false;
      } finally {
        if (isAwaited) {
          queue.put(last);
        }
      }
    } catch (InterruptedException _) {
      // Nobody takes chunks any more.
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

  private static void join(List<Thread> threads) {
    boolean interrupted = false;
    for (Thread thread : threads) {
      while (thread.isAlive()) {
        try {
          thread.join();
        } catch (InterruptedException _) {
          interrupted = true;
        }
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
