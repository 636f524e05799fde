package dev.pinfold.documents.query;

import dev.pinfold.base.Operation;
import dev.pinfold.base.TemporaryFiles;
import dev.pinfold.base.sort.SortRecord;
import dev.pinfold.base.sort.SpilledRuns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sorts rows by their sort positions. Rows beyond the memory budget are spilled as sorted runs to
/// a temporary file, and merged on reading.
///
/// Used by one thread. Must be closed.
final class SortedRows implements AutoCloseable {

  /// The share of the heap that rows take before they go to disk.
  private static final int HEAP_SHARE = 8;

  /// What a row takes beside its bytes.
  private static final int ROW_BYTES = 200;

  /// If even this much memory is not available, the sort fails instead of writing tiny runs.
  private static final int RUN_BYTES_MIN = 1 << 20;

  private final long bytesMax;
  private final int keep;
  private final TreeMap<byte[], Row> inMemory = new TreeMap<>(Arrays::compareUnsigned);

  private final Operation operation = Operation.current();
  private long bytes;

  /// The bytes reserved for the rows in memory, or for the merge.
  private long reserved;

  private @Nullable SpilledRuns runs;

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

  /// Returns whether enough rows precede every row whose place starts with a sort key.
  boolean isBeyondLimit(byte[] sortKey) {
    return keep > 0
        && inMemory.size() == keep
        && Arrays.compareUnsigned(sortKey, inMemory.lastKey()) > 0;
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
    return runs != null;
  }

  private void spill() {
    if (runs == null) {
      runs = new SpilledRuns(_ -> {}, SortedRows::failed);
    }
    runs.append(
        inMemory.entrySet().stream()
            .map(entry -> SortRecord.of(entry.getKey(), encode(entry.getValue())))
            .iterator());
    inMemory.clear();
    bytes = 0;
    account(-reserved);
  }

  private void account(long change) {
    if (change > 0) {
      operation.reserve(change);
    } else {
      operation.release(-change);
    }
    reserved += change;
  }

  /// Moves to the next row; the first call moves to the first, and no row may be added from then
  /// on.
  boolean next() {
    if (!reading) {
      reading = true;
      if (runs != null) {
        spill();
        runs.startMerge(RUN_BYTES_MIN, this::account);
      }
    }
    if (runs != null) {
      return nextOf(runs);
    }
    Map.Entry<byte[], Row> first = inMemory.pollFirstEntry();
    if (first == null) {
      return false;
    }
    place = first.getKey();
    row = first.getValue();
    return true;
  }

  private boolean nextOf(SpilledRuns spilled) {
    SortRecord first = spilled.next();
    if (first == null) {
      return false;
    }
    place = first.key();
    row = decode(first.value());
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

  @Override
  public void close() {
    inMemory.clear();
    account(-reserved);
    if (runs != null) {
      runs.close();
    }
  }

  private static byte[] encode(Row row) {
    byte[] id = row.id().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(
            2 * Integer.BYTES + row.key().length + id.length + row.packed().length)
        .putInt(row.key().length)
        .put(row.key())
        .putInt(id.length)
        .put(id)
        .put(row.packed())
        .array();
  }

  private static Row decode(byte[] encoded) {
    ByteBuffer in = ByteBuffer.wrap(encoded);
    byte[] key = new byte[in.getInt()];
    byte[] id = new byte[in.get(key).getInt()];
    byte[] packed = new byte[in.get(id).remaining()];
    in.get(packed);
    return new Row(key, new String(id, StandardCharsets.UTF_8), packed);
  }

  private static UncheckedIOException failed(IOException e) {
    return new UncheckedIOException(
        "cannot write temporary sort files in " + TemporaryFiles.directory(), e);
  }
}
