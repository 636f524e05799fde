package dev.pinfold.bench.endurance;

import dev.pinfold.bench.endurance.Workload.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// Logs the requests that exceed the latency target, so that they can be matched with a server's
/// log or a profile.
///
/// Thread-safe.
final class SlowRequests {

  private record Slow(long dueMillis, Kind kind, long millis) {
    String line() {
      return Instant.ofEpochMilli(dueMillis) + "," + kind + "," + millis;
    }
  }

  private final Duration target;
  private final Queue<Slow> unwritten = new ConcurrentLinkedQueue<>();

  SlowRequests(Duration target) {
    this.target = target;
  }

  /// Records a request that has just completed.
  void record(Kind kind, long nanos) {
    if (nanos > target.toNanos()) {
      long millis = nanos / 1_000_000;
      unwritten.add(new Slow(System.currentTimeMillis() - millis, kind, millis));
    }
  }

  /// Starts an empty log, and discards the requests of the warm-up.
  void begin(Path file) throws IOException {
    unwritten.clear();
    Files.writeString(file, "Due,Request,Latency (ms)\n");
  }

  /// Writes the requests since the previous call.
  void appendTo(Path file) throws IOException {
    Stream<Slow> slow = Stream.generate(unwritten::poll).takeWhile(Objects::nonNull);
    Files.write(file, slow.map(Slow::line).toList(), StandardOpenOption.APPEND);
  }
}
