package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pinfold.pins.hosts.HostState;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The stored form of a peer and its [HostState].
///
/// @param daemonDownSince when the outage of the peer's daemon began; null if the daemon is up
/// @param host null in the records of releases before 1.0.0
/// @param disk null in the records of releases that count no bytes per peer
record PeerRecord(
    String name,
    String session,
    String ipfsId,
    List<String> ipfsAddresses,
    String error,
    long freeBytes,
    long repoBytes,
    Map<String, String> tags,
    String version,
    Instant seen,
    Instant joined,
    @Nullable Instant daemonDownSince,
    @Nullable Host host,
    @Nullable Disk disk,
    @Nullable PoolReport pool) {

  static final RecordTable<PeerRecord> TABLE = RecordTable.of(RecordKind.PEERS, PeerRecord.class);

  /// @param measures always true, because release 1.0.0 otherwise restarts the confirmation
  record Host(
      long generation,
      boolean measures,
      String daemonId,
      String daemonVersion,
      Instant daemonClaimed,
      boolean daemonShared,
      Instant since,
      boolean counted,
      @Nullable Instant confirmed,
      Instant synced) {}

  /// A [PeerSpace.Disk]. It is an empty object if the agent has reported none.
  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  record Disk(
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long storageMax,
      long reserveBytes,
      boolean fileSystem,
      int inodesPercent,
      String writeError) {}

  static PeerRecord of(
      Peer peer,
      HostState state,
      @Nullable Instant downSince,
      PeerSpace.@Nullable Disk disk,
      @Nullable PoolReport pool) {
    HostState.Daemon daemon = state.daemon();
    return new PeerRecord(
        peer.name(),
        state.session(),
        peer.ipfsId(),
        peer.ipfsAddresses(),
        peer.error(),
        peer.freeBytes(),
        peer.repoBytes(),
        peer.tags(),
        peer.version(),
        peer.seen(),
        peer.joined(),
        downSince,
        new Host(
            state.generation(),
            true,
            daemon.id(),
            daemon.version(),
            daemon.claimed(),
            daemon.shared(),
            state.since(),
            state.counted(),
            state.confirmed(),
            state.synced()),
        disk == null
            ? new Disk(null, 0, false, 0, "")
            : new Disk(
                disk.storageMax(),
                disk.reserveBytes(),
                disk.fileSystem(),
                disk.inodesPercent(),
                disk.writeError()),
        pool);
  }

  Peer peer(String id) {
    return new Peer(
        id, name, ipfsId, ipfsAddresses, error, freeBytes, repoBytes, tags, version, seen, joined);
  }

  /// Returns the state of the peer's host. No replica is confirmed in a record without one, or in
  /// that of an agent from before release 1.0.0.
  HostState hostState() {
    if (host == null) {
      return new HostState(
          session,
          HostState.NO_GENERATION,
          new HostState.Daemon(ipfsId, "", joined, false),
          seen,
          true,
          null,
          seen.minus(HostState.WRITEBACK));
    }
    return new HostState(
        session,
        host.generation,
        new HostState.Daemon(
            host.daemonId, host.daemonVersion, host.daemonClaimed, host.daemonShared),
        host.since,
        host.counted,
        host.generation == HostState.NO_GENERATION ? null : host.confirmed,
        host.synced);
  }

  PeerSpace.@Nullable Disk reportedDisk() {
    return disk == null || disk.storageMax == null
        ? null
        : new PeerSpace.Disk(
            disk.storageMax,
            disk.reserveBytes,
            disk.fileSystem,
            disk.inodesPercent,
            disk.writeError);
  }

  /// Returns when the daemon's outage began. For a record without that field, returns the time of
  /// the last heartbeat.
  Instant downSince() {
    return daemonDownSince == null ? seen : daemonDownSince;
  }
}
