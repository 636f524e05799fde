package dev.pinfold.bench.served.harness;

import dev.pinfold.bench.Crew;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.HdrHistogram.Histogram;

/// An open-loop load generator. Requests are scheduled at fixed times and sent on the first free
/// connection. Latency counts from the scheduled time, which avoids coordinated omission.
///
/// @param perSecond the request rate; 0 to send back to back on every connection
public record OpenLoop(int port, int connections, double perSecond, Duration time) {

  private static final long NANOS_MAX = 300_000_000_000L;

  /// After the time is over, requests that are late are still sent for this long.
  private static final long GRACE_NANOS = 5_000_000_000L;

  /// What came out.
  ///
  /// @param failed answers that were not 2xx, and requests that were never sent
  /// @param perSecond answers a second
  public record Result(Histogram nanos, long failed, double perSecond) {

    public double millis(double percentile) {
      return nanos.getValueAtPercentile(percentile) / 1e6;
    }
  }

  private static final class Shared {
    private final AtomicLong next = new AtomicLong();
    private final AtomicLong answered = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
  }

  /// Runs it.
  ///
  /// @param requests by number, from 0
  public Result run(LongFunction<byte[]> requests) throws IOException, InterruptedException {
    return runUntil(() -> false, requests);
  }

  /// Runs the load until its time is over or a condition holds.
  ///
  /// @param stopped is called before each request, and must not block
  public Result runUntil(BooleanSupplier stopped, LongFunction<byte[]> requests)
      throws IOException, InterruptedException {
    Shared shared = new Shared();
    List<Histogram> histograms = new ArrayList<>();
    List<RawHttp> open = new ArrayList<>();
    try {
      for (int i = 0; i < connections; i++) {
        open.add(new RawHttp(port));
        histograms.add(new Histogram(NANOS_MAX, 3));
      }
      Schedule schedule = Schedule.fromNow(perSecond, time);
      Crew.run(
          connections,
          (member, crew) ->
              work(
                  open.get(member),
                  requests,
                  schedule,
                  histograms.get(member),
                  shared,
                  () -> crew.hasFailed() || stopped.getAsBoolean()));
      double seconds = (System.nanoTime() - schedule.start()) / 1e9;
      Histogram all = new Histogram(NANOS_MAX, 3);
      histograms.forEach(all::add);
      return new Result(all, shared.failed.get(), shared.answered.get() / seconds);
    } finally {
      for (RawHttp http : open) {
        http.close();
      }
    }
  }

  private void work(
      RawHttp http,
      LongFunction<byte[]> requests,
      Schedule schedule,
      Histogram histogram,
      Shared shared,
      BooleanSupplier stopped)
      throws IOException {
    while (!stopped.getAsBoolean()) {
      long number = shared.next.getAndIncrement();
      long due = schedule.due(number);
      if (schedule.isOverAt(due)) {
        return;
      }
      long now = System.nanoTime();
      if (schedule.isOverAt(now - GRACE_NANOS)) {
        shared.failed.incrementAndGet();
        histogram.recordValue(Math.min(NANOS_MAX, now - due));
        continue;
      }
      byte[] request = requests.apply(number);
      Schedule.sleepUntil(due);
      int status = http.exchange(request);
      histogram.recordValue(Math.min(NANOS_MAX, System.nanoTime() - due));
      shared.answered.incrementAndGet();
      if (status / 100 != 2) {
        shared.failed.incrementAndGet();
      }
    }
  }
}
