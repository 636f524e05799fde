package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.Marker;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Starts the sweeps that changes of the peers and of the rules require. Thread-safe.
public final class SweepTriggers {

  private static final String RULES_VERSION = "2";
  private static final long REVISIT_SECONDS_MIN = Duration.ofMinutes(10).toSeconds();
  private static final long REVISIT_SECONDS_MAX = Duration.ofHours(6).toSeconds();

  private static final RecordTable<Marker> LOST = RecordTable.of(RecordKind.LOST, Marker.class);
  private static final RecordTable<Marker> RULES = RecordTable.of(RecordKind.RULES, Marker.class);
  private static final RecordTable<SweepQueue.Time> SWEPT =
      RecordTable.of(RecordKind.SWEPT_CONFIRMATIONS, SweepQueue.Time.class);

  private final PinStore store;
  private final Registry registry;
  private final Fleet fleet;
  private final SweepQueue queue;

  /// Caches the records of the kind [RecordKind#LOST].
  private final Map<String, Boolean> lost = new ConcurrentHashMap<>();

  /// Caches the records of the kind [RecordKind#SWEPT_CONFIRMATIONS].
  private final Map<String, Instant> confirmed = new ConcurrentHashMap<>();

  /// Whether the pins are known to follow the rules of this version.
  private volatile boolean current;

  /// The times by the monotonic timer since which pins are misplaced, and of their next visit.
  private @Nullable Instant misplacedSince;

  private Instant revisit = Instant.MAX;

  SweepTriggers(PinStore store, Registry registry, Fleet fleet, SweepQueue queue) {
    this.store = store;
    this.registry = registry;
    this.fleet = fleet;
    this.queue = queue;
  }

  public void joined(String peer) {
    if (store.placementCounts(peer).values().stream().anyMatch(count -> count > 0)) {
      fleet.gracePeriod().expect();
    }
    queue.beginTwice(new SweepId(SweepId.Reason.JOINED, peer));
  }

  /// With other tags, a peer may have to give up its own pins, and is a new candidate for all
  /// others.
  public void retagged(String peer) {
    visitPeer(peer);
    queue.beginTwice(new SweepId(SweepId.Reason.JOINED, peer));
  }

  public void removed(String peer) {
    queue.beginTwice(new SweepId(SweepId.Reason.REMOVED, peer));
    SWEPT.remove(registry, peer);
    confirmed.remove(peer);
  }

  public void visitPeer(String peer) {
    queue.beginTwice(SweepId.ofPeer(peer));
  }

  public void visitOwner(int owner) {
    queue.beginTwice(SweepId.ofOwner(owner));
    // The owner's replaced roots are in the list of the internal owner.
    queue.beginTwice(SweepId.ofOwner(RequestId.RETENTION_OWNER));
  }

  /// Visits one page of pins. The caller limits the number of such [visits][#pinVisits].
  public void visitPins(Collection<Cid> cids) {
    queue.begin(
        SweepId.ofList(), cids.stream().map(Cid::toString).collect(Collectors.joining(" ")));
  }

  /// Counts the unfinished calls of [#visitPins].
  public long pinVisits() {
    return queue.all().keySet().stream().filter(SweepId::isListed).count();
  }

  public void visitAll() {
    queue.beginTwice(SweepId.ALL);
  }

  /// Starts a sweep for the work that is due by a clock that was ahead.
  ///
  /// @param now the time by the right clock
  public void clockSetBack(Instant now) {
    queue.begin(new SweepId(SweepId.Reason.CLOCK, now.toString()));
  }

  /// Restarts the sweeps whose causes all servers have read by now.
  public void repeatDue() {
    queue.repeatDue();
  }

  /// Starts sweeps for the peers whose state has changed since the last call.
  public void checkPeers() {
    FleetState state = fleet.state();
    for (FleetState.Member peer : state.members()) {
      String id = peer.id();
      checkLost(peer, state.isLost(id));
      checkConfirmed(peer, state);
      if (fleet.takeReappeared(id)) {
        // The peer's own server may have seen no outage, so that no confirmation follows.
        queue.begin(SweepId.ofPeer(id));
      }

      // A crash or an earlier release can leave a draining peer without its sweep.
      if (state.isDraining(id) && queue.get(SweepId.ofDrain(id)) == null) {
        queue.begin(SweepId.ofDrain(id));
      }
    }
    lost.keySet().removeIf(id -> state.find(id) == null);
  }

