package dev.pinfold.http.admin;

import static dev.pinfold.http.Access.ADMINISTER;
import static dev.pinfold.http.Access.JOIN;
import static dev.pinfold.http.Access.OWNER_ADMINISTER;
import static dev.pinfold.http.Access.OWNER_PIN;
import static dev.pinfold.http.Access.OWNER_READ;
import static dev.pinfold.http.Access.PEER_PIN;
import static dev.pinfold.http.Access.PEER_READ;
import static dev.pinfold.http.Access.PIN;
import static dev.pinfold.http.Access.READ;
import static dev.pinfold.http.ForwardingPolicy.FOLLOWER;
import static dev.pinfold.http.ForwardingPolicy.ONCE;
import static dev.pinfold.http.ForwardingPolicy.OPERATION;
import static dev.pinfold.http.ForwardingPolicy.RETRY;
import static dev.pinfold.http.limit.BodyLimit.NONE;
import static dev.pinfold.http.limit.BodyLimit.STREAM;
import static dev.pinfold.http.limit.BodyLimit.kib;
import static dev.pinfold.http.limit.BodyLimit.lines;

import dev.pinfold.http.Routes;
import dev.pinfold.http.admin.owners.ClassesResource;
import dev.pinfold.http.admin.owners.OwnerGatewayResource;
import dev.pinfold.http.admin.owners.OwnerHealthResource;
import dev.pinfold.http.admin.owners.OwnersResource;
import dev.pinfold.http.admin.owners.TiersResource;
import dev.pinfold.http.admin.owners.TokensResource;
import dev.pinfold.http.admin.owners.UsageResource;
import dev.pinfold.http.admin.peers.AgentBackupResource;
import dev.pinfold.http.admin.peers.AgentResource;
import dev.pinfold.http.admin.peers.CapacityResource;
import dev.pinfold.http.admin.peers.OtherPinsResource;
import dev.pinfold.http.admin.peers.PeersResource;
import dev.pinfold.http.admin.peers.RebalanceResource;
import dev.pinfold.http.admin.peers.RepairResource;
import dev.pinfold.http.admin.peers.ScrubResource;
import dev.pinfold.http.admin.pins.BulkResource;
import dev.pinfold.http.admin.pins.ChangesResource;
import dev.pinfold.http.admin.pins.EditJson;
import dev.pinfold.http.admin.pins.JobsResource;
import dev.pinfold.http.admin.pins.OwnedPinsResource;
import dev.pinfold.http.admin.pins.PinsResource;
import dev.pinfold.http.admin.pins.PublicationsResource;
import dev.pinfold.http.admin.pins.RequestsResource;
import dev.pinfold.http.admin.pins.StatesResource;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.transfer.ExportResource;
import dev.pinfold.http.admin.transfer.ImportResource;
import dev.pinfold.http.admin.transfer.MoveResource;
import dev.pinfold.http.admin.transfer.StateResource;
import dev.pinfold.http.limit.BodyLimit;
import dev.pinfold.http.published.Publications;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.hosts.PeerGateways;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.OtherPinRequests;
import java.net.URI;
import java.time.Clock;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The routes of the admin API. Errors are RFC 9457 problem details, see
/// [dev.pinfold.http.error.ErrorShape#problemDetails]. Thread-safe.
public final class AdminApi {

  /// An agent sends at most 1,000 reports in a request.
  private static final BodyLimit REPORTS = new BodyLimit(BodyLimit.Form.LINES, 64 << 10, 1_000);

