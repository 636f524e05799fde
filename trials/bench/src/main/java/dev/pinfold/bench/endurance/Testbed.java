package dev.pinfold.bench.endurance;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Schedule;
import dev.pinfold.bench.served.harness.Scrape;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.time.Duration;

/// A [Deployment] with its simulated peers, its webhook receiver and its workload.
final class Testbed implements AutoCloseable {

  static final int P99_MILLIS_MAX = 25;

  private static final Duration PEER_BATCH_TIME = Duration.ofMillis(50);

  final WebhookReceiver webhooks = new WebhookReceiver();
  final SlowRequests slow = new SlowRequests(Duration.ofMillis(P99_MILLIS_MAX));
  final Deployment deployment;
  final SimulatedPeers simulated;
  final Workload workload;
  final Generator generator;
  private final Report report;

  /// Starts everything, and waits for the initial background work. After a failure, the benchmark's
  /// exit stops the servers.
  ///
  /// @param content see [Deployment#Deployment]
  Testbed(Plan plan, boolean cluster, boolean content, Report report)
      throws IOException, InterruptedException {
    this.report = report;
    deployment = new Deployment(plan, cluster, content, new PinSets(plan, report));
    simulated = SimulatedPeers.working(deployment.servers(), PinLines.PEERS, PEER_BATCH_TIME);
    workload = new Workload(deployment.servers(), webhooks, plan.pins());
    generator = new Generator(workload, slow);
    report.note("waiting for the first base backup, the search index and the Parquet files");
    Await.until(
        "the first base backup",
        () -> deployment.scrapeLeader().sum("pinfold_backup_base_timestamp_seconds") > 0);
    awaitFeed(Deployment.FEED);
    Await.until("the search indexes", deployment::areIndexed);
    awaitBacklogs();
  }

  /// Sends requests at full speed, waits until their backlogs are gone, and returns their number.
  long burst(Duration time) throws IOException, InterruptedException {
    Schedule burst = Schedule.fromNow(0, time);
    long requests = generator.run(burst, () -> false);
    awaitBacklogs();
    double rate = requests * 1e9 / (System.nanoTime() - burst.start());
    report.note("burst: " + Report.print(rate) + " requests per second");
    return requests;
  }

  void awaitBacklogs() throws IOException, InterruptedException {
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
  void awaitFeed(String feed) throws IOException, InterruptedException {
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

  @Override
  public void close() {
    try (webhooks;
        deployment) {
      simulated.close();
    }
  }
}
