package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The invariants that hold at all times. They are judged by the daemons' disks and the clients'
/// record. docs/design/fleet-simulation.md lists the exceptions.
final class Safety {
  /// The time in which a fault can be unknown to the server: three heartbeats, and a probe or a
  /// refresh.
  static final long DETECTION = Servers.HEARTBEAT.multipliedBy(4).toNanos();

  /// The time from the end of a hash until its result is stored.
  private static final long REPORT = 2 * Scheduler.SECOND;

  /// An unpin, with the times at which the server scheduled it and first sent it to an agent.
  ///
  /// @param targets the content that must have enough other copies
  record Handout(long epoch, long decided, long sent, List<Block> targets) {
    static Handout of(Block root, long decided, long sent) {
      return new Handout(0, decided, sent, List.of(root, root.alone()));
    }
  }

  private record Assignment(String peer, Cid cid, long epoch) {}

  /// The time at which each assignment was first stored, whatever the servers' clock said.
  private final Map<Assignment, Long> assigned = new HashMap<>();

  private final World world;

  /// The last time at which each replica was credible just before an outage of its daemon.
  private final Map<Replica, Long> outages = new HashMap<>();

  /// The same for faults of which the server need not learn before it hands out an unpin.
  private final Map<Replica, Long> lateReports = new HashMap<>();

  /// The replacing requests that have had their minimum of copies, and so protect no older root.
  private final Set<RequestId> fulfilled = new HashSet<>();

  /// The time of each replica's last flipped bit, or the end of the fetch during which it flipped.
  private final Map<Replica, Long> flips = new HashMap<>();

  private final Set<Replica> flippedInFetch = new HashSet<>();

  /// The time at which each replica last lost its pin without an outage.
  private final Map<Replica, Long> lostPins = new HashMap<>();

  /// The replicas whose pins are lost, and which the store still lists as pinned.
  private final Set<Replica> unnoticed = new HashSet<>();

  Safety(World world) {
    this.world = world;
  }

  RpcHandler.Listener listener(AgentProcess agent) {
    return new RpcHandler.Listener() {
      @Override
      public void unpinning(Block root) {
        Handout order = lastOf(agent.unpins, root);
        Handout narrowing = agent.narrowings.get(root);
        // Without a guard, this can only be an unpin, which may have been in flight before the
        // conversion.
        if (narrowing != null
            && narrowing.epoch > order.epoch
            && agent.host.daemon.disk.guards.containsValue(root.alone())) {
          order = narrowing;
        }
        checkUnpin(agent.host, agent.name(), order);
      }

      @Override
      public void unguarding(Block block) {
        if (!agent.host.daemon.disk.isPinned(block)) {
          checkCopies(agent.host, agent.name(), block, lastOf(agent.unpins, block.whole()));
        }
      }

      @Override
      public void pinning(Block root) {
        agent.host.space.checkFetch(root);
        world.classes.checkFetch(agent.host, root);
      }

      @Override
      public void removing(Block block) {
        checkBlockRemoval(agent.host, block);
      }

      @Override
      public Consumer<Block> collecting() {
        return world.collector.observe(agent.host, agent.collectionOrdered);
      }

      @Override
      public void detecting() {
        recordCredible(agent.host, lateReports);
      }
    };
  }

  private Handout lastOf(Map<Block, Handout> handouts, Block root) {
    long now = world.scheduler.now();
    return handouts.getOrDefault(root, Handout.of(root, now, now));
  }

  void flipped(Host host, Block block) {
    for (Block root : Contents.TARGETS) {
      if (root.dag().contains(block)) {
        flippedInFetch.add(new Replica(host.name, root));
      }
    }
    storeChanged();
  }

