package dev.pinfold.cql.capacity;

import dev.pinfold.pins.Share;

/// The tasks that read or write all pins of a keyspace or of a peer. All values are proportional to
/// the number of pins. A restore and a check use as many machines as there are servers.
///
/// @param peerRepairSeconds the time to reassign the pins of a lost peer, without their transfer
/// @param backupBytes the size of a full backup before compression
/// @param checkBytes the temporary disk space of a consistency check that is not divided
public record Maintenance(
    double peerRepairSeconds,
    double backupSeconds,
    double backupBytes,
    double restoreSeconds,
    double checkSeconds,
    double checkBytes) {
  // Pins per second of one process, measured on two cores that also ran the database.
  static final double BACKUP_RATE = 1_400;
  private static final double LOAD_RATE = 2_400;
  private static final double CHECK_RATE = 8_600;

  /// An assumption for one of several machines, which looks each list entry up.
  private static final double SHARED_CHECK_RATE = 2_000;

  /// An assumption for each server. The embedded store reaches 80 to 2,100.
  static final double REPAIR_RATE = 400;

  private static final double BACKUP_REQUEST_BYTES = 1_300;
  private static final double BACKUP_PLACEMENT_BYTES = 500;
  private static final double CHECK_REQUEST_BYTES = 100;

  /// Returns the number of servers that complete a full backup within a day.
  static double serversForDailyBackup(Demand demand) {
    return Math.ceil(demand.requests() / BACKUP_RATE / 86_400);
  }

  static Maintenance of(Demand demand, Workload workload) {
    double placements = demand.pins() * demand.copies();
    double machines = Math.min(workload.servers(), Share.COUNT_MAX);
    return new Maintenance(
        placements / demand.peers() / REPAIR_RATE / workload.servers(),
        demand.requests() / BACKUP_RATE / workload.servers(),
        demand.requests() * BACKUP_REQUEST_BYTES + placements * BACKUP_PLACEMENT_BYTES,
        demand.requests() / LOAD_RATE / machines,
        demand.requests() / Math.max(CHECK_RATE, SHARED_CHECK_RATE * machines),
        demand.requests() * CHECK_REQUEST_BYTES);
  }
}
