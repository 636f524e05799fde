package dev.pinfold.pins;

import dev.pinfold.model.Placement;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// A snapshot of the replicas that the live peers have confirmed since their last outage.
///
/// A pinned placement records only what a daemon once reported. Its host may have lost the disk or
/// unwritten blocks since then. Immutable.
public final class Confirmations {

  /// The state of a live peer. No two live peers have the same daemon.
  ///
  /// @param counted whether its replicas count for the health of pins
  /// @param confirmed whether its agent has checked all replicas since the last outage
  /// @param since the end of the last outage or restart
  /// @param synced all replicas that were acknowledged before this time are on disk
  public record Host(boolean counted, boolean confirmed, Instant since, Instant synced) {}

  private final Map<String, Host> hosts;
  private final Set<String> counted;
  private final Topology topology;

  /// @param hosts the live peers by id
  public Confirmations(Map<String, Host> hosts, Topology topology) {
    this.topology = topology;
    this.hosts = Map.copyOf(hosts);
    this.counted =
        hosts.entrySet().stream()
            .filter(entry -> entry.getValue().counted())
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
  }

  /// Returns the classes, failure domains and modes of the peers at the time of the snapshot.
  public Topology topology() {
    return topology;
  }

  /// Returns the peers whose pinned placements count for the health of pins. A restart of an agent
  /// without an outage does not change this set.
  public Set<String> counted() {
    return counted;
  }

  /// Returns whether a peer's agent and daemon are up.
  public boolean isLive(String peer) {
    return hosts.containsKey(peer);
  }

  /// Returns whether a live peer has confirmed all of its replicas since its last outage.
  public boolean hasConfirmedAll(String peer) {
    Host host = hosts.get(peer);
    return host != null && host.confirmed();
  }

  /// Returns whether a live peer has made a report since its last outage, and not before
  /// `earliest`.
  public boolean isFresh(String peer, Instant reported, Instant earliest, Instant now) {
    Host host = hosts.get(peer);
    return host != null
        && (!reported.isBefore(earliest) || isAhead(earliest, now))
        && !isAhead(reported, now)
        && !reported.isBefore(host.since());
  }

  /// Returns whether a live peer has written a replica to disk, and was still up after `decided`.
  ///
  /// @param unsynced when the replica was reported, or [Instant#EPOCH] if it was synced before that
  public boolean isDurable(String peer, Instant unsynced, Instant decided, Instant now) {
    Host host = hosts.get(peer);
    return host != null
        && !isAhead(host.synced(), now)
        && host.synced().isAfter(decided)
        && host.synced().isAfter(isAhead(unsynced, now) ? host.since() : unsynced);
  }

  /// Returns whether a time was recorded by a clock that was later set back. That starts a new
  /// confirmation, so such a time really lies before [Host#since].
  private static boolean isAhead(Instant time, Instant now) {
    return time.isAfter(now.plus(Placement.AHEAD_MAX));
  }
}
