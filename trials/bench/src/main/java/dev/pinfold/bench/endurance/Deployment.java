package dev.pinfold.bench.endurance;

import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.Scrape;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.feeds.carrier.Feed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;

/// The servers under test: one server or three members, with a backup, a Parquet feed, the search
/// index and webhooks. Retention periods are short, so that deletion runs during the benchmark.
///
/// Thread-safe.
final class Deployment implements AutoCloseable {

  static final String FEED = "lake";

  /// Declares the storage class of the [KuboHost]s.
  static final String CLASSES =
      "--set=classes={%1$s: {tags: {kind: %1$s}, replication: {min: 1, max: 1}}}"
          .formatted(KuboHost.CLASS);

  private static final Duration DOWNTIME = Duration.ofSeconds(15);

  private final Path archive;
  private final Path lake;
  private final Path contentBackup;
  private final int[] gatewayPorts;
  private final List<ServerProcess> servers = new CopyOnWriteArrayList<>();

  /// Starts the servers on a copy of the loaded pins, and waits until they are ready.
  ///
  /// @param content whether to add a gateway and a content backup, which no earlier release has
  Deployment(Plan plan, boolean cluster, boolean content, PinSets sets)
      throws IOException, InterruptedException {
    this.archive = sets.empty("archive");
    this.lake = sets.empty("lake");
    this.contentBackup = sets.empty("content");
    int size = cluster ? 3 : 1;
    this.gatewayPorts = ServerProcess.freePorts(size);
    int[] ports = ServerProcess.freePorts(size);
    String members =
        IntStream.range(0, size)
            .mapToObj(node -> "m" + node + "=127.0.0.1:" + ports[node])
            .collect(Collectors.joining(","));
    for (int node = 0; node < size; node++) {
      String name = "m" + node;
      List<String> words = new ArrayList<>(commonSettings());
      if (cluster) {
        words.addAll(List.of("--store=replicated", "--cluster=" + members, "--member=" + name));
      }
      if (content) {
        words.add(CLASSES);
        words.add("--set=gateway.listen=127.0.0.1:" + gatewayPorts[node]);
        words.add("--set=gateway.cache-size=0");
        words.add("--set=backup.content.to=" + contentBackup);
      }
      Path data = node == 0 ? sets.copy(sets.loadedOnly(plan.pins()), name) : sets.empty(name);
      servers.add(ServerProcess.launch(plan, data, words.toArray(String[]::new)));
    }
    for (ServerProcess server : servers) {
      server.awaitReady();
    }
  }

  private List<String> commonSettings() {
    return List.of(
        "--set=operations-kept=5m",
        "--set=search.index=always",
        "--set=webhooks.allowed-networks=[127.0.0.1/32]",
        "--set=backup.to=" + archive,
        "--set=backup.base-every=15m",
        "--set=backup.keep-moments=15m",
        "--set=backup.verify-every=0s",
        "--set=feeds." + FEED + ".to=parquet",
        "--set=feeds." + FEED + ".url=" + lake,
        "--set=feeds." + FEED + ".heartbeat=30s");
  }

  /// Returns the current processes. A restarted server keeps its position and its ports.
  List<ServerProcess> servers() {
    return Collections.unmodifiableList(servers);
  }

  Path archive() {
    return archive;
  }

  Path contentBackup() {
    return contentBackup;
  }

  int[] gatewayPorts() {
    return gatewayPorts.clone();
  }

  Path lake() {
    return lake;
  }

  /// Returns the position of the leader, waiting for an election if necessary.
  private int leader() throws IOException, InterruptedException {
    AtomicInteger leader = new AtomicInteger();
    Await.until(
        "a leader",
        () -> {
          leader.set(findLeader());
          return leader.get() >= 0;
        });
    return leader.get();
  }

  private int findLeader() throws IOException {
    for (int node = 0; node < servers.size(); node++) {
      ServerProcess server = servers.get(node);
      if (servers.size() == 1
          || (isReady(server) && server.scrape().sum("pinfold_member_leads") == 1)) {
        return node;
      }
    }
    return -1;
  }

  private static boolean isReady(ServerProcess server) {
    try {
      return RawHttp.ask(server.adminPort(), "GET", "/health/ready", "", "").status() == 200;
    } catch (IOException _) {
      return false;
    }
  }

  /// Returns the metrics of the leader, which runs the background work.
  Scrape scrapeLeader() throws IOException, InterruptedException {
    return servers.get(leader()).scrape();
  }

  /// Returns whether every server has built its search index. Followers export no metric for it.
  boolean areIndexed() throws IOException {
    for (ServerProcess server : servers) {
      Path path = server.data().resolve("search-index/index");
      if (Files.notExists(path)) {
        return false;
      }
      try (Directory index = FSDirectory.open(path)) {
        String progress =
            DirectoryReader.indexExists(index)
                ? SegmentInfos.readLatestCommit(index).getUserData().get("progress")
                : null;
        if (progress == null || !Feed.isWhole(progress)) {
          return false;
        }
      }
    }
    return true;
  }

  /// Kills the leader, and restarts it after the others have had time to elect a new one.
  ///
  /// @return the time from the kill until a surviving member has served a linearizable read
  Duration failOver() throws IOException, InterruptedException {
    int node = leader();
    ServerProcess killed = servers.get(node);
    ServerProcess survivor = servers.get((node + 1) % servers.size());
    long start = System.nanoTime();
    killed.kill();
    Await.until("a new leader", Duration.ofMillis(10), () -> servesReads(survivor));
    Duration outage = Duration.ofNanos(System.nanoTime() - start);
    Thread.sleep(DOWNTIME.minus(outage));
    servers.set(node, killed.restart());
    servers.get(node).awaitReady();
    return outage;
  }

  private static boolean servesReads(ServerProcess server) throws IOException {
    String path = "/allocations/" + PinLines.cid(1);
    int status = RawHttp.ask(server.clusterPort(), "GET", path, "", "").status();
    return status == 200 || status == 404;
  }

  @Override
  public void close() {
    servers.forEach(ServerProcess::close);
  }
}
