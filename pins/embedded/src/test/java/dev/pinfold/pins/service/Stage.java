package dev.pinfold.pins.service;

import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Command.Observation;
import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.reconcile.SweepTriggers;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/// A test fixture with the complete pin service on an embedded database.
final class Stage implements AutoCloseable {

  static final Instant START = Instant.parse("2026-03-01T12:00:00Z");

  static final ServiceSettings SETTINGS =
      new ServiceSettings(
          1,
          2,
          List.of(),
          Duration.ofSeconds(10),
          Duration.ofMinutes(5),
          Duration.ofMinutes(1),
          Duration.ofDays(7));

  final HandClock clock;
  final Database database;
  final PinStore store;
  final Registry registry;
  final Peers peers;
  final Owners owners;
  final PinService service;
  final Services services;
  final Reconciler reconciler;
  final SweepTriggers sweeps;
  final PeerWork work;
  final Housekeeping housekeeping;
  private final Path directory;
  final ServiceSettings settings;

  Stage(Path directory) {
    this(directory, SETTINGS, new HandClock(START));
  }

  Stage(Path directory, ServiceSettings settings, HandClock clock) {
    this(directory, settings, clock, UnaryOperator.identity());
  }

  Stage(
      Path directory,
      ServiceSettings settings,
      HandClock clock,
      UnaryOperator<PinStore> decorator) {
    this.directory = directory;
    this.settings = settings;
    this.clock = clock;
    this.database = Database.open(directory);
    this.store =
        decorator.apply(new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock));
    this.registry = new DocumentRegistry(database);
    this.services = servicesOn(store, registry);
    this.peers = services.peers();
    this.owners = services.owners();
    this.service = services.pins();
    this.reconciler = services.reconciler();
    this.sweeps = reconciler.triggers();
    this.work = services.work();
    this.housekeeping = services.housekeeping();
  }

  /// Returns the services of another server.
  Services servicesOn(PinStore pins, Registry records) {
    return Services.over(
        pins, records, ReadCache.NONE, settings, Duration.ofDays(1), clock, new SecureRandom());
  }

  /// The same after a restart.
  Stage reopen() {
    close();
    return new Stage(directory, settings, clock);
  }

  @Override
  public void close() {
    store.close();
  }

  // ---- shorthand

  static Cid cid(int n) {
    byte[] digest = ByteBuffer.allocate(32).putInt(28, n).array();
    return Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, digest));
  }

  static PinSpec named(String name) {
    return PinSpec.DEFAULT.toBuilder().name(name).build();
  }

  static PinSpec everywhere() {
    return PinSpec.DEFAULT.toBuilder().replication(-1, -1).build();
  }

  static Peer peer(String id, long free) {
    return peer(id, free, Map.of());
  }

  static Peer peer(String id, long free, Map<String, String> tags) {
    return new Peer(
        id, "name of " + id, "ipfs-" + id, List.of(), "", free, 1, tags, "1", START, START);
  }

  /// Peers tell that they live.
  void alive(String... ids) {
    for (String id : ids) {
      confirm(peer(id, 100));
    }
  }

  /// Sends the heartbeats of an agent that confirms its replicas and syncs its disk at once.
  void confirm(Peer peer) {
    for (int i = 0; i < 2; i++) {
      work.heartbeat(
          peer,
          new HostReport(
              "session",
              new HostReport.Progress(0, work.confirmationId(peer.id()), clock.millis())));
    }
  }

  /// Advances the clock while these peers send their heartbeats.
  void elapse(Duration time, String... ids) {
    for (long i = time.dividedBy(settings.heartbeat()); i > 0; i--) {
      clock.advance(settings.heartbeat());
      alive(ids);
    }
  }

  /// Sends the heartbeat of an agent whose daemon is down.
  void daemonDown(String id) {
    work.heartbeat(
        new Peer(
            id,
            "name of " + id,
            "",
            List.of(),
            "connection refused",
            -1,
            -1,
            Map.of(),
            "1",
            START,
            START),
        "session");
  }

  /// Goes on with sweeps until there is nothing left to do.
  void sweep() {
    while (reconciler.step()) {
      // Each step is one page.
    }
  }

  Outcome.Done want(Owner owner, Cid cid, PinSpec spec) {
    return service.want(owner, Wish.of(cid, spec, true));
  }

  Pin pin(Cid cid) {
    return Objects.requireNonNull(store.pin(cid), "there is no such pin");
  }

  Outcome tell(Cid cid, String peer, Observation observation) {
    long epoch = Objects.requireNonNull(pin(cid).placements().get(peer)).epoch();
    return work.acknowledge(List.of(new Command.Acknowledge(cid, peer, epoch, observation, "", 0)))
        .getFirst();
  }

  static Problem problem(Outcome outcome) {
    if (outcome instanceof Outcome.Refused(Problem problem)) {
      return problem;
    }
    throw new AssertionError("not refused: " + outcome);
  }
}