  private void checkLost(FleetState.Member peer, boolean isLost) {
    boolean wasLost = lost.computeIfAbsent(peer.id(), id -> LOST.get(registry, id) != null);
    if (isLost && !wasLost) {
      queue.beginTwice(new SweepId(SweepId.Reason.LOST, peer.id()));
      LOST.put(registry, peer.id(), new Marker());
    } else if (!isLost && wasLost) {
      visitPeer(peer.id());
      LOST.remove(registry, peer.id());
    }
    lost.put(peer.id(), isLost);
  }

  /// Starts a sweep for the surplus replicas that were waiting for a peer's confirmation.
  private void checkConfirmed(FleetState.Member peer, FleetState state) {
    Instant time = peer.host().confirmed();
    if (time == null
        || time.equals(confirmed.get(peer.id()))
        || !fleet.isKnownToAllServers(time)
        || !state.isLive(peer.id())) {
      return;
    }
    SweepQueue.Time mark = new SweepQueue.Time(time);
    if (!mark.equals(SWEPT.get(registry, peer.id()))) {
      if (store.placementCounts(peer.id()).getOrDefault(PlacementStatus.PINNED, 0L) > 0) {
        queue.begin(SweepId.ofPeer(peer.id()));
      }
      SWEPT.put(registry, peer.id(), mark);
    }
    confirmed.put(peer.id(), time);
  }

  /// Starts the scans of all pins that are due.
  void checkScans() {
    // One sweep serves all peers that are back. Those that return meanwhile get the next one.
    if (isIdle(SweepId.RETURNED) && fleet.takeReturned()) {
      queue.beginTwice(SweepId.RETURNED);
    }
    if (!current) {
      if (RULES.get(registry, RULES_VERSION) == null) {
        queue.begin(new SweepId(SweepId.Reason.RULES, ""));
        markRules();
      }
      boolean converted = checkStatuses();
      current = checkDirectPins() && converted;
    }
    fleet.gracePeriod().whenOver(() -> queue.begin(SweepId.GRACE_OVER));
  }

  /// Starts the sweep that gives the requests of release 1.0.0 their own statuses, and returns
  /// false if it has to wait for that release's last server.
  private boolean checkStatuses() {
    boolean upgraded = store.isUpgraded();
    if (upgraded && RULES.get(registry, SweepId.STATUSES.subject()) == null) {
      queue.begin(SweepId.STATUSES);
      RULES.put(registry, SweepId.STATUSES.subject(), new Marker());
    }
    return upgraded;
  }

  /// Starts the sweep of the direct pins if it is due, and returns false if it has to wait. No peer
  /// converts a recursive pin into a direct one while unpins are held, so it also follows a
  /// restore.
  private boolean checkDirectPins() {
    String subject = SweepId.DIRECT.subject();
    boolean swept = RULES.get(registry, subject) != null;
    boolean held = fleet.holdsUnpins();
    if (held && swept) {
      requireDirectSweep(registry);
    } else if (!held && !swept) {
      queue.beginTwice(SweepId.DIRECT);
      markRules();
    }
    return !held;
  }

  /// Makes a store sweep its direct pins once it no longer holds unpins.
  public static void requireDirectSweep(Registry registry) {
    RULES.remove(registry, SweepId.DIRECT.subject());
  }

  /// Revisits the pins that stay misplaced, at intervals that double. No event marks the end of a
  /// failed fetch that has sent a replica to a worse failure domain. One thread calls this method.
  ///
  /// @param now by the monotonic timer
  void checkMisplaced(boolean any, Instant now) {
    Instant since = misplacedSince;
    misplacedSince = any ? Objects.requireNonNullElse(since, now) : null;
    if (any && since == null) {
      revisit = now.plusSeconds(REVISIT_SECONDS_MIN);
    } else if (any && !now.isBefore(revisit)) {
      if (isIdle(SweepId.MISPLACED)) {
        queue.begin(SweepId.MISPLACED);
      }
      long waited = Duration.between(since, now).toSeconds();
      revisit = now.plusSeconds(Math.min(waited, REVISIT_SECONDS_MAX));
    }
  }

  private boolean isIdle(SweepId id) {
    SweepRecord sweep = queue.get(id);
    return sweep == null || sweep.parked();
  }

  /// Records that no pin needs a sweep for the rules of this version.
  public void markRules() {
    RULES.put(registry, RULES_VERSION, new Marker());
    RULES.put(registry, SweepId.DIRECT.subject(), new Marker());
    if (store.isUpgraded()) {
      RULES.put(registry, SweepId.STATUSES.subject(), new Marker());
    }
  }
}
