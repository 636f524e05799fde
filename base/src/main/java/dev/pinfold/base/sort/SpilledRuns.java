package dev.pinfold.base.sort;

import dev.pinfold.base.Operation;
import dev.pinfold.base.TemporaryFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The sorted runs that a query writes to a temporary file, and their stable merge.
///
/// Unlike [ExternalSorter], this class reports the memory and disk space that it uses, and keeps
/// only one key per run in memory. Its file has no name, so it disappears even if the process is
/// killed.
///
/// For use by one thread at a time. After an exception, only [#close] may be called.
public final class SpilledRuns implements AutoCloseable {
  private static final int BLOCK_BYTES_MIN = 512;
  private static final int BLOCK_BYTES_MAX = 32 << 10;

  private final LongConsumer reserveDisk;
  private final Function<IOException, RuntimeException> failure;
  private final FileChannel file;
  private final List<Long> runEnds = new ArrayList<>();
  private final PriorityQueue<Run> merged =
      new PriorityQueue<>(
          Comparator.<Run, byte[]>comparing(run -> run.key, Arrays::compareUnsigned)
              .thenComparingLong(run -> run.end));
  private long size;

  /// Creates the file with [TemporaryFiles].
  ///
  /// @param reserveDisk receives the file's new size before each write, and may throw
  /// @param failure converts I/O errors to the caller's exceptions
  public SpilledRuns(LongConsumer reserveDisk, Function<IOException, RuntimeException> failure) {
    this.reserveDisk = reserveDisk;
    this.failure = failure;
    try {
      file =
          FileChannel.open(
              TemporaryFiles.createFile("spill"),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    } catch (IOException e) {
      throw failure.apply(e);
    }
  }

  /// Appends a run, whose records must be in key order.
  public void append(Iterator<? extends SortRecord> records) {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES_MAX);
    while (records.hasNext()) {
      SortRecord record = records.next();
      Operation.progress(Operation.STEP + record.key().length + record.value().length);
      write(record.key(), block);
      write(record.value(), block);
    }
    flush(block);
    runEnds.add(size);
  }

  private void write(byte[] bytes, ByteBuffer block) {
    if (block.remaining() < Integer.BYTES) {
      flush(block);
    }
    block.putInt(bytes.length);
    for (int at = 0; at < bytes.length; ) {
      if (!block.hasRemaining()) {
        flush(block);
      }
      int count = Math.min(block.remaining(), bytes.length - at);
      block.put(bytes, at, count);
      at += count;
    }
  }

  private void flush(ByteBuffer block) {
    reserveDisk.accept(size + block.flip().remaining());
    try {
      while (block.hasRemaining()) {
        size += file.write(block, size);
      }
    } catch (IOException e) {
      throw failure.apply(e);
    }
    block.clear();
  }

  /// Starts the merge. No run may be appended afterwards.
  ///
  /// @param bufferBytes the memory that the read buffers of all runs should share
  /// @param accountMemory receives each change of the memory in use, and may throw. The caller
  /// releases the sum
  public void startMerge(long bufferBytes, LongConsumer accountMemory) {
    long start = 0;
    for (long end : runEnds) {
      int blockBytes = Math.clamp(bufferBytes / runEnds.size(), BLOCK_BYTES_MIN, BLOCK_BYTES_MAX);
      new Run(start, end, blockBytes, accountMemory).advance();
      start = end;
    }
  }

  /// Returns the next record, or null after the last. Equal keys keep the order of their runs.
  public @Nullable SortRecord next() {
    Run run = merged.poll();
    if (run == null) {
      return null;
    }
    SortRecord record = SortRecord.of(run.key, run.read());
    run.advance();
    return record;
  }

  @Override
  public void close() {
    merged.clear();
    try {
      file.close();
    } catch (IOException e) {
      throw failure.apply(e);
    }
  }

  private final class Run {
    private final long end;
    private final ByteBuffer block;
    private final LongConsumer accountMemory;
    private long position;
    private byte[] key = {};

    Run(long start, long end, int blockBytes, LongConsumer accountMemory) {
      accountMemory.accept(blockBytes);
      this.position = start;
      this.end = end;
      this.block = ByteBuffer.allocate(blockBytes).limit(0);
      this.accountMemory = accountMemory;
    }

    /// Reads the next key, if there is one, and queues the run for the merge.
    void advance() {
      if (block.hasRemaining() || position < end) {
        int previous = key.length;
        key = read();
        accountMemory.accept((long) key.length - previous);
        merged.add(this);
      }
    }

    byte[] read() {
      return read(ByteBuffer.wrap(read(Integer.BYTES)).getInt());
    }

    private byte[] read(int length) {
      byte[] bytes = new byte[length];
      for (int at = 0; at < length; ) {
        if (!block.hasRemaining()) {
          fill();
        }
        int count = Math.min(block.remaining(), length - at);
        block.get(bytes, at, count);
        at += count;
      }
      return bytes;
    }

    private void fill() {
      block.clear().limit((int) Math.min(block.capacity(), end - position));
      try {
        if (file.read(block, position) <= 0) {
          throw new EOFException("the file is truncated");
        }
      } catch (IOException e) {
        throw failure.apply(e);
      }
      position += block.flip().remaining();
    }
  }
}
