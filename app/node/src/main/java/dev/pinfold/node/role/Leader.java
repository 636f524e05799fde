package dev.pinfold.node.role;

import dev.pinfold.http.Router;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.cluster.IpfsDaemon;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.form.Spool;
import dev.pinfold.node.config.ClusterConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.value.Secret;
import dev.pinfold.node.documents.DocumentStore;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.metrics.AlertMetrics;
import dev.pinfold.node.metrics.ClassMetrics;
import dev.pinfold.node.metrics.HealthMetrics;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.metrics.PeerPoolMetrics;
import dev.pinfold.node.metrics.ReconcilerMetrics;
import dev.pinfold.node.metrics.SpaceMetrics;
import dev.pinfold.node.metrics.UsageMetrics;
import dev.pinfold.node.part.Components;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Backends;
import dev.pinfold.node.store.HotRanges;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.egress.EgressWarnings;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The role that writes. A standalone server has it for the life of the process, and a cluster
/// member for one Raft term. Sweeps, expiry, jobs and the optional parts run only here.
/// @param startNanos the monotonic time at which startup began
public record Leader(
    Store store,
    @Nullable DocumentStore documents,
    Jobs jobs,
    Housekeeping housekeeping,
    Readiness readiness,
    RoleApis apis,
    long startNanos) {

  private static final Logger LOG = LoggerFactory.getLogger(Leader.class);
  private static final String SELF = "node";

  /// How long optional components may delay the start of a standalone server, and a failover.
  private static final Duration STARTUP_GRACE = Duration.ofSeconds(5);

  private static final Duration FAILOVER_GRACE = Duration.ofMillis(300);

  /// Starts the components from the store upwards. `closing` stops them in reverse order.
  /// @param openDocuments returns the server's documents, or null if it has none
  /// @param scratch see [Part.Context]
  public static Leader start(
      ServerProcess process,
      List<Part> parts,
      Backends backends,
      Function<Services, @Nullable DocumentStore> openDocuments,
      Function<String, Path> scratch,
      Closing closing) {
    long startNanos = System.nanoTime();
    NodeConfig config = process.config();
    NodeMetrics metrics = process.metrics();
    Readiness readiness = new Readiness();
    readiness.hold(SELF, "starting");

    // 1. The optional parts prepare the data directory.
    List<Part.Starter> starters = new ArrayList<>();
    parts.forEach(part -> starters.add(part.prepare(config, closing)));

    // 2. The store, its services, the documents and the uploads.
    Store store = Store.open(config, backends, metrics, process.clock(), closing);
    parts.forEach(part -> part.verifyStore(store));
    Services services = store.services();
    readiness.check("store", store::unready);
    closing.add(
        "metrics", metrics.watch(store.pins(), services.peers(), services.owners(), store.mover()));
    closing.add(
        "metrics", metrics.offer(new ReconcilerMetrics(services.reconciler(), services.peers())));
    SettingsWatch.look(config.given(), config.member(), services.registry(), services.audit());
    ensureOwners(config, services);
    declareJoinToken(config, services);
    DocumentStore documents = openDocuments.apply(services);
    Spool spool = new Spool(scratch.apply("uploads"), config.ipfs().spoolBytes());
    Uploads uploads = createUploads(config, services, spool, closing);

    // 3. The optional parts.
    List<Part.Running> running = new ArrayList<>();
    Components components = new Components();
    Part.Context context =
        new Part.Context(
            store,
            documents,
            uploads,
            spool,
            readiness,
            scratch,
            components,
            new CopyOnWriteArrayList<>(),
            closing);
    closing.add("metrics", metrics.offer(components));
    running.add(new Part.Running(Router.EMPTY, components::alerts));
    running.add(new Part.Running(Router.EMPTY, store.alerts()));
    running.add(new Part.Running(Router.EMPTY, () -> Alert.ofTasks("", process.tasks().warning())));
    if (config.member() == null) {
      // A cluster reports the certificates of all its members in one alert.
      running.add(new Part.Running(Router.EMPTY, process.certificates()::alerts));
    }
    HotRanges hot = backends.hotRanges();
    closing.add("metrics", metrics.offer(hot));
    running.add(new Part.Running(Router.EMPTY, hot::alerts));
    for (Part.Starter starter : starters) {
      Part.Running part = starter.start(context);
      part.metrics().forEach(collector -> closing.add("metrics", metrics.offer(collector)));
      running.add(part);
    }

    // 4. Background work.
    HealthMonitor health = services.health();
    health.configure(scratch.apply("health"), HealthMonitor.CACHED_MAX);
    closing.add("pin health", health::close);
    if (health.isEnabled()) {
      closing.add("metrics", metrics.offer(new HealthMetrics(health)));
    }
    closing.add(
        "metrics", metrics.offer(new SpaceMetrics(services.peers(), services.work().space())));
    closing.add("metrics", metrics.offer(new PeerPoolMetrics(services.peers())));
    Housekeeping housekeeping = services.housekeeping();
    closing.add("housekeeping", housekeeping::close);
    UsageLedger ledger = new UsageLedger(services);
    closing.add("usage ledger", ledger.start());
    running.add(new Part.Running(Router.EMPTY, () -> Alert.all("usage", "", ledger.alerts())));
    EgressWarnings egress = new EgressWarnings(services.registry());
    running.add(
        new Part.Running(
            Router.EMPTY,
            () ->
                Alert.all(
                    "usage",
                    "",
                    egress.alerts(services.clock().instant(), services.owners()::nameOf))));
    closing.add("metrics", metrics.offer(new UsageMetrics(services, ledger)));
    closing.add(
        "metrics", metrics.offer(new ClassMetrics(services.peers(), services.classAlerts())));
    Jobs jobs = new Jobs(services);
    closing.add("jobs", jobs::close);
    jobs.start();
    if (uploads != null) {
      uploads.start();
    }

    // 5. The APIs. The caller connects them to listeners or to the relay.
    RoleApis apis = RoleApis.build(process, store, readiness, jobs, uploads, running, closing);
    if (apis.admin() != null) {
      closing.add("metrics", metrics.offer(new AlertMetrics(apis.admin())));
    }
    components.awaitFirstAttempts(config.member() == null ? STARTUP_GRACE : FAILOVER_GRACE);
    services.peers().markStarted();
    return new Leader(store, documents, jobs, housekeeping, readiness, apis, startNanos);
  }

  /// Creates the upload tracker. Returns null if no IPFS daemon is configured.
  private static @Nullable Uploads createUploads(
      NodeConfig config, Services services, Spool spool, Closing closing) {
    URI api = config.ipfs().addApi();
    if (api == null) {
      return null;
    }
    IpfsDaemon daemon = new IpfsDaemon(api, config.ipfs().authorizationHeader());
    closing.add("IPFS daemon", daemon::close);
    Uploads uploads =
        new Uploads(
            services.pins(),
            services.store(),
            services.byteQuotas(),
            services.peers(),
            services.registry(),
            daemon,
            spool,
            services.clock());
    closing.add("uploads", uploads::close);
    return uploads;
  }

  private static void ensureOwners(NodeConfig config, Services services) {
    ClusterConfig cluster = config.cluster();
    if (cluster.isOpen() || config.pinning().anonymous()) {
      services.owners().ensure(cluster.owner());
    }
    Stream.of(cluster.credentials(), config.pinning().credentials())
        .filter(Objects::nonNull)
        .flatMap(users -> users.keySet().stream())
        .map(cluster::ownerOf)
        .forEach(services.owners()::ensure);
  }

  private static void declareJoinToken(NodeConfig config, Services services) {
    Secret token = config.admin().joinToken();
    if (token != null) {
      services.owners().tokens().declareJoinToken(token.text());
    }
  }

  /// Reports readiness, starts the housekeeping and logs `message`. At shutdown, `closing` first
  /// withdraws readiness and ends the agents' long polls.
  public void announce(String message, Closing closing) {
    closing.add("waiting agents", services().work()::end);
    closing.add("readiness", () -> readiness.hold(SELF, "shutting down"));
    readiness.clear(SELF);
    // Its scan of all pins would compete with the startup for the processors.
    housekeeping.start();
    NodeConfig config = store.config();
    LOG.atInfo()
        .addKeyValue("data", config.data())
        .addKeyValue(
            "store",
            config.member() == null ? store.mover().serving().name() : config.store().word())
        .addKeyValue("pins", store.pins().pinCount())
        .addKeyValue("millis", (System.nanoTime() - startNanos) / 1_000_000)
        .log(message);
    if (services().work().restoreMark().holdsUnpins()) {
      LOG.warn(
          "the store was restored from a backup; unpinning is suspended until you run"
              + " `pinfold backup release-unpins`");
    }
  }

  public Services services() {
    return store.services();
  }

  /// Applies the owners and credentials of a reloaded configuration.
  public void take(NodeConfig changed) {
    ensureOwners(changed, services());
    declareJoinToken(changed, services());
    apis.policies().admit(changed);
  }
}
