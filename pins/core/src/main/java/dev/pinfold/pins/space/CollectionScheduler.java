package dev.pinfold.pins.space;

import dev.pinfold.base.SteadyClock;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.allocation.AwaitedPeers;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Schedules garbage collections on the peers above a watermark, one at a time.
///
/// A peer acquires the fleet's only lease with a heartbeat, and renews it while it collects. The
/// lease is a registry record, so it holds across servers and failovers.
///
/// Thread-safe.
public final class CollectionScheduler {
  /// The start of the id of a scheduled collection. It is part of the agent protocol.
  private static final String PREFIX = "auto-";

  private static final String LEASE = "collection";
  private static final Duration LEASE_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration RENEW_AFTER = Duration.ofMinutes(1);

  /// The timeout of a collection, and the interval on a peer that seems to have no new garbage.
  private static final Duration DAY = Duration.ofDays(1);

  private static final Duration REST_MIN = Duration.ofSeconds(30);
  private static final Duration REST_AFTER_FAILURE = Duration.ofMinutes(10);

  /// A collection blocks pins, so a peer rests for this multiple of its duration.
  private static final int REST_FACTOR = 10;

  /// Replaces [#DAY] on a peer that has refused content. Its baseline may include blocks that the
  /// last collection had to protect.
  private static final Duration INTERVAL_AFTER_REFUSAL = Duration.ofHours(1);

  /// The start of the key under which a server announces that it has refused content for a peer.
  private static final String REFUSED = "refused ";

  /// An announcement is valid for this long, and is repeated each minute.
  private static final Duration REFUSED_FOR = Duration.ofMinutes(3);

  private static final Set<PlacementStatus> LEAVING =
      Set.of(PlacementStatus.UNPIN_QUEUED, PlacementStatus.UNPINNING);
  private static final int LEAVING_MAX = 500;

  /// The end of a peer's last scheduled collection.
  ///
  /// @param error empty after a success
  /// @param rest the time until the next one may start
  /// @param baseline the difference between the used and the pinned bytes that is not garbage. It
  ///     consists of shared blocks, unmeasured pins, and pins that Pinfold does not manage
  /// @param used the used bytes at that time; 0 in a record of release 1.0.0
  /// @param provisional whether the collection changed the baseline. The difference may be garbage
  ///     that was written meanwhile, so another collection has to confirm it
  public record Result(
      Instant at, String error, Duration rest, long baseline, long used, boolean provisional) {}

  private record Lease(String peer, Instant started, Instant renewed) {

    String id() {
      return PREFIX + started.toEpochMilli();
    }
  }

  /// The monotonic time at which a peer acquired a lease, and the bytes that its daemon had pinned.
  private record Start(String lease, Duration elapsed, long protectedBytes) {}

  private record Refusal(Instant at) {}

  private static final RecordTable<Lease> LEASES =
      RecordTable.of(RecordKind.FLEET_SPACE, Lease.class);
  private static final RecordTable<Refusal> REFUSALS =
      RecordTable.of(RecordKind.FLEET_SPACE, Refusal.class);
  private static final RecordTable<Result> RESULTS =
      RecordTable.of(RecordKind.PEER_COLLECTIONS, Result.class);

  private final PinStore store;
  private final Registry registry;
  private final FleetSpace.Fleet fleet;
  private final ProtectedPins protectedPins;
  private final CollectionGate gate;
  private final Clock clock;
  private final SteadyClock timer;
  private volatile int watermark;
  private volatile Start start = new Start("", Duration.ZERO, 0);

  CollectionScheduler(
      PinStore store,
      Registry registry,
      FleetSpace.Fleet fleet,
      HealthMonitor health,
      Clock clock) {
    this.store = store;
    this.registry = registry;
    this.fleet = fleet;
    this.protectedPins = new ProtectedPins(store, health);
    this.gate = new CollectionGate(registry);
    this.clock = clock;
    this.timer = new SteadyClock(clock);
  }

  /// Sets the used percentage from which a peer collects. The default, 0, schedules nothing.
  public void setWatermark(int percent) {
    watermark = percent;
  }

  public int watermark() {
    return watermark;
  }

