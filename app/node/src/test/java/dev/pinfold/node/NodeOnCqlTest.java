package dev.pinfold.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.auth.TokenAuthenticator;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.PinSpec;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.store.Backends;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.jobs.Action;
import dev.pinfold.pins.jobs.Job;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.jobs.Order;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.RequestSearch;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.SpecEdit;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node whose pins are on a real Cassandra.
@Tag("scylladb")
class NodeOnCqlTest {

  private static final Ring RING = Ring.shared(1);
  private static final Cid CID =
      Cid.parse("bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy");
  private static final Path DASHBOARD = Path.of("..", "..", "etc", "grafana", "pinfold-cql.json");
  private static final Pattern METRIC =
      Pattern.compile("\\b(pinfold|ipfscluster|process|node)_[A-Za-z_]+");

  /// Metrics that the default collectors of the Prometheus node exporter provide on Linux.
  private static final Set<String> OF_NODE_EXPORTER =
      Set.of(
          "node_cpu_seconds_total",
          "node_disk_io_time_seconds_total",
          "node_filesystem_avail_bytes",
          "node_filesystem_size_bytes",
          "node_memory_MemAvailable_bytes",
          "node_memory_MemTotal_bytes");

  private static NodeConfig config(String keyspace, Map<String, String> more) {
    Map<String, String> keys = new TreeMap<>(more);
    keys.put("store", "cql");
    keys.put("cql.keyspace", keyspace);
    keys.put(
        "cql.hosts",
        RING.contactPoints().stream()
            .map(at -> at.getAddress().getHostAddress() + ":" + at.getPort())
            .collect(Collectors.joining(",")));
    keys.put("cql.connect-timeout", "1m");
    keys.put("cql.request-timeout", "2m");
    keys.put("cql.attempt-timeout", "1m");
    return NodeConfig.read(null, Map.of(), keys);
  }

  private static NodeConfig development(String keyspace) {
    return config(keyspace, Map.of("cql.development", "true"));
  }

  @Test
  void keepsPinsFromOneStartToTheNext() {
    NodeConfig config = development("node_pins");
    try (TestNode node = TestNode.start(config)) {
      Owner owner = node.leader().services().owners().require("cluster");
      node.leader().services().pins().want(owner, Wish.of(CID, PinSpec.DEFAULT, true));
      assertEquals(Map.of(), node.leader().readiness().reasons());
    }
    try (TestNode node = TestNode.start(config)) {
      assertNotNull(node.leader().services().store().pin(CID));
    }
  }

  @Test
  void hasSessionsAndJobsOverAllOwners() throws InterruptedException {
    try (TestNode node = TestNode.start(development("node_pins"))) {
      Services services = node.leader().services();
      byte[] token = TokenAuthenticator.sha256("a token");
      assertArrayEquals(token, services.sessions().token(services.sessions().begin(token)));
      Wish draft = Wish.of(CID, new PinSpec.Builder().tags(List.of("draft")).build(), false);
      List.of("alice", "bob")
          .forEach(name -> services.pins().want(services.owners().ensure(name), draft));
      RequestQuery drafts = RequestQuery.of(RequestSearch.EVERYBODY).withTags(Set.of("draft"));

      Jobs jobs = node.leader().jobs();
      jobs.begin(
          new Order(Action.REMOVE, new Order.Matching(drafts, Instant.now()), SpecEdit.NONE, null),
          new Job.Origin("operator", 0, ""));
      while (jobs.all().getFirst().state() == Job.State.RUNNING) {
        Thread.sleep(100);
      }
      assertEquals(2, jobs.all().getFirst().progress().done());
      assertEquals(List.of(), services.search().list(drafts, 9, null).requests());
    }
  }

  @Test
  void withoutItsKeyspaceItNamesTheCommandThatMakesIt() {
    NodeConfig config = config("node_missing", Map.of());
    ProblemException missing =
        assertThrows(ProblemException.class, () -> TestNode.start(config).close());
    assertEquals("store_keyspace_missing", missing.problem().code());
    assertTrue(missing.problem().message().contains("pinfold cql apply"));
  }

