package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Heartbeat;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.Signal;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.PublicNetwork;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// Keeps the daemon connected to the daemons of the other peers. Without a DHT, as in most private
/// networks, content replicates only over these connections. It also checks whether the daemon
/// has peers on the public network. Thread-safe.
final class SwarmConnector {

  private static final Logger LOG = System.getLogger(SwarmConnector.class.getName());

  /// Limits the interruptions that a request can cause by naming a neighbor as its origin.
  private static final Duration RECONNECT_PAUSE = Duration.ofMinutes(10);

  /// A daemon is isolated after this many checks, one per interval, have found no public peer.
  private static final int ISOLATED_CHECKS = 4;

  private final KuboClient daemon;
  private final DaemonMonitor watch;
  private final Duration interval;
  private final Runnable onChange;
  private final Signal checkNow = new Signal();
  private final Set<String> dialing = ConcurrentHashMap.newKeySet();
  private final Set<String> suspected = ConcurrentHashMap.newKeySet();

  /// When each neighbor was last disconnected. Only the thread in [#run] uses it.
  private final Map<String, Long> disconnectedNanos = new HashMap<>();

  private final Seldom throttle = new Seldom();
  private volatile Heartbeat.Neighbors neighbors = new Heartbeat.Neighbors("", List.of());
  private volatile List<String> connected = List.of();
  private final Interval publicChecks;

  /// Written only by the thread in [#run].
  private volatile int isolatedChecks;

  /// @param onChange runs when the set of connected neighbors or the daemon's isolation has changed
  SwarmConnector(KuboClient daemon, DaemonMonitor watch, Duration interval, Runnable onChange) {
    this.daemon = daemon;
    this.watch = watch;
    this.interval = interval;
    this.publicChecks = Interval.started(InstantSource.system(), interval);
    this.onChange = onChange;
  }

  Heartbeat.Swarm state() {
    return new Heartbeat.Swarm(neighbors.version(), connected, isolatedChecks == ISOLATED_CHECKS);
  }

  void setNeighbors(Heartbeat.Neighbors changed) {
    neighbors = changed;
    checkNow();
  }

  /// Replaces the connections to the neighbors among the origins of a stalled fetch. Kubo's Bitswap
  /// can ignore a peer for the life of a connection that was opened around a daemon's restart.
  void reconnect(List<String> origins) {
    for (Heartbeat.Neighbor neighbor : neighbors.peers()) {
      if (origins.stream().anyMatch(origin -> origin.endsWith("/" + neighbor.id()))) {
        suspected.add(neighbor.id());
        checkNow();
      }
    }
  }

  void checkNow() {
    checkNow.raise();
  }

  void run() throws InterruptedException {
    while (true) {
      watch.awaitUp();
      try {
        check();
        if (publicChecks.take()) {
          checkPublicNetwork();
        }
      } catch (ProblemException e) {
        String line = "cannot check the daemon's swarm peers: " + DaemonProblem.text(e);
        throttle.say("list", more -> LOG.log(Level.INFO, line + more));
      }
      checkNow.await(interval);
    }
  }

  private void checkPublicNetwork() {
    Set<String> own =
        neighbors.peers().stream().map(Heartbeat.Neighbor::id).collect(Collectors.toSet());
    boolean before = state().isolated();
    isolatedChecks =
        PublicNetwork.of(daemon, own) == PublicNetwork.ISOLATED
            ? Math.min(isolatedChecks + 1, ISOLATED_CHECKS)
            : 0;
    if (state().isolated() != before) {
      onChange.run();
    }
  }

  private void check() {
    List<Heartbeat.Neighbor> wanted = neighbors.peers();
    Set<String> present = wanted.isEmpty() ? Set.of() : daemon.swarmPeers();
    List<String> now =
        wanted.stream().map(Heartbeat.Neighbor::id).filter(present::contains).toList();
    if (!now.equals(connected)) {
      connected = now;
      onChange.run();
    }
    for (Heartbeat.Neighbor neighbor : wanted) {
      boolean isSuspected = suspected.remove(neighbor.id());
      boolean missing =
          !present.contains(neighbor.id()) || (isSuspected && disconnect(neighbor.id()));
      if (missing && dialing.add(neighbor.id())) {
        Thread.ofVirtual().name("pinfold-agent-dial").start(() -> dial(neighbor));
      }
    }
  }

  /// Returns false if the neighbor was disconnected recently, or if the daemon rejects the call.
  private boolean disconnect(String id) {
    long now = System.nanoTime();
    disconnectedNanos.values().removeIf(then -> now - then > RECONNECT_PAUSE.toNanos());
    if (disconnectedNanos.putIfAbsent(id, now) != null) {
      return false;
    }
    LOG.log(Level.INFO, "reconnecting to a peer that does not send its blocks: ipfs_id=" + id);
    try {
      daemon.swarmDisconnect(id);
      return true;
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot disconnect a neighbor: ipfs_id=" + id, e);
      return false;
    }
  }

  /// Loopback addresses are included, for daemons on one host. The daemon authenticates the peer
  /// id, so it cannot connect to the wrong daemon.
  private void dial(Heartbeat.Neighbor neighbor) {
    String suffix = "/p2p/" + neighbor.id();
    List<String> addresses =
        neighbor.addresses().stream()
            .map(address -> address.endsWith(suffix) ? address : address + suffix)
            .toList();
    try {
      if (daemon.swarmConnect(addresses)) {
        // Reports the connection soon, but cannot loop quickly if the other side drops it.
        Thread.sleep(interval.dividedBy(10));
        checkNow();
      } else {
        String line =
            "cannot connect to the daemon of another peer; check that its swarm port is reachable:"
                + " ipfs_id="
                + neighbor.id();
        throttle.say("dial", more -> LOG.log(Level.WARNING, line + more));
      }
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot dial a neighbor: ipfs_id=" + neighbor.id(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      dialing.remove(neighbor.id());
    }
  }
}
