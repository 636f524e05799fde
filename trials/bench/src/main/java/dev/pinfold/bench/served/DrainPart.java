package dev.pinfold.bench.served;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/// Measures a drain from one Kubo daemon to another, from the request until the peer is safe to
/// remove. The baseline is concurrent `pin/add` calls that copy as much between the same daemons.
record DrainPart(
    Plan plan, Path files, Kubo source, Kubo target, ServerProcess server, Client admin) {
  private static final int FILE_BYTES = 4 << 20;

  static void run(Plan plan, PinSets sets, Report report) throws Exception {
    Path data = sets.empty("drain");
    try (Kubo source = Kubo.start();
        Kubo target = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                plan, data, "--set", "replication.min=1", "--set", "replication.max=1");
        Client admin = Client.admin(List.of(server))) {
      List<Process> agents =
          List.of(
              ServerProcess.startAgent(plan, List.of(server), source.api(), "source"),
              ServerProcess.startAgent(plan, List.of(server), target.api(), "target"));
      try {
        new DrainPart(plan, data.resolve("files"), source, target, server, admin).measure(report);
      } finally {
        for (Process agent : agents) {
          agent.destroy();
          agent.waitFor();
        }
      }
    }
    PinSets.delete(data);
  }

  private int pins() {
    return plan.quick() ? 20 : 250;
  }

  private void measure(Report report) throws Exception {
    target.connect(source);
    await("/v1/overview", "/peers_alive", "2");
    report.begin();
    List<Double> rates =
        InTurn.medians(plan.quick() ? 1 : 3, List.of(this::directRate, this::drainRate));
    report.figure(
        Part.DRAIN,
        "drain: ratio to direct pin/add",
        pins(),
        rates.get(1) / rates.get(0),
        "",
        Report.Goal.atLeast(0.8),
        Report.print(rates.get(1)) + " MB/s against " + Report.print(rates.get(0)) + " MB/s");
  }

  private double directRate() throws Exception {
    List<String> cids = addToSource();
    long start = System.nanoTime();
    PinningPart.sendAll(target.api().getPort(), cids, PinningPart::pinDirectly);
    return rate(start, cids);
  }

  private double drainRate() throws Exception {
    List<String> cids = addToSource();
    setMode("source", "active");
    setMode("target", "cordoned");
    PinningPart.sendAll(server.clusterPort(), cids, PinningPart::pin);
    await("/v1/peers/source", "/placements/pinned", Integer.toString(pins()));
    setMode("target", "active");
    long start = System.nanoTime();
    setMode("source", "draining");
    await("/v1/peers/source/mode", "/drain/safe_to_remove", "true");
    double rate = rate(start, cids);
    // The unpins must not slow the next round.
    PinningPart.await(1_000, () -> source.pins().isEmpty());
    return rate;
  }

  /// Returns megabytes per second, after checking that the target has all pins.
  private double rate(long start, List<String> cids) throws IOException {
    double rate = 1e3 * cids.size() * FILE_BYTES / (System.nanoTime() - start);
    if (!Set.copyOf(target.pins()).containsAll(cids)) {
      throw new IllegalStateException("the target lacks pins");
    }
    return rate;
  }

  private List<String> addToSource() throws IOException {
    return new LocalContent(source, files)
        .add(
            pins(),
            () -> {
              byte[] content = new byte[FILE_BYTES];
              ThreadLocalRandom.current().nextBytes(content);
              return content;
            });
  }

  private void setMode(String peer, String mode) throws IOException, InterruptedException {
    admin.call("PUT", "/v1/peers/" + peer + "/mode", "{\"mode\": \"" + mode + "\"}");
  }

  private void await(String path, String field, String value) throws IOException {
    try (RawHttp http = new RawHttp(server.adminPort())) {
      PinningPart.await(
          100,
          () ->
              Client.JSON
                  .readTree(http.ask("GET", path, "", "").orThrow())
                  .at(field)
                  .asText()
                  .equals(value));
    }
  }
}
