package dev.pinfold.node.role;

import dev.pinfold.http.Api;
import dev.pinfold.http.Route;
import dev.pinfold.http.Router;
import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.OwnerRoutes;
import dev.pinfold.http.cluster.ClusterApi;
import dev.pinfold.http.cluster.Collecting;
import dev.pinfold.http.cluster.ServerIdentity;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.limit.OwnerRateLimit;
import dev.pinfold.http.pinning.PinningApi;
import dev.pinfold.http.proxy.IpfsProxy;
import dev.pinfold.http.proxy.ProxiedDaemon;
import dev.pinfold.http.published.PublishedPinsets;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.node.lifecycle.Readiness;
import dev.pinfold.node.listen.Apis;
import dev.pinfold.node.part.Part;
import dev.pinfold.node.store.Store;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The HTTP APIs of a leader or a follower.
/// @param policies the credentials and limits that they share
/// @param admin null if no port serves routes of the admin API
public record RoleApis(Apis policies, Map<String, Api> byName, @Nullable AdminApi admin) {

  /// Returns the routes that an API declares, whether or not a role is running.
  public static List<Route> declared(String api, List<Part> parts) {
    return switch (api) {
      case "cluster" -> ClusterApi.ROUTES.declared();
      case "pinning" -> PinningApi.ROUTES.declared();
      case "ipfs-proxy" -> IpfsProxy.ROUTES.declared();
      case "admin" ->
          Stream.concat(Stream.of(AdminApi.ROUTES), parts.stream().<Routes<?>>map(Part::routes))
              .flatMap(routes -> routes.declared().stream())
              .toList();
      default -> throw new IllegalArgumentException("Unknown API: " + api);
    };
  }

  /// Returns the routes on an API's port. The public port adds the owners' routes to its own.
  public static List<Route> served(String api, List<Part> parts) {
    List<Route> routes = new ArrayList<>(declared(api, parts));
    if (api.equals("pinning")) {
      declared("admin", parts).stream()
          .filter(route -> OwnerRoutes.includes(route) && !route.name().equals("GET /"))
          .forEach(routes::add);
    }
    return routes;
  }

  /// Builds the enabled APIs.
  /// @param uploads tracks content added through the IPFS daemon; null without a daemon
  static RoleApis build(
      ServerProcess process,
      Store store,
      Readiness readiness,
      Jobs jobs,
      @Nullable Uploads uploads,
      List<Part.Running> parts,
      Closing closing) {
    NodeConfig config = process.config();
    Apis.Budgets budgets = process.budgets();
    Services services = store.services();
    ServerIdentity identity =
        Identity.of(services.registry(), new SecureRandom())
            .withLocalPeer(config.ipfs().localPeer());
    Apis apis =
        new Apis(
            config,
            new Apis.Callers(
                services.owners()::find,
                services.owners().tokens()::holding,
                services.sessions()::token,
                services.owners().tokens()::configure),
            store.buckets() == null
                ? budgets
                : new Apis.Budgets(
                    budgets.memory(),
                    budgets.admission(),
                    new OwnerRateLimit(_ -> 0, store.buckets())),
            process.observer(),
            services.clock());
    Map<String, Api> made = new HashMap<>();
    if (config.cluster().endpoint().enabled()) {
      Api api =
          apis.cluster(
              ClusterApi.ROUTES.bind(
                  new ClusterApi(
                      services,
                      identity,
                      uploads,
                      new Collecting(services, identity, uploads == null ? null : uploads.daemon()),
                      config.pinning().highestPriority(),
                      apis::issueToken,
                      config.admin().console(),
                      services.clock())));
      made.put(api.name(), api);
    }
    AdminApi admin = null;
    Router adminRoutes = Router.EMPTY;
    if (config.admin().endpoint().enabled() || config.pinning().servesOwners()) {
      admin =
          new AdminApi(
              services,
              jobs,
              store.mover(),
              config.ipfs().gatewayUrl(),
              process.front(readiness),
              () -> parts.stream().flatMap(part -> part.alerts().get().stream()).toList(),
              config.cluster().owner(),
              config.pinning().highestPriority(),
              config.pinning().url());
      adminRoutes =
          parts.stream().map(Part.Running::routes).reduce(AdminApi.ROUTES.bind(admin), Router::and);
    }
    if (config.admin().endpoint().enabled()) {
      Api api = apis.admin(adminRoutes);
      made.put(api.name(), api);
    }
    if (config.pinning().endpoint().enabled()) {
      PublishedPinsets published = new PublishedPinsets(services);
      closing.add("published pinsets", published::close);
      Api api =
          apis.pinning(
              PinningApi.ROUTES.bind(
                  new PinningApi(
                      services.pins(),
                      services.store(),
                      services.quotaFailures(),
                      services.owners(),
                      services.peers(),
                      config.pinning().delegates(),
                      config.pinning().highestPriority(),
                      apis::issuePinningToken,
                      published,
                      config.pinning().ownerApi() ? URI.create("/") : config.admin().console(),
                      services.clock())),
              adminRoutes);
      made.put(api.name(), api);
    }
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
                      services.store(),
                      services.owners(),
                      services.peers(),
                      new UploadHandler(uploads),
                      new Collecting(services, identity, uploads.daemon()),
                      daemon,
                      uploads.daemon()::resolve,
                      authorizes)));
      made.put(api.name(), api);
    }
    return new RoleApis(apis, made, admin);
  }
}
