package dev.pinfold.pins.space;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.rules.NoSpace;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The disk space of all peers, and its background work. Thread-safe.
public final class FleetSpace {

  /// A forecast beyond this number of days is omitted.
  private static final int HORIZON_DAYS = 3_650;

  /// The state of the peers.
  ///
  /// @param available selects the peers whose agent and daemon are up
  /// @param markFull records that a peer's daemon has failed to write
  /// @param awaitRoom has the reconciler visit all pins once a peer has enough free bytes
  /// @param olderWrite the last heartbeat that a version without [PeerBytes] has stored
  public record Fleet(
      Supplier<List<String>> peers,
      Function<String, PeerSpace> spaces,
      Predicate<String> available,
      Supplier<Topology> topology,
      Consumer<String> markFull,
      ObjLongConsumer<String> awaitRoom,
      Supplier<Instant> olderWrite,
      BooleanSupplier holdsUnpins) {}

  /// The fleet's growth.
  ///
  /// @param full when the peers have no free space left; null if that is not in sight
  public record Forecast(long bytesPerDay, @Nullable Instant full) {}

  private final Fleet fleet;
  private final PinStore store;
  private final Ranges ranges;
  private final Clock clock;
  private final Interval checks;
  private final Recounts recounts;
  private final WaitingPins waiting;
  private final GrowthHistory growth;
  private final CollectionScheduler collections;
  private String timeline = "";

  public FleetSpace(
      Fleet fleet,
      PinStore store,
      PinWriter writer,
      Registry registry,
      Ranges ranges,
      HealthMonitor health,
      Clock clock) {
    this.fleet = fleet;
    this.store = store;
    this.ranges = ranges;
    this.clock = clock;
    this.checks = new Interval(clock, Duration.ofMinutes(1));
    this.recounts = new Recounts(store, registry, fleet.spaces(), clock);
    this.waiting = new WaitingPins(store, writer, fleet, clock);
    this.growth = new GrowthHistory(registry, clock);
    this.collections = new CollectionScheduler(store, registry, fleet, health, clock);
  }

  public CollectionScheduler collections() {
    return collections;
  }

  /// Runs a step of the background work, and returns whether there is more.
  public synchronized boolean step() {
    List<String> peers = fleet.peers().get();
    if (!timeline.equals(store.history())) {
      // The running recount and the corrections belong to the previous store.
      timeline = store.history();
      recounts.cancel();
      checks.expire();
    }
    if (checks.isDue()) {
      recounts.check(peers, ranges::holds, fleet.olderWrite().get());
      long used = total(PeerSpace::usedBytes);
      if (used > 0) {
        growth.record(used);
      }
      checks.restart();
    }
    collections.announceRefusals(peers);
    waiting.check(peers.stream().filter(ranges::holds).toList());
    waiting.step();
    return recounts.step();
  }

  /// Records what a report says about its own peer's disk.
  public void observe(Command.Acknowledge report) {
    if (report.observation() == Command.Observation.FAILED && NoSpace.isTemporary(report.error())) {
      fleet.spaces().apply(report.peer()).reject(clock.instant());
      if (NoSpace.isFailedWrite(report.error())) {
        fleet.markFull().accept(report.peer());
      }
    }
  }

  /// Sums a size over the peers that report it. The sum saturates.
  public long total(ToLongFunction<PeerSpace> bytes) {
    return sum(_ -> true, bytes);
  }

  /// Returns the space that pins can use now, which excludes that of the peers that are down.
  public long freeBytes() {
    return sum(fleet.available(), PeerSpace::freeBytes);
  }

  private long sum(Predicate<String> peers, ToLongFunction<PeerSpace> bytes) {
    return fleet.peers().get().stream()
        .filter(peers)
        .map(fleet.spaces())
        .mapToLong(bytes)
        .reduce(0, (sum, each) -> sum + Math.clamp(each, 0, Long.MAX_VALUE - sum));
  }

  /// Returns null during the fleet's first hours.
  public @Nullable Forecast forecast() {
    Long perDay = growth.bytesPerDay();
    if (perDay == null) {
      return null;
    }
    double days = (double) total(PeerSpace::freeBytes) / perDay;
    return new Forecast(
        perDay,
        perDay <= 0 || days > HORIZON_DAYS
            ? null
            : clock.instant().plusSeconds((long) (days * Duration.ofDays(1).toSeconds())));
  }

  /// Returns the firing alerts. A peer that is down has its own alert instead.
  public List<SpaceAlerts.Firing> alerts() {
    List<SpaceAlerts.Firing> alerts =
        new ArrayList<>(SpaceAlerts.ofForecast(forecast(), clock.instant()));
    fleet.peers().get().stream()
        .filter(fleet.available())
        .forEach(peer ->
            alerts.addAll(SpaceAlerts.ofPeer(peer, fleet.spaces().apply(peer), collections)));
    return alerts;
  }
}
