package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Placement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.hosts.HostReport;
import dev.pinfold.pins.hosts.PoolReport;
import dev.pinfold.pins.reconcile.Reconciler;
import dev.pinfold.pins.reconcile.RepairLimits;
import dev.pinfold.pins.service.Housekeeping;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.PinChecks;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The services on a store, with hosts that follow the agent protocol one second at a time. Each
/// host keeps its own record of its content, and every unpin is checked against those records.
final class FakeHosts implements AutoCloseable {

  static final long PIN_BYTES = 100;

  private static final ServiceSettings SETTINGS =
      new ServiceSettings(
          1,
          1,
          List.of("rack"),
          Duration.ofSeconds(1),
          Duration.ofSeconds(5),
          Duration.ofMinutes(5),
          Duration.ofDays(1));

  static final class Host {
    final String rack;
    final Set<Cid> content = new LinkedHashSet<>();
    boolean up = true;
    String tier = "";
    long capacity = 100_000;
    boolean working = true;
    boolean fetching = true;
    boolean syncing = true;
    @Nullable PoolReport pool;
    private long synced;

    Host(String rack) {
      this.rack = rack;
    }
  }

  private final PinStore store;
  private final SettableClock clock;
  private final Map<String, Host> hosts = new TreeMap<>();
  private final Map<Cid, Integer> factors = new HashMap<>();
  private final Map<Services, Housekeeping> servers = new LinkedHashMap<>();
  private final Registry registry;
  private final RepairLimits limits;
  final Owner owner;
  Services services;

  /// The number of replicas that hosts have copied since the last call of [#pin].
  int copied;

  FakeHosts(PinStore store, Registry registry, SettableClock clock, RepairLimits limits) {
    this.store = store;
    this.registry = registry;
    this.clock = clock;
    this.limits = limits;
    this.services = addServer();
    this.owner = services.owners().create("owner", Quota.UNLIMITED);
  }

  /// Starts a server that shares the store, and receives no request of an agent.
  Services addServer() {
    Services server =
        Services.over(
            store,
            registry,
            ReadCache.NONE,
            SETTINGS,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    server.peers().limitRepairs(limits);
    servers.put(server, server.housekeeping());
    return server;
  }

  void failOver() {
    close();
    services = addServer();
  }

  Host host(String id) {
    return Objects.requireNonNull(hosts.get(id));
  }

  void join(String rack, String... ids) {
    Stream.of(ids).forEach(id -> hosts.put(id, new Host(rack)));
    run(2);
  }

  void join(Tier tier, String rack, String... ids) {
    for (String id : ids) {
      hosts.computeIfAbsent(id, _ -> new Host(rack)).tier = tier.word();
    }
    run(2);
  }

  /// Returns the hosts that have some content, by id.
  List<String> holders(Cid cid) {
    return hosts.keySet().stream().filter(id -> host(id).content.contains(cid)).toList();
  }

  void stop(String... ids) {
    Stream.of(ids).forEach(id -> host(id).up = false);
  }

  /// Pins new content, and waits for its replicas.
  List<Cid> pin(int count, int factor, String... preferred) {
    List<Cid> cids =
        IntStream.range(factors.size(), factors.size() + count).mapToObj(Samples::v1).toList();
    PinSpec spec =
        PinSpec.DEFAULT.toBuilder()
            .replication(factor, factor)
            .userAllocations(List.of(preferred))
            .build();
    cids.forEach(cid -> factors.put(cid, Math.max(1, factor)));
    services
        .pins()
        .want(owner, cids.stream().map(cid -> Wish.of(cid, spec, true)).toList())
        .forEach(Outcome::orThrow);
    until(() -> isReplicated());
    copied = 0;
    return cids;
  }

  /// Returns whether live hosts other than these have enough copies of all content.
  boolean isReplicated(String... without) {
    return factors.entrySet().stream()
        .allMatch(pin -> copies(pin.getKey(), without) >= pin.getValue());
  }

  long copies(Cid cid, String... without) {
    return hosts.keySet().stream()
        .filter(
            id -> !List.of(without).contains(id) && host(id).up && host(id).content.contains(cid))
        .count();
  }

  /// Runs until the condition holds, and fails only when two limits have passed. A wait may have to
  /// outlast a lease, however slow the store is, so one limit is in simulated time. A store on CQL
  /// publishes its changes in real time, so the other is in real time.
  void until(BooleanSupplier condition) {
    long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
      Reconciler reconciler = services.reconciler();
      assertTrue(
          seconds < 2 * SETTINGS.lease().toSeconds() || System.nanoTime() - end < 0,
          () -> reconciler.status() + " " + reconciler.rebalancer().status());
      run(1);
    }
  }

  void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      hosts.forEach(this::heartbeat);
      servers.forEach(
          (server, housekeeping) -> {
            housekeeping.round();
            while (server.reconciler().advance() != Reconciler.Step.IDLE) {
              // Each step is one batch.
            }
          });
      hosts.forEach(this::work);
    }
  }

  private void heartbeat(String id, Host host) {
    if (!host.up) {
      return;
    }
    PeerWork work = services.work();
    long used = PIN_BYTES * host.content.size();
    host.synced = host.syncing ? clock.millis() : host.synced;
    work.heartbeat(
        new Peer(
            id,
            id,
            id,
            List.of(),
            "",
            host.capacity - used,
            used,
            Map.of("rack", host.rack, Tier.TAG, host.tier),
            "1",
            clock.instant(),
            clock.instant()),
        new HostReport(
            "session",
            "",
            new HostReport.Progress(0, work.confirmationId(id), host.synced),
            null,
            host.pool));
    PinChecks.Pending checks = work.takeChecks(id);
    if (checks != null) {
      work.verify(
          checks.cids().keySet().stream()
              .map(cid -> new Command.Verify(cid, id, host.content.contains(cid)))
              .toList());
    }
  }

  private void work(String id, Host host) {
    if (!host.up || !host.working) {
      return;
    }
    try {
      List<Pin> work = services.work().work(id, PeerWork.WORK_MAX, Duration.ZERO);
      if (work.isEmpty()) {
        // The server requests a heartbeat with an empty response, and an agent then polls again.
        work = services.work().work(id, PeerWork.WORK_MAX, Duration.ZERO);
      }
      services.work().acknowledge(work.stream().map(pin -> execute(id, pin)).toList());
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private Command.Acknowledge execute(String id, Pin pin) {
    Cid cid = pin.cid();
    Placement placement = Objects.requireNonNull(pin.placements().get(id));
    if (placement.status().intent() == PinIntent.RELEASED) {
      assertTrue(copies(cid, id) >= factors.getOrDefault(cid, 0), id + " unpins a needed replica");
      host(id).content.remove(cid);
      return ContractSection.told(cid, id, placement.epoch(), Command.Observation.UNPINNED);
    }
    if (!host(id).fetching && !host(id).content.contains(cid)) {
      return ContractSection.told(cid, id, placement.epoch(), Command.Observation.PINNING);
    }
    if (pin.size() > 0 && copies(cid) == 0) {
      return ContractSection.told(cid, id, placement.epoch(), Command.Observation.FAILED);
    }
    copied += host(id).content.add(cid) ? 1 : 0;
    return new Command.Acknowledge(
        cid, id, placement.epoch(), Command.Observation.PINNED, "", PIN_BYTES);
  }

  @Override
  public void close() {
    servers.keySet().forEach(server -> server.health().close());
    servers.clear();
  }
}
