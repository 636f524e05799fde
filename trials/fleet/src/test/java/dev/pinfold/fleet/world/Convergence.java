package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.rules.OverQuota;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The invariants that must come to hold once the faults have stopped.
final class Convergence {
  private final World world;

  /// Replicas that Pinfold has forgotten through `peer rm`, a restore or a false `unpinned` report.
  /// It never touches a pin that it does not know to be its own.
  private final Set<Replica> abandoned = new HashSet<>();

  private final Set<Replica> assigned = new HashSet<>();

  private boolean restored;

  Convergence(World world) {
    this.world = world;
  }

  void pinHandedOut(String peer, Block root) {
    assigned.add(new Replica(peer, root));
  }

  void abandon(String peer, Block root) {
    abandoned.add(new Replica(peer, root));
  }

  void peerRemoved(String peer) {
    Contents.ROOTS.stream()
        .filter(root -> world.servers.placement(peer, root) != null)
        .forEach(root -> abandon(peer, root));
  }

  void restored() {
    restored = true;
    assigned.stream()
        .filter(replica -> world.servers.placement(replica.peer(), replica.root()) == null)
        .forEach(abandoned::add);
  }

  /// Returns the first invariant that does not hold yet, or null.
  @Nullable Violation check() {
    try {
      for (Block root : Contents.ROOTS) {
        Block target = target(root);
        checkReplicated(target);
        checkNothingUnwanted(target);
        checkBill(target);
      }
      world.takedowns.checkFinished();
      world.accounts.checkLedger();
      world.servers.running.forEach(this::checkHealth);
      return null;
    } catch (Violation violation) {
      return violation;
    }
  }

  private void require(boolean condition, String invariant, Block root, String problem) {
    if (!condition) {
      throw new Violation(invariant, root + " " + problem + ". " + world.describe(root));
    }
  }

  /// Returns the requests that may keep a root: its own, and those that an unfinished one has
  /// replaced.
  private Stream<Clients.Accepted> keeping(Block root) {
    return world.clients.requests().stream()
        .flatMap(this::kept)
        .filter(request -> request.root().cid().equals(root.cid()));
  }

  /// Returns the requests whose roots may be stored on behalf of one request.
  Stream<Clients.Accepted> kept(Clients.Accepted request) {
    if (world.clients.isOverQuota(request)) {
      return request.replaced().stream();
    }
    return request.replaced().isEmpty()
            || active(request.root())
                .allMatch(
                    other -> copies(other.root()).size() >= minimumWithRetained(request.root()))
        ? Stream.of(request)
        : Stream.concat(Stream.of(request), request.replaced().stream());
  }

  /// The retentions on a root also count for the minimum at which its requests are `pinned`.
  private int minimumWithRetained(Block root) {
    return world.clients.requests().stream()
        .flatMap(request -> request.replaced().stream())
        .filter(old -> old.root().cid().equals(root.cid()))
        .mapToInt(Clients.Accepted::minimum)
        .reduce(minimum(root), Math::max);
  }

  /// Returns the DAG, or only its root block if the peers are to pin it directly. The store decides
  /// only where the clients' record allows both.
  private Block target(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    boolean recursive =
        active(root).anyMatch(request -> !request.root().direct())
            || (pin != null
                && pin.mode() == PinMode.RECURSIVE
                && keeping(root).anyMatch(request -> !request.root().direct()));
    return recursive ? root : root.alone();
  }

  private Stream<Clients.Accepted> active(Block root) {
    return world.clients.requests(root).filter(request -> !world.clients.isOverQuota(request));
  }

  Stream<Host> pinning(Block root) {
    return world.hosts.values().stream()
        .filter(
            host -> host.daemon.disk.isPinned(root) || host.daemon.disk.guards.containsValue(root))
        .filter(
            host ->
                world.servers.placement(host.name, root) != null
                    || !(abandoned.contains(new Replica(host.name, root.whole()))
                        || abandoned.contains(new Replica(host.secondPeer(), root.whole()))));
  }

  List<Host> copies(Block root) {
    return pinning(root).filter(host -> host.daemon.disk.hasCopy(root)).toList();
  }

