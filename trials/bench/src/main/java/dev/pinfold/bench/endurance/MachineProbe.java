package dev.pinfold.bench.endurance;

import dev.pinfold.bench.served.harness.Schedule;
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
/// append to disk. They show saturated cores or a saturated disk, but not which process is the
/// cause.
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
        record(wakeUps, awake - due);
        channel.write(ByteBuffer.allocate(APPEND_BYTES));
        channel.force(false);
        record(syncs, System.nanoTime() - awake);
      }
    }
  }

  /// A long stall also counts for the probes that it prevented, as it does for requests.
  private static void record(Recorder recorder, long nanos) {
    recorder.recordValueWithExpectedInterval(nanos / 1_000, INTERVAL.toNanos() / 1_000);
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
