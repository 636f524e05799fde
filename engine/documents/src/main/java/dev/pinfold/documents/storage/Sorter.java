package dev.pinfold.documents.storage;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.DocumentLayout.Put;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;

/// An external merge sort with a single merge pass. Runs get longer as their number increases, so
/// memory use grows with the square root of the number of records, both while writing and while
/// merging.
///
/// After a failed write, all calls fail, because the write may have lost other threads' records.
/// Thread-safe; the thread that fills a run also sorts it.
public final class Sorter implements AutoCloseable {

  /// What a record takes in memory beside its bytes.
  private static final int OVERHEAD = 64;

  private final Path path;
  private final long runBytesMin;
  private final RunFile runs;

  /// Shared by those that have records which are neither waiting nor in a run.
  private final ReadWriteLock writing = new ReentrantReadWriteLock();

  private List<Put> waiting = new ArrayList<>();
  private long room;

  /// Set when records were taken that may be nowhere now.
  private volatile boolean lossy;

  /// Starts a sort, or resumes one from its last sync.
  ///
  /// @param kept the value that [#sync] returned; 0 for a new sort
  /// @param runBytesMin the memory for the first runs, in bytes
  public Sorter(Path path, long kept, long runBytesMin) {
    this.path = path;
    this.runBytesMin = runBytesMin;
    try {
      this.runs = new RunFile(path, kept);
    } catch (IOException e) {
      throw StorageFailure.of(e, "open " + path);
    }
    this.room = runBytesMin;
  }

  /// Adds records, which must not be changed afterwards.
  public void add(List<Put> records) {
    writing.readLock().lock();
    try {
      write(gather(records, false));
    } finally {
      writing.readLock().unlock();
    }
  }

  /// @return the records of a run, if that is due
  private synchronized List<Put> gather(List<Put> records, boolean due) {
    for (Put record : records) {
      waiting.add(record);
      room -= OVERHEAD + record.key().length + record.value().length;
    }
    if (room > 0 && !due) {
      return List.of();
    }
    List<Put> run = waiting;
    waiting = new ArrayList<>();
    room = Math.max(runBytesMin, (long) runs.runs() * RunFile.BLOCK_BYTES);
    return run;
  }

  private void write(List<Put> run) {
    verifyWhole();
    if (!run.isEmpty()) {
      attempt("write to", () -> runs.append(sorted(run)));
    }
  }

  private void verifyWhole() {
    if (lossy) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "storage_failed",
              "an earlier write to " + path + " has failed"));
    }
  }

  /// Something that loses records if it fails.
  private interface Step {
    void run() throws IOException;
  }

  private void attempt(String doing, Step step) {
    boolean done = false;
    try {
      step.run();
      done = true;
    } catch (IOException e) {
      throw StorageFailure.of(e, doing + " " + path);
    } finally {
      if (!done) {
        lossy = true;
      }
    }
  }

  private static List<Put> sorted(List<Put> run) {
    byte[][] keys = new byte[run.size()][];
    Arrays.setAll(keys, i -> run.get(i).key());
    List<Put> sorted = new ArrayList<>(keys.length);
    for (int place : KeyOrder.of(keys)) {
      sorted.add(run.get(place));
    }
    return sorted;
  }

  /// Makes durable what was added.
  ///
  /// @return with what a later sorter goes on here
  public long sync() {
    writing.writeLock().lock();
    try {
      write(gather(List.of(), true));
      attempt("sync", runs::sync);
      return runs.bytes();
    } finally {
      writing.writeLock().unlock();
    }
  }

  /// Visits keys and values in the order of the keys. Nobody adds any more.
  public void merge(BiConsumer<byte[], byte[]> visitor) {
    write(gather(List.of(), true));
    try {
      List<RunFile.Reader> readers = new ArrayList<>();
      for (RunFile.Reader reader : runs.readers()) {
        if (reader.next()) {
          readers.add(reader);
        }
      }
      // What is sorted is a heap.
      readers.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
      RunFile.Reader[] heap = readers.toArray(RunFile.Reader[]::new);
      for (int size = heap.length; size > 0; siftDown(heap, size)) {
        visitor.accept(heap[0].key(), heap[0].value());
        if (!heap[0].next()) {
          heap[0] = heap[--size];
        }
      }
    } catch (IOException e) {
      throw StorageFailure.of(e, "read " + path);
    }
  }

  /// Unlike a `PriorityQueue`, this costs two comparisons while one run stays in front, as it does
  /// in indexes by time.
  private static void siftDown(RunFile.Reader[] heap, int size) {
    RunFile.Reader top = heap[0];
    int at = 0;
    for (int child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && isBefore(heap[child + 1], heap[child])) {
        child++;
      }
      if (!isBefore(heap[child], top)) {
        break;
      }
      heap[at] = heap[child];
      at = child;
    }
    heap[at] = top;
  }

  private static boolean isBefore(RunFile.Reader a, RunFile.Reader b) {
    return Arrays.compareUnsigned(a.key(), b.key()) < 0;
  }

  /// Closes the sorter and deletes its file.
  public void delete() {
    close();
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw StorageFailure.of(e, "delete " + path);
    }
  }

  @Override
  public void close() {
    try {
      runs.close();
    } catch (IOException e) {
      throw StorageFailure.of(e, "close " + path);
    }
  }
}
