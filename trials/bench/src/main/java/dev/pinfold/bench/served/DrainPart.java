package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.LocalContent;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Measures a drain from one Kubo daemon to another, from the request until the peer is safe to
/// remove. The baseline is concurrent `pin/add` calls that copy as much between the same daemons.
/// A second baseline also hashes and syncs the copies, as a drain must.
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
    Disk.deleteTree(data);
  }

  private int pins() {
    return plan.quick() ? 20 : 250;
  }

  private void measure(Report report) throws Exception {
    target.connect(source);
    await("/v1/overview", "/peers_alive", "2");
    report.begin();
    List<Double> rates =
        report.medians(
            plan.quick() ? 1 : 3, List.of(this::directRate, this::drainRate, this::verifiedRate));
    compare(report, "direct pin/add", rates.get(1), rates.get(0), Report.Goal.atLeast(0.8));
    compare(report, "pin/add, hash and sync", rates.get(1), rates.get(2), null);
  }

  private void compare(
      Report report, String name, double drain, double baseline, Report.@Nullable Goal goal) {
    report.figure(
        Part.DRAIN,
        "drain: ratio to " + name,
        pins(),
        drain / baseline,
        "",
        goal,
        Report.print(drain) + " MB/s against " + Report.print(baseline) + " MB/s");
  }

  private double directRate() throws Exception {
    List<String> cids = addToSource();
    long start = System.nanoTime();
    PinningPart.sendAll(target.api().getPort(), cids, PinningPart::pinDirectly);
    return rate(start, cids);
  }

  private double verifiedRate() throws Exception {
    List<String> cids = addToSource();
    long start = System.nanoTime();
    try (KuboClient daemon = new KuboClient(target.api(), KuboTimeouts.DEFAULT)) {
      PinningPart.sendAll(
          target.api().getPort(),
          cids,
          (http, cid) -> {
            PinningPart.pinDirectly(http, cid);
            if (!new BlockChecker(daemon.blocks(), cid, true, _ -> true, _ -> {})
                .next()
                .isEmpty()) {
              throw new IllegalStateException("the copy of " + cid + " is damaged");
            }
          });
    }
    sync();
    return rate(start, cids);
  }

  private static void sync() throws IOException, InterruptedException {
    if (new ProcessBuilder("sync").inheritIO().start().waitFor() != 0) {
      throw new IOException("sync failed");
    }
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

  private List<String> addToSource() throws IOException, InterruptedException {
    List<String> cids =
        new LocalContent(source, files)
            .add(
                pins(),
                () -> {
                  byte[] content = new byte[FILE_BYTES];
                  ThreadLocalRandom.current().nextBytes(content);
                  return content;
                });
    // No round pays for the unwritten blocks of the previous one.
    sync();
    return cids;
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
