package dev.pinfold.documents.query;

import dev.pinfold.base.Operation;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sorts rows by their sort positions. Rows beyond the memory budget are spilled as sorted runs to
/// temporary files, which are merged on reading and disappear when the process ends.
///
/// Used by one thread. Must be closed.
final class SortedRows implements AutoCloseable {

  /// The share of the heap that rows take before they go to disk.
  private static final int HEAP_SHARE = 8;

  /// What a row takes beside its bytes.
  private static final int ROW_BYTES = 200;

  /// So many runs are merged into one before there are more: each takes a file and a buffer.
  private static final int RUNS_MAX = 64;

  private static final int BUFFER_BYTES = 64 << 10;

  /// If even this much memory is not available, the sort fails instead of writing tiny runs.
  private static final int RUN_BYTES_MIN = 1 << 20;

  private final long bytesMax;
  private final int keep;
  private final TreeMap<byte[], Row> inMemory = new TreeMap<>(Arrays::compareUnsigned);
  private final List<Run> runs = new ArrayList<>();
  private final PriorityQueue<Run> merged =
      new PriorityQueue<>((a, b) -> Arrays.compareUnsigned(a.place(), b.place()));
  private final Operation operation = Operation.current();
  private long bytes;

  /// The bytes reserved for the rows in memory.
  private long reserved;

  /// The bytes reserved for the buffers and current rows of the runs.
  private long reservedForRuns;

  private boolean reading;

  private byte[] place = {};
  private @Nullable Row row;

  /// @param keep only so many of the first rows are wanted; 0 for all
  SortedRows(int keep) {
    this(keep, Runtime.getRuntime().maxMemory() / HEAP_SHARE);
  }

  SortedRows(int keep, long bytesMax) {
    this.keep = keep;
    this.bytesMax = bytesMax;
  }

  private static long size(byte[] place, Row row) {
    return ROW_BYTES + place.length + row.key().length + row.id().length() + row.packed().length;
  }

  /// Adds a row; no other has its place.
  void add(byte[] at, Row added) {
    inMemory.put(at, added);
    bytes += size(at, added);
    if (keep > 0 && inMemory.size() > keep) {
      Map.Entry<byte[], Row> last = inMemory.pollLastEntry();
      bytes -= last == null ? 0 : size(last.getKey(), last.getValue());
    }
    if (bytes > bytesMax || !tryReserve()) {
      spill();
    }
  }

  private boolean tryReserve() {
    if (bytes > reserved) {
      if (bytes <= RUN_BYTES_MIN) {
        operation.reserve(bytes - reserved);
      } else if (!operation.tryReserve(bytes - reserved)) {
        return false;
      }
      reserved = bytes;
    }
    return true;
  }

  /// Whether rows have gone to disk.
  boolean isOnDisk() {
    return !runs.isEmpty() || !merged.isEmpty();
  }

  private void spill() {
    Run run = new Run();
    runs.add(run);
    inMemory.forEach(run::write);
    run.rewind();
    inMemory.clear();
    bytes = 0;
    operation.release(reserved);
    reserved = 0;
    reserve(run);
    if (runs.size() == RUNS_MAX) {
      mergeAll();
    }
  }

  /// Reserves what a run needs while it is merged.
  private void reserve(Run run) {
    long needed = 2L * BUFFER_BYTES + run.largest;
    operation.reserve(needed);
    reservedForRuns += needed;
  }

  private void mergeAll() {
    Run all = new Run();
    try {
      open();
      for (int i = 0; (keep == 0 || i < keep) && nextOfRuns(); i++) {
        all.write(place, row());
      }
      closeRuns();
    } finally {
      runs.add(all);
    }
    all.rewind();
    reserve(all);
  }

  /// Moves to the next row; the first call moves to the first, and no row may be added from then
  /// on.
  boolean next() {
    if (!reading) {
      reading = true;
      if (!runs.isEmpty()) {
        spill();
        open();
      }
    }
    if (isOnDisk()) {
      return nextOfRuns();
    }
    Map.Entry<byte[], Row> first = inMemory.pollFirstEntry();
    if (first == null) {
      return false;
    }
    place = first.getKey();
    row = first.getValue();
    return true;
  }

  private void open() {
    for (Run run : runs) {
      if (run.next()) {
        merged.add(run);
      }
    }
  }

  private boolean nextOfRuns() {
    Run first = merged.poll();
    if (first == null) {
      return false;
    }
    place = first.place();
    row = first.row();
    if (first.next()) {
      merged.add(first);
    }
    return true;
  }

  byte[] place() {
    return place;
  }

  Row row() {
    Row current = row;
    if (current == null) {
      throw new IllegalStateException("next() has not been called");
    }
    return current;
  }

  private void closeRuns() {
    runs.forEach(Run::close);
    runs.clear();
    merged.clear();
    operation.release(reservedForRuns);
    reservedForRuns = 0;
  }

  @Override
  public void close() {
    inMemory.clear();
    closeRuns();
    operation.release(reserved);
    reserved = 0;
  }

  /// A sorted run in a file.
  private static final class Run {
    private final SeekableByteChannel file;
    private final DataOutputStream out;
    private @Nullable DataInputStream in;
    private long largest;
    private byte[] place = {};
    private @Nullable Row row;

    Run() {
      try {
        // Only this user may read it; its name is gone as soon as it is open.
        Path path = Files.createTempFile("pinfold-sort", "");
        file =
            Files.newByteChannel(
                path,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      } catch (IOException e) {
        throw failed(e);
      }
      OutputStream raw = Channels.newOutputStream(file);
      out = new DataOutputStream(new BufferedOutputStream(raw, BUFFER_BYTES));
    }

    private static UncheckedIOException failed(IOException e) {
      return new UncheckedIOException(
          "cannot write temporary sort files in " + System.getProperty("java.io.tmpdir"), e);
    }

    void write(byte[] at, Row written) {
      largest = Math.max(largest, size(at, written));
      Operation.progress(size(at, written));
      try {
        write(at);
        write(written.key());
        write(written.packed());
        out.writeUTF(written.id());
      } catch (IOException e) {
        throw failed(e);
      }
    }

    private void write(byte[] part) throws IOException {
      out.writeInt(part.length);
      out.write(part);
    }

    void rewind() {
      try {
        out.flush();
        file.position(0);
      } catch (IOException e) {
        throw failed(e);
      }
      InputStream raw = Channels.newInputStream(file);
      in = new DataInputStream(new BufferedInputStream(raw, BUFFER_BYTES));
    }

    boolean next() {
      DataInputStream from = in;
      if (from == null) {
        throw new IllegalStateException("the run is still being written");
      }
      try {
        from.mark(1);
        if (from.read() < 0) {
          return false;
        }
        from.reset();
        place = read(from);
        row = new Row(read(from), "", read(from));
        row = new Row(row.key(), from.readUTF(), row.packed());
        return true;
      } catch (IOException e) {
        throw failed(e);
      }
    }

    private static byte[] read(DataInputStream from) throws IOException {
      return from.readNBytes(from.readInt());
    }

    byte[] place() {
      return place;
    }

    Row row() {
      Row current = row;
      if (current == null) {
        throw new IllegalStateException("next() has not been called");
      }
      return current;
    }

    void close() {
      try {
        file.close();
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }
}