  @Test
  @Tag("backups")
  void emptyKeyspaceIsNotServedNextToTheBackupOfALostOne(@TempDir Path backup) throws IOException {
    try (Archive archive = new Archive(new DirectoryTarget(backup), null);
        ExportWriter.Turn turn =
            new ExportWriter(archive, "lost", Duration.ofMinutes(1), Clock.systemUTC())
                .takeTurn("cql-lost")) {
      turn.write(1, 1, sink -> sink.accept(new byte[1]));
    }
    NodeConfig config =
        config("node_lost", Map.of("cql.development", "true", "backup.to", backup.toString()));
    // The first attempt must leave the keyspace empty.
    for (int attempt = 0; attempt < 2; attempt++) {
      ProblemException refused =
          assertThrows(ProblemException.class, () -> TestNode.start(config).close());
      assertEquals("backup_of_another_database", refused.problem().code());
    }
  }

  @Test
  void aKeyspaceForDevelopmentIsRefusedInEarnest() {
    TestNode.start(development("node_single")).close();
    NodeConfig config = config("node_single", Map.of("cql.accept-periodic-commit-log", "true"));
    ProblemException refused =
        assertThrows(ProblemException.class, () -> TestNode.start(config).close());
    assertEquals("store_unsuitable", refused.problem().code());
    assertEquals(Set.of("replicas"), refused.problem().details().keySet());

    NodeConfig strict = config("node_single", Map.of());
    refused = assertThrows(ProblemException.class, () -> TestNode.start(strict).close());
    assertEquals(
        Database.CASSANDRA.isSelected(),
        refused.getMessage().contains("commitlog_sync is periodic"),
        refused.getMessage());
  }

  @Test
  @Tag("nodes")
  @Timeout(600)
  void aSkewedLoadRaisesAnAlertUntilItEnds() {
    try (TestNode node = TestNode.start(development("node_hot_" + ProcessHandle.current().pid()))) {
      Backends backends = node.leader().store().backends();
      CqlPinStore store = backends.cqlStore();
      while (store.statistics().hot().isEmpty()) {
        for (int i = 0; i < 7; i++) {
          store.pins(Collections.nCopies(1_000, CID));
        }
        store.statistics().flush();
      }
      String range = Integer.toString(store.statistics().hot().getFirst().range());
      Alert alert = backends.hotRanges().alerts().getFirst();
      assertEquals(List.of("hot_range", range), List.of(alert.name(), alert.subject()));
      assertTrue(alert.message().endsWith(CID.toString()), alert.message());
      String scrape =
          new String(node.process().metrics().scrape(null).bytes(), StandardCharsets.UTF_8);
      assertTrue(scrape.contains("\npinfold_cql_hot_ranges 1.0\n"), scrape);
      assertTrue(scrape.contains("hot_range_reads_per_second{range=\"" + range + "\"}"), scrape);

      store.statistics().flush();
      assertEquals(List.of(), backends.hotRanges().alerts());
    }
  }

  @Test
  @Tag("nodes")
  @Timeout(600)
  void statements_idleServerAndWaitingAgents_fallToTheirBudgets() throws Exception {
    try (TestNode node = TestNode.start(development("node_idle_" + ProcessHandle.current().pid()));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Services services = node.leader().services();
      awaitRate(node, 20);

      List<String> peers = List.of("a", "b", "c", "d");
      peers.forEach(peer -> heartbeat(services, peer));
      AtomicInteger leased = new AtomicInteger();
      List<Future<?>> agents = new ArrayList<>();
      try {
        peers.forEach(peer -> agents.add(threads.submit(() -> holdWork(services, peer, leased))));
        // The agents hold a part of the work, and the rest is a backlog in the store.
        services
            .pins()
            .want(
                services.owners().ensure("alice"),
                IntStream.range(0, 80).mapToObj(NodeOnCqlTest::wish).toList())
            .forEach(Outcome::orThrow);
        Poll.every(200, Duration.ofMinutes(3))
            .until("the agents are full", () -> leased.get() >= 4 * 32);
        awaitRate(node, 20 + 5 * peers.size());
        assertTrue(agents.stream().noneMatch(Future::isDone));
      } finally {
        threads.shutdownNow();
      }
    }
  }

