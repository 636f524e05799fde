package dev.pinfold.http.admin;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.base.TaskBoard;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.Router;
import dev.pinfold.http.admin.parts.BackupResource;
import dev.pinfold.http.admin.parts.Checkpoints;
import dev.pinfold.http.admin.parts.ClusterResource;
import dev.pinfold.http.admin.parts.ContentBackupResource;
import dev.pinfold.http.admin.parts.DenylistResource;
import dev.pinfold.http.admin.parts.FeedsResource;
import dev.pinfold.http.admin.parts.NetworkResource;
import dev.pinfold.http.admin.parts.RootKindsResource;
import dev.pinfold.http.admin.parts.ShardsResource;
import dev.pinfold.http.admin.parts.TrackedNamesResource;
import dev.pinfold.http.admin.parts.VolumesResource;
import dev.pinfold.http.admin.parts.WebhooksResource;
import dev.pinfold.http.admin.peers.PeerGatewaysResource;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.cluster.UploadHandler;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.form.Spool;
import dev.pinfold.http.uploads.PartDirectory;
import dev.pinfold.http.uploads.ResumableUploads;
import dev.pinfold.http.uploads.UploadLinks;
import dev.pinfold.http.uploads.UploadsResource;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.jobs.Jobs;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Departures;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.TimedCache;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The API over a real store in a directory; time is the system's, moved at will.
final class TestServer implements AutoCloseable {

  private final MovingClock clock = new MovingClock();
  private final Database database;
  private final Path directory;
  private @Nullable Database second;

  final DocumentPinStore store;
  final Services services;
  final Jobs jobs;
  final PinService service;
  final Owners owners;
  final Departures departures;
  final Peers peers;
  final GarbageCollections collections;
  private final AdminApi admin;
  private @Nullable Checkpoints checkpoints;
  Api api;

  List<String> notReady = List.of();

  /// The number of upcoming batches that the store rejects because it is unavailable.
  final AtomicInteger unavailableBatches = new AtomicInteger();

  /// Whether the store behaves as if servers of release 1.0.0 were still using it.
  volatile boolean upgrading;

  final Mover mover;

