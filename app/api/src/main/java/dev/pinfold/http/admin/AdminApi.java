package dev.pinfold.http.admin;

import dev.pinfold.http.ApiDescription;
import dev.pinfold.http.Greeting;
import dev.pinfold.http.Handler;
import dev.pinfold.http.Router;
import dev.pinfold.http.rights.RouteRights;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes of the admin API. Errors are RFC 9457 problem details, see
/// [dev.pinfold.http.ErrorShape#problemDetails].
/// Thread-safe.
public final class AdminApi {

  private static final Greeting GREETING =
      new Greeting(
          "Pinfold's admin API",
          "Agents and the pinfold command connect to this address.",
          "pinfold doctor",
          List.of(
              "/ serves the web console to browsers",
              "/health/ready reports readiness",
              "/metrics serves Prometheus metrics",
              "/openapi.yaml describes the API"));

  private final Router.Builder routes;
  private volatile @Nullable Checkpoints checkpoints;
  private volatile @Nullable Backups backups;
  private volatile @Nullable Membership membership;
  private volatile @Nullable Shards shards;
  private volatile @Nullable Volumes volumes;
  private volatile Feeds feeds = List::of;

  /// The handlers that each process serves locally and without authentication.
  /// @param readiness serves `GET /health/ready`
  /// @param metrics serves `GET /metrics`
  /// @param console serves `/` to browsers, and `GET /console/{file...}`
  public record Front(Readiness readiness, Metrics metrics, Handler console) {}

  /// Creates the API.
  /// @param importOwner the default owner for imports, created if necessary; null if each import
  ///     must name an owner
  /// @param highest the highest priority that owners may request
  public AdminApi(
      Services services,
      Jobs jobs,
      Mover mover,
      Front front,
      @Nullable String importOwner,
      Priority highest) {
    PinService service = services.pins();
    PinStore store = services.store();
    Owners owners = services.owners();
    Peers peers = services.peers();
    Clock clock = services.clock();
    Audit audit = new Audit(services.audit());
    EditJson edits = new EditJson(clock, highest);
    this.routes = Router.builder(RouteRights.ADMIN);
    front(routes, front);
    session(new SessionResource(services.sessions()));
    requests(new RequestsResource(services, edits));
    jobs(new JobsResource(jobs, owners, edits, audit));
    overview(
        new OverviewResource(services),
        new AlertsResource(
            services,
            front.readiness(),
            mover,
            () -> feeds,
            () -> backups,
            () -> membership,
            () -> shards,
            () -> volumes));
    owners(
        new OwnersResource(owners, services.departures(), store, audit),
        new TokensResource(owners, clock, audit));
    peers(
        new PeersResource(peers, services.sweeps(), store, audit),
        new AgentResource(services.work(), services.collections(), peers, store, clock));
    pins(new PinsResource(services), new OwnedPinsResource(service, owners, clock));
    bulk(new BulkResource(service, owners, clock));
    whole(
        new ImportResource(service, owners, importOwner, clock, audit),
        new ExportResource(store),
        new ChangesResource(store, owners));
    routes.get("/v1/state", new StateResource(mover.serving(), clock)::export);
    move(new MoveResource(mover, audit));
    checkpoints(new CheckpointsResource(() -> checkpoints, audit));
    backup(new BackupResource(() -> backups, services.work().restoreMark(), store, audit));
    cluster(new ClusterResource(() -> membership, audit));
    shards(new ShardsResource(() -> shards, audit));
    feeds(new FeedsResource(() -> feeds, clock, audit));
    routes.get("/v1/search", new SearchResource(services, () -> feeds)::search);
    routes.get("/v1/events", new EventsResource(services.audit())::list);
  }

  private static void front(Router.Builder routes, Front front) {
    HealthResource health = new HealthResource(front.readiness(), front.metrics());
    routes
        .openGet(
            "/",
            exchange ->
                (Greeting.isForBrowser(exchange) ? front.console() : GREETING).handle(exchange))
        .openGet("/console/{file...}", front.console())
        .openGet("/health/live", health::live)
        .openGet("/health/ready", health::ready)
        .openGet("/metrics", health::metrics)
        .openGet("/openapi.yaml", ApiDescription.of("admin"));
  }

  private void owners(OwnersResource owners, TokensResource tokens) {
    routes
        .get("/v1/owners", owners::list)
        .post("/v1/owners", owners::create)
        .get("/v1/owners/{name}", owners::get)
        .patch("/v1/owners/{name}", owners::change)
        .delete("/v1/owners/{name}", owners::remove)
        .post("/v1/owners/{name}/hand-over", owners::handOver)
        .get("/v1/owners/{name}/tokens", tokens::list)
        .post("/v1/owners/{name}/tokens", tokens::issue)
        .get("/v1/tokens", tokens::listOfServer)
        .post("/v1/tokens", tokens::issueForServer)
        .delete("/v1/tokens/{id}", tokens::revoke);
  }

  private void peers(PeersResource peers, AgentResource agent) {
    routes
        .get("/v1/peers", peers::list)
        .get("/v1/peers/{peer}", peers::get)
        .put("/v1/peers/{peer}", agent::heartbeat)
        .delete("/v1/peers/{peer}", peers::remove)
        .get("/v1/peers/{peer}/work", agent::work)
        .post("/v1/peers/{peer}/acks", agent::acknowledge)
        .get("/v1/peers/{peer}/placements", agent::placements)
        .post("/v1/peers/{peer}/drift", agent::drift);
  }