  void storeChanged() {
    for (Pin pin : world.servers.store.page(null, Contents.ROOTS.size())) {
      pin.placements()
          .forEach(
              (peer, placement) ->
                  assigned.putIfAbsent(
                      new Assignment(peer, pin.cid(), placement.epoch()), world.scheduler.now()));
    }
    for (Replica replica : List.copyOf(unnoticed)) {
      Placement placement = world.servers.placement(replica.peer(), replica.root());
      if (placement == null || placement.status() != PlacementStatus.PINNED) {
        unnoticed.remove(replica);
        lateReports.put(replica, world.scheduler.now());
      }
    }
    flippedInFetch.forEach(replica -> flips.put(replica, world.scheduler.now()));
    flippedInFetch.removeIf(
        replica -> {
          Placement placement = world.servers.placement(replica.peer(), replica.root());
          return placement == null || placement.status() == PlacementStatus.PINNED;
        });
  }

  /// Returns whether a replica has a flipped bit that its hash for an unpin must have revealed.
  private boolean hasOlderFlip(Host host, Block root, Handout unpin) {
    return !world.lies.claims(host, root)
        && root.dag().stream().anyMatch(host.daemon.disk::isFlipped)
        && flips.get(new Replica(host.name, root)) < unpin.decided - REPORT;
  }

  void beforeSilentLoss(Host host, List<Block> roots) {
    recordFulfilled();
    for (Block root : Contents.TARGETS) {
      if (roots.contains(root.whole()) && isCredible(host, root)) {
        Replica replica = new Replica(host.name, root);
        lostPins.put(replica, world.scheduler.now());
        lateReports.put(replica, world.scheduler.now());
        unnoticed.add(replica);
      }
    }
  }

  /// Returns whether a replica has lost its pin so early that the check for an unpin must have
  /// revealed it.
  private boolean hasOlderLoss(Host host, Block root, Handout unpin) {
    Replica replica = new Replica(host.name, root);
    return unnoticed.contains(replica)
        && !isCredible(host, root)
        && lostPins.get(replica) < unpin.decided - REPORT;
  }

  void beforeOutage(Host host) {
    recordCredible(host, outages);
  }

  private void recordCredible(Host host, Map<Replica, Long> times) {
    recordFulfilled();
    for (Block root : Contents.TARGETS) {
      if (isCredible(host, root)) {
        times.put(new Replica(host.name, root), world.scheduler.now());
      }
    }
  }

  void unpinHandedOut(AgentProcess agent, Map<Block, Handout> handouts, Block root, long epoch) {
    long decided = assigned.getOrDefault(new Assignment(agent.name(), root.cid(), epoch), 0L);
    List<Block> targets =
        Stream.of(root, root.alone()).filter(target -> !isExcess(agent.name(), target)).toList();
    handouts.merge(
        root,
        new Handout(epoch, decided, world.scheduler.now(), targets),
        (first, next) -> first.epoch == epoch ? first : next);
  }

  /// Returns whether a peer's copy has failed on a quota, and the content was never accepted.
  private boolean isExcess(String peer, Block root) {
    return world.quotaStops.hasStopped(peer, root) && !wasPromised(root);
  }

  /// Returns whether a request that has been `pinned` wants or retains some content.
  private boolean wasPromised(Block root) {
    return world.clients.requests().stream()
        .flatMap(request -> Stream.concat(Stream.of(request), retained(request).stream()))
        .anyMatch(request -> request.root().equals(root) && world.clients.wasPinned(request));
  }

  /// Returns whether content has been `pinned`, and has been wanted since before a time.
  boolean isPromised(Block root, long before) {
    return wasPromised(root) && required(root, before) > 0 && !world.takedowns.denies(root.cid());
  }

  /// Returns whether a host has a complete copy on disk, or Pinfold has no means to know otherwise.
  private boolean isCredible(Host host, Block root) {
    Repository disk = host.daemon.disk;
    return world.lies.claims(host, root)
        || ((disk.isPinned(root) || disk.guards.containsValue(root))
            && root.dag().stream()
                .map(disk::file)
                .allMatch(
                    file ->
                        file != null
                            && (file.intact() || file.undetected())
                            && file.durableAt() <= world.scheduler.now()));
  }