  /// Returns why no scheduled collection starts on any peer, or null.
  public @Nullable String suspension() {
    if (gate.pausedSince() != null) {
      return CollectionGate.PAUSED;
    }
    if (holdsUnpins()) {
      return "unpins are held after a restore";
    }
    return protectedPins.isCounted() ? null : "the server is still counting unavailable pins";
  }

  private boolean holdsUnpins() {
    return fleet.holdsUnpins().getAsBoolean();
  }

  /// Returns why no scheduled collection starts on a peer, or null.
  @Nullable String suspension(String peer) {
    String refusal = gate.refusal(peer);
    return refusal == null ? suspension() : refusal;
  }

  /// Processes a heartbeat, and returns the id of the collection that the peer should run, or null.
  ///
  /// @param reported the id of the agent's last collection, or an empty string
  /// @param error its result, which is empty for a success; null while it runs
  /// @param mayStart false while an operator's collection is pending on any peer
  public @Nullable String heartbeat(
      String peer, String reported, @Nullable String error, boolean mayStart) {
    boolean wanted = watermark > 0 && needsSpace(peer, watermark) && fleet.available().test(peer);
    if (!wanted && !reported.startsWith(PREFIX)) {
      return null;
    }
    Lease lease = lease();
    if (lease != null && lease.peer().equals(peer) && lease.id().equals(reported)) {
      if (error != null) {
        finish(lease, error);
        return null;
      }
      if (age(lease.renewed()).compareTo(RENEW_AFTER) > 0) {
        lease = replace(lease, new Lease(peer, lease.started(), clock.instant()));
      }
    }
    if (lease != null && isExpired(lease)) {
      finish(lease, "the agent did not report the end of the collection");
      return null;
    }
    if (watermark == 0 || holdsUnpins() || gate.refusal(peer) != null) {
      return null;
    }
    if (lease == null && wanted && mayStart && protectedPins.isCounted() && isDue(peer)) {
      Lease next = new Lease(peer, clock.instant(), clock.instant());
      long bytes = protectedBytes(peer);
      lease = replace(null, next);
      if (lease != null && lease.peer().equals(peer)) {
        start = new Start(lease.id(), timer.read().elapsed(), bytes);
      }
    }
    return lease != null && lease.peer().equals(peer) ? lease.id() : null;
  }

  /// Returns whether a peer is above a used percentage, has recently rejected content as too large,
  /// or would have room for a waiting replica without its garbage.
  public boolean needsSpace(String peer, int percent) {
    PeerSpace space = fleet.spaces().apply(peer);
    if (space.usedPercent() >= percent || hasRefused(peer)) {
      return true;
    }
    long awaited = AwaitedPeers.awaitedBytes(registry, peer);
    return !space.fits(awaited) && awaited - space.room() <= garbageBytes(peer);
  }

  private boolean hasRefused(String peer) {
    return fleet.spaces().apply(peer).hasRejected() || isAnnounced(peer, REFUSED_FOR);
  }

  private boolean isAnnounced(String peer, Duration within) {
    Refusal refusal = REFUSALS.get(registry, REFUSED + peer);
    return refusal != null && age(refusal.at).compareTo(within) < 0;
  }

  /// Announces this server's refusals to the servers that receive the peers' heartbeats.
  void announceRefusals(List<String> peers) {
    for (String peer : peers) {
      if (watermark > 0
          && fleet.spaces().apply(peer).hasRejected()
          && !isAnnounced(peer, RENEW_AFTER)) {
        REFUSALS.put(registry, REFUSED + peer, new Refusal(clock.instant()));
      }
    }
  }

  private boolean isDue(String peer) {
    Result last = last(peer);
    if (last == null) {
      return true;
    }
    PeerSpace space = fleet.spaces().apply(peer);
    long threshold = threshold(peer);
    long growth = excess(peer) - last.baseline();
    // Pins that share blocks or were measured late exceed their disk space, which hides garbage.
    boolean isOvercounted = growth < -threshold;
    boolean hasGrown = space.usedBytes() - last.used() > threshold;
    if (isOvercounted && !hasGrown) {
      RESULTS.put(
          registry,
          peer,
          new Result(
              last.at(), last.error(), last.rest(), excess(peer), last.used(), last.provisional()));
    }
    Duration age = age(last.at());
    return age.compareTo(last.rest()) >= 0
        && (!last.error().isEmpty()
            || last.provisional()
            || age.compareTo(hasRefused(peer) ? INTERVAL_AFTER_REFUSAL : DAY) >= 0
            || (isOvercounted && hasGrown)
            || (growth > threshold && growth - leavingBytes(peer) > threshold));
  }

