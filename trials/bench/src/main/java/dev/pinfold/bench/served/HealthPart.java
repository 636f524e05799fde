package dev.pinfold.bench.served;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Measures the time from the loss of a peer that holds all pins to correct health counts. The
/// baseline is a full scan: `GET /v1/export` on the same server.
record HealthPart(Plan plan, PinSets sets, Report report) {

  private static final List<String> PEERS = List.of("first", "second");
  private static final Duration TIMEOUT = Duration.ofHours(1);

  void run() throws Exception {
    int pins = plan.pins();
    Path data = sets.empty("health");
    ServerProcess.run(
        plan,
        LongStream.range(0, pins).mapToObj(HealthPart::line),
        "load",
        "-",
        "--pinned",
        "--data",
        data.toString());
    report.begin();
    try (ServerProcess server = ServerProcess.start(plan, data);
        Client admin = Client.admin(List.of(server));
        SimulatedPeers _ = SimulatedPeers.idle(server, PEERS.subList(0, 1))) {
      try (SimulatedPeers _ = SimulatedPeers.idle(server, PEERS.subList(1, 2))) {
        seconds("server ready to first counts", await(admin, "/health/healthy", pins), null);
        long start = System.nanoTime();
        if (ExportPart.lines(server.adminPort(), "/v1/export") != pins) {
          throw new IllegalStateException("the export is incomplete");
        }
        seconds("baseline: full scan (export)", (System.nanoTime() - start) / 1e9, null);
      }
      // The worst case is a loss directly after a heartbeat.
      SimulatedPeers.idle(server, PEERS.subList(1, 2)).close();
      double detection = await(admin, "/peers_alive", 1);
      double counting = await(admin, "/health/under_replicated", pins);
      seconds("peer marked down to correct counts", counting, null);
      seconds("last heartbeat to correct counts", detection + counting, Report.Goal.atMost(60));
      report.figure(
          Part.HEALTH,
          "live heap",
          pins,
          server.liveHeapBytes() / (double) (1 << 20),
          "MiB",
          null,
          "");
    }
  }

  private void seconds(String work, double value, Report.@Nullable Goal goal) {
    report.figure(Part.HEALTH, work, plan.pins(), value, "s", goal, "");
  }

  /// Returns the seconds until a field of the overview has a value.
  private static double await(Client admin, String field, long value)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (admin.get("/v1/overview").at(field).asLong(-1) != value) {
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException(field + " did not reach " + value);
      }
      Thread.sleep(50);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /// Returns the import line of a pin on both peers.
  private static byte[] line(long number) {
    String line = new String(new PinLines(false).line(number), US_ASCII);
    long next = number;
    for (int peer : PinLines.peers(number)) {
      line = line.replace(PinLines.PEERS.get(peer), PEERS.get((int) (next++ % PEERS.size())));
    }
    return line.getBytes(US_ASCII);
  }
}
