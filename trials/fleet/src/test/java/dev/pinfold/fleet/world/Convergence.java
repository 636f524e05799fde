package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The invariants that must come to hold once the faults have stopped.
final class Convergence {
  private final World world;

  /// Replicas that Pinfold has forgotten through `peer rm`, a restore or a false `unpinned` report.
  /// It never touches a pin that it does not know to be its own.
  private final Set<Replica> abandoned = new HashSet<>();

  private final Set<Replica> assigned = new HashSet<>();

  private final Map<String, Long> removals = new HashMap<>();

  /// Replicas whose recursive requests a restore has erased.
  private final Set<Replica> forgottenDags = new HashSet<>();

  Convergence(World world) {
    this.world = world;
  }

  void pinHandedOut(String peer, Block root) {
    assigned.add(new Replica(peer, root));
  }

  boolean isAbandoned(Replica pin) {
    return abandoned.contains(new Replica(pin.peer(), pin.root().whole()));
  }

  void abandon(String peer, Block root) {
    abandoned.add(new Replica(peer, root));
  }

  /// A command that was in flight can still place a pin on a removed peer.
  void placed(String peer, Block root) {
    if (world.scheduler.now() - removals.getOrDefault(peer, Long.MIN_VALUE / 2)
        < Servers.HEARTBEAT.toNanos()) {
      abandon(peer, root);
    }
  }

  void peerRemoved(String peer) {
    removals.put(peer, world.scheduler.now());
    Contents.ROOTS.stream()
        .filter(root -> world.servers.placement(peer, root) != null)
        .forEach(root -> abandon(peer, root));
  }

  void restored() {
    assigned.stream()
        .filter(replica -> world.servers.placement(replica.peer(), replica.root()) == null)
        .forEach(abandoned::add);
    assigned.stream()
        .filter(replica -> {
          Pin pin = world.servers.store.pin(replica.root().cid());
          return pin == null
              || (pin.mode() == PinMode.DIRECT
                  && pin.rootSize() == 0
                  && pin.requests().stream().noneMatch(ref -> ref.id().isBlockSize()));
        })
        .forEach(forgottenDags::add);
  }

  /// Checks the invariants that hold even with small disks and hosts that are not active.
  void checkRestricted() {
    world.movement.checkQuiet();
    world.operator.checkRebalanced();
    Contents.ROOTS.forEach(root -> checkReplicated(target(root)));
    Contents.ROOTS.forEach(root -> checkPools(target(root)));
  }

  private void checkPools(Block root) {
    Layout layout = Layout.of(world, root, active(root));
    for (Layout.Need need : layout.needs()) {
      List<Host> copies = need.among(layout.copies());
      require(
          copies.isEmpty()
              || !copies.stream().allMatch(host -> host.pool.isDegraded())
              || need.among(layout.hosts()).stream().noneMatch(host -> canReceive(host, root)),
          "pool",
          root,
          "has only copies on degraded pools for " + need);
    }
  }

  /// Throws the violation of the first invariant that does not hold yet.
  void check() {
    world.operator.checkFinished();
    world.tiers.checkIdle();
    world.site.checkFinished();
    for (Block root : Contents.ROOTS) {
      Block target = target(root);
      checkReplicated(target);
      checkMaximum(target);
      checkNothingUnwanted(target);
      checkPlaced(target);
      checkBill(target);
      world.contentBackups.checkFinished(target);
    }
    world.statuses.checkFinished();
    world.takedowns.checkFinished();
    world.accounts.checkLedger();
    world.servers.running.forEach(this::checkHealth);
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
            || active(request.root()).allMatch(other -> withRetained(other.root()).hasMinimum())
        ? Stream.of(request)
        : Stream.concat(Stream.of(request), request.replaced().stream());
  }

