package dev.pinfold.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.backup.Archive;
import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.http.cluster.IpfsDaemon;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.node.backup.Archives;
import dev.pinfold.node.backup.BackupWork;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.ClusterConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.StoreKind;
import dev.pinfold.node.documents.ShardsPort;
import dev.pinfold.node.feeds.FeedWork;
import dev.pinfold.node.metrics.MeteredPinStore;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.volume.Volume;
import dev.pinfold.node.volume.VolumeWork;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.state.StateImport;
import dev.pinfold.replication.Readership;
import dev.pinfold.replication.Tenure;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A pin store together with its services, background tasks and listeners.
///
/// ```java
/// try (Node node = Node.start(NodeConfig.read(file, Map.of()), listeners)) {
///   stop.await();
/// }
/// ```
///
/// Components start from the store upwards and close in reverse: the listeners stop accepting
/// requests, running work finishes, and then the store closes. A failed start closes everything
/// that it opened.
///
/// Thread-safe.
public final class Node implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final String SELF = "node";

  private final NodeParts parts;
  private final Backends backends;
  private final List<Listener> listeners;
  private final Closing closing;

  @GuardedBy("this")
  private boolean closed;

  private Node(NodeParts parts, Backends backends, List<Listener> listeners, Closing closing) {
    this.parts = parts;
    this.backends = backends;
    this.listeners = listeners;
    this.closing = closing;
  }

  /// Starts a node.
  /// @throws dev.pinfold.base.ProblemException if the store cannot be opened (such as
  ///     `directory_in_use` or `store_unsuitable`) or a listener cannot start
  public static Node start(NodeConfig config, Listeners listeners) {
    return start(config, listeners, Clock.systemUTC(), new SecureRandom());
  }

  /// Starts a node with the given clock and source of randomness.
  public static Node start(
      NodeConfig config, Listeners listeners, Clock clock, SecureRandom random) {
    return start(config, listeners, clock, random, new Seat(new NodeMetrics(), null));
  }

  /// The context that a node runs in.
  /// @param metrics the metrics of the process
  /// @param tenure the cluster member's current role; null if the node opens its own store
  record Seat(NodeMetrics metrics, @Nullable Tenure tenure) {}

  static Node start(
      NodeConfig config, Listeners listeners, Clock clock, SecureRandom random, Seat seat) {
    return Closing.orClosed(closing -> start(config, listeners, clock, random, seat, closing));
  }

  private static Node start(
      NodeConfig config,
      Listeners listeners,
      Clock clock,
      SecureRandom random,
      Seat seat,
      Closing closing) {
    long start = System.nanoTime();
    NodeMetrics metrics = seat.metrics();
    Tenure tenure = seat.tenure();
    boolean writes = !(tenure instanceof Readership);
    String member = config.replicated() == null ? null : config.replicated().name();
    Readiness readiness = new Readiness();
    readiness.hold(SELF, "starting");
    Volume volume = Volume.of(config);
    VolumeWork volumeWork = null;
    if (volume != null) {
      // Mount first: otherwise the dataset would hide a database created in its mount point.
      volumeWork = VolumeWork.prepare(volume, config.data());
      closing.add("volume key", volumeWork::release);
    }
    Load.requireFinished(config);
    Archive archive = writes ? openArchive(config, closing) : null;
    Backends backends =
        new Backends(config, metrics, clock, tenure == null ? null : tenure.database());
    closing.add("stores", backends::close);
    Mover mover = Mover.start(backends.configured(), backends, clock);
    closing.add("move", mover::close);
    Serving serving = mover.serving();
    StateImport.requireWhole(serving.now());
    BackupWork backup = null;
    if (archive != null) {
      backup =
          new BackupWork(
              Objects.requireNonNull(config.backup()),
              tenure == null
                  ? config.data().resolve("backup-base")
                  : tenure.scratch().resolve("backup-base-" + UUID.randomUUID()),
              member == null ? Backends.host() : "member " + member,
              Objects.requireNonNull(backends.database()),
              archive,
              () -> serving.name().equals(StoreKind.EMBEDDED.word()),
              clock);
      backup.start();
      closing.add("backup", backup::close);
      closing.add("backup metrics", metrics.backup(backup, archive));
    }
    MeteredPinStore store =
        new MeteredPinStore(serving.pins(), metrics.store(), config.log().slowFrom());
    readiness.check("store", () -> storeFailure(backends, serving, store));
    Caches caches = Caches.start(config.caches(), serving, metrics, clock, closing);
    Services services =
        Services.over(
            store,
            serving.registry(),
            caches.owners(),
            config.service(),
            config.admin().eventsKept(),
            clock,
            random);
    serving.onSwitch(services.work()::storeSwitched);
    Jobs jobs = new Jobs(services);
    Uploads uploads = null;
    FeedWork feeds = new FeedWork(config, serving, services);
    if (writes) {
      closing.add("feeds", feeds::close);
      feeds.start();
      closing.add("feed metrics", metrics.feeds(feeds, clock));
      closing.add("restore metrics", metrics.restores(services.work().restoreMark()));
      closing.add("metrics", metrics.watch(store, services.peers(), services.owners(), mover));
      SettingsWatch.look(config.given(), member, services.registry(), services.audit());
      uploads = startWriting(config, services, jobs, closing);
    } else {
      closing.add("peers", PeerRefresh.start(services.peers(), config.service().heartbeat()));
    }
    if (volumeWork != null) {
      closing.add("volume", volumeWork::close);
      volumeWork.start(backends::database, metrics.checkpoints(), clock);
      metrics.volumes(volumeWork::watched, volumeWork::replicas, clock);
    }
    NodeParts parts =
        new NodeParts(
            config,
            services,
            jobs,
            mover,
            feeds,
            metrics,
            readiness,
            uploads,
            volumeWork,
            backup,
            caches.buckets(),
            startShards(config, metrics, readiness, closing));
    List<Listener> made = List.copyOf(listeners.of(parts));
    for (Listener listener : made) {
      // Register before starting: a listener that fails after binding must still be closed.
      closing.add("listener " + listener.name(), listener::close);
      listener.start();
    }
    closing.add("waiting agents", services.work()::end);
    closing.add("readiness", () -> readiness.hold(SELF, "shutting down"));
    readiness.clear(SELF);
    Node node = new Node(parts, backends, made, closing);
    if (writes) {
      node.logStart(System.nanoTime() - start);
    }
    return node;
  }

  /// Starts the background tasks that write to the store.
  /// @return the upload tracker; null if no IPFS daemon is configured
  private static @Nullable Uploads startWriting(
      NodeConfig config, Services services, Jobs jobs, Closing closing) {
    ownersOf(config.cluster()).forEach(services.owners()::ensure);
    Housekeeping housekeeping = services.housekeeping();
    closing.add("housekeeping", housekeeping::close);
    housekeeping.start();
    closing.add("jobs", jobs::close);
    jobs.start();
    URI api = config.ipfs().addApi();
    if (api == null) {
      return null;
    }
    IpfsDaemon daemon = new IpfsDaemon(api, config.ipfs().authorizationHeader());
    closing.add("IPFS daemon", daemon::close);
    Uploads uploads =
        new Uploads(
            services.pins(), services.peers(), services.registry(), daemon, services.clock());
    closing.add("uploads", uploads::close);
    uploads.start();
    return uploads;
  }

  /// Starts the shard node. Returns null if sharding is not configured.
  private static @Nullable ShardsPort startShards(
      NodeConfig config, NodeMetrics metrics, Readiness readiness, Closing closing) {
    if (config.shards() == null) {
      return null;
    }
    ShardsPort shards = ShardsPort.start(config.shards(), config.data());
    closing.add("shards", shards.node()::close);
    metrics.shards(shards.node()::status);
    readiness.check("shards", shards.node()::unready);
    return shards;
  }

  /// Opens the backup archive and, if so configured, restores a missing database from it. Returns
  /// null if backups are not configured.
  private static @Nullable Archive openArchive(NodeConfig config, Closing closing) {
    BackupConfig backup = config.backup();
    if (backup == null) {
      return null;
    }
    Archive archive = Archives.open(backup);
    closing.add("archive", archive::close);
    if (backup.restoreIfEmpty()) {
      Restore.ifEmpty(config, archive);
    }
    return archive;
  }

  private static @Nullable String storeFailure(
      Backends backends, Serving serving, MeteredPinStore store) {
    String unreachable = backends.failure(serving.name());
    Problem failure = store.writeFailure();
    if (unreachable != null || failure == null) {
      return unreachable;
    }
    return "writes are failing: " + failure.code() + ", " + failure.message();
  }

  /// Returns the names of the owners that the configuration defines.
  static Set<String> ownersOf(ClusterConfig cluster) {
    Map<String, ?> credentials = cluster.credentials();
    return credentials == null ? Set.of(cluster.owner()) : credentials.keySet();
  }

  private void logStart(long nanos) {
    LOG.atInfo()
        .addKeyValue("data", parts.config().data())
        .addKeyValue(
            "store",
            parts.config().replicated() == null
                ? parts.mover().serving().name()
                : StoreKind.REPLICATED.word())
        .addKeyValue("pins", parts.services().store().pinCount())
        .addKeyValue("millis", nanos / 1_000_000)
        .log(
            parts.config().replicated() == null
                ? "node is ready"
                : "this member is now the leader");
    if (parts.services().work().restoreMark().holdsUnpins()) {
      LOG.warn(
          "the store was restored from a backup; unpinning is suspended until you run"
              + " `pinfold backup release-unpins`");
    }
  }

  /// Returns the node's components.
  public NodeParts parts() {
    return parts;
  }

  /// Returns the write failure that a restart would fix. Returns null if writes work, or if a
  /// restart would not help yet. Reads continue in either case.
  public @Nullable Problem failure() {
    Database database = backends.database();
    Problem failure = database == null ? null : database.failure();
    if (failure == null) {
      failure = backends.loss();
    }
    if (failure == null || failure.kind() == Problem.Kind.CORRUPT) {
      return null;
    }
    boolean full = failure.code().equals("disk_full");
    return full && parts.config().data().toFile().getUsableSpace() < room() ? null : failure;
  }

  /// Returns the disk space that a restart needs to flush the write buffers.
  private long room() {
    return 2 * parts.config().memory().writeBufferBytes();
  }

  /// Returns the bound address of each listener, by name.
  public Map<String, InetSocketAddress> addresses() {
    Map<String, InetSocketAddress> addresses = new LinkedHashMap<>();
    for (Listener listener : listeners) {
      addresses.put(listener.name(), listener.address());
    }
    return addresses;
  }

  /// Reloads changed TLS certificates.
  void renewCertificates() {
    listeners.forEach(Listener::renew);
  }

  /// Shuts the node down. Further calls have no effect.
  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      closing.run();
      if (parts.config().replicated() == null) {
        LOG.info("node has stopped");
      }
    }
  }
}
