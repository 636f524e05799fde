package dev.pinfold.fleet.world;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TaskBoard;
import dev.pinfold.content.http.Request;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.runtime.Pipe;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.LocalResource;
import dev.pinfold.http.admin.Metrics;
import dev.pinfold.http.admin.parts.DenylistResource;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.cluster.Uploads;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.TimedCache;
import dev.pinfold.pins.service.UsageLedger;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The real services, housekeeping and admin API. Several servers share the store and nothing else,
/// as they do on CQL.
final class Servers {
  static final Duration HEARTBEAT = Duration.ofSeconds(10);
  private static final long CLOCK_ERROR_MIN = 10 * Scheduler.SECOND;

  /// Six renewals of the ranges, at the simulation's slowest poll.
  private static final long TAKEOVER = 48 * Scheduler.SECOND;

  /// The documented error of a clock that does not count as a jump.
  private static final long CLOCK_TOLERANCE = 60 * Scheduler.SECOND;

  record Server(
      SimulatedProcess process, Services services, Api api, UsageLedger ledger, Uploads uploads) {
    /// Serves a request on the current thread, which must belong to this server's process.
    MemoryTransport handle(String method, String target, String body) {
      return handle(new Request(method, target), body.getBytes(StandardCharsets.UTF_8));
    }

    MemoryTransport handle(Request request, byte[] body) {
      MemoryTransport exchange = new MemoryTransport(request.method(), request.target());
      request.headers().stream()
          .filter(header -> header.name().startsWith("X-"))
          .forEach(header -> exchange.with(header.name(), header.value()));
      exchange.send(body).finish();
      api.handle(exchange);
      if (exchange.status() == 500 || exchange.aborted()) {
        throw new IllegalStateException(request.target() + " failed: " + exchange.body());
      }
      return exchange;
    }
  }

  private final class ServerProcess extends SimulatedProcess implements AgentIo.Caller {
    ServerProcess(String name) {
      super(world.scheduler, name);
    }

    @Override
    public void send(URI base, Request request, Pipe pipe) throws IOException {
      world.uploader.send(request, pipe);
    }

    @Override
    public void syncDisk() {
      scheduler.delay();
      world.uploader.daemon().disk.sync();
    }
  }

  /// The wall clock of the servers and the store, which may be wrong.
  final Clock clock;

  final MovablePinStore store;
  final List<Server> running = new ArrayList<>();
  boolean holdsUnpins;

  /// When the servers last started, had an outage, changed their clock or removed a peer.
  long disturbedAt;

  final Registry registry;
  private final Stores stores;
  private final Scheduler scheduler;
  private final Settings settings;
  private final World world;
  private long clockOffset;
  private long clockSetAt;
  private long clockChangedAt;
  private @Nullable Instant backedUp;

  /// A further server of a shared store, which only does background work.
  private @Nullable SimulatedProcess extra;

  Servers(World world) {
    this.world = world;
    this.scheduler = world.scheduler;
    this.settings = world.settings;
    Clock correct = scheduler.clock();
    InstantSource source = () -> correct.instant().plusNanos(clockOffset);
    this.clock = source.withZone(ZoneOffset.UTC);
    this.stores = new Stores(settings, clock);
    this.store = stores.pins;
    this.registry = stores.registry;
    start();
  }

  private void start() {
    for (int i = 1; i <= settings.servers(); i++) {
      SimulatedProcess process = new ServerProcess("server" + i);
      running.add(process.call(() -> boot(process)));
    }
    disturbedAt = scheduler.now();
    world.site.serversStarted();
  }

