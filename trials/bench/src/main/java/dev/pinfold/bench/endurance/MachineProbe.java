package dev.pinfold.bench.endurance;

import dev.pinfold.bench.served.Schedule;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Recorder;

/// Measures two delays that the machine adds to every request: waking a thread, and syncing an
/// append to disk. They show whether the machine or the server caused a slow minute.
///
/// Thread-safe.
final class MachineProbe {

  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final int APPEND_BYTES = 512;

  private final Recorder wakeUps = new Recorder(2);
  private final Recorder syncs = new Recorder(2);

  /// Measures until stopped.
  ///
  /// @param directory an unused directory on the disk of the servers
  void run(Path directory, BooleanSupplier stopped) throws IOException {
    Path file = Files.createDirectories(directory).resolve("appends");
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.APPEND)) {
      while (!stopped.getAsBoolean()) {
        long due = System.nanoTime() + INTERVAL.toNanos();
        Schedule.sleepUntil(due);
        long awake = System.nanoTime();
        wakeUps.recordValue((awake - due) / 1_000);
        channel.write(ByteBuffer.allocate(APPEND_BYTES));
        channel.force(false);
        syncs.recordValue((System.nanoTime() - awake) / 1_000);
      }
    }
  }

  /// Returns the p99 of the wake-ups since the previous call, in milliseconds.
  double takeWakeUpP99() {
    return wakeUps.getIntervalHistogram().getValueAtPercentile(99) / 1e3;
  }

  /// Returns the p99 of the syncs since the previous call, in milliseconds.
  double takeSyncP99() {
    return syncs.getIntervalHistogram().getValueAtPercentile(99) / 1e3;
  }
}
