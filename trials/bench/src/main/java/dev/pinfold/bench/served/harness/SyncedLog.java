package dev.pinfold.bench.served.harness;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/// A lower bound for the latency of durable writes: appends all pending records to a file with one
/// fsync.
public final class SyncedLog {
  /// About what a pin takes in the log.
  private static final int RECORD_BYTES = 1_500;

  private SyncedLog() {}

  /// Nanoseconds from when each record was due until it was durable.
  public static Histogram latencies(Path file, double perSecond, Duration time) throws IOException {
    Histogram nanos = new Histogram(3);
    double gap = 1e9 / perSecond;
    try (FileChannel log = FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE)) {
      long start = System.nanoTime();
      long written = 0;
      while (written * gap < time.toNanos()) {
        LockSupport.parkNanos(start + (long) (written * gap) - System.nanoTime());
        long due = (long) ((System.nanoTime() - start) / gap) + 1;
        ByteBuffer group = ByteBuffer.allocate(Math.toIntExact((due - written) * RECORD_BYTES));
        while (group.hasRemaining()) {
          log.write(group);
        }
        log.force(false);
        long durable = System.nanoTime() - start;
        for (; written < due; written++) {
          nanos.recordValue(durable - (long) (written * gap));
        }
      }
    }
    return nanos;
  }
}