  /// All routes except those of optional parts, whose resources declare their own. The handlers of
  /// `OWNER_` routes restrict an owner through `Scope`.
  public static final Routes<AdminApi> ROUTES =
      LocalResource.ROUTES
          .<AdminApi>within(a -> a.front)
          .add("GET /v1/owners", READ, RETRY, a -> a.owners::list)
          .add("POST /v1/owners", ADMINISTER, ONCE, kib(16), a -> a.owners::create)
          .add("GET /v1/owners/{name}", OWNER_READ, RETRY, a -> a.owners::get)
          .add("PATCH /v1/owners/{name}", ADMINISTER, ONCE, kib(16), a -> a.owners::change)
          .add("DELETE /v1/owners/{name}", ADMINISTER, ONCE, NONE, a -> a.owners::remove)
          .add(
              "POST /v1/owners/{name}/hand-over",
              ADMINISTER,
              ONCE,
              kib(16),
              a -> a.owners::handOver)
          .add("GET /v1/owners/{name}/health", OWNER_READ, RETRY, a -> a.ownerHealth::get)
          .add("GET /v1/owners/{name}/gateway", OWNER_READ, RETRY, a -> a.ownerGateway::get)
          .add(
              "PATCH /v1/owners/{name}/gateway",
              OWNER_PIN,
              ONCE,
              kib(16),
              a -> a.ownerGateway::change)
          .add(
              "POST /v1/owners/{name}/links",
              OWNER_PIN,
              ONCE,
              kib(16),
              a -> a.ownerGateway::createLink)
          .add(
              "DELETE /v1/owners/{name}/links",
              OWNER_PIN,
              ONCE,
              NONE,
              a -> a.ownerGateway::revokeLinks)
          .add("GET /v1/owners/{name}/tokens", OWNER_READ, RETRY, a -> a.tokens::list)
          .add(
              "POST /v1/owners/{name}/tokens",
              OWNER_ADMINISTER,
              ONCE,
              kib(16),
              a -> a.tokens::issue)
          .add("GET /v1/tokens", READ, RETRY, a -> a.tokens::listOfServer)
          .add("POST /v1/tokens", ADMINISTER, ONCE, kib(16), a -> a.tokens::issueForServer)
          .add("DELETE /v1/tokens/{id}", OWNER_ADMINISTER, ONCE, NONE, a -> a.tokens::revoke)
          .add("GET /v1/publications", READ, RETRY, a -> a.publications::list)
          .add("PUT /v1/publications/{name}", ADMINISTER, ONCE, kib(4), a -> a.publications::put)
          .add(
              "DELETE /v1/publications/{name}", ADMINISTER, ONCE, NONE, a -> a.publications::remove)
          .add("GET /v1/peers", READ, RETRY, a -> a.peers::list)
          .add("GET /v1/peers/{peer}", READ, RETRY, a -> a.peers::get)
          .add("GET /v1/peers/{peer}/last-replicas", READ, RETRY, a -> a.peers::lastReplicas)
          .add("GET /v1/peers/{peer}/mode", READ, RETRY, a -> a.repair::mode)
          .add("PUT /v1/peers/{peer}/mode", ADMINISTER, RETRY, kib(4), a -> a.repair::setMode)
          .add("PUT /v1/peers/{peer}/tags", ADMINISTER, RETRY, kib(256), a -> a.repair::setTags)
          .add("GET /v1/outage-impact", READ, RETRY, a -> a.repair::impact)
          .add("GET /v1/repair", READ, RETRY, a -> a.repair::status)
          .add("POST /v1/repair/resume", ADMINISTER, ONCE, NONE, a -> a.repair::resume)
          .add("GET /v1/rebalance", READ, RETRY, a -> a.rebalance::get)
          .add("PUT /v1/rebalance", ADMINISTER, RETRY, kib(4), a -> a.rebalance::start)
          .add("DELETE /v1/rebalance", ADMINISTER, ONCE, NONE, a -> a.rebalance::stop)
          .add("GET /v1/rebalance/plan", READ, RETRY, a -> a.rebalance::plan)
          .add("PUT /v1/peers/{peer}", PEER_PIN, RETRY, kib(256), a -> a.agent::heartbeat)
          .add("DELETE /v1/peers/{peer}", ADMINISTER, ONCE, NONE, a -> a.peers::remove)
          .add("POST /v1/peers/{peer}/enrollment", JOIN, RETRY, kib(4), a -> a.tokens::enroll)
          .add("GET /v1/peers/{peer}/work", PEER_PIN, RETRY, a -> a.agent::work)
          .add("POST /v1/peers/{peer}/acks", PEER_PIN, RETRY, REPORTS, a -> a.agent::acknowledge)
          .add("GET /v1/peers/{peer}/placements", PEER_READ, RETRY, a -> a.agent::placements)
          .add("GET /v1/peers/{peer}/digests", PEER_READ, RETRY, a -> a.agent::digests)
          .add("POST /v1/peers/{peer}/drift", PEER_PIN, RETRY, REPORTS, a -> a.agent::drift)
          .add("POST /v1/peers/{peer}/exports/{id}", PEER_PIN, ONCE, STREAM, a -> a.backup::receive)
          .add("GET /v1/peers/{peer}/backup/{cid}", PEER_PIN, RETRY, a -> a.backup::read)
          .add("GET /v1/capacity", READ, RETRY, a -> a.capacity::get)
          .add("POST /v1/peers/{peer}/gc", ADMINISTER, ONCE, NONE, a -> a.capacity::collect)
          .add("GET /v1/peers/{peer}/protected", PEER_PIN, RETRY, a -> a.capacity::protectedPins)
          .add(
              "POST /v1/peers/{peer}/other-pins/list",
              ADMINISTER,
              ONCE,
              NONE,
              a -> a.otherPins::list)
          .add(
              "POST /v1/peers/{peer}/other-pins/remove",
              ADMINISTER,
              ONCE,
              kib(128),
              a -> a.otherPins::remove)
          .add(
              "PUT /v1/peers/{peer}/other-pins",
              PEER_PIN,
              RETRY,
              kib(512),
              a -> a.otherPins::report)
          .add("POST /v1/gc/pause", ADMINISTER, RETRY, NONE, a -> a.capacity::pause)
          .add("POST /v1/gc/resume", ADMINISTER, RETRY, NONE, a -> a.capacity::resume)
          .add("GET /v1/peers/{peer}/scrub", PEER_READ, RETRY, a -> a.scrubs::get)
          .add("PUT /v1/peers/{peer}/scrub", PEER_PIN, RETRY, kib(256), a -> a.scrubs::report)
          .add("POST /v1/peers/{peer}/scrub", ADMINISTER, RETRY, NONE, a -> a.scrubs::request)
          .add("GET /v1/pins", OWNER_READ, FOLLOWER, a -> a.pins::list)
          .add("GET /v1/placements", READ, RETRY, a -> a.pins::unsettled)
          .add("GET /v1/pins/count", OWNER_READ, FOLLOWER, a -> a.pins::count)
          .add("GET /v1/pins/retrying", OWNER_READ, RETRY, a -> a.states::retrying)
          .add("GET /v1/pins/states", OWNER_READ, RETRY, a -> a.states::counts)
          .add("GET /v1/pins/{cid}", OWNER_READ, FOLLOWER, a -> a.pins::get)
          .add("GET /v1/pins/{cid}/events", OWNER_READ, FOLLOWER, a -> a.pins::events)
          .add("GET /v1/pins/{cid}/access", OWNER_READ, FOLLOWER, a -> a.pins::access)
          .add("GET /v1/pins/{cid}/link", OWNER_READ, RETRY, a -> a.ownerGateway::offerLink)
          .add("POST /v1/pins/{cid}/recover", OWNER_PIN, ONCE, NONE, a -> a.pins::recover)
          .add("GET /v1/owners/{owner}/pins/{cid}", READ, FOLLOWER, a -> a.owned::get)
          .add("PUT /v1/owners/{owner}/pins/{cid}", PIN, OPERATION, kib(256), a -> a.owned::put)
          .add(
              "DELETE /v1/owners/{owner}/pins/{cid}",
              PIN,
              OPERATION,
              kib(256),
              a -> a.owned::delete)
          .add("GET /v1/session", OWNER_READ, RETRY, a -> a.session::get)
          .add("POST /v1/session", OWNER_READ, RETRY, NONE, a -> a.session::begin)
          .add("DELETE /v1/session", OWNER_READ, RETRY, NONE, a -> a.session::end)
          .add("POST /v1/requests", OWNER_PIN, OPERATION, kib(256), a -> a.requests::add)
          .add("PATCH /v1/requests/{id}", OWNER_PIN, OPERATION, kib(256), a -> a.requests::change)
          .add("DELETE /v1/requests/{id}", OWNER_PIN, OPERATION, NONE, a -> a.requests::remove)
          .add("GET /v1/jobs", OWNER_READ, RETRY, a -> a.jobs::list)
          .add("POST /v1/jobs", OWNER_PIN, ONCE, kib(2048), a -> a.jobs::begin)
          .add("GET /v1/jobs/{id}", OWNER_READ, RETRY, a -> a.jobs::get)
          .add("POST /v1/jobs/{id}/stop", OWNER_PIN, RETRY, NONE, a -> a.jobs::stop)
          .add("GET /v1/classes", READ, RETRY, a -> a.classes::list)
          .add("GET /v1/tiers", READ, RETRY, a -> a.tiers::list)
          .add("GET /v1/usage", OWNER_READ, RETRY, a -> a.usage::list)
          .add("POST /v1/usage/reopen", ADMINISTER, ONCE, NONE, a -> a.usage::reopen)
          .add("GET /v1/clock", READ, RETRY, a -> a.clock::get)
          .add("PUT /v1/clock", ADMINISTER, RETRY, kib(4), a -> a.clock::confirm)
          .add("GET /v1/overview", READ, RETRY, a -> a.overview::counts)
          .add("GET /v1/history", READ, RETRY, a -> a.overview::history)
          .add("GET /v1/alerts", READ, RETRY, a -> a.alerts::list)
          .add("POST /v1/owners/{owner}/bulk/pin", PIN, ONCE, lines(128), a -> a.bulk::pin)
          .add("POST /v1/owners/{owner}/bulk/unpin", PIN, ONCE, lines(128), a -> a.bulk::unpin)
          .add("POST /v1/owners/{owner}/bulk/status", READ, RETRY, lines(128), a -> a.bulk::status)
          .add("POST /v1/import", PIN, ONCE, STREAM, a -> a.imports::run)
          .add("GET /v1/export", READ, FOLLOWER, a -> a.exports::export)
          .add("GET /v1/changes", READ, RETRY, a -> a.changes::changes)
          .add("GET /v1/statistics", READ, RETRY, a -> a.changes::statistics)
          .add("GET /v1/move", READ, RETRY, a -> a.move::status)
          .add("POST /v1/move", ADMINISTER, ONCE, kib(4), a -> a.move::begin)
          .add("PATCH /v1/move", ADMINISTER, ONCE, kib(4), a -> a.move::limit)
          .add("POST /v1/move/pause", ADMINISTER, ONCE, NONE, a -> a.move::pause)
          .add("POST /v1/move/resume", ADMINISTER, ONCE, NONE, a -> a.move::resume)
          .add("POST /v1/move/switch", ADMINISTER, ONCE, NONE, a -> a.move::switchOver)
          .add("POST /v1/move/back", ADMINISTER, ONCE, NONE, a -> a.move::back)
          .add("POST /v1/move/finalise", ADMINISTER, ONCE, NONE, a -> a.move::finalise)
          .add("POST /v1/move/abort", ADMINISTER, ONCE, NONE, a -> a.move::abort)
          .add("GET /v1/state", ADMINISTER, FOLLOWER, a -> a.state::export)
          .add("GET /v1/events", READ, FOLLOWER, a -> a.events::list);

