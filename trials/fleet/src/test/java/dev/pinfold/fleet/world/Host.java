package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.Daemon;
import dev.pinfold.fleet.kubo.Repository;
import dev.pinfold.fleet.kubo.RpcHandler;
import dev.pinfold.fleet.runtime.Scheduler;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A storage host: a daemon, its agents and the faults of its network.
final class Host {
  enum Kind {
    LOCAL,
    /// The agent runs on another machine. It cannot sync the disk, and survives a power failure.
    REMOTE,
    HASH_ON_READ,
    /// The agent has `--dataset`. Reading a corrupt block fails, as under `HashOnRead`.
    ZFS
  }

  /// A daemon takes longer to restart than the interval of the agent's probes.
  private static final long RESTART = 10 * Scheduler.SECOND;

  final String name;
  final Kind kind;
  final Daemon daemon;
  final Location location;
  final DiskSpace space;
  final ZfsPool pool;

  /// The running agents by peer ID. The regular agent's ID is the host's name.
  final Map<String, AgentProcess> agents = new TreeMap<>();

  /// The replicas whose sizes a killed agent had not reported.
  final Set<Block> lostMeasurements = new HashSet<>();

  boolean partitioned;
  boolean hadSecondAgent;

  boolean dropsResponses;

  /// When a step last named this host.
  long disturbedAt;

  /// When the daemon last lost a pin without Pinfold's doing.
  long pinsLostAt;

  private @Nullable Repository snapshot;
  private final World world;
  private long downSince;

  Host(World world, String name, Kind kind, Location location) {
    this.world = world;
    this.name = name;
    this.kind = kind;
    this.daemon = new Daemon(world.swarm, name);
    this.location = location;
    this.space = new DiskSpace(world, this);
    this.pool = new ZfsPool(world, this);
    disturbedAt = world.scheduler.now();
    daemon.onFetch = space::fetched;
    daemon.beforePut = space::beforeChange;
    daemon.hashOnRead = kind == Kind.HASH_ON_READ || kind == Kind.ZFS;
  }

  /// Starts the daemon and the regular agent, unless they are running.
  void start() {
    if (daemon.process() == null) {
      world.scheduler.sleep(downSince + RESTART - world.scheduler.now());
      daemon.start();
    }
    startAgent(name);
  }

  void startAgent(String peer) {
    hadSecondAgent |= peer.equals(secondPeer());
    if (!agents.containsKey(peer)) {
      agents.put(peer, new AgentProcess(world, this, peer));
    }
  }

  /// Returns whether the regular agent can report a running daemon to the server.
  boolean isReachable() {
    AgentProcess agent = agents.get(name);
    return agent != null && !agent.isSuspended() && !partitioned && daemon.process() != null;
  }

  /// Returns whether the host has had no fault since a time.
  boolean isHealthySince(long time) {
    return disturbedAt < time
        && isReachable()
        && !agents.get(name).removed
        && !dropsResponses
        && !hadSecondAgent
        && !isReadOnly()
        && !pool.isFaulty()
        && daemon.latency == Daemon.NORMAL_LATENCY;
  }

  boolean canStore(long bytes) {
    return daemon.process() != null && !isReadOnly() && daemon.disk.freeBytes() >= bytes;
  }

  String secondPeer() {
    return name + "b";
  }

  void killAgent(String peer) {
    AgentProcess agent = agents.remove(peer);
    if (agent != null) {
      agent.kill();
      lostMeasurements.addAll(agent.unmeasured);
    }
  }

  void stopAgent() {
    if (agents.containsKey(name)) {
      agents.get(name).shutDown();
      killAgent(name);
    }
  }

  void killDaemon() {
    if (daemon.process() != null) {
      world.safety.beforeOutage(this);
      daemon.kill();
      downSince = world.scheduler.now();
    }
  }

  void powerOff() {
    killDaemon();
    daemon.disk.losePower();
    daemon.failedReads = 0;
    if (kind != Kind.REMOTE) {
      List.copyOf(agents.keySet()).forEach(this::killAgent);
    }
  }

  void corrupt(Block block) {
    if (daemon.disk.isIntact(block)) {
      daemon.disk.flipBit(block);
      daemon.failedReads++;
      world.safety.flipped(this, block);
    }
  }

  void wipeBlocks() {
    killDaemon();
    daemon.disk.files.clear();
  }

  void wipe() {
    wipeBlocks();
    daemon.disk.pins.clear();
    daemon.disk.guards.clear();
    daemon.disk.collectionGuards.clear();
    pinsLost();
  }

  private void pinsLost() {
    pinsLostAt = world.scheduler.now();
    world.manualPins.lost(this);
  }

  /// Removes pins and keeps their blocks, without an outage that the agent could notice.
  void losePins(List<Block> roots) {
    world.safety.beforeSilentLoss(this, roots);
    daemon.disk.pins.removeIf(pin -> roots.contains(pin.whole()));
    daemon.disk.guards.values().removeIf(block -> roots.contains(block.whole()));
    if (roots.equals(Contents.ROOTS)) {
      daemon.disk.collectionGuards.clear();
    }
    pinsLost();
  }

  /// Copies the disk, unless it has an incomplete replica, which only a scrub would find again.
  void takeSnapshot() {
    Repository image = daemon.disk.image();
    if (image.pins.stream().allMatch(image::hasCopy)) {
      snapshot = image;
    }
  }

  /// Stops the host, and returns its disk to the last snapshot.
  void rollBack() {
    if (snapshot != null) {
      powerOff();
      space.beforeChange();
      daemon.disk.restore(snapshot);
      snapshot.pins.forEach(root -> world.convergence.abandon(name, root.whole()));
      world.takedowns.rolledBack(this);
      snapshot.guards.values().forEach(root -> world.convergence.abandon(name, root.whole()));
      pinsLost();
    }
  }

  /// Rejects writes of blocks, and optionally of pins.
  void setReadOnly(boolean pinsToo) {
    daemon.disk.blocksReadOnly = true;
    daemon.disk.pinsReadOnly = pinsToo;
  }

  boolean isReadOnly() {
    return daemon.disk.blocksReadOnly;
  }

  void remount() {
    daemon.disk.blocksReadOnly = false;
    daemon.disk.pinsReadOnly = false;
  }

  void replaceDisk() {
    wipe();
    daemon.changeId();
    snapshot = null;
    remount();
  }

  /// Starts a garbage collection of which the agent knows nothing, as `--enable-gc` does.
  void collectGarbage() {
    if (daemon.process() != null) {
      space.beforeCollection();
      daemon
          .process()
          .start(
              () ->
                  world.callDaemon(
                      daemon, "repo/gc", new byte[0], new RpcHandler.Listener() {}, _ -> {}));
    }
  }

  /// Ends the faults of the network and the disk that destroy no data.
  void heal() {
    partitioned = false;
    dropsResponses = false;
    daemon.isolated = false;
    daemon.blocked.clear();
    pool.resume();
    daemon.latency = Daemon.NORMAL_LATENCY;
    daemon.disk.foreignBytes = 0;
    Contents.BLOCKS.forEach(block -> daemon.disk.setReadable(block, true));
    agents.values().forEach(AgentProcess::resume);
    world.swarm.changed();
  }

  @Override
  public String toString() {
    return name;
  }
}
