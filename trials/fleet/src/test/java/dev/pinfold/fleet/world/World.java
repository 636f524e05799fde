package dev.pinfold.fleet.world;

import dev.pinfold.content.http.Request;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.fleet.kubo.DaemonCall;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.kubo.Swarm;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.service.Peer;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of a scenario: performs its steps, ends all faults, and waits for the fleet to converge.
public final class World {
  private static final long CHECK_INTERVAL = 20 * Scheduler.SECOND;

  /// Shorter than the hour after which an agent scrubs unasked, and would hide a missed repair.
  private static final long CONVERGENCE = 25 * 60 * Scheduler.SECOND;

  /// Each recovery of a pin that exceeds its quota fetches blocks again.
  private static final int QUOTA_RETRIES = 3;

  final Scheduler scheduler;
  final Settings settings;
  final Swarm swarm;
  final Servers servers;
  final Clients clients;
  final Readers readers;
  final Lies lies = new Lies(this);
  final Safety safety = new Safety(this);
  final Convergence convergence = new Convergence(this);
  final RequestStatuses statuses = new RequestStatuses(this);
  final Accounts accounts = new Accounts(this);
  final QuotaStops quotaStops = new QuotaStops(this);
  final Collector collector = new Collector(this);
  final Clones clones = new Clones(this);
  final ManualPins manualPins = new ManualPins(this);
  final StoreOutages storeOutages = new StoreOutages(this);
  final Takedowns takedowns = new Takedowns(this);
  final StorageClasses classes = new StorageClasses(this);
  final Tiers tiers = new Tiers(this);
  final Movement movement = new Movement(this);
  final Operator operator = new Operator(this);
  final ContentBackups contentBackups = new ContentBackups(this);
  final TrackedSite site = new TrackedSite(this);
  final Uploader uploader;
  final Map<String, Host> hosts = new TreeMap<>();

  /// The operator retries a request that has failed on its quota only once.
  private final Set<Block> readmitted = new HashSet<>();

  private final Map<Block, Integer> quotaRetries = new HashMap<>();
  private final List<Host> destroyed = new ArrayList<>();
  private final @Nullable Consumer<DaemonCall> calls;

  private World(
      Scheduler scheduler, Settings settings, long seed, @Nullable Consumer<DaemonCall> calls) {
    this.scheduler = scheduler;
    this.settings = settings;
    this.calls = calls;
    this.swarm = new Swarm(scheduler);
    this.uploader = new Uploader(this);
    this.servers = new Servers(this);
    this.clients = new Clients(this);
    this.readers = new Readers(this, seed);
    accounts.createOwners();
  }

  void storeChanged() {
    safety.storeChanged();
    collector.storeChanged();
    manualPins.storeChanged();
    lies.recordUncontested();
    tiers.checkStays();
    clients.poll();
    safety.recordFulfilled();
  }

  private void checkSafety() {
    clients.poll();
    safety.checkRequests();
    accounts.checkQuotas();
    takedowns.check();
    manualPins.check();
    contentBackups.check();
  }

  /// Runs a scenario, and returns its first failure.
  public static @Nullable Throwable run(
      Scenario scenario, Scheduler scheduler, @Nullable Consumer<DaemonCall> calls) {
    return scheduler.run(() -> {
      World world = new World(scheduler, Settings.of(scenario), scenario.seed(), calls);
      try {
        scenario.steps().forEach(world::perform);
        world.endFaults();
        world.awaitConvergence();
        world.takedowns.deleteBlocks();
        world.accounts.checkLaterDays();
        world.readers.check();
      } finally {
        world.servers.close();
      }
    });
  }

  void perform(String step) {
    scheduler.trace(() -> "STEP " + step);
    scheduler.markActive();
    classes.recordRequests();
    Steps.perform(this, step);
    checkSafety();
    readers.act();
  }

  private void endFaults() {
    scheduler.trace(() -> "STEP (faults end)");
    lies.stop();
    clones.destroyAll();
    site.endFaults();
    contentBackups.endFaults();
    servers.setClock(0);
    hosts.values().forEach(Host::heal);
    for (Host host : hosts.values()) {
      host.killAgent(host.secondPeer());
      host.start();
    }
    perform("release-unpins");
  }

  /// Does what the manual leaves to an operator, or to a scrub that would be due within a month.
  private void operate() {
    takedowns.purge();
    for (Peer peer : servers.call(services -> List.copyOf(services.peers().all()))) {
      if (!hosts.containsKey(peer.id())) {
        perform("remove-peer " + peer.id());
      }
    }
    // An imported peer that has never joined is in no list of peers.
    servers.store.page(null, Contents.ROOTS.size()).stream()
        .filter(pin -> pin.isReleased() || pin.replicationMin() < 0)
        .flatMap(pin -> pin.placements().keySet().stream())
        .filter(peer -> !hosts.containsKey(peer) && clients.importedPeers.remove(peer))
        .forEach(peer -> perform("remove-peer " + peer));
    for (Host host : hosts.values()) {
      if (host.agents.get(host.name).removed) {
        perform("kill-agent " + host);
        perform("start " + host);
      }
      if (needsScrub(host)) {
        perform("scrub " + host);
      }
    }
    for (Pin pin : servers.store.page(null, Contents.ROOTS.size())) {
      Block root = Contents.of(pin.cid());
      boolean givenUp =
          pin.placements().values().stream()
                  .anyMatch(placement ->
                      placement.status() != PlacementStatus.PINNED && placement.due() == null)
              || (pin.requests().stream().anyMatch(RequestRef::isRejected) && readmitted.add(root));
      if (givenUp
          && !takedowns.denies(root.cid())
          && (settings.attemptsCanRunOut() || wasOversized(pin) || lies.isAbout(root))
          && !((quotaStops.hasFailed(root)
                  || (quotaStops.hasStoppedAnyPeer(root) && hasSmallDisk()))
              && quotaRetries.merge(root, 1, Integer::sum) > QUOTA_RETRIES)) {
        perform("recover " + root);
      }
    }
  }

