package dev.pinfold.bench.endurance;

import dev.pinfold.bench.Conditions;
import dev.pinfold.bench.endurance.Workload.Kind;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Scrape;
import dev.pinfold.bench.served.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.HdrHistogram.Histogram;

/// Samples latencies, resources and backlogs. Resources are summed over all servers.
///
/// Not thread-safe.
final class Sampler {

  static final String P99 = "p99 (ms)";

  private static final double MIB = 1 << 20;

  private final Deployment deployment;
  private final Generator generator;
  private final WebhookReceiver webhooks;
  private final MachineProbe probe;
  private final Map<String, Series> series = new LinkedHashMap<>();

  /// The last value of each counter, by process id and name.
  private final Map<String, Double> counters = new HashMap<>();

  private Conditions conditions = new Conditions();
  private long sampledAt = System.nanoTime();

  /// Starts the first interval.
  Sampler(Deployment deployment, Generator generator, WebhookReceiver webhooks, MachineProbe probe)
      throws IOException, InterruptedException {
    this.deployment = deployment;
    this.generator = generator;
    this.webhooks = webhooks;
    this.probe = probe;
    sample();
    series.clear();
  }

  List<Series> all() {
    return List.copyOf(series.values());
  }

  Series get(String name) {
    return Objects.requireNonNull(series.get(name));
  }

  /// Ends an interval. No server may be down.
  void sample() throws IOException, InterruptedException {
    long now = System.nanoTime();
    double seconds = (now - sampledAt) / 1e9;
    sampledAt = now;
    latencies(seconds);
    machine(seconds);
    // A scrape delays requests, so each server is scraped only once.
    Map<ServerProcess, Scrape> scrapes = new LinkedHashMap<>();
    Scrape leader = null;
    for (ServerProcess server : deployment.servers()) {
      Scrape scrape = server.scrape();
      scrapes.put(server, scrape);
      leader = Double.isNaN(scrape.sum("ipfscluster_pins")) ? leader : scrape;
    }
    leader = leader == null ? deployment.scrapeLeader() : leader;
    processes(scrapes, seconds);
    disk(leader);
    backlogs(leader);
  }

  private void add(String name, double noise, double value) {
    series.computeIfAbsent(name, _ -> new Series(name, noise)).values().add(value);
  }

  private void latencies(double seconds) {
    Map<Kind, Histogram> kinds = generator.takeLatencies();
    Histogram all = new Histogram(2);
    kinds.values().forEach(all::add);
    add("Requests per second", 0, all.getTotalCount() / seconds);
    add("p50 (ms)", 0, all.getValueAtPercentile(50) / 1e3);
    add(P99, 0, all.getValueAtPercentile(99) / 1e3);
    add("Maximum latency (ms)", 0, all.getMaxValue() / 1e3);
    kinds.forEach(
        (kind, micros) ->
            add(
                "p99: " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " (ms)",
                0,
                micros.getValueAtPercentile(99) / 1e3));
  }

  private void machine(double seconds) throws IOException {
    add("p99 of a thread wake-up (ms)", 0, probe.takeWakeUpP99());
    add("p99 of a disk sync (ms)", 0, probe.takeSyncP99());
    Duration used = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    double processor = increase(ProcessHandle.current(), "cpu", used.toNanos() / 1e9);
    add("CPU of the load generator (cores)", 0, processor / seconds);
    // The counters of a process would count a whole page cache folio for each small write.
    Scrape kibibytes = new Scrape(Files.readString(Path.of("/proc/vmstat")));
    double read = increase(ProcessHandle.current(), "read", kibibytes.sum("pgpgin"));
    double written = increase(ProcessHandle.current(), "written", kibibytes.sum("pgpgout"));
    add("Disk reads of the machine (MiB/s)", 0, read / 1_024 / seconds);
    add("Disk writes of the machine (MiB/s)", 0, written / 1_024 / seconds);
  }

  private void processes(Map<ServerProcess, Scrape> scrapes, double seconds) throws IOException {
    double processor = 0;
    double collecting = 0;
    double collections = 0;
    double memory = 0;
    double heap = 0;
    double threads = 0;
    double files = 0;
    for (Map.Entry<ServerProcess, Scrape> each : scrapes.entrySet()) {
      ServerProcess server = each.getKey();
      Scrape scrape = each.getValue();
      processor += increase(server.handle(), "cpu", server.processorNanos() / 1e9);
      collecting += increase(server.handle(), "gc", scrape.sum("jvm_gc_collection_seconds_sum"));
      collections +=
          increase(server.handle(), "pauses", scrape.sum("jvm_gc_collection_seconds_count"));
      memory += server.memoryBytes("RssAnon");
      heap += scrape.sum("jvm_memory_pool_collection_used_bytes");
      threads += server.count("task");
      files += server.count("fd");
    }
    add("CPU of the servers (cores)", 0, processor / seconds);
    add("CPU of other work (% of the machine)", 0, 100 * conditions.othersShare());
    conditions = new Conditions();
    add("Garbage collection (% of the time)", 0, 100 * collecting / seconds);
    add("Mean collection pause (ms)", 0, 1e3 * collecting / Math.max(1, collections));
    add("Memory without mapped files (MiB)", 16, memory / MIB);
    add("Heap after collection (MiB)", 16, heap / MIB);
    add("Threads", 8, threads);
    add("Open files", 16, files);
  }

  private double increase(ProcessHandle process, String counter, double value) {
    Double before = counters.put(process.pid() + counter, value);
    return before == null ? value : value - before;
  }

  private void disk(Scrape leader) throws IOException {
    double data = 0;

    for (ServerProcess server : deployment.servers()) {
      data += PinSets.bytes(server.data());
    }
    add(
        "Age of the base backup (min)",
        0,
        (System.currentTimeMillis() / 1e3 - leader.sum("pinfold_backup_base_timestamp_seconds"))
            / 60);
    add("Data directories (MiB)", 64, data / MIB);
    add("Backup archive (MiB)", 64, PinSets.bytes(deployment.archive()) / MIB);
    // The feed keeps the whole history, so its files are expected to grow.
    add("Parquet files (MiB)", 0, PinSets.bytes(deployment.lake()) / MIB);
    add("Pins", 0, leader.sum("ipfscluster_pins"));
  }

  private void backlogs(Scrape leader) {
    add("Pending compaction (MiB)", 256, leader.sum("pinfold_store_bytes_to_compact") / MIB);
    add("Unfinished placements", 1_000, unfinishedPlacements(leader));
    add("Pending sweeps", 1, leader.sum("pinfold_sweeps_pending"));
    add("Parquet lag (s)", 30, feedLag(leader, Deployment.FEED));
    add("Search index lag (s)", 5, feedLag(leader, "index"));
    add("Backup lag (s)", 5, leader.sum("pinfold_backup_lag_seconds"));
    add("Queued webhook messages", 500, leader.sum("pinfold_webhook_pending_messages"));
    add("Overdue events and expiries", 500, (double) webhooks.overdue());
  }

  static double unfinishedPlacements(Scrape leader) {
    return leader.sum("pinfold_placements") - leader.sum("pinfold_placements{status=\"pinned\"}");
  }

  static double feedLag(Scrape leader, String feed) {
    return leader.sum("pinfold_feed_lag_seconds{feed=\"" + feed + "\"}");
  }
}