  private void pins(PinsResource pins, OwnedPinsResource owned) {
    routes
        .get("/v1/pins", pins::list)
        .get("/v1/placements", pins::unsettled)
        .get("/v1/pins/count", pins::count)
        .get("/v1/pins/{cid}", pins::get)
        .get("/v1/pins/{cid}/events", pins::events)
        .post("/v1/pins/{cid}/recover", pins::recover)
        .get("/v1/owners/{owner}/pins/{cid}", owned::get)
        .put("/v1/owners/{owner}/pins/{cid}", owned::put)
        .delete("/v1/owners/{owner}/pins/{cid}", owned::delete);
  }

  private void session(SessionResource session) {
    routes
        .get("/v1/session", session::get)
        .post("/v1/session", session::begin)
        .delete("/v1/session", session::end);
  }

  private void requests(RequestsResource requests) {
    routes
        .post("/v1/requests", requests::add)
        .patch("/v1/requests/{id}", requests::change)
        .delete("/v1/requests/{id}", requests::remove);
  }

  private void jobs(JobsResource jobs) {
    routes
        .get("/v1/jobs", jobs::list)
        .post("/v1/jobs", jobs::begin)
        .get("/v1/jobs/{id}", jobs::get)
        .post("/v1/jobs/{id}/stop", jobs::stop);
  }

  private void overview(OverviewResource overview, AlertsResource alerts) {
    routes
        .get("/v1/overview", overview::counts)
        .get("/v1/history", overview::history)
        .get("/v1/alerts", alerts::list)
        .get("/v1/volumes", new VolumesResource(() -> volumes)::status);
  }

  private void bulk(BulkResource bulk) {
    routes
        .post("/v1/owners/{owner}/bulk/pin", bulk::pin)
        .post("/v1/owners/{owner}/bulk/unpin", bulk::unpin)
        .post("/v1/owners/{owner}/bulk/status", bulk::status);
  }

  private void whole(ImportResource imports, ExportResource exports, ChangesResource feed) {
    routes
        .post("/v1/import", imports::run)
        .get("/v1/export", exports::export)
        .get("/v1/changes", feed::changes)
        .get("/v1/statistics", feed::statistics);
  }

  private void move(MoveResource move) {
    routes
        .get("/v1/move", move::status)
        .post("/v1/move", move::begin)
        .patch("/v1/move", move::limit)
        .post("/v1/move/pause", move::pause)
        .post("/v1/move/resume", move::resume)
        .post("/v1/move/switch", move::switchOver)
        .post("/v1/move/back", move::back)
        .post("/v1/move/finalise", move::finalise)
        .post("/v1/move/abort", move::abort);
  }

  private void checkpoints(CheckpointsResource resource) {
    routes.get("/v1/checkpoints", resource::list).post("/v1/checkpoints", resource::make);
  }

  private void backup(BackupResource backup) {
    routes
        .get("/v1/backup", backup::status)
        .post("/v1/backup/verify", backup::verify)
        .post("/v1/backup/release-unpins", backup::releaseUnpins);
  }

  private void feeds(FeedsResource resource) {
    routes
        .get("/v1/feeds", resource::list)
        .get("/v1/feeds/{name}", resource::get)
        .get("/v1/feeds/{name}/refused", resource::refused)
        .post("/v1/feeds/{name}/pause", resource::pause)
        .post("/v1/feeds/{name}/resume", resource::resume)
        .post("/v1/feeds/{name}/check", resource::check)
        .post("/v1/feeds/{name}/rebuild", resource::rebuild);
  }

  private void cluster(ClusterResource cluster) {
    routes
        .get("/v1/cluster", cluster::status)
        .put("/v1/cluster/members/{name}", cluster::add)
        .delete("/v1/cluster/members/{name}", cluster::remove)
        .post("/v1/cluster/transfer", cluster::transfer)
        .post("/v1/cluster/compare", cluster::compare);
  }

  private void shards(ShardsResource resource) {
    routes
        .get("/v1/shards", resource::status)
        .get("/v1/shards/plan", resource::plan)
        .post("/v1/shards/plan", resource::apply)
        .post("/v1/shards/{shard}/split", resource::split)
        .put("/v1/shards/nodes/{name}/drain", resource::drain)
        .delete("/v1/shards/nodes/{name}/drain", resource::keep);
  }

  /// Returns the routes that each cluster member serves locally, even without a leader.
  public static Router ofMember(Front front, Membership membership) {
    Router.Builder own = Router.builder(RouteRights.ADMIN);
    front(own, front);
    return own.get("/v1/cluster", exchange -> ClusterResource.status(exchange, membership)).build();
  }

  /// Enables the cluster membership routes. Otherwise they report that the store is not replicated.
  public AdminApi withMembership(@Nullable Membership given) {
    membership = given;
    return this;
  }

  /// Enables the shard routes. Otherwise they report that sharding is not configured.
  public AdminApi withShards(@Nullable Shards given) {
    shards = given;
    return this;
  }

  /// Enables the feed routes and index-backed search.
  public AdminApi withFeeds(Feeds given) {
    feeds = given;
    return this;
  }

  /// Enables the backup routes. Otherwise they report that backups are not configured.
  public AdminApi withBackups(@Nullable Backups given) {
    backups = given;
    return this;
  }

  /// Enables the volume routes. Otherwise they report that no volume is configured.
  public AdminApi withVolumes(@Nullable Volumes given) {
    volumes = given;
    return this;
  }

  /// Enables the checkpoint routes. Otherwise they report that no volume is configured.
  public AdminApi with(@Nullable Checkpoints given) {
    checkpoints = given;
    return this;
  }

  /// Returns the routes, for [dev.pinfold.http.Api.Builder#router].
  public Router router() {
    return routes.build();
  }
}
