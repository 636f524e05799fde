package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.ServedBenchmark;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Schedule;
import dev.pinfold.bench.served.harness.Scrape;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs the endurance benchmark. See [Options#USAGE] for usage.
public final class EnduranceBenchmark {

  private static final Report.Part PART = () -> "endurance";
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration REAL_PEER_STEP = Duration.ofMillis(200);
  private static final Duration PEER_BATCH_TIME = Duration.ofMillis(50);
  private static final int P99_MILLIS_MAX = 25;
  private static final double TREND_MAX = 1.1;

  /// A run of two hours ages the store for twelve minutes, and measures the peak rate for four.
  private static final int AGING_DIVISOR = 10;

  private static final int PEAK_DIVISOR = 30;

  private final Options options;
  private final Plan plan;
  private final Report report;
  private final PinSets sets;
  private final Deployment deployment;
  private final WebhookReceiver webhooks;
  private final SimulatedPeers simulated;
  private final RealPeer real;
  private final Workload workload;
  private final SlowRequests slow = new SlowRequests(Duration.ofMillis(P99_MILLIS_MAX));
  private final Generator generator;

  private EnduranceBenchmark(
      Options options,
      Report report,
      PinSets sets,
      Deployment deployment,
      WebhookReceiver webhooks,
      SimulatedPeers simulated,
      RealPeer real)
      throws IOException, InterruptedException {
    this.options = options;
    this.plan = options.plan();
    this.report = report;
    this.sets = sets;
    this.deployment = deployment;
    this.webhooks = webhooks;
    this.simulated = simulated;
    this.real = real;
    this.workload = new Workload(deployment.servers(), webhooks, plan.pins());
    this.generator = new Generator(workload, slow);
  }

  public static void main(String[] arguments) throws IOException {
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
    PinSets sets = new PinSets(options.plan(), report);
    try (WebhookReceiver webhooks = new WebhookReceiver();
        Deployment deployment = new Deployment(options, sets);
        SimulatedPeers simulated =
            SimulatedPeers.working(deployment.servers(), PinLines.PEERS, PEER_BATCH_TIME);
        RealPeer real = new RealPeer(options.plan(), deployment.servers(), sets.empty("blocks"))) {
      new EnduranceBenchmark(options, report, sets, deployment, webhooks, simulated, real).run();
    }
  }

  private void run() throws IOException, InterruptedException {
    report.note("waiting for the first base backup, the search index and the Parquet files");
    Await.until(
        "the first base backup",
        () -> deployment.scrapeLeader().sum("pinfold_backup_base_timestamp_seconds") > 0);
    awaitFeed(Deployment.FEED);
    Await.until("the search indexes", deployment::areIndexed);
    awaitBacklogs();
    Double given = plan.rate();
    report.note("warming up");
    // A lower rate leaves processor time to the compilers.
    generator.run(Schedule.fromNow(200, Duration.ofSeconds(plan.quick() ? 5 : 30)), () -> false);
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

  /// Sends requests at full speed, waits until their backlogs are gone, and returns their number.
  private long burst() throws IOException, InterruptedException {
    Schedule burst = Schedule.fromNow(0, Duration.ofSeconds(plan.quick() ? 15 : 45));
    long requests = generator.run(burst, () -> false);
    awaitBacklogs();
    double rate = requests * 1e9 / (System.nanoTime() - burst.start());
    report.note("burst: " + Report.print(rate) + " requests per second");
    return requests;
  }

  private void awaitBacklogs() throws IOException, InterruptedException {
    Await.until(
        "the peers, the webhooks and the search index",
        () -> {
          simulated.verifyRunning();
          Scrape leader = deployment.scrapeLeader();
          // Expiries keep creating a little work.
          return Sampler.unfinishedPlacements(leader) < 500
              && leader.sum("pinfold_webhook_pending_messages") < 500
              && Sampler.feedLag(leader, "index") < 2;
        });
  }

  /// Waits until a feed has delivered every change that was made before this call.
  private void awaitFeed(String feed) throws IOException, InterruptedException {
    long start = System.nanoTime();
    try (Client admin = Client.admin(deployment.servers())) {
      Await.until(
          "the feed " + feed,
          () -> {
            long waited = (System.nanoTime() - start) / 1_000_000;
            JsonNode status = admin.get("/v1/feeds/" + feed);
            return status.path("state").asText().equals("following")
                && status.path("lag_ms").asLong() < waited;
          });
    }
  }

  private Sampler load(double rate) throws IOException, InterruptedException {
    report.note("sending " + Report.print(rate) + " requests per second");
    Files.createDirectories(options.out());
    Duration time = MINUTE.multipliedBy(options.minutes());
    MachineProbe probe = new MachineProbe();
    Sampler sampler = new Sampler(deployment, generator, webhooks, probe);
    slow.begin(options.out().resolve("slow.csv"));
    Schedule schedule = Schedule.fromNow(rate, time);
    Crew.run(
        4,
        (member, crew) -> {
          BooleanSupplier stopped = () -> crew.hasFailed() || schedule.isOverAt(System.nanoTime());
          switch (member) {
            case 0 -> generator.run(schedule, crew::hasFailed);
            case 1 -> sampleEachMinute(sampler, schedule.start(), crew);
            case 2 -> probe.run(sets.empty("probe"), stopped);
            default -> {
              while (!stopped.getAsBoolean()) {
                real.step();
                Thread.sleep(REAL_PEER_STEP);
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
      simulated.verifyRunning();
      sampler.sample();
      Series.writeCsv(sampler.all(), options.out().resolve("minutes.csv"));
      SeriesPlot.write(sampler.all(), options.out().resolve("minutes.svg"));
      slow.appendTo(options.out().resolve("slow.csv"));
      double p99 = sampler.get(Sampler.P99).values().getLast();
      report.note("minute " + minute + ": p99 " + Report.print(p99) + " ms");
      if (options.cluster()
          && minute % options.failoverMinutes() == 0
          && minute < options.minutes()) {
        report.note("killing the leader");
        deployment.failOver();
      }
    }
  }

  private void summarize(Sampler sampler) {
    Series p99 = sampler.get(Sampler.P99);
    long late = p99.values().stream().filter(millis -> millis > P99_MILLIS_MAX).count();
    figure(
        "p99 of the worst minute",
        p99.max(),
        "ms",
        options.cluster() ? null : Goal.atMost(P99_MILLIS_MAX),
        late + " of " + options.minutes() + " minutes are above the limit for one server");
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
    report.note("waiting for the last expiries");
    Thread.sleep(Workload.expiryTime());
    Await.until("the peers", () -> Sampler.unfinishedPlacements(deployment.scrapeLeader()) == 0);
    List<Account> accounts = new ArrayList<>(workload.accounts());
    accounts.add(real.account());
    long settled = System.nanoTime();
    Audit audit = new Audit(plan, report, accounts, workload.loaded());
    List<String> differing = new ArrayList<>();
    compared(differing, "the lists", audit.lists(deployment.servers()), "owners");
    compared(differing, "the bill", audit.bill(deployment.servers()), "owners");
    compared(differing, "the pins of Kubo", real.differences(), "CIDs");
    compared(differing, "the webhook events", webhooks.overdue() + webhooks.gaps(), "events");
    JsonNode scrub = real.scrub();
    figure("pins scrubbed on Kubo", scrub.path("pins").asDouble(), "", Goal.atLeast(1), "");
    compared(differing, "the scrubbed blocks", scrub.path("damaged").asLong(), "CIDs");
    awaitFeed(Deployment.FEED);
    Await.until(
        "the backup",
        () ->
            deployment.scrapeLeader().sum("pinfold_backup_lag_seconds")
                < (System.nanoTime() - settled) / 1e9);
    // Before the servers stop, because a shutdown would flush the feed and the backup.
    compared(differing, "the feed", audit.feed(deployment.lake(), sets.empty("report")), "owners");
    int restored = audit.backup(deployment.archive(), sets.empty("restored"));
    compared(differing, "the restored backup", restored, "owners");
    simulated.close();
    deployment.close();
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
