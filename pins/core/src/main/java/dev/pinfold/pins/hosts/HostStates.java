package dev.pinfold.pins.hosts;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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
public final class HostStates {

  private record Claim(PeerView peer, HostState.Daemon daemon) {}

  /// @param up whether the daemon was up at the heartbeat that led to the state
  private record Entry(HostState state, boolean up) {}

  private static final Comparator<Claim> EARLIEST =
      Comparator.<Claim, Instant>comparing(claim -> claim.daemon().claimed())
          .thenComparing(claim -> claim.peer().id());

  private final Map<String, Entry> entries = new ConcurrentHashMap<>();

  @GuardedBy("this")
  private final Map<String, Set<String>> peersByDaemon = new HashMap<>();

  /// Returns a peer's state, or that of a new peer if it has none.
  public HostState of(PeerView peer) {
    Entry entry = entries.get(peer.id());
    return entry == null ? HostState.joining(peer.seen()) : entry.state();
  }

  /// Records the state of a peer as of a heartbeat.
  public synchronized void put(PeerView peer, HostState state) {
    unlink(peer.id(), entries.put(peer.id(), new Entry(state, peer.error().isEmpty())));
    if (!state.daemon().id().isEmpty()) {
      peersByDaemon.computeIfAbsent(state.daemon().id(), _ -> new TreeSet<>()).add(peer.id());
    }
  }

  public synchronized void remove(String peer) {
    unlink(peer, entries.remove(peer));
  }

  @GuardedBy("this")
  private void unlink(String peer, @Nullable Entry old) {
    if (old != null) {
      peersByDaemon.computeIfPresent(
          old.state().daemon().id(),
          (_, peers) -> {
            peers.remove(peer);
            return peers.isEmpty() ? null : peers;
          });
    }
  }

  /// Returns the ids of the peers whose agents last reached a daemon, in order.
  public synchronized List<String> peersOf(String daemon) {
    return List.copyOf(peersByDaemon.getOrDefault(daemon, Set.of()));
  }

  /// Returns the peer that has an earlier claim to a peer's daemon, or null.
  ///
  /// @param live the live peers that report the same daemon
  public @Nullable PeerView rival(
      PeerView peer, HostState.Daemon daemon, Stream<? extends PeerView> live) {
    Claim own = new Claim(peer, daemon);
    return live.filter(other -> !other.id().equals(peer.id()))
        .filter(other -> EARLIEST.compare(claim(other), own) < 0)
        .findFirst()
        .orElse(null);
  }

  private Claim claim(PeerView peer) {
    return new Claim(peer, of(peer).daemon());
  }

  /// Returns the confirmations of the live peers, with one peer per daemon.
  ///
  /// @param live the peers that were live when the caller read them. The caller holds no lock, so
  ///     those that have reported an outage or were removed since then are omitted
  /// @param heard see [HostState#snapshot]
  public Confirmations snapshot(
      Collection<? extends PeerView> live, Predicate<PeerView> heard, Topology topology) {
    Map<String, Confirmations.Host> hosts = new HashMap<>();
    Set<String> daemons = new HashSet<>();
    for (Claim claim : live.stream().map(this::claim).sorted(EARLIEST).toList()) {
      PeerView peer = claim.peer();
      Entry entry = entries.get(peer.id());
      if ((peer.ipfsId().isEmpty() || daemons.add(peer.ipfsId())) && entry != null && entry.up()) {
        hosts.put(peer.id(), entry.state().snapshot(heard.test(peer)));
      }
    }
    return new Confirmations(hosts, topology);
  }
}
