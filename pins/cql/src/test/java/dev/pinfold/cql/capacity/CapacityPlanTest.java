package dev.pinfold.cql.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.capacity.Finding.Severity;
import dev.pinfold.cql.pins.StoreBounds;
import dev.pinfold.pins.records.RecordKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CapacityPlanTest {

  private static final double EXACT = 1e-6;

  private static CapacityPlan plan(Demands demands) {
    return CapacityPlan.of(demands.demand(), MadeUpSizes.sizes());
  }

  private static TableLoad table(CapacityPlan plan, String name) {
    return plan.tables().stream()
        .filter(table -> table.table().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static Set<String> beyond(CapacityPlan plan, Severity severity) {
    Set<String> subjects = new TreeSet<>();
    for (Finding finding : plan.findings()) {
      if (finding.severity() == severity) {
        subjects.add(finding.subject());
      }
    }
    return subjects;
  }

  // ---- tables

  @Test
  void pinsAreSpreadOverSlots() {
    TableLoad pins = table(plan(Demands.of(1_000.0 * StoreBounds.SLOTS)), "pins");
    assertEquals(16_777_216, pins.partitions());
    assertEquals(1_000, pins.meanRows());
    assertEquals(100_000, pins.meanBytes());
    assertEquals(50.0 * 1_000 * 16_777_216, pins.diskBytes());
    // Six deviations of 31.6, six, and the request that the busiest pin has.
    assertEquals(1_000 + 6 * Math.sqrt(1_000) + 6 + 1, pins.worstRows(), EXACT);
  }

  @Test
  void copiesNamesAndMetadataMakeAPinLarger() {
    TableLoad pins = table(plan(Demands.of(1e6).placed(10, 5).saying(50, 2)), "pins");
    // Three placements more, thirty bytes of name, two entries of ten bytes with their lengths.
    assertEquals(100 + 3 * 177 + 30 + 2 * 18, pins.dataBytes(), EXACT);
    assertEquals(pins.dataBytes() / 2 * 1e6, pins.diskBytes(), EXACT * 1e9);
  }

  @Test
  void history_pinOfManyRequests_takesDiskButNoLargePartition() {
    TableLoad quiet = table(plan(Demands.of(1e6).changing(10, 0, 0, 2)), "pin_history");
    CapacityPlan busy = plan(Demands.of(1e6).changing(10, 0, 0, 2).busiest(10_000));
    // A former state has 32 references of 54 bytes, and on average the names of the pages of
    // 4,999.5 requests. It compresses to half.
    double state = (32 * 54 + 4_999.5 / 64 * 12) / 2;
    assertEquals(quiet.diskBytes() + 10_000 * state, table(busy, "pin_history").diskBytes(), 1);
    assertEquals(Set.of(), beyond(busy, Severity.BROKEN));
  }

  @Test
  void theFeedKeepsTenDaysOfChangesInSegments() {
    // One request made and one taken back a second, on one peer: four acknowledgements.
    CapacityPlan plan = plan(Demands.of(1e6).placed(10, 1).changing(2, 0, 0, 2));
    assertEquals(6, plan.workload().changes());
    TableLoad feed = table(plan, "feed");
    assertEquals((6 + 3) * 864_000, feed.rows());
    // Two lanes for the pins and two for the owners, in segments of 4,294 seconds.
    double segments = 864_000 / 4_294.0;
    assertEquals(4 * segments, feed.partitions(), EXACT);
    assertEquals(3 * 4_294, feed.worstRows());
    assertEquals(segments, table(plan, "feed_segments").worstRows(), EXACT);
  }

  @Test
  void feed_busyServers_haveNarrowSegments() {
    CapacityPlan plan =
        plan(Demands.of(1e9).owners(1e4, 1e5).placed(10, 1).changing(2e4, 0, 0, 64));
    assertEquals(50_000, table(plan, "feed").worstRows(), EXACT);
    assertEquals(864_000 / 16.777, table(plan, "feed_segments").worstRows(), EXACT);
  }

  @Test
  void queuesOfAllOwnersAreBounded() {
    // A thousand end each second, in 16 parts: full at 16,384, seen after 40,960 more at the
    // latest, known after 25 seconds.
    CapacityPlan plan = plan(Demands.of(1e9).changing(2_000, 1, 0, 2));
    assertEquals(16_384 + 40_960 + 62.5 * 25, table(plan, "pin_ttl_queue").worstRows(), EXACT);
    assertEquals(1e9, table(plan, "pin_ttl_queue").rows());
    assertFalse(beyond(plan, Severity.WARNING).contains("pin_ttl_queue"));
    CapacityPlan few = plan(Demands.of(1e9).changing(20, 1, 0, 2));
    assertEquals(10 / 16.0 * 4_194.304, table(few, "pin_ttl_queue").worstRows(), EXACT);
  }

  @Test
  void operationsAreKeptForAWeek() {
    CapacityPlan plan = plan(Demands.of(1e9).changing(100, 0, 0.5, 2));
    assertEquals(50 * 604_800.0, table(plan, "operations").rows());
    assertEquals(2 * 50 * 604_800.0, table(plan, "pins.outcomes").rows());
    // Pins that go wait there, too.
    assertEquals((50 + 50) * 604_800.0, table(plan, "forget_queue").rows());
  }

  @Test
  void ownersAreInBuckets() {
    TableLoad registry = table(plan(Demands.of(1e9).owners(51_200, 1e9)), "registry.owners");
    assertEquals(51_200, registry.rows());
    assertEquals(100 + 6 * 10 + 6, registry.worstRows(), EXACT);
  }

  @Test
  void eachServerHasARowOfEachCount() {
    TableLoad counts =
        table(plan(Demands.of(1e6).owners(100, 1e6).changing(1, 0, 0, 7)), "pin_counts");
    assertEquals((3 + 6 * 10 + 2 * 100) * 7, counts.rows());
    assertEquals(7, counts.worstRows());
  }

  // ---- lists

  @Test
  void aListIsCutWhenItIsFull() {
    assertEquals(1_000, ListBounds.worst(1_000, 0));
    assertEquals(16_384 + 40_960, ListBounds.worst(1e9, 0));
    assertEquals(16_384 + 40_960 + 25e5, ListBounds.worst(1e9, 1e5), EXACT);
  }

  @Test
  void theDirectoryOfALargeListIsInEras() {
    assertEquals(1, ListBounds.slices(16_384));
    assertEquals(3, ListBounds.slices(16_385));
    // All slices there can be of 1, 16 and 262 seconds in 2^26 milliseconds.
    assertEquals(65_536 + 4_096 + 256, StoreBounds.ERA_SLICES);
    TableLoad directory = table(plan(Demands.of(1e11)), "list_slices");
    assertTrue(directory.rows() > 1e11 / 8_192);
    assertTrue(directory.worstRows() < 100_000, () -> "rows: " + directory.worstRows());
  }

  @Test
  void of_aTrillionPins_namesTheLimits() {
    CapacityPlan plan =
        plan(Demands.of(1e12).owners(1e7, 1e11).placed(10_000, 3).changing(20_000, 0.1, 0.5, 0));
    assertEquals(Set.of("registry.content-packs"), beyond(plan, Severity.BROKEN));
    assertTrue(
        beyond(plan, Severity.WARNING)
            .containsAll(Set.of("backup-exports", "nodes", "restore", "search")));
  }

  @Test
  void tables_everyKindOfRecord_isPlanned() {
    CapacityPlan plan = plan(Demands.of(1e9));
    for (RecordKind kind : RecordKind.values()) {
      TableLoad records = table(plan, "registry." + kind.storedName());
      assertTrue(records.worstBytes() < 10e6, records::toString);
    }
    assertEquals(1e9, table(plan, "registry.content-index").partitions());
  }

  /// The tasks that do not use the CQL store are listed here.
  @Test
  void tasks_everyTaskInTheSource_isPlanned() throws IOException {
    Set<String> missing = new TreeSet<>();
    Pattern declaration =
        Pattern.compile(
            "(new BackupTask|new PeriodicTask|PeriodicTask.every|\\b(?:task|single|seldom|divided))\\(\\s*\"([a-z-]+)\"");
    for (String module :
        List.of(
            "pins/core",
            "pins/cql",
            "pins/backup",
            "content",
            "feeds/core",
            "feeds/caches",
            "app/node")) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module))) {
        for (Path file :
            files.filter(each -> each.toString().matches(".*/src/main/.*\\.java")).toList()) {
          declaration
              .matcher(Files.readString(file))
              .results()
              .map(task ->
                  (task.group(1).equals("new BackupTask") ? "backup-" : "")
                      + task.group(2).replaceAll("-$", "-*"))
              .forEach(missing::add);
        }
      }
    }
    assertTrue(missing.containsAll(Set.of("tiers", "backup-changes", "feed-*")), missing::toString);
    plan(Demands.of(1e6)).tasks().forEach(load -> load.tasks().forEach(missing::remove));
    assertEquals(
        new TreeSet<>(
            List.of(
                "backup-*",
                "backup-bases",
                "backup-journal",
                "backup-members",
                "backup-verification",
                "certificates",
                "checkpoints",
                "denylist",
                "index-audit",
                "key-rotation",
                "member-alerts",
                "network-probe",
                "part-checks",
                "redis-heartbeat",
                "redis-invalidations",
                "start-*")),
        missing);
  }

  @Test
  void reconciliationDoesNotGrowWithPinsTimesPeers() {
    for (int peers : new int[] {20, 200}) {
      CapacityPlan plan = plan(Demands.of(1e9).placed(peers, 2));
      assertEquals(2e9, table(plan, "pins_by_peer.placed").rows());
      assertEquals(5 * peers / 3_600.0, statements(plan, "verification"), EXACT);
      assertEquals(2e9 / (30 * 86_400), statements(plan, "scrub listing"), EXACT);
    }
  }

  private static double statements(CapacityPlan plan, String name) {
    return plan.workload().all().stream()
        .filter(work -> work.name().equals(name))
        .findFirst()
        .orElseThrow()
        .statements();
  }

  // ---- the cluster

  @Test
  void nodesAreReckonedFromDiskAndFromWrites() {
    CapacityPlan plan =
        plan(Demands.of(1e6).replicated(3, 2, new Demand.Node(1e9, 0.5, 1_000, 1e6)));
    double replica = plan.tables().stream().mapToDouble(TableLoad::diskBytes).sum();
    Cluster cluster = plan.cluster();
    assertEquals(replica, cluster.replicaBytes());
    assertEquals(6 * replica, cluster.bytes(), EXACT);
    assertEquals(Math.ceil(3 * replica / 5e8), cluster.nodesForDisk());
    assertEquals(2 * Math.max(3, cluster.nodesForDisk()), cluster.nodes());
    assertEquals(cluster.bytes() / cluster.nodes(), cluster.bytesOfNode(), EXACT);
    assertEquals(cluster.bytesOfNode() / 1e6, cluster.repairSeconds(), EXACT);
    double inCentre = cluster.nodes() / 2;
    assertEquals(3 * replica / (inCentre + 1) / 1e6, cluster.addSeconds(), EXACT);
  }

  @Test
  void aConditionalWriteIsThreeRowsOnEachReplica() {
    Work work = new Work("pin", 10, 2, 4, 1);
    assertEquals(70, work.statements());
    assertEquals(10 * 3 * (4 + 3), work.replicaRows(3));
  }

  @Test
  void eachPeerAcknowledgesAPinThreeTimesAndItsSizeIsStoredOnce() {
    Workload workload = plan(Demands.of(1e7).placed(10, 3).changing(200, 0, 0.1, 0)).workload();
    assertEquals(100, workload.made());
    assertEquals(200 + 3 * 300 + 100, workload.changes());
    assertEquals(20, workload.operations());
    assertEquals(2, workload.servers());
    // Changes, claims, heartbeats of ten peers each 20 seconds, two leases renewed each two
    // seconds.
    assertEquals(1_200 + 20 + 10 / 20.0 + 1, workload.conditional(), EXACT);
  }

  @Test
  void coresFollowTheChangesAndTheirReplicas() {
    Demands demand = Demands.of(1e6).placed(10, 3).changing(200, 0, 0, 0);
    Demand.Node node = new Demand.Node(8e12, 0.5, 1e6, 5e7);
    Processors three = plan(demand.replicated(3, 1, node)).processors();
    assertEquals(1_200 * Processors.SERVER_SECONDS, three.serverCores(), EXACT);
    assertEquals(3_600 * Processors.REPLICA_SECONDS, three.databaseCores(), EXACT);
    assertEquals(three.databaseCores() / 3, three.nodeCores(), EXACT);

    Processors five = plan(demand.replicated(5, 2, node)).processors();
    assertEquals(three.serverCores(), five.serverCores(), EXACT);
    assertEquals(three.databaseCores() * 5 / 3, five.databaseCores(), EXACT);
    assertEquals(three.nodeCores(), five.nodeCores(), EXACT);
  }

  @Test
  void maintenance_moreServers_shortensEveryTask() {
    CapacityPlan two = plan(Demands.of(5e8).changing(10, 0, 0, 2));
    CapacityPlan eight = plan(Demands.of(5e8).changing(10, 0, 0, 8));
    assertTrue(beyond(two, Severity.WARNING).contains("backup-exports"));
    assertFalse(beyond(eight, Severity.WARNING).contains("backup-exports"));
    assertEquals(two.maintenance().restoreSeconds() / 4, eight.maintenance().restoreSeconds());
    assertEquals(
        two.maintenance().peerRepairSeconds() / 4, eight.maintenance().peerRepairSeconds());
    assertEquals(8 * 365, table(eight, "pin_counts.days").rows());
  }

  @Test
  void of_serversNotGiven_addsThoseForADailyBackup() {
    CapacityPlan medium = plan(Demands.of(3e8).changing(10, 0, 0, 0));
    assertEquals(3, medium.workload().servers());
    assertFalse(beyond(medium, Severity.WARNING).contains("backup-exports"));

    assertFalse(
        beyond(plan(Demands.of(1e11).changing(10, 0, 0, 0)), Severity.WARNING)
            .contains("backup-exports"));

    CapacityPlan large = plan(Demands.of(1e12).changing(10, 0, 0, 0));
    assertEquals(1_024, large.workload().servers());
    assertTrue(advice(large, "backup-exports").contains("increase backup.base-every"));
  }

  // ---- findings

  @Test
  void findings_peersAtTheirMaximum_doNotAdviseMorePeers() {
    Demands demand = Demands.of(1e12);
    assertTrue(advice(plan(demand.placed(1_000, 3)), "pins_by_peer.placed").contains("add peers"));
    assertTrue(
        plan(demand.placed(10_000, 3)).findings().stream()
            .noneMatch(finding -> finding.advice().contains("add peers")));
  }

  @Test
  void tasks_moreServers_divideAllOfThem() {
    Demands demand = Demands.of(1e7).owners(1e4, 1e3);
    assertTrue(
        beyond(plan(demand.changing(10_000, 0, 0, 2)), Severity.WARNING)
            .containsAll(Set.of("pin-health", "tiers", "webhooks", "backup-changes", "feed-*")));
    assertEquals(
        List.of(),
        plan(demand.changing(10_000, 0, 0, 64)).tasks().stream()
            .filter(load -> load.busiest() > 1)
            .flatMap(load -> load.tasks().stream())
            .toList());
  }

  private static String advice(CapacityPlan plan, String subject) {
    return plan.findings().stream()
        .filter(finding -> finding.subject().equals(subject))
        .findFirst()
        .orElseThrow()
        .advice();
  }

  @Test
  void aSmallServiceHasNoFinding() {
    CapacityPlan plan = plan(Demands.of(1e6).owners(100, 1e5).changing(10, 0.1, 1, 3));
    assertEquals(Set.of(), beyond(plan, Severity.BROKEN));
    assertEquals(Set.of(), beyond(plan, Severity.WARNING));
    assertFalse(plan.isBroken());
  }

  @Test
  void toFewReplicasAreWarnedOf() {
    CapacityPlan plan = plan(Demands.of(1e6).replicated(1, 1, Demands.NODE));
    assertEquals(Set.of("replication"), beyond(plan, Severity.WARNING));
  }

  @Test
  void moreServersThanThereAreNumbersAreRefused() {
    assertTrue(
        beyond(plan(Demands.of(1e6).changing(1, 0, 0, 1_025)), Severity.BROKEN)
            .contains("servers"));
    assertTrue(
        beyond(plan(Demands.of(1e6).changing(1, 0, 0, 1_024)), Severity.WARNING)
            .contains("servers"));
  }

  @Test
  void aRepairThatTakesLongerThanTombstonesStayIsRefused() {
    Demand.Node slow = new Demand.Node(1e15, 0.5, 20_000, 1e5);
    CapacityPlan plan = plan(Demands.of(1e10).replicated(3, 1, slow));
    assertTrue(plan.cluster().repairSeconds() > 864_000);
    assertTrue(beyond(plan, Severity.BROKEN).contains("repair"));
  }

  // ---- bad input

  @Test
  void namesWhatIsOutOfRange() {
    assertRefused("pins", () -> Demands.of(0));
    assertRefused("peers", () -> Demands.of(10).placed(2e6, 1));
    assertRefused("owners", () -> Demands.of(10).owners(0, 10));
    assertRefused("expiring", () -> Demands.of(10).changing(1, 1.5, 0, 2));
    assertRefused("busiest-pin", () -> Demands.of(10).busiest(10_001));
    assertRefused("replication", () -> Demands.of(10).replicated(0, 1, Demands.NODE));
    assertRefused("utilisation", () -> new Demand.Node(1e12, 1, 1_000, 1e6));
    assertRefused("pins", () -> Demands.of(Double.NaN));
  }

  private static void assertRefused(String field, Supplier<?> wrong) {
    Problem problem = assertThrows(ProblemException.class, wrong::get).problem();
    assertEquals("invalid_quantity", problem.code());
    assertEquals(field, problem.details().get("field"));
    assertTrue(problem.details().containsKey("allowed"));
  }

  @Test
  void namesWhatContradicts() {
    assertContradicts("copies", () -> Demands.of(10).placed(3, 4));
    assertContradicts("owners", () -> Demands.of(10).owners(11, 1));
    assertContradicts("largest-owner", () -> Demands.of(10).owners(2, 11));
    // Ten requests of two owners: one has five at least.
    assertContradicts("largest-owner", () -> Demands.of(10).owners(2, 4));
  }

  private static void assertContradicts(String field, Supplier<?> wrong) {
    Problem problem = assertThrows(ProblemException.class, wrong::get).problem();
    assertEquals("contradictory_plan", problem.code());
    assertEquals(field, problem.details().get("field"));
  }
}
