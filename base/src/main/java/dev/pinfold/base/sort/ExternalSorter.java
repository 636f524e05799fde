package dev.pinfold.base.sort;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// An external merge sort with a single merge pass. Runs get longer as their number increases, so
/// memory use grows with the square root of the number of records, both while writing and while
/// merging.
///
/// After a failed write, all calls fail, because the write may have lost other threads' records.
/// Thread-safe; the thread that fills a run also sorts it.
public final class ExternalSorter implements AutoCloseable {

  /// What a record takes in memory beside its bytes.
  private static final int OVERHEAD = 64;

  private final Path path;
  private final long runBytesMin;
  private final RunFile runs;

  /// Shared by those that have records which are neither waiting nor in a run.
  private final ReadWriteLock writing = new ReentrantReadWriteLock();

  private List<SortRecord> waiting = new ArrayList<>();
  private long room;

  /// Set when records were taken that may be nowhere now.
  private volatile boolean lossy;

  /// Starts a sort, or resumes one from its last sync.
  ///
  /// @param kept the value that [#sync] returned; 0 for a new sort
  /// @param runBytesMin the memory for the first runs, in bytes
  public ExternalSorter(Path path, long kept, long runBytesMin) {
    this.path = path;
    this.runBytesMin = runBytesMin;
    try {
      this.runs = new RunFile(path, kept);
    } catch (IOException e) {
      throw Disk.failure(e, "open " + path);
    }
    this.room = runBytesMin;
  }

  /// Adds records, which must not be changed afterwards.
  public void add(List<? extends SortRecord> records) {
    writing.readLock().lock();
    try {
      write(gather(records, false));
    } finally {
      writing.readLock().unlock();
    }
  }

  /// Adds one record. The arrays must not be changed afterwards.
  public void add(byte[] key, byte[] value) {
    add(List.of(SortRecord.of(key, value)));
  }

  /// @return the records of a run, if that is due
  private synchronized List<SortRecord> gather(List<? extends SortRecord> records, boolean due) {
    for (SortRecord record : records) {
      waiting.add(record);
      room -= OVERHEAD + record.key().length + record.value().length;
    }
    if (room > 0 && !due) {
      return List.of();
    }
    List<SortRecord> run = waiting;
    waiting = new ArrayList<>();
    room = Math.max(runBytesMin, (long) runs.runs() * RunFile.BLOCK_BYTES);
    return run;
  }

  private void write(List<SortRecord> run) {
    verifyWhole();
    if (!run.isEmpty()) {
      attempt("write to", () -> runs.append(ordered(run)));
    }
  }

  private void verifyWhole() {
    if (lossy) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.STORAGE_FAILED,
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
      throw Disk.failure(e, doing + " " + path);
    } finally {
      if (!done) {
        lossy = true;
      }
    }
  }

  private static List<SortRecord> ordered(List<SortRecord> run) {
    byte[][] keys = new byte[run.size()][];
    Arrays.setAll(keys, i -> run.get(i).key());
    List<SortRecord> sorted = new ArrayList<>(keys.length);
    for (int place : RadixSort.order(keys)) {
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

  /// Returns a cursor before the first record. No records may be added afterwards. Records with
  /// equal keys come in an arbitrary order, which is the same for every cursor over the same file.
  public Cursor sorted() {
    write(gather(List.of(), true));
    return new Cursor();
  }

  /// Reads the records in the order of their keys. Not thread-safe.
  public final class Cursor {
    private final RunFile.Reader[] heap;
    private int size;
    private boolean started;

    private Cursor() {
      List<RunFile.Reader> readers = new ArrayList<>();
      for (RunFile.Reader reader : runs.readers()) {
        if (advance(reader)) {
          readers.add(reader);
        }
      }
      // A sorted array is a heap.
      readers.sort((a, b) -> Arrays.compareUnsigned(a.key(), b.key()));
      heap = readers.toArray(RunFile.Reader[]::new);
      size = heap.length;
    }

    /// Moves to the next record, and returns whether there is one.
    public boolean next() {
      if (started && size > 0) {
        if (!advance(heap[0])) {
          heap[0] = heap[--size];
        }
        siftDown(heap, size);
      }
      started = true;
      return size > 0;
    }

    private boolean advance(RunFile.Reader reader) {
      try {
        return reader.next();
      } catch (IOException e) {
        throw Disk.failure(e, "read " + path);
      }
    }

    /// Returns the current key, which stays valid after the cursor has moved.
    public byte[] key() {
      return heap[0].key();
    }

    /// Returns the current value, which stays valid after the cursor has moved.
    public byte[] value() {
      return heap[0].value();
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
      throw Disk.failure(e, "delete " + path);
    }
  }

  @Override
  public void close() {
    try {
      runs.close();
    } catch (IOException e) {
      throw Disk.failure(e, "close " + path);
    }
  }
}
