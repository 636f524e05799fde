package dev.pinfold.agent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// That an agent lives, and what its IPFS peer has.
///
/// @param peer id of the peer at the server
/// @param name of the peer, for people
/// @param session made up at the start of the agent, so that the server notices a restart
/// @param tags for allocation, for example `region` → `eu`
/// @param collection the garbage collection that runs or was the last to run since the agent's
///     start; null if there was none
/// @param swarm null for a peer that uses protocol version 1
public record Heartbeat(
    String peer,
    String name,
    String session,
    String agentVersion,
    Map<String, String> tags,
    Daemon daemon,
    InFlight inFlight,
    @Nullable GarbageCollection collection,
    @Nullable Swarm swarm) {

  public Heartbeat {
    tags = Map.copyOf(tags);
  }

  /// The IPFS daemon. While it is down, the other values are the last that are known.
  ///
  /// @param error why it is down; null if it is up
  /// @param ipfsPeerId empty if the daemon has never answered; likewise `version`
  /// @param freeBytes what the repository may still grow by, or -1 if that is not known
  /// @param repoBytes size of the repository, or -1 if it is not known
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

  /// How many CIDs the agent is busy with.
  ///
  /// @param unacknowledged outcomes that the server has not heard of
  public record InFlight(int queued, int pinning, int unpinning, int unacknowledged) {}

  /// What the server says to a heartbeat.
  ///
  /// @param interval until the next heartbeat
  /// @param collection id of a garbage collection that the daemon shall do; null if there is none
  /// @param restore id of the last restore of the server's store; null if there was none
  /// @param neighbors the daemons to connect to; null if the list has not changed
  /// @param verify whether to verify all pins now
  /// @param checks pins to check at the daemon now, and whether each must be recursive
  public record Answer(
      Duration interval,
      @Nullable String collection,
      @Nullable String restore,
      @Nullable Neighbors neighbors,
      boolean verify,
      Map<String, Boolean> checks) {

    public Answer(Duration interval, @Nullable String collection, @Nullable String restore) {
      this(interval, collection, restore, null, false, Map.of());
    }
  }

  /// The daemon's connections to the daemons of other peers.
  ///
  /// @param version the version of the last [Neighbors] received; empty before the first
  /// @param connected the IPFS peer ids of the neighbors that are connected
  public record Swarm(String version, List<String> connected) {}

  /// The daemons that this peer's daemon should be connected to.
  public record Neighbors(String version, List<Neighbor> peers) {}

  /// @param id the daemon's IPFS peer id
  public record Neighbor(String id, List<String> addresses) {}
}
