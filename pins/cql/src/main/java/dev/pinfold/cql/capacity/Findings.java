package dev.pinfold.cql.capacity;

import dev.pinfold.cql.capacity.Finding.Severity;
import dev.pinfold.cql.pins.StoreBounds;
import dev.pinfold.pins.service.Peers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleFunction;
import java.util.stream.Stream;

/// Compares a capacity plan with the limits of the databases and of the store.
final class Findings {

  /// Slower reads and compaction of a partition from here on.
  static final double WARNED_BYTES = 10e6;

  /// Engines warn from here on; repair and memory suffer.
  static final double BROKEN_BYTES = 100e6;

  /// ScyllaDB warns from here on.
  static final double WARNED_ROWS = 100_000;

  /// Grace period of all tables but the lists: deletions must reach all replicas in this time.
  static final double GRACE_SECONDS = 10 * 86_400;

  static final double SERVERS_WARNED = 100;

  /// ScyllaDB documents "low hundreds" of nodes. Cassandra documents no limit.
  private static final double NODES_WARNED = 300;

  /// ScyllaDB rejects writes to larger partitions if `large_data_guardrails_enabled` is on.
  private static final double GUARDRAIL_ROWS = 200_000;

  /// The assumed changes per second that a machine of a restore reads, whether or not it applies
  /// them.
  private static final double REPLAYED_CHANGES = 100_000;

  /// The largest built-in search index that was tested.
  private static final double SEARCHED_PINS = 1e8;

  private static final double DAY = 86_400;

  private static final Map<String, String> ADVICE =
      Map.ofEntries(
          Map.entry(
              "pins",
              "split this many pins across several keyspaces; more slots would require another schema"),
          Map.entry(
              "pins.before",
              "reduce the rate of changes per CID, or use several keyspaces; these rows expire after 10"
                  + " days"),
          Map.entry("pin_history", "add servers to reduce the writes per server"),
          Map.entry("pins.outcomes", "shorten the retention of operations (operations-kept)"),
          Map.entry("requests_by_owner", "reduce the request rate per owner, or split the owner"),
          Map.entry(
              "pin_ttl_queue", "reduce the number of expiring requests, or use several keyspaces"),
          Map.entry(
              "forget_queue",
              "send operation ids only where they are needed, or use several keyspaces"),
          Map.entry(
              "registry.content-packs",
              "exclude classes from the content backup, or use several keyspaces"),
          Map.entry("feed", "reduce the request rate of the largest owner, or split the owner"));

  private final List<Finding> findings = new ArrayList<>();

  /// The advice for a limit that grows with the pins per peer.
  private final String smallerPeers;

  private Findings(Demand demand) {
    this.smallerPeers =
        demand.peers() < Peers.PEERS_MAX
            ? "add peers to reduce the pins per peer"
            : "run several services, because one accepts no more peers";
  }

  static List<Finding> of(
      Demand demand, Workload workload, List<TableLoad> tables, Cluster cluster) {
    Findings findings = new Findings(demand);
    tables.forEach(findings::partition);
    findings.shared(tables);
    findings.servers(workload.servers());
    Tasks.of(demand, workload).forEach(findings::task);
    findings.service(demand, cluster);
    findings.maintenance(demand, workload);
    findings.findings.sort(Comparator.comparing(Finding::severity).reversed());
    return findings.findings;
  }

  private void add(Severity severity, String subject, String found, String bound, String advice) {
    findings.add(new Finding(severity, subject, found, bound, advice));
  }

  private void partition(TableLoad table) {
    String advice =
        table.table().startsWith("pins_by_peer")
            ? smallerPeers
            : ADVICE.getOrDefault(
                table.table(),
                table.table().startsWith(Records.PREFIX)
                    ? "put several customers under one owner, or use several keyspaces"
                    : "use several keyspaces");
    if (table.worstBytes() > WARNED_BYTES) {
      boolean broken = table.worstBytes() > BROKEN_BYTES;
      add(
          broken ? Severity.BROKEN : Severity.WARNING,
          table.table(),
          "a partition of " + Quantity.bytes(table.worstBytes()),
          Quantity.bytes(broken ? BROKEN_BYTES : WARNED_BYTES),
          advice);
    }
    if (table.worstRows() > WARNED_ROWS) {
      add(
          Severity.WARNING,
          table.table(),
          "a partition of " + Quantity.count(table.worstRows()) + " rows",
          Quantity.count(WARNED_ROWS) + " rows",
          table.worstRows() > GUARDRAIL_ROWS
              ? advice + "; on ScyllaDB, leave large_data_guardrails_enabled off"
              : advice);
    }
  }