  private Server boot(SimulatedProcess process) {

    ServiceSettings defaults = ServiceSettings.DEFAULT;
    Services services =
        Services.over(
            new SlowCommits(),
            world.storeOutages.guard(registry),
            new TimedCache(),
            new ServiceSettings(
                -1,
                -1,
                settings.racks() ? List.of("rack") : List.of(),
                HEARTBEAT,
                settings.reallocateAfter(),
                defaults.lease(),
                defaults.operationsKept()),
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    Mover mover =
        Mover.start(
            new Backend("memory", store, registry),
            name -> {
              throw new UnsupportedOperationException("no store " + name);
            },
            clock);
    AdminApi admin =
        new AdminApi(
            services,
            new Jobs(services),
            mover,
            null,
            new LocalResource(
                List::of,
                () -> null,
                _ -> new Metrics.Scrape(new byte[0], "text/plain"),
                TaskBoard.current(),
                exchange -> exchange.empty(204)),
            List::of,
            "cluster",
            Priority.NORMAL,
            null);
    services.ranges().setName(process.name());
    services.pins().filter(world.takedowns);
    services.peers().defineClasses(StorageClasses.definitions());
    services
        .peers()
        .limitRepairs(
            new RepairLimits(
                settings.transfers(),
                RepairLimits.DEFAULT.bytes(),
                RepairLimits.DEFAULT.suspendPercent()));
    services.work().space().collections().setWatermark(settings.gcWatermark());
    services.housekeeping().start();
    world.contentBackups.start(process, services);
    UsageLedger ledger = new UsageLedger(services);
    ledger.start();
    Uploads uploads = Uploader.service(services);
    if (running.isEmpty()) {
      uploads.start();
    }
    DenylistResource denylist =
        new DenylistResource(
            world.takedowns,
            services,
            uploads,
            new Audit(services.audit()),
            world.contentBackups::review);
    return new Server(
        process,
        services,
        Api.named("admin")
            .router(AdminApi.ROUTES.bind(admin).and(DenylistResource.ROUTES.bind(denylist)))
            .errors(ErrorShape.problemDetails())
            .authenticator(new OpenAccess(new Principal("admin")))
            .memory(new MemoryPool(1 << 28))
            .build(),
        ledger,
        uploads);
  }

  /// A real clock stays wrong, or correct between two errors, for longer than the housekeeping's
  /// poll of one second, which the simulation slows down to 8 s.
  void setClock(long offsetNanos) {
    boolean endsCorrection = clockChangedAt != 0 && offsetNanos != 0;
    long remaining = clockSetAt + CLOCK_ERROR_MIN - scheduler.now();
    if ((clockOffset != 0 || endsCorrection) && remaining > 0) {
      scheduler.sleep(remaining);
    }
    if (clockOffset != 0) {
      closeDays();
    }
    if (clockOffset != offsetNanos) {
      world.tiers.endStays();
      clockChangedAt = scheduler.now();
    }
    clockOffset = offsetNanos;
    disturbedAt = scheduler.now();
    clockSetAt = scheduler.now();
  }

  /// Returns the latest time by which a request may have expired. A clock that is ahead counts if
  /// its error is small, or has been constant for as long as the error.
  Instant latestCredibleTime() {
    boolean credible = clockOffset - CLOCK_TOLERANCE <= scheduler.now() - clockChangedAt;
    return scheduler.clock().instant().plusNanos(credible ? Math.max(0, clockOffset) : 0);
  }

  void closeDays() {
    call(_ -> {
      running.getFirst().ledger.closeDays(() -> false);
      return true;
    });
  }

  /// Lets other threads run, or the server die, before and after each commit.
  private final class SlowCommits extends ForwardingPinStore {
    @Override
    protected PinStore delegate() {
      return store;
    }

    @Override
    protected <T extends @Nullable Object> T call(String operation, Supplier<T> call) {
      world.storeOutages.requireStore();
      return call.get();
    }

    @Override
    public List<Outcome> apply(List<Submission> batch) {
      if (batch.isEmpty()) {
        return List.of();
      }
      scheduler.delay();
      return world.storeOutages.awaitStore()
          ? commit(batch)
          : Collections.nCopies(batch.size(), new Outcome.Unknown(StoreOutages.PROBLEM));
    }

    @Override
    public boolean isShared() {
      return world.settings.servers() > 1;
    }

    @Override
    public boolean hasTransactions() {
      return true;
    }

    /// Declines half of all CIDs, so that the separate writes of the CQL store are simulated too.
    @Override
    public List<Outcome> tryAtomically(List<Submission> batch) {
      if (batch.getFirst().command().cid().toString().hashCode() % 2 == 0) {
        return List.of();
      }
      scheduler.delay();
      return world.storeOutages.awaitStore() && stores.canApplyAll(batch)
          ? commit(batch)
          : List.of();
    }

    private List<Outcome> commit(List<Submission> batch) {
      List<Outcome> outcomes = new ArrayList<>();
      for (Submission submission : batch) {
        Cid cid = submission.command().cid();
        String before = describe(cid);
        Pin old = store.pin(cid);
        outcomes.add(store.apply(submission));
        world.quotaStops.committed(submission.command(), old, store.pin(cid));
        world.site.committed(submission.command(), outcomes.getLast());
        world.movement.committed(old, store.pin(cid));
        world.safety.checkStatus(old, store.pin(cid));
        world.statuses.committed(submission.command(), old, store.pin(cid));
        world.storeChanged();
        if (!describe(cid).equals(before)) {
          scheduler.markActive();

          scheduler.trace(() ->
              "store "
                  + submission.command().getClass().getSimpleName()
                  + " "
                  + cid
                  + ": "
                  + describe(cid));
        }
      }
      scheduler.delay();
      return outcomes;
    }

    @Override
    public void close() {}
  }

  String describe(Cid cid) {
    Pin pin = store.pin(cid);
    if (pin == null) {
      return "absent";
    }
    StringJoiner text =
        new StringJoiner(" ").add("requests=" + pin.requests().size() + " size=" + pin.size());
    pin.placements().forEach((peer, placement) -> text.add(peer + "=" + placement.status()));
    return text.toString();
  }

  @Nullable Placement placement(String peer, Block root) {
    Pin pin = store.pin(root.cid());
    return pin == null ? null : pin.placements().get(peer);
  }

  /// Calls the services of the first server. Returns null if they reject the call.
  <T> @Nullable T call(Function<Services, T> action) {
    Server server = running.getFirst();
    return server.process.call(() -> {
      try {
        return action.apply(server.services);
      } catch (ProblemException e) {
        scheduler.trace(() -> "rejected: " + e.getMessage());
        return null;
      }
    });
  }

  /// Sends a request to the admin API. Its peer or pin need not exist.
  String request(String method, String target, String body) {
    MemoryTransport response = call(_ -> running.getFirst().handle(method, target, body));
    if (response.status() >= 300 && response.status() != 404) {
      throw new IllegalStateException(method + " " + target + " failed: " + response.body());
    }
    return response.body();
  }

  void failOver(long nanos) {
    kill();
    scheduler.sleep(nanos);
    wereDown(nanos);
    start();
  }

  void addServer() {
    if (extra == null && settings.servers() > 1) {
      SimulatedProcess process = new ServerProcess("server" + (settings.servers() + 1));
      extra = process;
      process.call(() -> boot(process));
      wereDown(TAKEOVER);
    }
  }

  /// Suspends the further server, which may then continue with ranges that it has lost.
  void stallServer(long nanos) {
    SimulatedProcess process = extra;
    if (process != null) {
      process.suspend();
      wereDown(Math.min(nanos, TAKEOVER));
      scheduler.sleep(nanos);
      process.resume();
      wereDown(TAKEOVER);
    }
  }

  void killServer() {
    if (extra != null) {
      extra.kill();
      extra = null;
      wereDown(TAKEOVER);
    }
  }

  /// Extends the times within which a running server must learn of a change.
  void wereDown(long nanos) {
    disturbedAt = scheduler.now();
    world.classes.serversWereDown(nanos);
    world.hosts.values().forEach(host -> host.space.serversWereDown(nanos));
  }

  private void kill() {
    running.forEach(server -> server.process.kill());
    running.clear();
    killServer();
  }

  void close() {
    kill();
    stores.close();
  }

  void releaseUnpins() {
    holdsUnpins = false;
    call(services -> services.work().restoreMark().releaseUnpins());
    world.site.declareReplacement();
  }

  void backUp() {
    stores.backUp();
    backedUp = clock.instant();
  }

  /// Restores the last backup, if there is one, and runs `whileStopped` before the servers start.
  void restore(Runnable whileStopped) {
    if (backedUp != null) {
      kill();
      stores.restore();
      RestoreMark.set(registry, backedUp);
      holdsUnpins = true;
      whileStopped.run();
      start();
    }
  }
}
