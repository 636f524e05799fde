package dev.pinfold.pins.service;

import dev.pinfold.pins.Confirmations;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [HostState] of each peer.
///
/// A daemon that several live peers report belongs to the one that reported it first. A host
/// therefore cannot disable another one by claiming its daemon.
///
/// Thread-safe.
final class HostStates {

  private record Claim(Peer peer, HostState state) {}

  private static final Comparator<Claim> EARLIEST =
      Comparator.<Claim, Instant>comparing(claim -> claim.state().daemon().claimed())
          .thenComparing(claim -> claim.peer().id());

  private final Map<String, HostState> states = new ConcurrentHashMap<>();

  /// Returns a peer's state, or that of a new peer if it has none.
  HostState of(Peer peer) {
    HostState state = states.get(peer.id());
    return state == null ? HostState.joining(peer.seen()) : state;
  }

  void put(String peer, HostState state) {
    states.put(peer, state);
  }

  void remove(String peer) {
    states.remove(peer);
  }

  /// Returns the live peer that has an earlier claim to a peer's daemon, or null.
  @Nullable Peer rival(Peer peer, HostState state, Stream<Peer> live) {
    Claim own = new Claim(peer, state);
    return live.filter(other -> !other.ipfsId().isEmpty() && other.ipfsId().equals(peer.ipfsId()))
        .filter(other -> !other.id().equals(peer.id()))
        .filter(other -> EARLIEST.compare(new Claim(other, of(other)), own) < 0)
        .findFirst()
        .orElse(null);
  }

  /// Returns the confirmations of the live peers, with one peer per daemon.
  ///
  /// @param heard see [HostState#snapshot]
  Confirmations snapshot(Collection<Peer> live, Predicate<Peer> heard) {
    Map<String, Confirmations.Host> hosts = new HashMap<>();
    Set<String> daemons = new HashSet<>();
    for (Claim claim :
        live.stream().map(peer -> new Claim(peer, of(peer))).sorted(EARLIEST).toList()) {
      Peer peer = claim.peer();
      if (peer.ipfsId().isEmpty() || daemons.add(peer.ipfsId())) {
        hosts.put(peer.id(), claim.state().snapshot(heard.test(peer)));
      }
    }
    return new Confirmations(hosts);
  }
}
