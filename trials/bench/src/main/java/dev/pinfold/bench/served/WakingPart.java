package dev.pinfold.bench.served;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.Plan.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/// Counts the work lookups of waiting peers, with and without new pins. Each pin is allocated to
/// two peers, which report it as pinned immediately.
final class WakingPart {

  private static final JsonMapper JSON = new JsonMapper();
  private static final double PINS_A_SECOND = 100;

  private final Plan plan;
  private final Report report;
  private final LongAdder assignments = new LongAdder();
  private volatile boolean ends;

  WakingPart(Plan plan, Report report) {
    this.plan = plan;
    this.report = report;
  }

  void run(Path data, int peers) throws Exception {
    List<String> ids = IntStream.range(0, peers).mapToObj(peer -> "peer-" + peer).toList();
    List<Future<?>> agents = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerProcess server = ServerProcess.start(plan, data);
        PretendPeers _ = PretendPeers.start(server, ids)) {
      ids.forEach(id -> agents.add(threads.submit(() -> work(server.adminPort(), id))));
      post(server);
      measure(server, peers);
      ends = true;
    }
    for (Future<?> agent : agents) {
      agent.get();
    }
    PinSets.delete(data);
  }

  private void measure(ServerProcess server, int peers) throws Exception {
    Duration time = plan.phase();
    report.begin();
    double before = lookUps(server);
    long processor = server.processorNanos();
    Thread.sleep(time);
    double share = 100.0 * (server.processorNanos() - processor) / time.toNanos();
    double idle = lookUps(server) - before;
    report.figure(
        Part.WAKING,
        peers + " peers, no pins: lookups per peer",
        0,
        idle / peers / time.toSeconds(),
        "/s",
        null,
        Report.print(share) + " % of a core");
    long done = assignments.sum();
    post(server);
    done = assignments.sum() - done;
    report.figure(
        Part.WAKING,
        peers + " peers: lookups per assignment",
        done,
        (lookUps(server) - before - idle) / done,
        "",
        null,
        "including idle peers");
  }

  private void post(ServerProcess server) throws IOException, InterruptedException {
    OpenLoop loop = new OpenLoop(server.clusterPort(), 8, PINS_A_SECOND, plan.phase());
    if (loop.run(Posts.fresh(Posts.CLUSTER, "")).failed() > 0) {
      throw new IllegalStateException("pins were rejected");
    }
  }

  private static double lookUps(ServerProcess server) throws IOException {
    return server
        .scrape()
        .value("pinfold_store_operation_seconds_count{operation=\"work\",outcome=\"ok\"}");
  }

  /// Does what an agent does, until the server ends.
  private boolean work(int port, String peer) throws IOException {
    String path = "/v1/peers/" + peer;
    try (RawHttp http = new RawHttp(port)) {
      while (!ends) {
        List<String> items =
            http.ask("GET", path + "/work?wait_ms=30000", "", "").orThrow().lines().toList();
        StringBuilder acknowledgements = new StringBuilder();
        for (String line : items) {
          JsonNode item = JSON.readTree(line);
          acknowledgements.append(
              "{\"cid\":%s,\"epoch\":%s,\"state\":\"pinned\"}\n"
                  .formatted(item.get("cid"), item.get("epoch")));
        }
        if (!items.isEmpty()) {
          http.ask("POST", path + "/acks", "", acknowledgements.toString()).orThrow();
          assignments.add(items.size());
        }
      }
    } catch (IOException | IllegalStateException e) {
      if (!ends) {
        throw e;
      }
    }
    return true;
  }
}