  TestServer(Path directory) {
    this.directory = directory;
    this.database = Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    Registry first = new DocumentRegistry(database);
    ServiceSettings settings = ServiceSettings.DEFAULT;
    SecureRandom random = new SecureRandom();
    this.store = new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock);
    this.mover = Mover.start(new Backend("embedded", store, first), this::other, clock);
    this.services =
        Services.over(
            new InterruptedStore(),
            mover.serving().registry(),
            new TimedCache(),
            settings,
            Duration.ofDays(30),
            clock,
            random);
    this.peers = services.peers();
    this.service = services.pins();
    this.owners = services.owners();
    this.departures = services.departures();
    this.collections = services.collections();
    this.jobs = new Jobs(services);
    LocalResource front =
        new LocalResource(
            () -> notReady,
            () -> "catching up",
            accept ->
                new Metrics.Scrape(
                    ("accept " + accept).getBytes(StandardCharsets.UTF_8), "text/plain"),
            TaskBoard.current(),
            exchange -> exchange.empty(204));
    this.admin =
        new AdminApi(
            services, jobs, mover, null, front, List::of, "cluster", Priority.NORMAL, null);
    askAs(new Principal("admin"));
  }

  private final class InterruptedStore extends ForwardingPinStore {
    @Override
    public boolean isUpgraded() {
      return !upgrading && super.isUpgraded();
    }

    @Override
    protected PinStore delegate() {
      return mover.serving().pins();
    }

    @Override
    public List<Outcome> apply(List<Submission> batch) {
      if (unavailableBatches.getAndUpdate(left -> Math.max(0, left - 1)) == 0) {
        return delegate().apply(batch);
      }
      Problem outage =
          Problem.of(Problem.Kind.UNAVAILABLE, "store_unavailable", "The store is unavailable.");
      return Collections.nCopies(batch.size(), new Outcome.Refused(outage));
    }

    @Override
    public boolean hasTransactions() {
      return delegate().hasTransactions();
    }

    @Override
    public List<Outcome> tryAtomically(List<Submission> batch) {
      return delegate().tryAtomically(batch);
    }

    @Override
    public void close() {
      delegate().close();
    }
  }

  /// Returns all routes of the admin API, on a server without optional parts.
  Router router() {
    Audit audit = new Audit(services.audit());
    return AdminApi.ROUTES
        .bind(admin)
        .and(UploadsResource.ROUTES.bind(uploads()))
        .and(VolumesResource.ROUTES.bind(new VolumesResource(null, checkpoints, audit)))
        .and(ClusterResource.ROUTES.bind(new ClusterResource(null, audit)))
        .and(NetworkResource.ROUTES.bind(new NetworkResource(null)))
        .and(ShardsResource.ROUTES.bind(new ShardsResource(null, audit)))
        .and(
            BackupResource.ROUTES.bind(
                new BackupResource(
                    null, "", Map.of(), services.work().restoreMark(), services.store(), audit)))
        // The tests of app/node call these routes. Here they are only declared.
        .and(ContentBackupResource.ROUTES.bind(new ContentBackupResource(null, audit)))
        .and(WebhooksResource.ROUTES.bind(new WebhooksResource(null, owners, audit)))
        .and(
            TrackedNamesResource.ROUTES.bind(
                new TrackedNamesResource(null, services, false, Priority.NORMAL, "cluster", audit)))
        .and(RootKindsResource.ROUTES.bind(new RootKindsResource(_ -> null, services)))
        .and(PeerGatewaysResource.ROUTES.bind(new PeerGatewaysResource(null, services, audit)))
        .and(
            DenylistResource.ROUTES.bind(
                new DenylistResource(null, services, null, audit, () -> {})))
        .and(
            ServerResource.ROUTES.bind(
                new ServerResource(null, () -> "embedded", Path.of(""), null)))
        .and(FeedsResource.ROUTES.bind(new FeedsResource(List::of, services, audit)));
  }

  private UploadsResource uploads() {
    UploadHandler handler = new UploadHandler(null);
    ResumableUploads resumable =
        new ResumableUploads(
            services,
            handler,
            new Spool(directory.resolve("uploads"), 0),
            new PartDirectory(directory),
            null,
            MemoryPool.ofProcess());
    return new UploadsResource(
        services, handler, resumable, new UploadLinks(null, Map.of(), false), "cluster");
  }

  void serve(Checkpoints given) {
    checkpoints = given;
    askAs(new Principal("admin"));
  }

  /// Says who asks from now on.
  void askAs(Principal principal) {
    api =
        Api.named("admin")
            .router(router())
            .errors(ErrorShape.problemDetails())
            .authenticator(new OpenAccess(principal))
            .build();
  }

  /// The store that a move may go to, in a directory beside that of the first.
  private Backend other(String name) {
    if (!name.equals("second")) {
      throw new ProblemException(
          Problem.of(Problem.Kind.INVALID, "unknown_store", "there is no such store")
              .with("store", name));
    }
    Database opened = second;
    if (opened == null) {
      opened =
          Database.open(
              directory.resolve("second"), DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
      second = opened;
    }
    return new Backend(
        name,
        new DocumentPinStore(opened, new PinRules(RetryPolicy.DEFAULT), clock),
        new DocumentRegistry(opened));
  }

  void pass(Duration time) {
    clock.offset = clock.offset.plus(time);
  }

  /// Sets the wall clock, while no time passes.
  void jump(Duration by) {
    clock.error = clock.error.plus(by);
  }

  Instant now() {
    return clock.instant();
  }

  /// Answers a request whose body is still to come.
  Thread start(MemoryTransport transport) {
    return Thread.ofVirtual().start(() -> api.handle(transport));
  }

  Answer send(MemoryTransport transport) {
    api.handle(transport.finish());
    return Answer.of(transport);
  }

  Answer get(String target, String... headers) {
    return send(new MemoryTransport("GET", target, headers));
  }

  Answer delete(String target, String... headers) {
    return send(new MemoryTransport("DELETE", target, headers));
  }

  Answer post(String target, String body, String... headers) {
    return send(new MemoryTransport("POST", target, headers).send(body));
  }

  Answer put(String target, String body, String... headers) {
    return send(new MemoryTransport("PUT", target, headers).send(body));
  }

  Answer patch(String target, String body) {
    return send(new MemoryTransport("PATCH", target).send(body));
  }

  /// Makes a peer known, as its agent does.
  Answer beat(String peer, String session) {
    return put(
        "/v1/peers/" + peer,
        """
        {"name":"name of %s","session":"%s","agent_version":"0.1.0","tags":{"region":"eu"},
         "ipfs":{"up":true,"error":null,"peer_id":"","addresses":["/ip4/192.0.2.7/tcp/4001"],
                 "version":"kubo/0.43.1","free_bytes":1000,"repo_bytes":-1},
         "in_flight":{"queued":0,"pinning":0,"unpinning":0,"unacknowledged":0},"confirmation":{}}
        """
            .formatted(peer, session));
  }

  /// A CID of its own for each text.
  static String cid(String text) {
    byte[] digest = Sha256.of(text);
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest)).toString();
  }

  @Override
  public void close() {
    mover.close();
    Database opened = second;
    if (opened != null) {
      opened.close();
    }
    store.close();
  }

  private static final class MovingClock extends Clock implements SteadyClock.Monotonic {
    private volatile Duration error = Duration.ZERO;
    private volatile Duration offset = Duration.ZERO;

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }

    @Override
    public long nanoTime() {
      return System.nanoTime() + offset.toNanos();
    }

    @Override
    public Instant instant() {
      return Instant.now().plus(offset).plus(error);
    }
  }
}
