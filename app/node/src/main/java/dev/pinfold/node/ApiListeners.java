package dev.pinfold.node;

import dev.pinfold.console.Console;
import dev.pinfold.http.AccessLog;
import dev.pinfold.http.Api;
import dev.pinfold.http.OwnerRateLimit;
import dev.pinfold.http.RequestObserver;
import dev.pinfold.http.Route;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.Alert;
import dev.pinfold.http.admin.Audit;
import dev.pinfold.http.admin.BackupResource;
import dev.pinfold.http.admin.ClusterResource;
import dev.pinfold.http.admin.FeedsResource;
import dev.pinfold.http.admin.Membership;
import dev.pinfold.http.admin.Metrics;
import dev.pinfold.http.admin.ShardsResource;
import dev.pinfold.http.admin.VolumesResource;
import dev.pinfold.http.cluster.ClusterApi;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.pinning.PinningApi;
import dev.pinfold.http.proxy.IpfsProxy;
import dev.pinfold.http.proxy.ProxiedDaemon;
import dev.pinfold.node.config.Endpoint;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.log.LineFile;
import dev.pinfold.node.metrics.Exposition;
import dev.pinfold.node.metrics.NodeMetrics;
import dev.pinfold.node.volume.VolumeWork;
import dev.pinfold.node.volume.VolumesPort;
import dev.pinfold.pins.service.Services;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the HTTP APIs of a node and one listener for each of them.
final class ApiListeners implements Listeners {

  /// The three APIs and the IPFS proxy.
  private static final int LISTENERS_MAX = 4;

  private final @Nullable LineFile access;
  private final Apis.Budgets budgets;
  private final Closing closing;
  private volatile @Nullable Apis apis;

  /// @param access the access log; null if disabled
  /// @param closing closes a listener's resources after the listener
  ApiListeners(@Nullable LineFile access, Apis.Budgets budgets, Closing closing) {
    this.budgets = budgets;
    this.access = access;
    this.closing = closing;
  }

  /// Replaces the accepted credentials with those of the given configuration.
  void admit(NodeConfig changed) {
    Apis made = apis;
    if (made != null) {
      made.admit(changed);
    }
  }

  /// Returns an observer that records request metrics and, if enabled, writes the access log.
  static RequestObserver observer(NodeMetrics metrics, @Nullable LineFile access, Clock clock) {
    RequestObserver counting =
        request ->
            metrics.request(
                request.api(),
                request.method(),
                request.route(),
                request.status(),
                request.nanos(),
                request.bytesSent());
    if (access == null) {
      return counting;
    }
    AccessLog log = new AccessLog(clock, access::write);
    return request -> {
      counting.handled(request);
      log.handled(request);
    };
  }

  @Override
  public List<Listener> of(NodeParts parts) {
    Map<String, Api> made = apis(parts, null);
    return listeners(parts.config(), endpoint -> Objects.requireNonNull(made.get(endpoint.api())));
  }

  /// Creates a listener for each enabled API.
  static List<Listener> listeners(NodeConfig config, Function<Endpoint, Api> apis) {
    int connections = Descriptors.connections(config.limits().connections(), LISTENERS_MAX);
    return config.endpoints().stream()
        .<Listener>map(
            endpoint -> new SocketListener(endpoint, apis.apply(endpoint), config, connections))
        .toList();
  }

