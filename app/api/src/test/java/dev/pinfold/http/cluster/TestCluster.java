package dev.pinfold.http.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.pinfold.base.Sha256;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.http.Api;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.TokenHandler;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.error.ErrorShape;
import dev.pinfold.http.form.Spool;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Findings;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The cluster API over a real store, with a manual clock. Nothing runs in the background.
public final class TestCluster implements AutoCloseable {

  private final AtomicReference<Instant> now =
      new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
  public final Clock clock = new PassingClock();

  /// A clock whose advance is the passing of time, and not a jump.
  private final class PassingClock extends Clock implements SteadyClock.Monotonic {
    @Override
    public Instant instant() {
      return Objects.requireNonNull(now.get());
    }

    @Override
    public long nanoTime() {
      return ChronoUnit.NANOS.between(Instant.EPOCH, instant());
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  public final @Nullable IpfsDaemon daemon;
  public final Owners owners;
  private final @Nullable Uploads uploads;
  public final DocumentPinStore store;
  public final Peers peers;
  public final PinService service;
  public final Services services;
  final Spool spool;
  public final GarbageCollections collections;
  public final Registry registry;
  private final Database database;
  private final Api api;

  /// Creates a cluster without an IPFS daemon.
  public TestCluster(Path directory) {
    this(directory, null);
  }

  /// @param ipfs the RPC API of the daemon that receives uploads
  public TestCluster(Path directory, @Nullable URI ipfs) {
    database = Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    SecureRandom random = new SecureRandom();
    registry = new DocumentRegistry(database);
    store = new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock);
    services =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            random);
    peers = services.peers();
    service = services.pins();
    collections = services.collections();
    owners = services.owners();
    spool = new Spool(directory.resolve("uploads"), 8 << 20);
    daemon = ipfs == null ? null : new IpfsDaemon(ipfs, null);
    uploads = ipfs == null ? null : restartedUploads();
    ClusterApi cluster =
        new ClusterApi(
            services,
            new ServerIdentity("id", "name", List.of()),
            uploads,
            new Collecting(services, new ServerIdentity("id", "name", List.of()), daemon),
            Priority.NORMAL,
            new TokenHandler(null),
            null,
            clock);
    api =
        Api.named("cluster")
            .router(ClusterApi.ROUTES.bind(cluster))
            .errors(ErrorShape.cluster())
            .authenticator(new OpenAccess(new Principal("cluster")))
            .build();
  }

  public Uploads uploads() {
    return Objects.requireNonNull(uploads);
  }

  /// Returns an upload tracker that knows only the stored records, as after a restart.
  Uploads restartedUploads() {
    return new Uploads(
        service,
        store,
        services.byteQuotas(),
        peers,
        registry,
        Objects.requireNonNull(daemon),
        spool,
        clock);
  }

  /// Runs enough rounds of the upload tracker to remove every pin that is no longer needed.
  public void cleanUpUploads() {
    for (int i = 0; i < 3; i++) {
      uploads().round();
    }
  }

  /// Returns the CIDs that have a pin request, sorted.
  public List<String> pinned() {
    return store.page(null, 1_000).stream()
        .filter(pin -> !pin.isReleased())
        .map(pin -> pin.cid().toString())
        .sorted()
        .toList();
  }

  public void pass(Duration time) {
    now.updateAndGet(before -> before.plus(time));
  }

  /// Sends a heartbeat for a peer.
  public void live(String id, String ipfsId) {
    live(id, ipfsId, List.of());
  }

  void live(String id, String ipfsId, List<String> addresses) {
    confirm(
        new Peer(
            id,
            id,
            ipfsId,
            addresses,
            "",
            1L << 40,
            0,
            Map.of(),
            "",
            clock.instant(),
            clock.instant()));
  }

  /// Sends the heartbeats of an agent that confirms its replicas and syncs its disk at once.
  private void confirm(Peer peer) {
    PeerWork work = services.work();
    for (int i = 0; i < 2; i++) {
      work.heartbeat(
          peer,
          new HostReport(
              "session",
              new HostReport.Progress(0, work.confirmationId(peer.id()), clock.millis())));
    }
  }

  /// Acknowledges a hashed pin for a peer, which then syncs its disk if it is alive.
  public void observe(String peer, Cid cid, Command.Observation observation) {
    Pin pin = Objects.requireNonNull(store.pin(cid));
    long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
    assertInstanceOf(
        Outcome.Done.class,
        store.apply(
            new Command.Acknowledge(
                cid,
                peer,
                epoch,
                observation,
                "",
                observation == Command.Observation.PINNED ? 1 : 0,
                null,
                new Findings(Findings.Hashed.YES, false, false))));
    pass(Duration.ofMillis(1));
    Peer known = peers.find(peer);
    if (known != null && peers.isAlive(known)) {
      confirm(known);
    }
  }

  MemoryTransport send(MemoryTransport request) {
    api.handle(request);
    return request;
  }

  MemoryTransport ask(String method, String target) {
    return send(new MemoryTransport(method, target).finish());
  }

  public MemoryTransport add(String query, Multipart body) {
    return send(body.post("/add?" + query));
  }

  public static List<JsonObject> lines(MemoryTransport answer) {
    return answer
        .body()
        .lines()
        .map(line -> Json.parse(line.getBytes(StandardCharsets.UTF_8)).asObject())
        .toList();
  }

  public static Cid cid(String text) {
    byte[] digest = Sha256.of(text);
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
  }

  @Override
  public void close() {
    if (daemon != null) {
      daemon.close();
    }
    database.close();
  }
}
