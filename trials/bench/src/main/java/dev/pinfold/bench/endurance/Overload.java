package dev.pinfold.bench.endurance;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Schedule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/// Offers the workload at twice the peak rate, from clients that do not retry a rejected request.
/// Latency counts from the time at which a request was due.
record Overload(Plan plan, Testbed bed, Report report) {

  private static final int CLIENTS = 1_000;

  /// @param peak requests per second without an overload
  /// @param served accepted requests per second
  private record Round(double peak, double served, double p99Millis, double backlogSeconds) {
    double ratio() {
      return served / peak;
    }
  }

  /// Reports the medians of several rounds, because a compaction can distort any single one.
  void run() throws IOException, InterruptedException {
    // Compilation and index merges lower the peak at first, which would raise the ratio.
    bed.burst(Duration.ofSeconds(plan.quick() ? 6 : 80));
    List<Round> rounds = new ArrayList<>();
    for (int left = plan.quick() ? 1 : 3; left > 0; left--) {
      rounds.add(round(Duration.ofSeconds(plan.quick() ? 3 : 20)));
    }
    String note =
        rounds.stream()
            .map(round -> Report.print(round.served()) + " of " + Report.print(round.peak()))
            .collect(Collectors.joining("; ", "requests per second: ", ""));
    figure(
        "served rate / peak rate",
        InTurn.median(rounds, Round::ratio),
        "times",
        Goal.atLeast(0.8),
        note);
    figure(
        "p99 of accepted requests",
        InTurn.median(rounds, Round::p99Millis),
        "ms",
        Goal.atMost(250),
        "");
    figure(
        "time to clear the backlogs",
        InTurn.median(rounds, Round::backlogSeconds),
        "s",
        Goal.atMost(5),
        "");
  }

  private Round round(Duration time) throws IOException, InterruptedException {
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
    report.note(micros.getTotalCount() + " requests were accepted, and " + rejected + " rejected");
    return new Round(peak, served, micros.getValueAtPercentile(99) / 1e3, secondsSince(end));
  }

  private static double secondsSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1e9;
  }

  private void figure(String work, double value, String unit, Goal goal, String note) {
    report.figure(() -> "overload", work, plan.pins(), value, unit, goal, note);
  }
}
