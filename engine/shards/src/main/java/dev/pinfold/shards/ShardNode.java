package dev.pinfold.shards;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.documents.storage.SlotHash;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.replication.link.LinkRouter;
import dev.pinfold.shards.leader.Host;
import dev.pinfold.shards.map.Event;
import dev.pinfold.shards.map.MapUpdate;
import dev.pinfold.shards.map.Node;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.plan.Load;
import dev.pinfold.shards.router.Bootstrap;
import dev.pinfold.shards.router.InitialRestore;
import dev.pinfold.shards.router.RestoreMarker;
import dev.pinfold.shards.router.Router;
import dev.pinfold.shards.wire.Connections;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A node of a sharded cluster. It caches the shard map, runs the replicas that the map
/// assigns to it, and can route any request.
///
/// Safe for use by many threads.
public final class ShardNode implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ShardNode.class.getName());
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration MEASURE_EVERY = Duration.ofSeconds(3);

  /// The directory counts as unreachable after this time without a heartbeat response.
  private static final Duration SILENCE = Duration.ofSeconds(10);

  /// The status of a node, from local state only.
  ///
  /// @param loads the load of each shard that the node leads
  /// @param bytes the total size of its replicas' files
  /// @param alerts the alerts from the directory's last heartbeat response
  public record Status(
      long epoch,
      int shards,
      int transfers,
      int copies,
      List<Load> loads,
      long bytes,
      long capacity,
      double pressure,
      Host.Tally tally,
      Map<String, String> alerts) {}

  private final NodeOptions options;
  private final Supplier<List<String>> seeds;
  private final Supplier<Bootstrap> initial;
  private final ClusterPort port;
  private final boolean ownsPort;
  private final Runnable unroute;
  private final ShardMap map = new ShardMap();
  private final Connections connections;
  private final SplitBrainGuard guard;
  private final Router router;
  private final Host host;
  private final ReplicaManager copies;
  private final RequestDispatcher dispatcher;
  private final Seldom seldom = new Seldom();
  private final List<PeriodicTask> tasks =
      List.of(
          task("shard-heartbeat", this::beat),
          task("shard-copies", this::keepCopies),
          task("shard-guard", this::watch));
  private volatile boolean closed;
  private volatile Reply.HeartbeatAck lastAck =
      new Reply.HeartbeatAck(List.of(), Map.of(), Map.of(), null);
  private volatile long heard = System.nanoTime();
  private volatile String trouble = "the node is starting";
  private volatile long listeningSince;
  private volatile long bytes;
  private volatile double pressure;

  /// Whether the last search for a cluster found none.
  private volatile boolean foundNoCluster;

  private volatile boolean caughtUp;

  // Each of these fields is used by only one of the node's threads.
  private boolean joined;
  private long saved;
  private long measured = System.nanoTime();

  private ShardNode(
      NodeOptions options,
      Supplier<List<String>> seeds,
      @Nullable ClusterPort shared,
      Supplier<Bootstrap> initial,
      Clock expiryClock) {
    this.initial = initial;
    this.options = options;
    this.seeds = seeds;
    this.ownsPort = shared == null;
    this.port =
        shared == null
            ? new ClusterPort(
                new InetSocketAddress(options.listenHost(), options.self().port()), options.tls())
            : shared;
    this.connections =
        new Connections(
            options.self().name(), options.tls(), this::clusterUnlessFenced, port.nodes());
    port.nodes()
        .add(() -> map.nodes().stream().collect(Collectors.toMap(Node::name, Node::address)));
    this.guard = new SplitBrainGuard(options, map, connections);
    this.router = new Router(map, connections, Cluster.TIMEOUT);
    this.host = new Host(router, () -> lastAck.pressures(), new Host.Tally());
    this.copies = new ReplicaManager(new NodeContext(options, seeds, port, host, expiryClock));
    this.dispatcher = new RequestDispatcher(map, copies, guard);
    this.unroute =
        port.links()
            .add(
                port.links().serves(LinkRouter.DEFAULT)
                    ? List.of(Connections.SERVICE)
                    : List.of(Connections.SERVICE, LinkRouter.DEFAULT),
                () -> map.header().cluster(),
                dispatcher::answer);
  }

  private String clusterUnlessFenced() {
    Problem fence = guard.fence();
    if (fence != null) {
      throw new ProblemException(fence);
    }
    return map.header().cluster();
  }

  private Duration watch() throws IOException {
    return guard.step();
  }

  /// Starts a node. It joins or bootstraps its cluster in the background, once other nodes respond.
  ///
  /// @throws ProblemException `cannot_listen`, `node_renamed`, `format_newer`,
  /// `recovery_interrupted`, `storage_failed`
  public static ShardNode start(NodeOptions options) {
    return start(options, options.steering()::founders, null, () -> Bootstrap.EMPTY);
  }

  /// Starts a node that may share its process with a member of another Raft cluster, or whose
  /// cluster may have to be restored first.
  ///
  /// @param seeds supplies the addresses of the nodes, which replace the configured initial nodes.
  ///     While the list is empty, a node without a cluster waits
  /// @param port the port at the node's address, which the caller starts after this call and
  ///     closes; null for a port of the node's own
  /// @param initial is called if this node bootstraps the cluster, and again after it has thrown
  public static ShardNode start(
      NodeOptions options,
      Supplier<List<String>> seeds,
      @Nullable ClusterPort port,
      Supplier<Bootstrap> initial) {
    return start(options, seeds, port, initial, Clock.systemUTC());
  }

  /// Like [#start(NodeOptions, Supplier, ClusterPort, Supplier)], with another clock for TTL
  /// indexes.
  ///
  /// @param expiryClock the time by which documents expire; an earlier time postpones that
  public static ShardNode start(
      NodeOptions options,
      Supplier<List<String>> seeds,
      @Nullable ClusterPort port,
      Supplier<Bootstrap> initial,
      Clock expiryClock) {
    ShardNode node = new ShardNode(options, seeds, port, initial, expiryClock);
    try {
      node.start();
      return node;
    } catch (RuntimeException e) {
      node.close();
      throw e;
    }
  }

  private void start() {
    try {
      Disk.makeDirectories(options.directory());
      guard.load();
      ShardSurvivor.requireNotInterrupted(options);
      SavedMap stored = SavedMap.read(options);
      if (stored != null) {
        if (!stored.node().equals(options.self().name())) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.NODE_RENAMED,
                  options.directory()
                      + " belongs to node "
                      + stored.node()
                      + ": start it with that name. To rename a node without losing replicas, add a new node and drain this one"));
        }
        map.apply(stored.map());
      }
    } catch (IOException | UncheckedIOException e) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.STORAGE_FAILED,
              SavedMap.file(options)
                  + " cannot be read (if other nodes of the cluster are running, move this file aside to fetch the shard map from them): "
                  + e.getMessage()),
          e);
    }
    if (ownsPort) {
      port.start();
    }
    listeningSince = System.nanoTime();
    tasks.forEach(PeriodicTask::start);
  }

  private PeriodicTask task(String name, Callable<Duration> step) {
    return new PeriodicTask(name, step, this::failed);
  }

  private Duration failed(Exception failure) {
    if (closed) {
      return PAUSE;
    }
    if (failure instanceof ProblemException known) {
      trouble = known.problem().message();
      seldom.say(
          known.problem().code(),
          more ->
              LOG.log(
                  RetryableErrors.isRetryable(known)
                      ? System.Logger.Level.INFO
                      : System.Logger.Level.ERROR,
                  "shard node is waiting: " + known.problem().message() + more));
    } else {
      seldom.say(
          "",
          more ->
              LOG.log(
                  System.Logger.Level.ERROR,
                  "shard node task failed and will be retried" + more,
                  failure));
    }
    return PAUSE;
  }

  /// Sends a heartbeat. The directory delays its response, which paces the loop.
  private Duration beat() {
    if (guard.fence() != null) {
      return SILENCE;
    }
    if (map.epoch() == 0) {
      findCluster();
    }
    if (!joined || map.node(options.self().name()) == null) {
      // A running node is missing from the map only if it was drained, so it rejoins as draining.
      router.amend(new Event.Join(options.self().with(joined, false)));
      joined = true;
    }
    Reply.HeartbeatAck next =
        router.ask(
            Shard.DIRECTORY,
            new Request.Heartbeat(
                options.self().name(),
                map.epoch(),
                copies.loads(),
                copies.voters(),
                pressure,
                true,
                true),
            Reply.HeartbeatAck.class);
    next.amendments().forEach(map::apply);
    lastAck = next;
    if (next.successors() != null) {
      next.successors().forEach(copies::transferLeadership);
    }
    heard = System.nanoTime();
    trouble = "";
    return Duration.ZERO;
  }

  /// Joins an existing cluster. If every initial node reports that it has no cluster, the first of
  /// them bootstraps one, unless a node of an existing cluster calls it.
  private void findCluster() {
    List<String> founders = seeds.get();
    if (founders.isEmpty()) {
      throw RetryableErrors.elsewhere("this server has not joined its cluster yet");
    }
    String self = options.self().address();
    // Read the clock first, so that every call within the delay is among the claimants.
    boolean listened =
        System.nanoTime() - listeningSince > options.tuning().bootstrapDelay().toNanos();
    Discovery configured =
        Discovery.of(founders.stream().filter(other -> !other.equals(self)).toList(), connections);
    Discovery found = configured.maps().isEmpty() ? guard.claimants() : configured;
    ShardMap existing = found.newest();
    foundNoCluster = existing == null;
    if (existing != null) {
      map.apply(existing.whole());
      return;
    }
    for (Discovery asked : List.of(configured, found)) {
      asked
          .failures()
          .forEach(
              (other, why) -> {
                throw RetryableErrors.elsewhere(other + " is not responding: " + why);
              });
    }
    if (!founders.getFirst().equals(self)) {
      throw RetryableErrors.elsewhere(
          founders.getFirst() + " has not bootstrapped the cluster yet");
    }
    if (!listened) {
      throw RetryableErrors.elsewhere("listening for calls from the nodes of an existing cluster");
    }
    try {
      if (options.volumes().names().stream().anyMatch(name -> name.startsWith("shard-"))) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.MAP_LOST,
                "cannot bootstrap a new cluster: this node has replicas but no shard map; list a node of the existing cluster"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Bootstrap bootstrap = initial.get();
    map.apply(
        bootstrap
            .restore()
            .mark(
                MapUpdate.first(
                    UUID.randomUUID().toString(),
                    Objects.requireNonNullElseGet(
                        bootstrap.hash(), () -> SlotHash.drawn(new SecureRandom(), true)),
                    options.self(),
                    options.steering().tier())));
  }

  /// Applies map changes to the replicas. The map is saved before any replica starts, so a restart
  /// finds every replica in it.
  private Duration keepCopies() throws IOException, InterruptedException {
    if (guard.fence() != null) {
      copies.close();
      return SILENCE;
    }
    long epoch = map.epoch();
    if (epoch > saved) {
      MapUpdate whole = map.whole();
      SavedMap.write(options, whole);
      if (copies.follow(whole)) {
        saved = whole.header().epoch();
      } else {
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
    if (System.nanoTime() - measured > MEASURE_EVERY.toNanos()) {
      measured = System.nanoTime();
      bytes = copies.bytes();
      pressure = copies.pressure(bytes);
    }
    map.awaitAfter(epoch, MEASURE_EVERY);
    return Duration.ZERO;
  }

  /// Returns a client that shares this node's shard map.
  public Cluster cluster() {
    return new Cluster(router, () -> {});
  }

  /// Returns whether this node's map contains the cluster's initial shards.
  public boolean hasBegun() {
    return map.header().lastShard() > 0;
  }

  /// Returns the restore that this new cluster still needs, according to this node's map.
  public InitialRestore initialRestore() {
    return InitialRestore.of(map);
  }

  /// Returns the number of shard replicas on each node, according to this node's map.
  public SortedMap<String, Integer> replicasByNode() {
    SortedMap<String, Integer> replicas = new TreeMap<>();
    map.nodes().forEach(node -> replicas.put(node.name(), map.shardsOn(node.name()).size()));
    return replicas;
  }

  /// Returns whether this node has lost contact with both the directory and the other nodes.
  /// Clients should then use another node.
  public boolean isIsolated() {
    return map.nodes().size() > 1
        && System.nanoTime() - heard > SILENCE.toNanos()
        && guard.silence().compareTo(SILENCE) > 0;
  }

  /// Returns why this node is not ready for requests, or null if it is ready.
  public @Nullable String unready() {
    Problem fence = guard.fence();
    if (fence != null) {
      return fence.message();
    }
    String why = trouble;
    if (!why.isEmpty() && (!hasBegun() || System.nanoTime() - heard > SILENCE.toNanos())) {
      return why;
    }
    if (RestoreMarker.isIn(map)) {
      return RestoreMarker.UNFINISHED;
    }
    return hasBegun() && map.owners().stream().allMatch(shard -> shard.stage() == Shard.Stage.READY)
        ? null
        : "the cluster is waiting for all initial nodes to start";
  }

  /// Returns why stopping another node could cost a shard its majority after this node's start, or
  /// null once this node's replicas have caught up. Later failures do not change that result. Until
  /// then,
  /// the call may wait for the shards' leaders.
  public @Nullable String catchingUp() {
    // Shards are created only when all nodes run, so a rollout that enables them must not wait.
    if (caughtUp || (map.epoch() == 0 ? foundNoCluster : !hasBegun())) {
      return null;
    }
    // The map is current only after a heartbeat.
    String why = trouble;
    if (!why.isEmpty()) {
      return why;
    }
    for (Shard shard : map.shardsOn(options.self().name())) {
      if (shard.stage() == Shard.Stage.READY && !copies.hasCaughtUp(shard, listeningSince)) {
        return "the replica of shard " + shard.id() + " has not caught up";
      }
    }
    caughtUp = true;
    return null;
  }

  public Status status() {
    Map<String, String> alerts = new LinkedHashMap<>(lastAck.alerts());
    Problem fence = guard.fence();
    if (fence != null) {
      alerts.put("leader", fence.message());
    } else if (System.nanoTime() - heard > SILENCE.toNanos()) {
      alerts.put("leader", "this node cannot reach the shard directory: " + trouble);
    }
    if (RestoreMarker.isIn(map)) {
      alerts.put("restore", RestoreMarker.UNFINISHED);
    }
    return new Status(
        map.epoch(),
        map.owners().size(),
        map.transfers().size(),
        copies.size(),
        copies.loads(),
        bytes,
        options.self().capacity(),
        pressure,
        host.tally(),
        alerts);
  }

  /// Transfers leadership of this node's shards and stops the node.
  @Override
  public void close() {
    closed = true;
    tasks.forEach(PeriodicTask::stop);
    copies.retire();
    tasks.forEach(PeriodicTask::cancel);
    tasks.forEach(PeriodicTask::join);
    unroute.run();
    dispatcher.close();
    copies.close();
    connections.close();
    if (ownsPort) {
      port.close();
    }
  }
}
