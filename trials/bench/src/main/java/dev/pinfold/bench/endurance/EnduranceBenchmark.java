package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.ServedBenchmark;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Schedule;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the endurance benchmark. See [Options#USAGE] for usage.
public final class EnduranceBenchmark {

  private static final Report.Part PART = () -> "endurance";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration CONTENT_STEP = Duration.ofMillis(200);

  private static final double TREND_MAX = 1.1;

  /// A run of two hours ages the store for twelve minutes, and measures the peak rate for four.
  private static final int AGING_DIVISOR = 10;

  private static final int PEAK_DIVISOR = 30;

  private final Options options;
  private final Plan plan;
  private final Report report;
  private final PinSets sets;
  private final Testbed bed;
  private final Deployment deployment;
  private final ContentWorkload content;
  private final List<Long> failoverMillis = new ArrayList<>();

  private EnduranceBenchmark(
      Options options, Report report, PinSets sets, Testbed bed, ContentWorkload content) {
    this.options = options;
    this.plan = options.plan();
    this.report = report;
    this.sets = sets;
    this.bed = bed;
    this.deployment = bed.deployment;
    this.content = content;
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (List.of(arguments).contains("--help")) {
      System.out.println(Options.USAGE);
      return;
    }
    Options options;
    try {
      options = Options.parse(arguments);
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage() + "\n" + Options.USAGE);
      System.exit(2);
      return;
    }
    ServedBenchmark.prepare(options.plan());
    Report report = new Report(options.plan().json());
    System.exit(report.run(List.of(PART), _ -> run(options, report)) ? 0 : 1);
  }

  private static void run(Options options, Report report) throws Exception {
    Plan plan = options.plan();
    PinSets sets = new PinSets(plan, report);
    Path baseline = options.baseline();
    BuildComparison comparison =
        baseline == null ? null : new BuildComparison(plan, plan.forBaseline(baseline), report);
    if (comparison != null) {
      comparison.startup();
      comparison.agents();
    }
    boolean endurance = comparison == null && !options.overload();
    try (Testbed bed = new Testbed(plan, options.cluster(), endurance, report)) {
      if (comparison != null) {
        comparison.mixedLoad(bed, options.minutes());
      }
      if (options.overload()) {
        new Overload(plan, bed, report).run();
      } else if (endurance) {
        try (ContentWorkload content =
            new ContentWorkload(plan, report, bed.deployment, sets.empty("files"))) {
          new EnduranceBenchmark(options, report, sets, bed, content).run();
        }
      }
    }
  }

  private void run() throws IOException, InterruptedException {
    Double given = plan.rate();
    report.note("warming up");
    // A lower rate leaves processor time to the compilers.
    bed.generator.run(
        Schedule.fromNow(200, Duration.ofSeconds(plan.quick() ? 5 : 30)), () -> false);
    burst();
    summarize(load(given == null ? peakRate() / 2 : given));
    audit();
  }

  /// Returns the highest rate at which the background work keeps up, measured on an aged store.
  ///
  /// A freshly loaded store has no tombstones and nothing to compact, and most owners have no pins.
  /// Its peak can be twice the rate that the server sustains later.
  private double peakRate() throws IOException, InterruptedException {
    Duration run = MINUTE.multipliedBy(options.minutes());
    if (!plan.quick()) {
      report.note("aging the store");
      rateOfBursts(run.dividedBy(AGING_DIVISOR));
    }
    report.note("measuring the peak rate");
    double peak = rateOfBursts(run.dividedBy(PEAK_DIVISOR));
    figure("peak rate, including background work", peak, "/s", null, "");
    return peak;
  }

  /// Sends bursts for at least the given time, and returns the requests per second.
  private double rateOfBursts(Duration time) throws IOException, InterruptedException {
    long start = System.nanoTime();
    long requests = 0;
    do {
      requests += burst();
    } while (System.nanoTime() - start < time.toNanos());
    return requests * 1e9 / (System.nanoTime() - start);
  }

  private long burst() throws IOException, InterruptedException {
    return bed.burst(Duration.ofSeconds(plan.quick() ? 15 : 45));
  }

  private Sampler load(double rate) throws IOException, InterruptedException {
    report.note("sending " + Report.print(rate) + " requests per second");
    Files.createDirectories(options.out());
    Duration time = MINUTE.multipliedBy(options.minutes());
    MachineProbe probe = new MachineProbe();
    Sampler sampler = new Sampler(deployment, bed.generator, bed.webhooks, probe);
    bed.slow.begin(options.out().resolve("slow.csv"));
    Schedule schedule = Schedule.fromNow(rate, time);
    Crew.run(
        4,
        (member, crew) -> {
          BooleanSupplier stopped = () -> crew.hasFailed() || schedule.isOverAt(System.nanoTime());
          switch (member) {
            case 0 -> bed.generator.run(schedule, crew::hasFailed);
            case 1 -> sampleEachMinute(sampler, schedule.start(), crew);
            case 2 -> probe.run(sets.empty("probe"), stopped);
            default -> {
              while (!stopped.getAsBoolean()) {
                content.step();
                Thread.sleep(CONTENT_STEP);
              }
            }
          }
        });
    return sampler;
  }

  private void sampleEachMinute(Sampler sampler, long start, Crew crew)
      throws IOException, InterruptedException {
    for (int minute = 1; minute <= options.minutes() && !crew.hasFailed(); minute++) {
      Schedule.sleepUntil(start + minute * MINUTE.toNanos());
      bed.simulated.verifyRunning();
      sampler.sample();
      Series.writeCsv(sampler.all(), options.out().resolve("minutes.csv"));
      SeriesPlot.write(sampler.all(), options.out().resolve("minutes.svg"));
      bed.slow.appendTo(options.out().resolve("slow.csv"));
      double p99 = sampler.get(Sampler.P99).values().getLast();
      report.note("minute " + minute + ": p99 " + Report.print(p99) + " ms");
      if (minute == options.minutes() / 2) {
        content.drainFirstHost();
      }
      if (options.cluster()
          && minute % options.failoverMinutes() == 0
          && minute < options.minutes()) {
        report.note("killing the leader");
        failoverMillis.add(deployment.failOver().toMillis());
      }
    }
  }

  private void summarize(Sampler sampler) {
    Series p99 = sampler.get(Sampler.P99);
    long late = p99.values().stream().filter(millis -> millis > Testbed.P99_MILLIS_MAX).count();
    figure(
        "p99 of the median minute",
        p99.values().stream().sorted().toList().get(p99.values().size() / 2),
        "ms",
        null,
        "");
    figure(
        "p99 of the worst minute",
        p99.max(),
        "ms",
        options.cluster() ? null : Goal.atMost(Testbed.P99_MILLIS_MAX),
        late + " of " + options.minutes() + " minutes are above the limit for one server");
    if (!failoverMillis.isEmpty()) {
      List<Long> sorted = failoverMillis.stream().sorted().toList();
      String note =
          "worst of " + sorted.size() + ": " + Report.print(sorted.getLast() / 1e3) + " s";
      figure("median failover", sorted.get(sorted.size() / 2) / 1e3, "s", null, note);
    }
    for (Series series : sampler.all()) {
      // A trend compares thirds of the run.
      if (series.noise() > 0 && options.minutes() >= 3) {
        String note = "maximum " + Report.print(series.max());
        figure("trend: " + series.name(), series.trend(), "times", Goal.atMost(TREND_MAX), note);
      }
    }
    report.note("the table and the plot are in " + options.out());
  }

  private void audit() throws IOException, InterruptedException {
    content.finishDrain();
    report.note("waiting for the last expiries");
    Thread.sleep(Workload.expiryTime());
    Await.until("the peers", () -> Sampler.unfinishedPlacements(deployment.scrapeLeader()) == 0);
    List<Account> accounts = new ArrayList<>(bed.workload.accounts());
    accounts.add(content.account());
    long settled = System.nanoTime();
    Audit audit = new Audit(plan, report, accounts, bed.workload.loaded());
    List<String> differing = new ArrayList<>();
    compared(differing, "the lists", audit.lists(deployment.servers()), "owners");
    compared(differing, "the bill", audit.bill(deployment.servers()), "owners");
    compared(differing, "the pins of Kubo", content.pinDifferences(), "CIDs");
    compared(differing, "the gateway's responses", content.gatewayDifferences(), "responses");
    figure("gateway reads", (double) content.reads(), "", Goal.atLeast(1), "");
    compared(
        differing, "the webhook events", bed.webhooks.overdue() + bed.webhooks.gaps(), "events");
    JsonNode scrub = content.scrub();
    figure("pins scrubbed on Kubo", scrub.path("pins").asDouble(), "", Goal.atLeast(1), "");
    compared(differing, "the scrubbed blocks", scrub.path("damaged").asLong(), "CIDs");
    bed.awaitFeed(Deployment.FEED);
    Await.until(
        "the backup",
        () ->
            deployment.scrapeLeader().sum("pinfold_backup_lag_seconds")
                < (System.nanoTime() - settled) / 1e9);
    // Before the servers stop, because a shutdown would flush the feed and the backup.
    compared(differing, "the feed", audit.feed(deployment.lake(), sets.empty("report")), "owners");
    int restored = audit.backup(deployment.archive(), sets.empty("restored"));
    compared(differing, "the restored backup", restored, "owners");
    content.awaitBackup();
    bed.simulated.close();
    deployment.close();
    long missing = content.backupDifferences(deployment.contentBackup());
    compared(differing, "the content backup", missing, "CIDs");
    for (ServerProcess server : deployment.servers()) {
      compared(
          differing,
          "the store " + server.data().getFileName(),
          audit.store(server.data()),
          "owners");
    }
    if (!differing.isEmpty()) {
      throw new IllegalStateException("differences in " + String.join(", ", differing));
    }
  }

  private void compared(List<String> differing, String what, long differences, String unit) {
    figure("differences in " + what, (double) differences, unit, Goal.atMost(0), "");
    if (differences > 0) {
      differing.add(what);
    }
  }

  private void figure(String work, double value, String unit, @Nullable Goal goal, String note) {
    report.figure(PART, work, plan.pins(), value, unit, goal, note);
  }
}
