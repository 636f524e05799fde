package dev.pinfold.cql.capacity;

import dev.pinfold.cql.pins.StoreBounds;
import java.util.List;

/// The per-second workload of a store in a steady state, with as many pins added as removed.
///
/// @param made the new requests
/// @param gone the removed pins
/// @param changes the conditional writes to pins, excluding operation claims
/// @param operations the claimed operations
/// @param servers the number of servers that share the work
/// @param all the tasks by kind
public record Workload(
    double made, double gone, double changes, double operations, double servers, List<Work> all) {

  /// Assumed capacity of one server. Measured on two cores shared with the whole cluster; a
  /// dedicated machine does more.
  static final double CHANGES_A_SERVER = 1_000;

  /// The agents' default intervals.
  private static final double VERIFY_SECONDS = 3_600;

  private static final double SCRUB_SECONDS = 30 * 86_400;

  static final double REGISTER_SECONDS = 20;

  // The measured reads per second of a waiting agent and of an idle server.
  private static final double LOOKS = 3.5;
  private static final double POLLS = 12;

  private static final double LEASE_PLAIN = 2;
  private static final double LEASE_CONDITIONAL = 0.5;

  public Workload {
    all = List.copyOf(all);
  }

  static Workload of(Demand demand) {
    double made = demand.changesPerSecond() / 2;
    double pins = made / demand.requestsPerPin();
    double copies = demand.copies();
    double placed = pins * copies;
    double operations = demand.changesPerSecond() * demand.operationIds();
    double perPin = copies / demand.requestsPerPin();
    // All, status, name, each entry of the metadata.
    double lists = 3 + demand.metadataEntries() + demand.expiring();
    // The status entry of each request is replaced once for each step of the pin, not for each of
    // its peers.
    double status = 2 * demand.requestsPerPin() / copies;
    double ids = demand.operationIds();
    // The worst case: each fetch is slow enough to be reported as begun, and no two
    // acknowledgements are combined. The size of a pin is stored once.
    double changes = 2 * made + 3 * placed + pins;
    double servers = demand.servers() > 0 ? demand.servers() : servers(demand, changes);
    return new Workload(
        made,
        pins,
        changes,
        operations,
        servers,
        List.of(
            new Work("pin", made, 3, lists + 2 * perPin + 2 + ids, 1 + ids),
            new Work("unpin", made, 1, lists + perPin + 2 + ids, 1 + ids),
            new Work("acknowledge: begun", placed, 1, 1 + 2 + status, 1),
            new Work("acknowledge: pinned", placed, 1, 1 + 1 + 1 + status, 1),
            new Work("acknowledge: size", placed, 1, 1 / copies, 1 / copies),
            new Work("acknowledge: gone", placed, 1, 1 + 1 + 2 + 1 / copies, 1),
            new Work("counts", changes, 0, 2, 0),
            new Work("digests", 2 * placed, 0, 1, 0),
            new Work(
                "verification", demand.peers() / VERIFY_SECONDS, 1 + StoreBounds.DIGEST_ROWS, 0, 0),
            new Work("scrub listing", demand.pins() * copies / SCRUB_SECONDS, 1, 0, 0),
            new Work("heartbeat kept", demand.peers() / REGISTER_SECONDS, 2, 2, 1),
            new Work("looking for work", demand.peers(), LOOKS, 0, 0),
            new Work("background polls", servers, POLLS + servers, 0, 0),
            new Work("following changes", changes, 1, 0, 0),
            new Work("copies for owners", servers > 1 ? 3 * made : 0, 0, 1, 0),
            new Work("archiving changes", changes, 4, 0, 0),
            new Work("leases, horizons", servers, 2, LEASE_PLAIN, LEASE_CONDITIONAL)));
  }

  /// Returns enough servers for the changes and, as far as a keyspace allows, for a daily backup.
  private static double servers(Demand demand, double changes) {
    double forChanges = Math.max(2, Math.ceil(changes / CHANGES_A_SERVER));
    double forBackup = Maintenance.serversForDailyBackup(demand);
    return Math.max(forChanges, Math.min(forBackup, StoreBounds.WRITERS));
  }

  /// Returns the statements per second.
  public double statements() {
    return all.stream().mapToDouble(Work::statements).sum();
  }

  /// Returns the conditional writes per second.
  public double conditional() {
    return all.stream().mapToDouble(work -> work.perSecond() * work.conditional()).sum();
  }

  /// Rows written a second in a local data centre.
  public double replicaRows(double replication) {
    return all.stream().mapToDouble(work -> work.replicaRows(replication)).sum();
  }
}