  /// Returns the amount of garbage that justifies a collection.
  private long threshold(String peer) {
    return fleet.spaces().apply(peer).capacityBytes() / 100;
  }

  /// Returns the bytes that a collection cannot free now.
  private long protectedBytes(String peer) {
    return fleet.spaces().apply(peer).pinnedBytes() + leavingBytes(peer);
  }

  /// Returns the size of the replicas that a peer has yet to unpin, from one page of its queue.
  /// They no longer count as pinned, but are not garbage yet.
  private long leavingBytes(String peer) {
    return store.unsettled(peer, LEAVING, LEAVING_MAX, null).pins().stream()
        .mapToLong(pin -> PeerSpace.bytesOf(pin, fleet.spaces()))
        .sum();
  }

  /// Returns the used bytes that a finished collection could not free, and that no pin explains. An
  /// agent unpins nothing while it collects, and can finish its queue before it reports the result.
  private long remainder(Lease lease) {
    Start began = start;
    long before = began.lease().equals(lease.id()) ? began.protectedBytes() : 0;
    return fleet.spaces().apply(lease.peer()).usedBytes()
        - Math.max(before, protectedBytes(lease.peer()));
  }

  /// Returns zero for a lease of another server, whose start may be by a wrong clock.
  private Duration duration(Lease lease) {
    Start began = start;
    return began.lease().equals(lease.id())
        ? timer.read().elapsed().minus(began.elapsed())
        : Duration.ZERO;
  }

  private void finish(Lease lease, String error) {
    String peer = lease.peer();
    REFUSALS.remove(registry, REFUSED + peer);
    if (fleet.peers().get().contains(peer)) {
      long rest =
          Math.clamp(
              duration(lease).toMillis() * REST_FACTOR,
              (error.isEmpty() ? REST_MIN : REST_AFTER_FAILURE).toMillis(),
              DAY.toMillis());
      long before = baseline(peer);
      long after = error.isEmpty() ? remainder(lease) : before;
      RESULTS.put(
          registry,
          peer,
          new Result(
              clock.instant(),
              error,
              Duration.ofMillis(rest),
              after,
              fleet.spaces().apply(peer).usedBytes(),
              Math.abs(after - before) > threshold(peer)));
    }
    replace(lease, null);
  }

  /// Replaces the lease unless another server has changed it, and returns the stored one.
  private @Nullable Lease replace(@Nullable Lease expected, @Nullable Lease next) {
    return LEASES.update(
        registry, LEASE, stored -> Objects.equals(stored, expected) ? next : stored);
  }

  private @Nullable Lease lease() {
    return LEASES.get(registry, LEASE);
  }

  private boolean isExpired(Lease lease) {
    return age(lease.renewed()).compareTo(LEASE_TIMEOUT) > 0
        || age(lease.started()).compareTo(DAY) > 0;
  }

  /// Returns the peer that is running a scheduled collection, or null.
  public @Nullable String running() {
    Lease lease = lease();
    return lease == null || isExpired(lease) ? null : lease.peer();
  }

  /// Estimates the bytes that a collection would free on a peer.
  public long garbageBytes(String peer) {
    return Math.max(0, excess(peer) - baseline(peer));
  }

  private long excess(String peer) {
    PeerSpace space = fleet.spaces().apply(peer);
    return space.usedBytes() - space.pinnedBytes();
  }

  private long baseline(String peer) {
    Result last = last(peer);
    return last == null ? 0 : last.baseline();
  }

  /// Returns null if no scheduled collection has ended on the peer.
  public @Nullable Result last(String peer) {
    return RESULTS.get(registry, peer);
  }

  /// The time may come from a clock that was ahead.
  private Duration age(Instant time) {
    return Duration.between(time, clock.instant()).abs();
  }
}