  private final LocalResource front;
  private final SessionResource session;
  private final RequestsResource requests;
  private final JobsResource jobs;
  private final OverviewResource overview;
  private final UsageResource usage;
  private final ClockResource clock;
  private final ClassesResource classes;
  private final TiersResource tiers;
  private final AlertsResource alerts;
  private final OwnersResource owners;
  private final OwnerHealthResource ownerHealth;
  private final OwnerGatewayResource ownerGateway;
  private final TokensResource tokens;
  private final PublicationsResource publications;
  private final PeersResource peers;
  private final RepairResource repair;
  private final RebalanceResource rebalance;
  private final AgentResource agent;
  private final AgentBackupResource backup;
  private final ScrubResource scrubs;
  private final CapacityResource capacity;
  private final OtherPinsResource otherPins;
  private final PinsResource pins;
  private final StatesResource states;
  private final OwnedPinsResource owned;
  private final BulkResource bulk;
  private final ImportResource imports;
  private final ExportResource exports;
  private final ChangesResource changes;
  private final StateResource state;
  private final MoveResource move;
  private final EventsResource events;

  /// Creates the API.
  ///
  /// @param gateway the base URL of links to content; null for no links
  /// @param alerts supplies the firing alerts of the optional parts
  /// @param importOwner the default owner for imports, created if necessary; null if each import
  ///   must name an owner
  /// @param highest the highest priority that owners may request
  /// @param publicUrl the URL at which owners reach the public port; null if it is not configured
  public AdminApi(
      Services services,
      Jobs jobs,
      Mover mover,
      @Nullable URI gateway,
      LocalResource front,
      Supplier<List<Alert>> alerts,
      @Nullable String importOwner,
      Priority highest,
      @Nullable URI publicUrl) {
    PinService service = services.pins();
    PinStore store = services.store();
    Owners ownerList = services.owners();
    Clock clock = services.clock();
    Audit audit = new Audit(services.audit());
    Clock deadlines = services.confirmedClock().forDeadlines();
    EditJson edits = new EditJson(deadlines, highest);
    this.front = front;
    this.session = new SessionResource(services.sessions(), ownerList, highest, publicUrl);
    this.requests = new RequestsResource(services, edits);
    this.jobs = new JobsResource(jobs, ownerList, edits, audit);
    this.overview = new OverviewResource(services);
    this.classes = new ClassesResource(services);
    this.ownerHealth = new OwnerHealthResource(services);
    this.tiers = new TiersResource(services.peers());
    this.clock = new ClockResource(services.confirmedClock(), audit);
    this.usage = new UsageResource(services);
    this.alerts = new AlertsResource(services, front.readiness(), mover, alerts);
    this.owners =
        new OwnersResource(
            ownerList,
            services.departures(),
            store,
            services.byteQuotas(),
            services.classes(),
            audit);
    this.ownerGateway = new OwnerGatewayResource(services, gateway, audit);
    this.tokens = new TokensResource(services, audit);
    this.publications =
        new PublicationsResource(new Publications(services.registry()), services, audit);
    this.peers =
        new PeersResource(services.peers(), services.reconciler(), store, services.health(), audit);
    this.agent =
        new AgentResource(
            services.work(),
            services.collections(),
            services.peers(),
            new PeerGateways(services.registry()),
            new OtherPinRequests(services.registry(), clock),
            store,
            clock,
            services.confirmedClock());
    this.backup = new AgentBackupResource(services.work(), services.peers());
    this.otherPins = new OtherPinsResource(services, audit);
    this.capacity = new CapacityResource(services, audit);
    this.repair = new RepairResource(services, audit);
    this.rebalance = new RebalanceResource(services.reconciler().rebalancer(), audit);
    this.scrubs = new ScrubResource(services.peers());
    this.pins = new PinsResource(services);
    this.states = new StatesResource(services);
    this.owned = new OwnedPinsResource(service, store, services.peers(), ownerList, deadlines);
    this.bulk = new BulkResource(service, store, services.peers(), ownerList, deadlines);
    this.imports =
        new ImportResource(
            service, store, services.registry(), ownerList, importOwner, deadlines, audit);
    this.exports = new ExportResource(store);
    this.changes = new ChangesResource(store, ownerList);
    this.state = new StateResource(mover.serving(), clock);
    this.move = new MoveResource(mover, audit);
    this.events = new EventsResource(services.audit());
  }

  /// Appends the alerts of `GET /v1/alerts`. If the store fails, the list keeps those found so far.
  public void addAlertsTo(List<Alert> firing) {
    alerts.addTo(firing);
  }
}
