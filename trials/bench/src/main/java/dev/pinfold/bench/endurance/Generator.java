package dev.pinfold.bench.endurance;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.endurance.Workload.Kind;
import dev.pinfold.bench.served.harness.Schedule;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Sends the workload's requests on schedule. Latency counts from the time at which a request was
/// due, so a stall also counts for the requests that had to wait for a client.
///
/// Thread-safe.
final class Generator {

  private static final int CLIENTS = 64;

  private final Workload workload;
  private final SlowRequests slow;
  private final Map<Kind, Recorder> latencies = new EnumMap<>(Kind.class);
  private final AtomicLong seeds = new AtomicLong();

  Generator(Workload workload, SlowRequests slow) {
    this.workload = workload;
    this.slow = slow;
    for (Kind kind : Kind.values()) {
      latencies.put(kind, new Recorder(2));
    }
  }

  /// Runs the workload, and returns the number of requests.
  ///
  /// @param cancelled whether to stop early
  long run(Schedule schedule, BooleanSupplier cancelled) throws IOException, InterruptedException {
    AtomicLong next = new AtomicLong();

    Crew.run(
        CLIENTS,
        (_, crew) -> {
          try (Workload.Session session =
              workload.new Session(new SplittableRandom(seeds.incrementAndGet()))) {
            while (!crew.hasFailed() && !cancelled.getAsBoolean()) {
              long due = schedule.due(next.getAndIncrement());
              if (schedule.isOverAt(due)) {
                return;
              }
              Schedule.sleepUntil(due);
              Kind kind = session.next();
              long nanos = System.nanoTime() - due;
              Objects.requireNonNull(latencies.get(kind)).recordValue(nanos / 1_000);
              slow.record(kind, nanos);
            }
          }
        });
    return next.get() - CLIENTS;
  }

  /// Returns the latencies since the previous call, in microseconds.
  Map<Kind, Histogram> takeLatencies() {
    Map<Kind, Histogram> taken = new EnumMap<>(Kind.class);
    latencies.forEach((kind, recorder) -> taken.put(kind, recorder.getIntervalHistogram()));
    return taken;
  }
}
