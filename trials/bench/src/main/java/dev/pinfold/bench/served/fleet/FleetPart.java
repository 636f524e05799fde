package dev.pinfold.bench.served.fleet;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Client;
import dev.pinfold.bench.served.harness.OpenLoop;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.Posts;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Loses a peer, drains another, and then adds a tenth more capacity and rebalances. Clients create
/// pins meanwhile, and their latency is compared with that of the quiet fleet.
public final class FleetPart {
  /// After three missed heartbeats, a peer is both down and lost.
  private static final Duration REALLOCATE_AFTER = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofHours(3);
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final int CONNECTIONS = 16;
  private static final double REQUESTS_PER_SECOND = 200;

  /// The start of an operation is reported separately, because the JVM compiles its code then.
  private static final int START_PHASES = 2;

  /// Clients stop after this many further phases, and the operation finishes at its full rate.
  private static final int LOADED_PHASES = 6;

  /// A balanced peer is within this fraction of the mean.
  private static final double TOLERANCE = 0.1;

  private final Plan plan;
  private final Report report;
  private final FleetData data;
  private final ServerProcess server;
  private final Client admin;
  private final List<SimulatedHost> hosts;
  private double quietMillis;

  private FleetPart(
      Plan plan,
      Report report,
      FleetData data,
      ServerProcess server,
      Client admin,
      List<SimulatedHost> hosts) {
    this.plan = plan;
    this.report = report;
    this.data = data;
    this.server = server;
    this.admin = admin;
    this.hosts = hosts;
  }

  /// Measures each size of the plan, so that the rates can be compared.
  public static void run(Plan plan, PinSets sets, Report report) throws Exception {
    for (int pins : plan.sizes()) {
      FleetData data = new FleetData(pins);
      Path set = plan.directory().resolve("fleet-" + pins);
      if (!Files.exists(set.resolve("pins"))) {
        report.note("loading %,d pins".formatted(pins));
        Disk.deleteTree(set);
        data.write(Files.createDirectories(set));
      }
      List<SimulatedHost> hosts = hosts(data);
      try (ServerProcess server =
              ServerProcess.start(
                  plan,
                  sets.copy(set, "fleet"),
                  "--set=allocate-by=[rack]",
                  "--set=reallocate-after=" + REALLOCATE_AFTER.toSeconds() + "s");
          Client admin = Client.admin(List.of(server))) {
        new FleetPart(plan, report, data, server, admin, hosts).measure();
      } finally {
        hosts.forEach(SimulatedHost::close);
      }
    }
  }

  private static List<SimulatedHost> hosts(FleetData data) {
    List<SimulatedHost> hosts = new ArrayList<>();
    for (int peer = 0; peer < FleetData.PEERS; peer++) {
      hosts.add(new SimulatedHost(peer, data.capacity()));
    }
    data.entries()
        .forEach(
            entry -> {
              long bytes = FleetData.size(entry.cid().toString());
              hosts.get(entry.first()).count(bytes, 1);
              hosts.get(entry.second()).count(bytes, 1);
            });
    return hosts;
  }

  private void measure() throws Exception {
    for (SimulatedHost host : hosts) {
      host.start(server);
    }
    report.note("waiting for the first health counts");
    await(
        () ->
            admin.get("/v1/overview").at("/health/healthy").asLong() >= data.pins()
                && admin.get("/v1/repair").path("sweeps").asLong() == 0);
    // A cold server cannot keep a fixed rate, so the warm-up waits for each response.
    new OpenLoop(server.clusterPort(), 1, 0, plan.phase().multipliedBy(3))
        .run(Posts.fresh(Posts.CLUSTER, ""));
    post(START_PHASES, () -> false);
    report.begin();
    quietMillis = post(LOADED_PHASES, () -> false);
    figure("quiet fleet: p99 of POST /pins", quietMillis, "ms", null);
    lose();
    drain();
    rebalance();
  }

  private void lose() throws Exception {
    SimulatedHost lost = hosts.removeLast();
    long before = sum(SimulatedHost::receivedPins);
    lost.close();
    await(() -> !admin.get(lost.path()).path("alive").asBoolean());
    long down = System.nanoTime();
    await(() -> sum(SimulatedHost::receivedPins) > before);
    figure("peer marked down to first repair", secondsSince(down), "s", Report.Goal.atMost(10));
    phase("repair", () -> sum(SimulatedHost::receivedPins) - before >= lost.storedPins());
  }

