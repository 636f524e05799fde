package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.error.Failure;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the peer that `GET /id` and `local=true` refer to: the one that `ipfs.local-peer` names,
/// or else the one whose daemon is `ipfs.add-api`. Without either setting, it is the only peer, if
/// there is just one.
///
/// Thread-safe.
final class LocalPeer {

  private final Peers peers;
  private final @Nullable String configured;
  private final @Nullable IpfsDaemon daemon;

  /// The ID that the daemon last reported; null before its first response.
  private volatile @Nullable String daemonId;

  /// @param configured the peer's ID or name; null to find the peer by its daemon
  LocalPeer(Peers peers, @Nullable String configured, @Nullable IpfsDaemon daemon) {
    this.peers = peers;
    this.configured = configured;
    this.daemon = daemon;
  }

  static boolean isRequested(Exchange exchange) {
    return exchange.query().first("local", "").equals("true");
  }

  /// Returns the ID of the one peer that a request refers to, or null if it refers to all peers.
  @Nullable String selected(Exchange exchange) {
    Peer peer = isRequested(exchange) ? require() : null;
    return peer == null ? null : peer.id();
  }

  /// Returns the local peer, or null if no peer qualifies and none is configured.
  /// @throws dev.pinfold.http.error.FailureException 503 if the configured peer is unknown
  @Nullable Peer require() {
    Peer peer = find();
    if (peer == null && configured != null) {
      throw Failure.of(
              503,
              ErrorCodes.LOCAL_PEER_UNKNOWN,
              "no peer has the ID or name "
                  + configured
                  + ": start its agent, or correct ipfs.local-peer")
          .raise();
    }
    return peer;
  }

  /// Returns the local peer, or null if no peer qualifies.
  @Nullable Peer find() {
    String name = configured;
    if (name != null) {
      Peer byId = peers.find(name);
      return byId == null ? newest(peer -> peer.name().equals(name)) : byId;
    }
    if (daemon == null) {
      List<Peer> all = peers.all();
      return all.size() == 1 ? all.getFirst() : null;
    }
    // The daemon is asked only while its last known ID matches no peer, so an outage delays
    // nothing.
    Peer known = newest(peer -> peer.ipfsId().equals(daemonId));
    if (known != null) {
      return known;
    }
    try {
      daemonId = daemon.id();
    } catch (ProblemException _) {
      // An unreachable daemon cannot be matched with a peer.
      return null;
    }
    return newest(peer -> peer.ipfsId().equals(daemonId));
  }

  private @Nullable Peer newest(Predicate<Peer> condition) {
    return peers.all().stream()
        .filter(condition)
        .max(Comparator.comparing(Peer::seen))
        .orElse(null);
  }
}
