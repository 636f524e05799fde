package dev.pinfold.fleet.world;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.admin.AdminApi;
import dev.pinfold.http.admin.LocalResource;
import dev.pinfold.http.admin.Metrics;
import dev.pinfold.http.admin.pins.UploadsResource;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.TimedCache;
import dev.pinfold.pins.testkit.MemoryPinStore;
import dev.pinfold.pins.testkit.MemoryRegistry;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The real services, housekeeping and admin API on an in-memory store. Several servers share the
/// store and nothing else, as they do on CQL.
final class Servers {
  static final Duration HEARTBEAT = Duration.ofSeconds(10);

  record Server(SimulatedProcess process, Services services, Api api) {
    /// Serves a request on the current thread, which must belong to this server's process.
    MemoryTransport handle(String method, String target, String body) {
      MemoryTransport exchange = new MemoryTransport(method, target).send(body).finish();
      api.handle(exchange);
      if (exchange.status() == 500 || exchange.aborted()) {
        throw new IllegalStateException(method + " " + target + " failed: " + exchange.body());
      }
      return exchange;
    }
  }

  final MemoryPinStore store;
  final List<Server> running = new ArrayList<>();
  private final MemoryRegistry registry = new MemoryRegistry();
  private final MemoryPinStore storeBackup;
  private final MemoryRegistry registryBackup = new MemoryRegistry();
  private final Scheduler scheduler;
  private final Settings settings;
  private final Runnable onChange;
  private @Nullable Instant backedUp;

  Servers(Scheduler scheduler, Settings settings, Runnable onChange) {
    this.onChange = onChange;
    this.scheduler = scheduler;
    this.settings = settings;
    PinRules rules =
        new PinRules(
            new RetryPolicy(Duration.ofSeconds(10), Duration.ofMinutes(1), settings.attempts()));
    this.store = new MemoryPinStore(rules, scheduler.clock());
    this.storeBackup = new MemoryPinStore(rules, scheduler.clock());
    start();
  }

  private void start() {
    for (int i = 1; i <= settings.servers(); i++) {
      SimulatedProcess process = new SimulatedProcess(scheduler, "server" + i);
      running.add(process.call(() -> boot(process)));
    }
  }

  @SuppressWarnings(
      "deprecation") // Only the deprecated constructor accepts a store that cannot migrate.
  private Server boot(SimulatedProcess process) {
    Clock clock = scheduler.clock();
    ServiceSettings defaults = ServiceSettings.DEFAULT;
    Services services =
        Services.over(
            new SlowCommits(),
            registry,
            new TimedCache(),
            new ServiceSettings(
                -1,
                -1,
                List.of(),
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
            new UploadsResource(new UploadHandler(null, clock), services.owners(), null, "cluster"),
            new LocalResource(
                List::of,
                _ -> new Metrics.Scrape(new byte[0], "text/plain"),
                exchange -> exchange.empty(204)),
            List::of,
            "cluster",
            Priority.NORMAL);
    services.housekeeping().start();
    return new Server(
        process,
        services,
        Api.named("admin")
            .router(AdminApi.ROUTES.bind(admin))
            .errors(ErrorShape.problemDetails())
            .authenticator(new OpenAccess(new Principal("admin")))
            .memory(new MemoryPool(1 << 28))
            .build());
  }

  /// Lets other threads run, or the server die, before and after each commit.
  private final class SlowCommits extends ForwardingPinStore {
    @Override
    protected PinStore delegate() {
      return store;
    }

    @Override
    public List<Outcome> apply(List<Submission> batch) {
      if (batch.isEmpty()) {
        return List.of();
      }
      scheduler.delay();
      List<Outcome> outcomes = new ArrayList<>();
      for (Submission submission : batch) {
        Cid cid = submission.command().cid();
        String before = describe(cid);
        outcomes.add(store.apply(submission));
        if (!describe(cid).equals(before)) {
          scheduler.markActive();
          onChange.run();
          scheduler.trace(
              () ->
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
    return server.process.call(
        () -> {
          try {
            return action.apply(server.services);
          } catch (ProblemException e) {
            scheduler.trace(() -> "rejected: " + e.getMessage());
            return null;
          }
        });
  }

  /// Sends a request to the admin API. Its peer or pin need not exist.
  void request(String method, String target, String body) {
    MemoryTransport response = call(_ -> running.getFirst().handle(method, target, body));
    if (response.status() >= 300 && response.status() != 404) {
      throw new IllegalStateException(method + " " + target + " failed: " + response.body());
    }
  }

  void failOver(long nanos) {
    kill();
    scheduler.sleep(nanos);
    start();
  }

  private void kill() {
    running.forEach(server -> server.process.kill());
    running.clear();
  }

  void backUp() {
    storeBackup.restore(store);
    registryBackup.restore(registry);
    backedUp = scheduler.clock().instant();
  }

  /// Restores the last backup, if there is one, and runs `whileStopped` before the servers start.
  void restore(Runnable whileStopped) {
    if (backedUp != null) {
      kill();
      store.restore(storeBackup);
      registry.restore(registryBackup);
      RestoreMark.set(registry, backedUp);
      whileStopped.run();
      start();
    }
  }
}