  private static Wish wish(int number) {
    return Wish.of(
        Cid.v1(Cid.RAW, Multihash.of(Multihash.IDENTITY, new byte[] {(byte) number})),
        PinSpec.DEFAULT,
        true);
  }

  private static void heartbeat(Services services, String peer) {
    Instant now = Instant.now();
    services
        .work()
        .heartbeat(
            new Peer(peer, peer, peer, List.of(), "", 1L << 50, 0, Map.of(), "", now, now),
            "session");
  }

  private static Void holdWork(Services services, String peer, AtomicInteger leased)
      throws InterruptedException {
    while (true) {
      leased.addAndGet(services.work().work(peer, 1_000, 32, Duration.ofSeconds(10)).size());
      heartbeat(services, peer);
    }
  }

  /// Waits for the work after a change to end: sweeps, cache fills and a scan of the backlog. A
  /// slow machine polls less often, so it cannot raise the rate that remains.
  private static void awaitRate(TestNode node, int perSecond) {
    Poll.every(1, Duration.ofMinutes(4))
        .until(
            "at most " + perSecond + " statements per second",
            () -> {
              long start = System.nanoTime();
              double before = statements(node);
              Thread.sleep(Duration.ofSeconds(12));
              return (statements(node) - before) / ((System.nanoTime() - start) / 1e9);
            },
            rate -> rate > 0 && rate <= perSecond);
  }

  private static double statements(TestNode node) {
    return new String(node.process().metrics().scrape(null).bytes(), StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.startsWith("pinfold_cql_statement_seconds_count{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .sum();
  }

  /// The names that queries of the dashboard ask for, without what a histogram adds to its own.
  private static Set<String> asked() throws IOException {
    JsonNode dashboard = new JsonMapper().readTree(DASHBOARD.toFile());
    Set<String> names = new TreeSet<>();
    for (JsonNode query : dashboard.findValues("expr")) {
      Matcher matcher = METRIC.matcher(query.asText());
      assertTrue(matcher.find(), "a query without a metric: " + query);
      do {
        names.add(matcher.group());
      } while (matcher.find());
    }
    return names;
  }

  @Test
  void eachQueryOfTheDashboardAsksForAFigureThatThereIs() throws IOException {
    Set<String> asked = asked();
    assertTrue(asked.containsAll(OF_NODE_EXPORTER));
    asked.removeAll(OF_NODE_EXPORTER);
    assertFalse(asked.isEmpty());
    try (TestNode node = TestNode.start(development("node_dashboard"))) {
      Owner owner = node.leader().services().owners().require("cluster");
      node.leader().services().pins().want(owner, Wish.of(CID, PinSpec.DEFAULT, true));
      String scrape =
          new String(node.process().metrics().scrape(null).bytes(), StandardCharsets.UTF_8);
      List<String> lines = scrape.lines().toList();
      for (String name : asked) {
        // A counter that is still at nothing has only its type.
        assertTrue(
            lines.stream()
                .anyMatch(line ->
                    line.startsWith(name + "{")
                        || line.startsWith(name + " ")
                        || line.startsWith("# TYPE " + name + " ")),
            name + " is not in the scrape");
      }
      assertTrue(
          scrape.contains(
              "pinfold_cql_statement_seconds_count{operation=\"decide\",outcome=\"done\",table=\"pins\"}"),
          scrape);
      assertTrue(scrape.contains("\npinfold_cql_breaker_open 0.0\n"));
      assertTrue(scrape.contains("\npinfold_cql_node_up{node="));
    }
  }
}
