package dev.pinfold.bench.endurance;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/// Offers the workload at twice the peak rate, from clients that do not retry a rejected request.
/// Latency counts from the time at which a request was due.
record Overload(Plan plan, Testbed bed, Report report) {

  private static final int CLIENTS = 1_000;

  void run() throws IOException, InterruptedException {
    Duration time = Duration.ofSeconds(plan.quick() ? 3 : 20);
    // The first burst warms up the server.
    bed.burst(time.multipliedBy(2));
    long start = System.nanoTime();
    double peak = bed.burst(time) / secondsSince(start);

    Histogram micros = new ConcurrentHistogram(2);
    AtomicLong next = new AtomicLong();
    AtomicLong rejected = new AtomicLong();
    // The delay lets the threads start.
    Schedule schedule =
        new Schedule(System.nanoTime() + Duration.ofSeconds(1).toNanos(), 2 * peak, time);
    Crew.run(
        CLIENTS,
        (member, crew) -> {
          try (Workload.Session session = bed.workload.new Session(new SplittableRandom(-member))) {
            session.reportRejections();
            while (!crew.hasFailed() && !schedule.isOverAt(System.nanoTime())) {
              long due = schedule.due(next.getAndIncrement());
              if (schedule.isOverAt(due)) {
                return;
              }
              Schedule.sleepUntil(due);
              try {
                session.next();
                micros.recordValue((System.nanoTime() - due) / 1_000);
              } catch (Client.RejectedException _) {
                rejected.incrementAndGet();
              }
            }
          }
        });
    double served = micros.getTotalCount() / secondsSince(schedule.start());
    long end = System.nanoTime();
    bed.awaitBacklogs();
    double backlog = secondsSince(end);

    String note =
        "peak %s/s; of %d requests, %d were accepted and %d rejected"
            .formatted(
                Report.print(peak),
                Math.round(2 * peak * time.toSeconds()),
                micros.getTotalCount(),
                rejected.get());
    figure("served rate / peak rate", served / peak, "times", Goal.atLeast(0.8), note);
    figure(
        "p99 of accepted requests",
        micros.getValueAtPercentile(99) / 1e3,
        "ms",
        Goal.atMost(250),
        "");
    figure("time to clear the backlogs", backlog, "s", Goal.atMost(5), "");
  }

  private static double secondsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e9;
  }

  private void figure(String work, double value, String unit, Goal goal, String note) {
    report.figure(() -> "overload", work, plan.pins(), value, unit, goal, note);
  }
}