  /// Builds the enabled APIs, keyed by name.
  /// @param membership null unless the store is replicated
  Map<String, Api> apis(NodeParts parts, @Nullable Membership membership) {
    NodeConfig config = parts.config();
    Services services = parts.services();
    ServerIdentity identity = Identity.of(services.registry(), new SecureRandom());
    Apis apis =
        new Apis(
            config,
            new Apis.Callers(
                services.owners()::find,
                services.owners().tokens()::holding,
                services.sessions()::token),
            parts.buckets() == null
                ? budgets
                : new Apis.Budgets(budgets.memory(), new OwnerRateLimit(_ -> 0, parts.buckets())),
            observer(parts.metrics(), access, services.clock()),
            services.clock());
    this.apis = apis;
    Map<String, Api> made = new HashMap<>();
    if (config.cluster().endpoint().enabled()) {
      Api api =
          apis.cluster(
              ClusterApi.ROUTES.bind(
                  new ClusterApi(
                      services.pins(),
                      services.owners(),
                      services.peers(),
                      services.sweeps(),
                      identity,
                      parts.uploads(),
                      services.collections(),
                      apis::issueToken,
                      config.admin().console(),
                      services.clock())));
      made.put(api.name(), api);
    }
    if (config.pinning().endpoint().enabled()) {
      Api api =
          apis.pinning(
              PinningApi.ROUTES.bind(
                  new PinningApi(
                      services.pins(),
                      services.owners(),
                      services.peers(),
                      config.pinning().delegates(),
                      config.pinning().highestPriority(),
                      config.admin().console(),
                      services.clock())));
      made.put(api.name(), api);
    }
    if (config.admin().endpoint().enabled()) {
      Api api =
          apis.admin(
              AdminApi.ROUTES
                  .bind(
                      new AdminApi(
                          services,
                          parts.jobs(),
                          parts.mover(),
                          front(parts.readiness(), parts.metrics()),
                          () -> alerts(parts, membership),
                          config.cluster().owner(),
                          config.pinning().highestPriority()))
                  .and(optionalRoutes(parts, membership)));
      made.put(api.name(), api);
    }
    Uploads uploads = parts.uploads();
    if (config.ipfsProxy().enabled() && uploads != null) {
      ProxiedDaemon daemon = new ProxiedDaemon(Objects.requireNonNull(config.ipfs().addApi()));
      // A daemon that needs no credentials must not see those of the cluster API.
      boolean authorizes = config.cluster().isOpen() || config.ipfs().addAuthorization() != null;
      closing.add("IPFS daemon of the proxy", daemon::close);
      Api api =
          apis.proxy(
              IpfsProxy.ROUTES.bind(
                  new IpfsProxy(
                      services.pins(),
                      services.owners(),
                      services.peers(),
                      new UploadHandler(uploads, services.clock()),
                      new Collecting(
                          services.peers(), services.collections(), identity, uploads.daemon()),
                      daemon,
                      uploads.daemon()::resolve,
                      authorizes)));
      made.put(api.name(), api);
    }
    return made;
  }

  private static Router optionalRoutes(NodeParts parts, @Nullable Membership membership) {
    Services services = parts.services();
    Audit audit = new Audit(services.audit());
    VolumeWork volume = parts.volume();
    return VolumesResource.ROUTES
        .bind(
            volume == null
                ? new VolumesResource(null, null, audit)
                : new VolumesResource(new VolumesPort(volume), volume.checkpointing(), audit))
        .and(ClusterResource.ROUTES.bind(new ClusterResource(membership, audit)))
        .and(ShardsResource.ROUTES.bind(new ShardsResource(parts.shards(), audit)))
        .and(
            BackupResource.ROUTES.bind(
                new BackupResource(
                    parts.backups(), services.work().restoreMark(), services.store(), audit)))
        .and(FeedsResource.ROUTES.bind(new FeedsResource(parts.feeds(), services, audit)));
  }

  private static List<Alert> alerts(NodeParts parts, @Nullable Membership membership) {
    List<Alert> alerts = new ArrayList<>();
    if (membership != null) {
      alerts.addAll(Alert.all("members", "", membership.alerts()));
    }
    if (parts.shards() != null) {
      alerts.addAll(Alert.all("shards", "", parts.shards().alerts()));
    }
    if (parts.backups() != null) {
      alerts.addAll(Alert.all("backup", "", parts.backups().status().alerts()));
    }
    if (parts.services().work().restoreMark().holdsUnpins()) {
      alerts.add(new Alert("backup", "unpins_held", "", ""));
    }
    if (parts.volume() != null) {
      alerts.addAll(new VolumesPort(parts.volume()).alerts());
    }
    long now = parts.services().clock().millis();
    parts
        .feeds()
        .all()
        .forEach(
            feed ->
                alerts.addAll(
                    Alert.all(
                        "feeds", feed.plan().name(), feed.status().alerts(feed.plan(), now))));
    return alerts;
  }

  /// Returns the routes that an API declares.
  static List<Route> declared(String api) {
    return switch (api) {
      case "cluster" -> ClusterApi.ROUTES.declared();
      case "pinning" -> PinningApi.ROUTES.declared();
      case "ipfs-proxy" -> IpfsProxy.ROUTES.declared();
      default ->
          Stream.<Routes<?>>of(
                  AdminApi.ROUTES,
                  VolumesResource.ROUTES,
                  ClusterResource.ROUTES,
                  ShardsResource.ROUTES,
                  BackupResource.ROUTES,
                  FeedsResource.ROUTES)
              .flatMap(routes -> routes.declared().stream())
              .toList();
    };
  }

  static AdminApi.Front front(Readiness readiness, NodeMetrics metrics) {
    return new AdminApi.Front(
        () -> reasons(readiness), accept -> scrape(metrics, accept), new Console());
  }

  private static List<String> reasons(Readiness readiness) {
    return readiness.reasons().entrySet().stream()
        .map(reason -> reason.getKey() + ": " + reason.getValue())
        .toList();
  }

  private static Metrics.Scrape scrape(NodeMetrics metrics, @Nullable String accept) {
    Exposition exposition = metrics.scrape(accept);
    return new Metrics.Scrape(exposition.bytes(), exposition.contentType());
  }
}