  /// All kinds of rows of table `pins` share the same partitions.
  private void shared(List<TableLoad> tables) {
    double bytes = 0;
    double alone = 0;
    for (TableLoad table : tables) {
      if (table.table().startsWith("pins") && !table.table().startsWith("pins_by_peer")) {
        bytes += table.worstBytes();
        alone = Math.max(alone, table.worstBytes());
      }
    }
    if (bytes > BROKEN_BYTES && alone <= BROKEN_BYTES) {
      add(
          Severity.BROKEN,
          "pins",
          "a partition of " + Quantity.bytes(bytes) + " with all its kinds of rows",
          Quantity.bytes(BROKEN_BYTES),
          "reduce the rate of changes, or use several keyspaces");
    }
  }

  private void servers(double servers) {
    if (servers > StoreBounds.WRITERS) {
      add(
          Severity.BROKEN,
          "servers",
          Quantity.count(servers) + " servers",
          Integer.toString(StoreBounds.WRITERS),
          "use several keyspaces, each with its own servers");
    } else if (servers > SERVERS_WARNED) {
      add(
          Severity.WARNING,
          "servers",
          Quantity.count(servers) + " servers",
          Quantity.count(SERVERS_WARNED),
          "reading a count queries every server's row, so it takes longer; faster servers would reduce their number");
    }
  }

  private void task(TaskLoad load) {
    if (load.busiest() > 1) {
      add(
          Severity.WARNING,
          load.tasks().getFirst(),
          Quantity.count(load.perSecond()) + " " + load.unit() + " per second",
          Quantity.count(load.perSecond() / load.busiest()),
          load.remedy());
    }
  }

  private void maintenance(Demand demand, Workload workload) {
    Maintenance tasks = Maintenance.of(demand, workload);
    record Limit(
        Severity severity,
        String subject,
        double value,
        double max,
        DoubleFunction<String> format,
        String advice) {}
    Stream.of(
            new Limit(
                Severity.WARNING,
                "restore",
                tasks.restoreSeconds(),
                DAY,
                Quantity::time,
                "restore on more machines with --share, up to 1,024; also take snapshots"),
            new Limit(
                Severity.WARNING,
                "search",
                demand.pins(),
                SEARCHED_PINS,
                Quantity::count,
                "every server indexes all pins; turn the search index off, and use a feed to OpenSearch"),
            new Limit(
                Severity.BROKEN,
                "check",
                tasks.checkSeconds(),
                30 * DAY,
                Quantity::time,
                "a restored snapshot cannot serve before it is checked; check on more machines with --share"))
        .filter(limit -> limit.value() > limit.max())
        .sorted(Comparator.comparingDouble(limit -> limit.max() / limit.value()))
        .forEach(limit ->
            add(
                limit.severity(),
                limit.subject(),
                limit.format().apply(limit.value()),
                "%s, reached at %s pins"
                    .formatted(
                        limit.format().apply(limit.max()),
                        Quantity.count(demand.pins() * limit.max() / limit.value())),
                limit.advice()));
    if (workload.changes() > REPLAYED_CHANGES) {
      add(
          Severity.WARNING,
          "replay",
          Quantity.count(workload.changes()) + " changes/s",
          Quantity.count(REPLAYED_CHANGES),
          "each machine of a restore reads all archived changes, which takes longer than they took to happen; also take snapshots");
    }
  }

  private void service(Demand demand, Cluster cluster) {
    if (cluster.nodes() > NODES_WARNED) {
      add(
          Severity.WARNING,
          "nodes",
          Quantity.count(cluster.nodes()) + " nodes",
          Quantity.count(NODES_WARNED),
          "ScyllaDB supports a few hundred nodes per cluster; use larger nodes or several clusters");
    }
    if (demand.peers() > Peers.PEERS_MAX) {
      add(
          Severity.BROKEN,
          "peers",
          Quantity.count(demand.peers()) + " peers",
          Integer.toString(Peers.PEERS_MAX),
          "servers reject additional peers (too_many_peers); run several services");
    }
    if (demand.replication() < 3) {
      add(
          Severity.WARNING,
          "replication",
          Quantity.count(demand.replication()) + " replicas",
          "3",
          "with fewer replicas, a quorum cannot survive a node failure; servers start only if"
              + " cql.development is on");
    }
    if (cluster.repairSeconds() > GRACE_SECONDS / 2) {
      add(
          cluster.repairSeconds() > GRACE_SECONDS ? Severity.BROKEN : Severity.WARNING,
          "repair",
          Quantity.time(cluster.repairSeconds()),
          Quantity.time(GRACE_SECONDS / 2),
          "use more, smaller nodes: deleted data can reappear unless it is repaired within 10 days");
    }
  }
}
