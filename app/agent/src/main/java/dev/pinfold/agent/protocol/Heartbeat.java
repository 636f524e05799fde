package dev.pinfold.agent.protocol;

import dev.pinfold.base.SteadyClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An agent's periodic report of its liveness and its daemon's state.
///
/// @param peer the id under which the server knows the peer
/// @param name the peer's display name
/// @param session generated when the agent starts, so that the server can detect a restart
/// @param tags allocation tags, for example `region` → `eu`
/// @param collection the running or most recent garbage collection since the agent started, or null
/// @param swarm null for a peer without a daemon
/// @param disk null until the disk has been measured
/// @param gateway null for a peer without a daemon
/// @param export null for a peer without a daemon
/// @param pool null for an agent without a dataset
/// @param clock null for a peer without a host
/// @param estimates the absent bytes by CID; null unless the agent is ready for further requests
public record Heartbeat(
    String peer,
    String name,
    String session,
    String agentVersion,
    Map<String, String> tags,
    Daemon daemon,
    InFlight inFlight,
    @Nullable GarbageCollection collection,
    @Nullable Swarm swarm,
    Confirmation confirmation,
    @Nullable Disk disk,
    @Nullable Gateway gateway,
    Export.@Nullable Report export,
    @Nullable PoolState pool,
    SteadyClock.@Nullable Reading clock,
    @Nullable Map<String, Long> estimates) {

  public Heartbeat {
    tags = Map.copyOf(tags);
  }

  /// The state of the IPFS daemon. While it is down, the other fields keep their last known values.
  ///
  /// @param error the reason for the outage; null if the daemon is up
  /// @param ipfsPeerId empty, like `version`, if the daemon has never responded
  /// @param freeBytes the free space in the repository, or -1 if unknown
  /// @param repoBytes the size of the repository, or -1 if unknown
  public record Daemon(
      boolean up,
      @Nullable String error,
      String ipfsPeerId,
      List<String> addresses,
      String version,
      long freeBytes,
      long repoBytes) {

    public Daemon {
      addresses = List.copyOf(addresses);
    }
  }

  /// The settings of the daemon's HTTP gateway.
  ///
  /// @param listen the multiaddresses in `Addresses.Gateway`; null until they have been read
  public record Gateway(@Nullable List<String> listen, boolean noFetch) {
    public static final Gateway UNKNOWN = new Gateway(null, false);
  }

  /// The basis of the daemon's free space.
  ///
  /// @param fileSystem whether the file system was measured
  /// @param inodesPercent the used share of the inodes outside the reserve
  /// @param writeError why the disk rejects writes, or null
  public record Disk(
      long storageMax,
      long reserveBytes,
      boolean fileSystem,
      int inodesPercent,
      @Nullable String writeError) {

    public Disk withWriteError(@Nullable String error) {
      return new Disk(storageMax, reserveBytes, fileSystem, inodesPercent, error);
    }
  }

  /// The number of CIDs in each phase of the agent's work.
  ///
  /// @param unacknowledged results not yet delivered to the server
  public record InFlight(int queued, int pinning, int unpinning, int unacknowledged) {}

  /// The server's response to a heartbeat.
  ///
  /// @param interval the time until the next heartbeat
  /// @param collection the id of a garbage collection to run, or null
  /// @param restore the id of the last restore of the server's store, or null
  /// @param neighbors the daemons to connect to; null if the list has not changed
  /// @param verify whether to verify all pins now
  /// @param checks pins to check at the daemon now, and whether each must be recursive
  /// @param hashed the checks that need no hash of the blocks below the root
  /// @param confirmation null if the server does not support confirmations
  /// @param export an export to start, or null
  /// @param otherPins a request to list or remove other pins, or null
  public record Answer(
      Duration interval,
      @Nullable String collection,
      @Nullable String restore,
      @Nullable Neighbors neighbors,
      boolean verify,
      Map<String, Boolean> checks,
      Set<String> hashed,
      List<EstimateRequest> estimates,
      @Nullable ConfirmationRequest confirmation,
      @Nullable Export export,
      @Nullable OtherPinsRequest otherPins) {

    public Answer(Duration interval, @Nullable String collection, @Nullable String restore) {
      this(
          interval,
          collection,
          restore,
          null,
          false,
          Map.of(),
          Set.of(),
          List.of(),
          null,
          null,
          null);
    }
  }

  /// The agent's progress in confirming its replicas.
  ///
  /// @param generation increases each time the agent withdraws its confirmation
  /// @param id the completed confirmation, or 0
  /// @param synced the [ConfirmationRequest#time] that preceded the last sync of the disk, or 0
  public record Confirmation(long generation, long id, long synced) {}

  /// The confirmation that the server expects.
  ///
  /// @param id 0 while the server considers the peer down
  /// @param time the server's clock in milliseconds
  public record ConfirmationRequest(long id, long time) {}

  /// The daemon's connections to the daemons of other peers.
  ///
  /// @param version the version of the last [Neighbors] received; empty before the first
  /// @param connected the IPFS peer ids of the neighbors that are connected
  /// @param isolated whether the daemon should be on the public network, and has no peer there
  public record Swarm(String version, List<String> connected, boolean isolated) {}

  /// The daemons that this peer's daemon should be connected to.
  public record Neighbors(String version, List<Neighbor> peers) {}

  /// The daemon of another peer.
  ///
  /// @param id the daemon's IPFS peer id
  public record Neighbor(String id, List<String> addresses) {}
}
