package dev.pinfold.http.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.http.Api;
import dev.pinfold.http.ErrorShape;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.auth.OpenAccess;
import dev.pinfold.http.auth.Principal;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.GarbageCollections;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Sweeps;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// The cluster API over a store, with a clock that stands and an IPFS daemon that says what it is
/// told to. Nothing runs in the background.
public final class TestCluster implements AutoCloseable {

  private final AtomicReference<Instant> now =
      new AtomicReference<>(Instant.parse("2026-01-01T00:00:00Z"));
  public final Clock clock = ((InstantSource) now::get).withZone(ZoneOffset.UTC);
  public final ScriptedDaemon daemon = new ScriptedDaemon();
  public final DocumentPinStore store;
  public final Peers peers;
  public final PinService service;
  public final GarbageCollections collections;
  public final Registry registry;
  private final Database database;
  private final Api api;

  public TestCluster(Path directory) {
    database = Database.open(directory, DatabaseOptions.DEFAULT.with(Durability.BUFFERED));
    SecureRandom random = new SecureRandom();
    registry = new DocumentRegistry(database);
    store = new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock);
    peers = new Peers(registry, ServiceSettings.DEFAULT, clock);
    service = new PinService(store, peers, ServiceSettings.DEFAULT, clock, random);
    collections = new GarbageCollections(registry, clock);
    ClusterApi cluster =
        new ClusterApi(
            service,
            new Owners(registry, clock, random),
            peers,
            new Sweeps(service, peers, registry),
            new ServerIdentity("id", "name", List.of()),
            uploads(),
            collections,
            clock);
    api =
        Api.named("cluster")
            .router(cluster.routes(null).build())
            .errors(ErrorShape.cluster())
            .authenticator(new OpenAccess(new Principal("cluster")))
            .build();
  }

  /// Uploads as a server has them after its start.
  public Uploads uploads() {
    return new Uploads(service, peers, registry, daemon, clock);
  }

  public void pass(Duration time) {
    now.updateAndGet(before -> before.plus(time));
  }

  /// A peer tells that it lives.
  public void live(String id, String ipfsId) {
    peers.heartbeat(
        new Peer(
            id, id, ipfsId, List.of(), "", 1, 0, Map.of(), "", clock.instant(), clock.instant()),
        "session");
  }

  /// A peer tells what became of a pin.
  public void observe(String peer, Cid cid, Command.Observation observation) {
    Pin pin = Objects.requireNonNull(store.pin(cid));
    long epoch = Objects.requireNonNull(pin.placements().get(peer)).epoch();
    assertInstanceOf(
        Outcome.Done.class,
        store.apply(new Command.Acknowledge(cid, peer, epoch, observation, "", 0)));
  }

  MemoryTransport ask(String method, String target) {
    MemoryTransport transport = new MemoryTransport(method, target).finish();
    api.handle(transport);
    return transport;
  }

  /// Uploads something; the daemon says what.
  MemoryTransport add(String query) {
    MemoryTransport transport =
        new MemoryTransport(
                "POST", "/add?" + query, "Content-Type", "multipart/form-data; boundary=b")
            .send("--b--\r\n")
            .finish();
    api.handle(transport);
    return transport;
  }

  public static List<JsonObject> lines(MemoryTransport answer) {
    return answer
        .body()
        .lines()
        .map(line -> Json.parse(line.getBytes(StandardCharsets.UTF_8)).asObject())
        .toList();
  }

  public static Cid cid(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public void close() {
    database.close();
  }
}