  private int factor(int configured) {
    return configured < 0 ? Math.max(1, world.hosts.size()) : configured;
  }

  /// Returns the highest minimum of the requests for a root. None of them is `pinned` with fewer
  /// copies.
  private int minimum(Block root) {
    return active(root)
        .mapToInt(request -> factor(request.spec().replicationMin()))
        .max()
        .orElse(0);
  }

  private void checkReplicated(Block root) {
    int min = minimum(root);
    require(
        copies(root).size()
                >= Math.min(
                    min,
                    world.hosts.values().stream()
                        .filter(host -> canRepair(host, root) && !hasExceededQuota(host, root))
                        .count())
            || !world.swarm.provides(root),
        "repair",
        root,
        "has a source, but fewer than " + min + " copies");
  }

  private boolean hasExceededQuota(Host host, Block root) {
    Placement placement = world.servers.placement(host.name, root);
    return placement != null && OverQuota.hasFailed(placement) && world.accounts.mayExceed(root);
  }

  /// Without `HashOnRead`, Kubo cannot fetch a block of which it has a corrupt file. Only another
  /// agent can then provide it.
  private boolean canRepair(Host host, Block root) {
    return host.daemon.hashOnRead
        || root.dag().stream()
            .filter(block -> host.daemon.disk.file(block) != null)
            .allMatch(
                block ->
                    world.hosts.values().stream()
                        .anyMatch(other -> other.daemon.disk.isIntact(block)));
  }

  private void checkNothingUnwanted(Block root) {
    int max =
        keeping(root).mapToInt(request -> factor(request.spec().replicationMax())).max().orElse(0);
    require(
        copies(root).size() < max || pinning(root.alone()).count() <= max,
        "unwanted",
        root,
        "is pinned on more than " + max + " daemons");
    require(
        root.dagBytes() == root.whole().dagBytes()
            || restored
            || copies(root).size() < max
            || pinning(root.whole())
                .allMatch(
                    host ->
                        world.lies.claims(host, root)
                            || abandoned.contains(new Replica(host.name, root.whole()))),
        "unwanted",
        root,
        "is pinned recursively");
    require(
        copies(root).size() < max || !world.uploader.hasSeparatePin(root),
        "unwanted",
        root,
        "is still pinned on the upload's daemon");
  }

  /// Returns whether a daemon has all that is to be pinned under a root, for any of its owners.
  boolean hasCopyOfPin(Block root) {
    return !copies(target(root.whole())).isEmpty();
  }

  long honestCopies(Block root) {
    return copies(root).stream().filter(host -> !world.lies.isAbout(host.name, root)).count();
  }

  /// Two honest holders outvote a wrong report. One can only keep the bill from rising.
  private void checkBill(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    long honest = honestCopies(root);
    if (pin != null && honest > 0) {
      require(
          pin.size() == root.dagBytes() || (honest == 1 && pin.size() < root.dagBytes()),
          "bill",
          root,
          "has " + root.dagBytes() + " bytes");
    }
  }

  private void checkHealth(Servers.Server server) {
    HealthMonitor monitor = server.services().health();
    List<PinHealth> all = new ArrayList<>();
    for (Pin pin : world.servers.store.page(null, Contents.ROOTS.size())) {
      Block root = target(Contents.of(pin.cid()));
      PinHealth health = server.process().call(() -> monitor.of(pin));
      int copies = copies(root).size();
      int min = factor(pin.replicationMin());
      boolean isTrue =
          switch (health) {
            case HEALTHY -> copies >= min;
            case UNDER_REPLICATED -> copies > 0 && copies < min;
            case UNAVAILABLE -> copies == 0;
            case PENDING -> copies < min;
            case EXEMPT -> copies == 0 && active(root).findAny().isEmpty();
            case MISPLACED -> false;
          };
      require(
          isTrue, "health", root, "is " + health + " with " + copies + " of " + min + " copies");
      all.add(health);
    }
    HealthMonitor.Counts counts = server.process().call(monitor::counts);
    for (PinHealth health : PinHealth.values()) {
      if (counts.of(health) != Collections.frequency(all, health)) {
        throw new Violation("health", "the counts are " + counts + ", but the pins are " + all);
      }
    }
  }
}