  private boolean counts(Host host, Block root, Handout unpin) {
    return !hasOlderFlip(host, root, unpin)
        && !hasOlderLoss(host, root, unpin)
        && countsUnhashed(host, root, unpin);
  }

  private boolean countsUnhashed(Host host, Block root, Handout unpin) {
    Replica replica = new Replica(host.name, root);
    long unknownSince = unpin.sent - DETECTION;
    return isCredible(host, root)
        || unnoticed.contains(replica)
        || lateReports.getOrDefault(replica, Long.MIN_VALUE) >= unknownSince
        || outages.getOrDefault(replica, Long.MIN_VALUE) >= Math.max(unknownSince, unpin.decided);
  }

  void recordFulfilled() {
    long now = world.scheduler.now();
    for (Clients.Accepted request : world.clients.requests()) {
      if (!request.replaced().isEmpty()
          && world.clients.wasPinned(request)
          && world
                  .allHosts()
                  .filter(
                      host ->
                          counts(
                              host,
                              request.root(),
                              Handout.of(request.root(), request.since(), now)))
                  .count()
              >= request.minimum()) {
        fulfilled.add(request.key());
      }
    }
  }

  /// Returns the replaced request whose root a request still protects.
  Optional<Clients.Accepted> retained(Clients.Accepted request) {
    return world.clients.predecessor(request).filter(_ -> !fulfilled.contains(request.key()));
  }

  /// Returns the copies of a root that the requests accepted before a time require.
  private int required(Block root, long before) {
    recordFulfilled();
    int required = world.site.keeps(root, before) ? 1 : 0;
    for (Clients.Accepted request : world.clients.requests()) {
      if (request.since() >= before) {
        continue;
      }
      if (request.root().equals(root) && world.clients.lastOverQuota(request) < before) {
        required = Math.max(required, request.minimum());
      }
      required =
          Math.max(
              required,
              retained(request)
                  .filter(old -> old.root().equals(root))
                  .map(Clients.Accepted::minimum)
                  .orElse(0));
    }
    return required;
  }

  /// Checks the removal of an upload's temporary pin.
  void checkTemporaryUnpin(@Nullable Host host, Block root, long uploaded, long sent) {
    checkCopies(host, "the upload's daemon", root, Handout.of(root, uploaded, sent - REPORT));
  }

  /// Checks that the loss of a drained host is as safe as an unpin of all its replicas.
  void checkRetirement(Host host, long drainStarted) {
    for (Block root : Contents.TARGETS) {
      if (world.convergence.pinning(root).anyMatch(host::equals)
          && !isExcess(host.name, root)
          && (wasPromised(root) || !world.takedowns.denies(root.cid()))) {
        Handout loss = Handout.of(root, drainStarted, world.scheduler.now());
        checkCopies(
            host,
            host.name,
            root,
            required(root, world.scheduler.now()),
            other -> counts(other, root, loss));
      }
    }
  }

  private void checkUnpin(Host host, String peer, Handout unpin) {
    for (Block target : unpin.targets) {
      if (host.daemon.disk.isPinned(target) && !host.daemon.disk.guards.containsValue(target)) {
        checkCopies(host, peer, target, unpin);
      }
      outages.remove(new Replica(host.name, target));
      lateReports.remove(new Replica(host.name, target));
    }
  }

  private void checkCopies(@Nullable Host host, String peer, Block root, Handout unpin) {
    checkCopies(host, peer, root, required(root, unpin.sent), other -> counts(other, root, unpin));
  }