  /// The retentions on a root also count for the minimum at which its requests are `pinned`.
  private Layout withRetained(Block root) {
    return Layout.of(
        world,
        root,
        Stream.concat(
            active(root),
            world.clients.requests().stream()
                .flatMap(request -> request.replaced().stream())
                .filter(old -> old.root().cid().equals(root.cid()))));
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

  Stream<Clients.Accepted> active(Block root) {
    return world.clients.requests(root).filter(request -> !world.clients.isOverQuota(request));
  }

  Stream<Host> pinning(Block root) {
    return world.hosts.values().stream()
        .filter(
            host -> host.daemon.disk.isPinned(root) || host.daemon.disk.guards.containsValue(root))
        .filter(host ->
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

  /// Returns the layout of the active requests, unless a replaced one keeps the pin in a hotter
  /// tier.
  private Layout required(Block root) {
    Layout layout = Layout.of(world, root, active(root));
    Layout retained = Layout.of(world, root, keeping(root));
    return !retained.tier().equals(layout.tier()) && retained.hasMinimum() ? retained : layout;
  }

  private void checkReplicated(Block root) {
    Layout layout = required(root);
    for (Layout.Need need : layout.needs().stream().flatMap(Layout.Need::withFallback).toList()) {
      long possible =
          need.among(layout.hosts()).stream()
              .filter(host -> layout.copies().contains(host) || canReceive(host, root))
              .count();
      require(
          need.among(layout.copies()).size() >= Math.min(layout.min(need), possible),
          "repair",
          root,
          "has a source, but too few copies for " + need);
    }
  }

  /// Requires a number of copies within a time, while the faults last and without the operator.
  void awaitCopies(Block root, int count, long nanos) {
    long deadline = world.scheduler.now() + nanos;
    while (copies(root).size() < count) {
      require(world.scheduler.now() < deadline, "repair", root, "has fewer copies than " + count);
      world.scheduler.sleep(5 * Scheduler.SECOND);
    }
  }

  /// Once every host is available, content has the maximum of its requests.
  private void checkMaximum(Block root) {
    Layout layout = Layout.of(world, root, active(root));
    for (Layout.Need need : layout.needs()) {
      long possible =
          need.among(layout.hosts()).stream()
              .filter(host -> layout.copies().contains(host) || canReceive(host, root))
              .count();
      require(
          need.among(layout.copies()).size() >= Math.min(need.max(), possible),
          "maximum",
          root,
          "has a source and free hosts, but fewer copies than the maximum of " + need);
    }
  }

  private boolean canReceive(Host host, Block root) {
    return canFetch(host, root)
        && host.space.room() >= host.space.lackingBytes(root)
        && host.space.canReplaceDamagedBlocks(root)
        && !seemsFull(host)
        && !host.pool.isDegraded()
        && !host.isReadOnly()
        && world.operator.isActive(host);
  }

  /// A remote agent cannot measure the file system, so it reports no space after a failed write.
  private boolean seemsFull(Host host) {
    return host.kind == Host.Kind.REMOTE
        && host.daemon.disk.size < Repository.LARGE
        && host.daemon.disk.wasFull
        && Contents.ROOTS.stream().anyMatch(root -> isRetried(host, root));
  }

  /// Returns whether a placement has failed and awaits its next attempt.
  private boolean isRetried(Host host, Block root) {
    Placement placement = world.servers.placement(host.name, root);
    return placement != null
        && placement.status() == PlacementStatus.FAILED
        && placement.due() != null;
  }

  private boolean canFetch(Host host, Block root) {
    return ((world.swarm.provides(root) && canRepair(host, root))
            || world.contentBackups.provides(root))
        && !hasExceededQuota(host, root);
  }

  /// Returns whether some hosts can all fetch a root, and suffice for the minimum of each of its
  /// classes.
  boolean canBeKeptBy(List<Host> hosts, Block root) {
    return Layout.of(world, root, keeping(root)).needs().stream()
        .allMatch(need ->
            need.among(hosts).size() >= need.min()
                && need.among(hosts).stream().allMatch(host -> canFetch(host, target(root))));
  }

  void checkPlaced(Block root) {
    Layout layout = Layout.of(world, root, keeping(root));
    require(
        layout.needs().isEmpty()
            || pinning(root).noneMatch(layout::isOutside)
            || !canBeKeptBy(layout.hosts(), root.whole()),
        "class",
        root,
        "stays outside " + layout.needs());
    boolean preferring =
        keeping(root).anyMatch(request -> !PlacementNotes.preferred(request.spec()).isEmpty());
    Predicate<Host> usable = host -> canReceive(host, root);
    require(
        preferring
            || !layout.hasMinimum()
            || !layout.canEnterTier(world.settings.racks(), usable)
            || !Layout.of(world, root, active(root)).canEnterTier(world.settings.racks(), usable),
        "tier",
        root,
        "stays outside the tier " + layout.tier());
    require(
        !world.settings.racks()
            || preferring
            || !Layout.of(world, root, active(root)).isPoorlySpread(usable),
        "spread",
        root,
        "could be in more racks");
  }

  private boolean hasExceededQuota(Host host, Block root) {
    return world.quotaStops.hasStopped(host.name, root) && world.accounts.mayExceed(root);
  }

  /// Without `HashOnRead`, Kubo cannot fetch a block of which it has a corrupt file. Only another
  /// agent can then provide it, by storing it under an alias.
  private boolean canRepair(Host host, Block root) {
    return host.daemon.hashOnRead
        || root.dag().stream()
            .filter(block -> host.daemon.disk.file(block) != null)
            .allMatch(block ->
                world.hosts.values().stream()
                    .anyMatch(other ->
                        other.daemon.disk.isIntact(block)
                            && (other.equals(host)
                                || (!other.isReadOnly()
                                    && other.daemon.disk.freeBytes() >= block.data().length))));
  }

  private void checkNothingUnwanted(Block root) {
    Layout layout = Layout.of(world, root, keeping(root));
    // A replaced request for all hosts of a tier may be gone, and then lowers no maximum.
    int max = Math.max(layout.max(), Layout.of(world, root, active(root)).max());
    require(
        !layout.hasMaximum() || pinning(root.alone()).count() <= max,
        "unwanted",
        root,
        "is pinned on more than " + max + " daemons");
    require(
        root.dagBytes() == root.whole().dagBytes()
            || !layout.hasMaximum()
            || pinning(root.whole())
                .allMatch(host ->
                    world.lies.claims(host, root)
                        || forgottenDags.contains(new Replica(host.name, root.whole()))
                        || abandoned.contains(new Replica(host.name, root.whole()))),
        "unwanted",
        root,
        "is pinned recursively");
    require(
        !layout.hasMaximum() || !world.uploader.hasSeparatePin(root),
        "unwanted",
        root,
        "is still pinned on the upload's daemon");
  }

  /// Returns whether a daemon has all that is to be pinned under a root, for any of its owners.
  boolean hasCopyOfPin(Block root) {
    return !copies(target(root.whole())).isEmpty();
  }

  long honestCopies(Block root) {
    return copies(root).stream()
        .filter(host -> !world.lies.isAbout(host.name, root))
        .filter(host -> !(world.lies.isAbout(root) && host.lostMeasurements.contains(root.whole())))
        .count();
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
      long copies = copies(root).size();
      Layout most = Layout.of(world, root, keeping(root));
      Layout least = Layout.of(world, root, active(root));
      int min =
          most.hasClasses() || least.hasClasses()
              ? Math.max(1, pin.replicationMin())
              : factor(pin.replicationMin());
      boolean lacking = copies < min || !most.hasMinimum();
      boolean isTrue =
          switch (health) {
            case HEALTHY ->
                copies >= min
                    && required(root).hasMinimum()
                    && most.copies().stream().noneMatch(most::isOutside);
            case UNDER_REPLICATED -> copies > 0 && lacking;
            case UNAVAILABLE -> copies == 0;
            case PENDING -> lacking;
            case EXEMPT -> copies == 0 && active(root).findAny().isEmpty();
            case MISPLACED -> most.hasClasses() && !canBeKeptBy(most.hosts(), root.whole());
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
