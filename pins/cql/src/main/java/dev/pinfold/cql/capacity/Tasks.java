package dev.pinfold.cql.capacity;

import dev.pinfold.cql.pins.StoreBounds;
import java.util.ArrayList;
import java.util.List;

/// Calculates the load of every background task of a server on the CQL store. Capacities are
/// assumptions: 1 ms per serial read, 5 ms per write of a record, and more where a task batches.
final class Tasks {
  private static final double DAY = 86_400;

  /// A review of the content backup must see a pin's events, which are kept for a week.
  private static final double REVIEW_SECONDS = 7 * DAY;

  /// The ranges of packs: one per folder.
  private static final double PACK_RANGES = 256;

  private static final double FEED_PARTS = 64;

  /// The default interval between the reads of all peers' records.
  private static final double PEER_POLL_SECONDS = 7.5;

  private static final String FASTER_SERVERS = "use faster servers, or several keyspaces";
  private static final String FEWER_PEERS = "use fewer, larger peers, or a longer heartbeat";

  private final double servers;
  private final List<TaskLoad> loads = new ArrayList<>();

  private Tasks(double servers) {
    this.servers = servers;
  }

  static List<TaskLoad> of(Demand demand, Workload workload) {
    Tasks tasks = new Tasks(workload.servers());
    double changes = workload.changes();
    double requests = demand.changesPerSecond();
    tasks.divided("pin-health", "changes", changes, 5_000);
    tasks.divided("tiers access-cleanup", "changes", changes, 2_000);
    tasks.divided("backup-changes backup-ranges", "changes", changes, 2_000);
    tasks.divided("backup-content-exports", "new pins", workload.gone(), 200);
    tasks.divided("request-expiry", "expired requests", workload.made() * demand.expiring(), 1_000);
    tasks.divided("operation-retention", "records", workload.gone() + workload.operations(), 1_000);
    tasks.divided("usage-ledger", "owners' days", demand.owners() / DAY, 80);
    tasks.divided(
        "reconciler disk-space owner-removals class-changes",
        "pins of a lost peer",
        demand.pins() * demand.copies() / demand.peers() / DAY,
        Maintenance.REPAIR_RATE);
    tasks.divided(
        "egress-meter gateway-purges gateway-damage cache-purges size-disputes space-estimates cql-recovery",
        "requests",
        requests,
        1_000);
    double largest = demand.largestOwner() / demand.requests();
    tasks.add(
        "webhooks webhook-deliveries",
        TaskLoad.Scope.DIVIDED,
        "changes",
        changes,
        8_000,
        1 / largest,
        "one server sends all events of an owner, so split the largest owner");
    tasks.add(
        "backup-content-archive",
        TaskLoad.Scope.DIVIDED,
        "reviewed pins",
        demand.pins() / REVIEW_SECONDS,
        1_000,
        PACK_RANGES,
        "up to 256 servers review the content backup; raise operations-kept, the time in which a review must see the events of a removed pin");
    tasks.add(
        "backup-exports",
        TaskLoad.Scope.DIVIDED,
        "pins of the daily full backup",
        demand.requests() / DAY,
        Maintenance.BACKUP_RATE,
        Double.MAX_VALUE,
        "increase backup.base-every");
    tasks.add(
        "feed-*",
        TaskLoad.Scope.DIVIDED,
        "changes",
        changes,
        5_000,
        FEED_PARTS,
        "a feed has up to 64 parts (feeds.NAME.parts), so use faster servers");
    tasks.add(
        "tracked-names jobs audit-retention audit-index session-expiry token-index",
        TaskLoad.Scope.ONE_SERVER,
        "owners",
        demand.owners() / 3_600,
        5_000,
        1,
        "put several customers under one owner");
    tasks.add(
        "peer-states peer-refresh queue-lengths gateway-holders class-alerts placement-policy",
        TaskLoad.Scope.EVERY_SERVER,
        "peers' records",
        demand.peers() / PEER_POLL_SECONDS,
        10_000,
        1,
        FEWER_PEERS);
    tasks.add(
        "retentions",
        TaskLoad.Scope.EVERY_SERVER,
        "none; a pass reads one page per round",
        0,
        1,
        1,
        "");
    tasks.add(
        "ranges clock-jumps confirmed-clock restore-mark metrics-history cql-statistics backup-watch backup-content-watch",
        TaskLoad.Scope.EVERY_SERVER,
        "servers' records",
        Math.min(tasks.servers / 3, 40),
        10_000,
        1,
        "use fewer, larger servers");
    return tasks.loads;
  }

  private void divided(String names, String unit, double perSecond, double capacity) {
    add(names, TaskLoad.Scope.DIVIDED, unit, perSecond, capacity, Double.MAX_VALUE, FASTER_SERVERS);
  }

  /// @param sharingMax the most servers that can share the items
  /// @param remedy the advice if more servers do not help
  private void add(
      String names,
      TaskLoad.Scope scope,
      String unit,
      double perSecond,
      double capacity,
      double sharingMax,
      String remedy) {
    double needed = Math.ceil(perSecond / capacity);
    boolean moreHelp = needed <= Math.min(sharingMax, StoreBounds.WRITERS);
    loads.add(
        new TaskLoad(
            List.of(names.split(" ", -1)),
            scope,
            unit,
            perSecond,
            capacity,
            perSecond / capacity / Math.min(servers, sharingMax),
            moreHelp ? "add servers: this task needs " + (long) needed : remedy));
  }
}
