package dev.pinfold.cql.capacity;

import dev.pinfold.cql.pins.RecordLayout;
import dev.pinfold.cql.pins.StoreBounds;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.records.RecordKind;
import java.util.List;
import java.util.stream.Stream;

/// Calculates the contents of the table `registry`, for each [RecordKind]. The plan assumes that
/// all features are in use, and that every pin is backed up, read through the gateway and tiered.
final class Records {
  static final String PREFIX = "registry.";

  /// The pins in a pack of the content backup, if they are small.
  static final double PINS_PER_PACK = 250;

  private static final double PINS_PER_REMINDER = 100;

  // Measured: a pin's records. Estimated from their encoding: the others.
  private static final Sizes.Row INDEX_ROW = new Sizes.Row(214, 150);
  private static final Sizes.Row ACCESS_ROW = new Sizes.Row(301, 150);
  private static final Sizes.Row REMINDER_ROW =
      new Sizes.Row(75 * PINS_PER_REMINDER, 45 * PINS_PER_REMINDER);
  private static final Sizes.Row MANIFEST_ROW =
      new Sizes.Row(110 * PINS_PER_PACK, 60 * PINS_PER_PACK);
  private static final Sizes.Row PACK_ROW = new Sizes.Row(170, 90);
  private static final Sizes.Row MONTH_ROW = new Sizes.Row(1_800, 700);
  private static final Sizes.Row LIST_ROW = new Sizes.Row(60_000, 40_000);
  private static final Sizes.Row PEER_ROW = new Sizes.Row(800, 300);

  private record Estimate(double rows, Sizes.Row row, String unit) {}

  private Records() {}

  static List<TableLoad> all(Demand demand, Sizes sizes, double servers) {
    return Stream.of(RecordKind.values())
        .map(kind -> load(kind, estimate(kind, demand, sizes.row("registry"), servers)))
        .toList();
  }

  private static TableLoad load(RecordKind kind, Estimate estimate) {
    int buckets = RecordLayout.of(kind.storedName()).buckets();
    String name = PREFIX + kind.storedName();
    return buckets == 0
        ? TableLoad.of(name, estimate.rows(), estimate.rows(), 1, estimate.row(), "one record")
        : TableLoad.of(
            name,
            estimate.rows(),
            buckets,
            Tables.most(estimate.rows() / buckets),
            estimate.row(),
            estimate.unit() + ", in " + buckets + " buckets");
  }

  private static Estimate estimate(
      RecordKind kind, Demand demand, Sizes.Row small, double servers) {
    double packs = Math.ceil(demand.pins() / PINS_PER_PACK);
    double ranges = 1 << KeyRange.levelFor((int) Math.min(servers, StoreBounds.WRITERS), 0);
    return switch (kind) {
      case CONTENT_INDEX -> new Estimate(demand.pins(), INDEX_ROW, "pins");
      case PIN_ACCESS -> new Estimate(demand.pins(), ACCESS_ROW, "pins");
      case TIER_REMINDERS ->
          new Estimate(Math.ceil(demand.pins() / PINS_PER_REMINDER), REMINDER_ROW, "pins");
      case CONTENT_MANIFESTS -> new Estimate(packs, MANIFEST_ROW, "packs");
      case CONTENT_PACKS -> new Estimate(packs, PACK_ROW, "packs of the content backup");
      case USAGE, EGRESS ->
          new Estimate(12 * demand.owners(), MONTH_ROW, "a year of owners' months");
      case OWNERS,
          OWNER_NUMBERS,
          FORMER_OWNERS,
          BYTE_QUOTAS,
          OWNER_CLASSES,
          OWNER_GATEWAYS,
          GATEWAY_HOSTS,
          TOKENS,
          TOKEN_CREATORS,
          TRACKED_NAMES,
          UPLOADS,
          RECORD_INDEX,
          WEBHOOKS,
          WEBHOOK_QUEUES,
          WEBHOOK_MESSAGES ->
          new Estimate(demand.owners(), small, "owners");
      case PEERS -> new Estimate(demand.peers(), PEER_ROW, "peers");
      case ENROLLMENTS,
          PEER_GATEWAYS,
          PEER_MODES,
          PEER_SCRUBS,
          PEER_CORRUPT_BLOCKS,
          REMOVED_PEERS,
          AWAITED_PEERS,
          AWAITED_ROOM,
          CONTENT_EXPORTS,
          DAEMON_LINKS,
          LOST,
          SWEPT_CONFIRMATIONS,
          OTHER_PINS,
          PEER_CHECKS,
          PEER_SESSIONS,
          PEER_ESTIMATES,
          PEER_COLLECTIONS,
          PEER_RECOUNTS ->
          new Estimate(demand.peers(), small, "peers");
      case HEALTH_LISTS -> new Estimate(ranges, LIST_ROW, "ranges");
      case SERVERS,
          SWEEP_PARTS,
          TRANSFER_SHARES,
          LEDGER_RANGES,
          FEED_POSITIONS,
          TIER_PROGRESS,
          WEBHOOK_STATE,
          CONTENT_ARCHIVE,
          ROSTERS,
          RESTORE_SHARES,
          CHECK_TOTALS ->
          new Estimate(2 * ranges, small, "ranges");

      case AUDIT,
          CLASS_CHANGES,
          QUOTA_FAILURES,
          SIZE_DISPUTES,
          PUBLICATIONS,
          DEPARTURES,
          FEED_ORDERS,
          FEED_REFUSALS,
          JOB_ORDERS,
          JOBS,
          SWEEP_REPEATS,
          SWEEPS,
          WEBHOOK_LOSSES,
          TRACKED_NAME_WAKEUPS,
          UPLOAD_RESERVATIONS,
          QUOTA_LOCKS,
          UPLOAD_URLS,
          SESSIONS ->
          new Estimate(Math.ceil(demand.owners() / 100), small, "recent work of 1% of the owners");
      case SERVER, FEED_LEASES, RULES, MOVES, FLEET_SPACE, TRACKED_NAME_COUNT, SELFTEST ->
          new Estimate(1, small, "single records");
      case CONTENT_PLANNER, WEBHOOK_LEASE, RECONCILER_LEASE, TIER_DUE ->
          new Estimate(0, small, "records of release 1.0.0");
    };
  }
}