  private void drain() throws Exception {
    SimulatedHost drained = hosts.getLast();
    long replicas = drained.storedPins();
    long before = sum(SimulatedHost::receivedPins);
    admin.call("PUT", drained.path() + "/mode", "{\"mode\": \"draining\"}");
    phase(
        "drain", () -> admin.get(drained.path() + "/mode").at("/drain/safe_to_remove").asBoolean());
    long copies = sum(SimulatedHost::receivedPins) - before;
    if (copies < replicas) {
      throw new IllegalStateException(
          "the drain copied " + copies + " of " + replicas + " replicas");
    }
    figure("drain: copies per replica", copies / (double) replicas, "", null);
    hosts.removeLast().close();
    admin.call("DELETE", drained.path(), "");
  }

  private void rebalance() throws Exception {
    long before = sum(SimulatedHost::receivedBytes);
    for (int i = 0; i < FleetData.PEERS / 10; i++) {
      hosts.add(new SimulatedHost(FleetData.PEERS + i, data.capacity()));
      hosts.getLast().start(server);
    }
    long mean = sum(SimulatedHost::storedBytes) / hosts.size();
    long margin = (long) (TOLERANCE * mean);
    // No plan can bring every peer within the tolerance with fewer bytes.
    long necessary =
        Math.max(
            sum(host -> Math.max(0, mean - margin - host.storedBytes())),
            sum(host -> Math.max(0, host.storedBytes() - mean - margin)));
    admin.call("PUT", "/v1/rebalance", "{}");
    phase("rebalance", () -> admin.get("/v1/rebalance").path("state").asText().equals("done"));
    await(() -> sum(SimulatedHost::storedPins) <= 2L * data.pins());
    double moved = (double) (sum(SimulatedHost::receivedBytes) - before);
    figure(
        "rebalance: ratio of moved to necessary bytes",
        moved / necessary,
        "",
        Report.Goal.atMost(1.2));
    long deviation =
        hosts.stream().mapToLong(host -> Math.abs(host.storedBytes() - mean)).max().orElseThrow();
    figure(
        "rebalance: largest deviation from the mean",
        100.0 * deviation / mean,
        "%",
        Report.Goal.atMost(100 * TOLERANCE));
  }

  /// Reports the rate and the effect on clients of an operation that has started.
  private void phase(String name, Callable<Boolean> finished) throws Exception {
    report.begin();
    long start = System.nanoTime();
    long before = sum(SimulatedHost::receivedPins);
    FutureTask<Boolean> end =
        new FutureTask<>(
            () -> {
              await(POLL, finished);
              return true;
            });
    Thread.ofVirtual().start(end);
    try {
      figure(
          name + ": p99 ratio at the start",
          post(START_PHASES, end::isDone) / quietMillis,
          "",
          null);
      if (!end.isDone()) {
        figure(
            name + ": p99 ratio after the start",
            post(LOADED_PHASES, end::isDone) / quietMillis,
            "",
            Report.Goal.atMost(2));
      }
      copyRate(name + ": copies with clients", start, before);
      long unloaded = System.nanoTime();
      long copied = sum(SimulatedHost::receivedPins);
      end.get();
      if (sum(SimulatedHost::receivedPins) > copied) {
        copyRate(name + ": copies without clients", unloaded, copied);
      }
    } finally {
      end.cancel(true);
    }
  }

  private void copyRate(String work, long start, long before) {
    long copies = sum(SimulatedHost::receivedPins) - before;
    report.figure(
        Part.FLEET,
        work,
        data.pins(),
        copies / secondsSince(start),
        "/s",
        null,
        "%,d copies".formatted(copies));
  }

  /// Creates pins at a fixed rate, and returns the p99 in milliseconds.
  private double post(int phases, BooleanSupplier stopped)
      throws IOException, InterruptedException {
    double rate = Objects.requireNonNullElse(plan.rate(), REQUESTS_PER_SECOND);
    OpenLoop.Result result =
        new OpenLoop(server.clusterPort(), CONNECTIONS, rate, plan.phase().multipliedBy(phases))
            .runUntil(stopped, Posts.fresh(Posts.CLUSTER, ""));
    if (result.failed() > 0) {
      throw new IllegalStateException(result.failed() + " pin requests failed");
    }
    return result.millis(99);
  }

  private void await(Callable<Boolean> condition) throws Exception {
    await(Duration.ofMillis(20), condition);
  }

  private void await(Duration interval, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      hosts.forEach(SimulatedHost::verifyRunning);
      if (System.nanoTime() - start > TIMEOUT.toNanos()) {
        throw new IllegalStateException("timed out: " + admin.get("/v1/repair"));
      }
      Thread.sleep(interval);
    }
  }

  private long sum(ToLongFunction<SimulatedHost> count) {
    return hosts.stream().mapToLong(count).sum();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private void figure(String work, double value, String unit, Report.@Nullable Goal goal) {
    report.figure(Part.FLEET, work, data.pins(), value, unit, goal, "");
  }
}