  /// A pin that is larger than the disks of all its peers fails, and needs a recovery once they
  /// have grown.
  private boolean wasOversized(Pin pin) {
    Block root = Contents.of(pin.cid());
    return (!hasSmallDisk()
            || (pin.status() == PinStatus.FAILED
                && hosts.values().stream().anyMatch(host -> host.space.couldStore(root))))
        && allHosts()
            .anyMatch(host ->
                host.space.wasSmall()
                    && QuotaStops.isGivenUp(pin.placements().get(host.name))
                    && !quotaStops.hasStopped(host.name, root));
  }

  private boolean hasSmallDisk() {
    return hosts.values().stream().anyMatch(host -> host.space.isSmall());
  }

  private boolean needsScrub(Host host) {
    Repository disk = host.daemon.disk;
    return disk.pins.stream()
        .filter(root -> !disk.hasCopy(root))
        .anyMatch(root ->
            lies.claims(host, root)
                || (host.hadSecondAgent && root.dag().stream().anyMatch(disk::isFlipped))
                || root.dag().stream()
                    .map(disk::file)
                    .anyMatch(file -> file != null && file.undetected() && !host.pool.exists()));
  }

  /// The fleet must first come to rest on its small disks and with its modes, and then converge
  /// without them.
  private void awaitConvergence() {
    boolean restricted =
        operator.hasActed()
            || hasSmallDisk()
            || hosts.values().stream()
                .anyMatch(host -> host.pool.isDegraded() || host.isReadOnly());
    if (restricted) {
      await(1, convergence::checkRestricted, this::operate);
      scheduler.trace(() -> "STEP (restrictions end)");
      hosts.values().forEach(host -> host.space.enlarge());
      hosts.values().forEach(host -> host.pool.replaceDevice());
      hosts.values().forEach(Host::remount);
    }
    boolean revisited = restricted || settings.racks();
    await(
        revisited ? 1 : 2,
        convergence::check,
        () -> {
          operator.endModes();
          operate();
        });
    if (revisited) {
      // Further visits reveal an allocation that is not a fixed point. They also retry a preferred
      // or better placed host that has failed.
      long start = scheduler.now();
      visitAll();
      await(
          1,
          () -> {
            movement.checkQuiet();
            convergence.check();
          },
          () -> {
            operate();
            if (!movement.hasAbandonedSince(start)) {
              visitAll();
            }
          });
    }
  }

  private void visitAll() {
    servers.call(services -> {
      services.reconciler().triggers().visitAll();
      return true;
    });
  }

  /// Returns when the invariants have held at a number of checks in a row.
  private void await(int checks, Runnable invariants, Runnable afterCheck) {
    long deadline = scheduler.now() + CONVERGENCE;
    for (int passed = 0; passed < checks; ) {
      scheduler.sleep(CHECK_INTERVAL);
      checkSafety();
      try {
        invariants.run();
        passed++;
      } catch (Violation violation) {
        scheduler.trace(() -> "not converged: " + violation.getMessage());
        if (scheduler.now() > deadline) {
          throw violation;
        }
        passed = 0;
      }
      afterCheck.run();
    }
  }

  void join(String name, Host.Kind kind, Location location) {
    if (allHosts().noneMatch(host -> host.name.equals(name))) {
      Host host = new Host(this, name, kind, location);
      hosts.put(name, host);
      host.start();
      scheduler.sleep(Scheduler.SECOND);
    }
  }

  /// Loses a host and its disk permanently, unless it is the last one.
  void destroy(Host host) {
    if (hosts.size() > 1) {
      host.wipe();
      List.copyOf(host.agents.keySet()).forEach(host::killAgent);
      destroyed.add(hosts.remove(host.name));
    }
  }

  void removePeer(String peer) {
    convergence.peerRemoved(peer);
    servers.disturbedAt = scheduler.now();
    servers.request("DELETE", "/v1/peers/" + peer, "");
  }

  Stream<Host> allHosts() {
    return Stream.of(hosts.values().stream(), destroyed.stream(), clones.all()).flatMap(all -> all);
  }

  void sendToDaemon(Daemon daemon, Request request, RpcHandler.Listener listener, Pipe pipe)
      throws IOException {
    if (daemon.process() == null) {
      throw new ConnectException("Connection refused");
    }
    byte[] body = request.stream() == null ? request.content() : request.stream().readAllBytes();
    pipe.serve(
        daemon.process(),
        () -> {
          pipe.cancelOnDisconnect();
          callDaemon(
              daemon, request.target().substring("/api/v0/".length()), body, listener, pipe::write);
        });
  }

  void callDaemon(
      Daemon daemon, String call, byte[] body, RpcHandler.Listener listener, Consumer<byte[]> out) {
    scheduler.trace(() -> daemon + " kubo " + call);
    if (calls != null) {
      calls.accept(daemon.snapshot(call, body));
    }
    new RpcHandler(daemon, listener, out).handle(call, body);
  }

  String describe(Block root) {
    return hosts.values().stream()
        .map(host -> host + ": " + host.daemon.disk.describe(root))
        .collect(Collectors.joining("; ", "Disks: ", ". Store: " + servers.describe(root.cid())));
  }
}