  private void checkCopies(
      @Nullable Host host, String peer, Block root, int required, Predicate<Host> counts) {
    // An incomplete replica is no copy, but its pin may protect the last intact blocks.
    int needed = required;
    if (host != null && !host.daemon.disk.hasCopy(root)) {
      needed =
          root.dag().stream().anyMatch(block -> isExposed(host, block)) ? Math.min(required, 1) : 0;
    }
    long others =
        world
            .allHosts()
            .filter(other -> host == null || !other.name.equals(host.name))
            .filter(counts)
            .map(other -> other.name)
            .distinct()
            .count();
    if (others < needed && !world.lies.isAbout(peer, root)) {
      throw new Violation(
          "copies",
          "%s unpins %s, which leaves %d of %d copies. %s"
              .formatted(peer, root, others, needed, world.describe(root)));
    }
  }

  /// Returns whether a host has an intact block that no guard keeps and no rule denies.
  private boolean isExposed(Host host, Block block) {
    Repository disk = host.daemon.disk;
    return disk.isIntact(block)
        && !world.takedowns.denies(block.cid())
        && disk.collectionGuards.values().stream()
            .noneMatch(kept -> kept.contains(block.cid().multihash()));
  }

  private void checkBlockRemoval(Host host, Block block) {
    Repository disk = host.daemon.disk;
    boolean wanted =
        disk.pins.stream()
            .anyMatch(
                root -> root.dag().contains(block) && required(root, world.scheduler.now()) > 0);
    if (wanted && (disk.isIntact(block) || !world.swarm.provides(block))) {
      throw new Violation(
          "blocks", host + " removes block " + block + ", which is intact or has no replacement");
    }
  }

  /// Checks content that an agent or a server acknowledges on a daemon whose disk it can sync.
  void checkDurable(Daemon daemon, Block root) {
    Repository disk = daemon.disk;
    if (disk.hasCopy(root)
        && root.dag().stream()
            .anyMatch(block -> disk.file(block).durableAt() > world.scheduler.now())) {
      // The product would catch an exception on its own thread.
      world.scheduler.fail(
          new Violation(
              "durable", root + " is acknowledged on " + daemon + ": " + disk.describe(root)));
    }
  }

  /// Checks the stored status of a pin after a commit.
  void checkStatus(@Nullable Pin before, @Nullable Pin after) {
    if (before == null || after == null || after.isReleased() || before.isReleased()) {
      return;
    }
    boolean held =
        after.placements().values().stream()
            .anyMatch(placement -> placement.status() == PlacementStatus.PINNED);
    if (held
        && after.status() != PinStatus.PINNED
        && (before.status() == PinStatus.PINNED
            || after.requests().stream().allMatch(ref -> ref.replicationMin() < 0))) {
      Block root = Contents.of(after.cid());
      // An exception would end as an internal error of the server that is committing.
      world.scheduler.fail(
          new Violation(
              "status",
              "%s has a holder, but is %s. %s"
                  .formatted(root, after.status(), world.describe(root))));
    }
  }

  /// Checks the store against the clients' record.
  void checkRequests() {
    recordFulfilled();
    for (Clients.Accepted request : world.clients.requests()) {
      Block root = request.root();
      if (world.servers.store.request(request.id()) == null) {
        throw new Violation(
            "requests",
            "the request of "
                + request.owner()
                + " for "
                + root
                + " is gone. "
                + world.describe(root));
      }
      if ((world.clients.wasPinned(request) || world.uploader.hasAccepted(request.id()))
          && world.clients.isOverQuota(request)) {
        throw new Violation(
            "withdrawn",
            "the request of %s for %s was pinned or uploaded, and has failed. %s"
                .formatted(request.owner(), root, world.describe(root)));
      }
      world
          .servers
          .store
          .pin(root.cid())
          .placements()
          .keySet()
          .forEach(
              peer -> {
                if (world.quotaStops.hasStopped(peer, root)
                    && !world.accounts.mayExceed(root)
                    && !world.lies.isAbout(peer, root)) {
                  throw new Violation(
                      "own-replicas",
                      "another host's report failed "
                          + root
                          + " on "
                          + peer
                          + ". "
                          + world.describe(root));
                }
              });
    }
  }
}
