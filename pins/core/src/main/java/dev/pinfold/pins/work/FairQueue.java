package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Selects the work of one peer so that no [WorkGroup] can fill the agent's queue.
///
/// Each group may hold a limited number of leases. A group that reaches the limit is blocked until
/// half of them have ended, which keeps the number of store reads per item constant. Work comes
/// from three sources:
///
/// 1. [RecentWork], which needs no read of the store's queue.
/// 2. The head of the store's queue, for the oldest work, retries and expired leases. It is read
///    once per second unless [QueueWatch] sees no change, and whenever a group is unblocked.
/// 3. A rate-limited scan of the rest of the store's queue, only while a blocked group occupies the
///    head. It finds work that was assigned before a restart or by another server, and retries.
///
/// Thread-safe.
public final class FairQueue {

  private static final Duration HEAD_INTERVAL = Duration.ofSeconds(1);
  private static final Set<PlacementStatus> SCANNED =
      EnumSet.of(PlacementStatus.QUEUED, PlacementStatus.PINNING, PlacementStatus.FAILED);

  /// Limits the scans of all peers together to a twentieth of one thread.
  public static final class ScanBudget {
    private static final long BURST_NANOS = Duration.ofMillis(50).toNanos();
    private static final int REST_FACTOR = 19;

    private long nextNanos = System.nanoTime();

    private synchronized boolean isAvailable() {
      return System.nanoTime() - nextNanos >= 0;
    }

    private synchronized void spend(long nanos) {
      nextNanos = System.nanoTime() + nanos * REST_FACTOR;
    }
  }

  /// One request of the agent.
  ///
  /// @param turn see [Leases#turn]
  /// @param perGroup the maximum number of leases of one group
  /// @param unpins false if the gates withhold all unpins, so that they need not be read
  public record Poll(
      long turn, int max, int perGroup, boolean unpins, WorkGates gates, Instant now) {}

  private final String peer;
  private final PinStore store;
  private final Function<Pin, WorkGroup> mostUrgent;
  private final Leases leases;
  private final RecentWork recent;
  private final ScanBudget budget;
  private final QueueWatch watch;
  private final Walk<Pin> scan;
  private final Set<WorkGroup> blocked = ConcurrentHashMap.newKeySet();
  private volatile int perGroup;
  private volatile boolean headChanged = true;
  private Instant lastTick = Instant.EPOCH;
  private Instant unpinsRead = Instant.EPOCH;
  private Duration unpinDelay = Duration.ZERO;
  private boolean changedSinceScan;
  private boolean headTruncated;

  /// The earliest future due time that a scan has seen. Becoming due changes no count.
  private Instant nextDue = Instant.MAX;

  /// Whether the last read left unpins to the [WorkGates], whose verdict can change at any time.
  private boolean unpinsWithheld;

  /// @param mostUrgent returns the group of a pin's most urgent request
  public FairQueue(
      String peer,
      PinStore store,
      Function<Pin, WorkGroup> mostUrgent,
      Leases leases,
      RecentWork recent,
      ScanBudget budget,
      InstantSource clock) {
    this.peer = peer;
    this.store = store;
    this.mostUrgent = mostUrgent;
    this.leases = leases;
    this.recent = recent;
    this.budget = budget;
    this.watch = new QueueWatch(store, peer);
    this.scan = new Walk<>(store, Listing.unsettled(store, peer, SCANNED), Walk.PAGE, clock);
    scan.end();
  }

  /// Makes the next selection read the head of the store's queue.
  public void rereadHead() {
    headChanged = true;
  }

  /// Returns whether another selection may find work without waiting.
  public boolean hasMore() {
    return headChanged;
  }

  /// Returns whether enough leases have ended to unblock a group.
  public boolean canUnblock() {
    return blocked.stream().anyMatch(this::isDrained);
  }

  private boolean isDrained(WorkGroup group) {
    return leases.count(peer, group) <= perGroup / 2;
  }

  /// Leases and returns the work that is due.
  public synchronized List<Pin> select(Poll poll) {
    perGroup = poll.perGroup();
    int leased = leases.count(peer, poll.now());
    boolean tick = Duration.between(lastTick, poll.now()).abs().compareTo(HEAD_INTERVAL) >= 0;
    boolean changed = tick && watch.hasChanged(leased, poll.unpins());
    boolean due = tick && (unpinsWithheld || watch.isReadDue(leased, poll.now()));
    lastTick = tick ? poll.now() : lastTick;
    changedSinceScan |= changed;
    if (!nextDue.isAfter(poll.now())) {
      nextDue = Instant.MAX;
      changedSinceScan = true;
    }
    boolean unblocked = blocked.removeIf(this::isDrained);
    List<Pin> selected = new ArrayList<>();
    takeRecent(poll, selected, false);
    if (changed || due || unblocked || headChanged) {
      headChanged = false;
      headTruncated = takeHead(poll, selected);
      watch.recordRead(poll.now());
    }
    if (tick && headTruncated && !blocked.isEmpty() && (changedSinceScan || !scan.hasEnded())) {
      scan(poll.now());
    }
    takeRecent(poll, selected, true);
    return selected;
  }

  /// @param fill whether a group with a backlog may use all of its free leases. Otherwise it uses a
  ///   quarter, which leaves the rest to its oldest work.
  private void takeRecent(Poll poll, List<Pin> selected, boolean fill) {
    List<WorkGroup> groups = recent.groups();
    groups.sort(Comparator.comparing(WorkGroup::priority).thenComparing(WorkGroup::retry));
    for (WorkGroup group : groups) {
      int free = Math.min(free(group, poll), poll.max() - selected.size());
      int count = fill || recent.size(group) <= free ? free : Math.ceilDiv(free, 4);
      List<RecentWork.Hint> hints = recent.takeNewest(group, count);
      if (hints.isEmpty()) {
        continue;
      }
      List<@Nullable Pin> pins =
          PinBatches.abridged(store, hints.stream().map(RecentWork.Hint::cid).toList());
      for (int i = 0; i < hints.size(); i++) {
        Pin pin = pins.get(i);
        Placement placement = pin == null ? null : pin.placements().get(peer);
        if (pin != null && placement != null && isDue(placement, poll.now())) {
          boolean outdated = group.owner() < 0 || placement.status().intent() != PinIntent.HELD;
          WorkGroup actual = outdated ? WorkGroup.of(pin, placement) : group;
          take(pin, actual, hints.get(i).changed(), poll, selected);
        }
      }
      // Stale hints may have used the group's turn, and may have hidden newer ones.
      headChanged |= fill && recent.size(group) > 0 && free(group, poll) > 0;
    }
  }

  /// @return whether the queue of pins continues after the part that was read
  private boolean takeHead(Poll poll, List<Pin> selected) {
    Predicate<Pin> needed = pin -> !leases.covers(peer, pin) && !isBlocked(pin);
    int unpins = free(WorkGroup.UNPINS, poll);
    unpinsWithheld &= unpins > 0;
    if (unpins > 0 && Duration.between(unpinsRead, poll.now()).abs().compareTo(unpinDelay) >= 0) {
      int limit = leases.count(peer, WorkGroup.UNPINS) + unpins;
      List<Pin> released = store.work(peer, PinIntent.RELEASED, poll.now(), limit, needed);
      takeAll(released, poll, selected);
      unpinsWithheld = released.stream().anyMatch(needed);
      unpinsRead = poll.now();
      unpinDelay = poll.gates().retryDelay();
    }
    int before = selected.size();
    int limit =
        leases.count(peer, poll.now()) - leases.count(peer, WorkGroup.UNPINS) + poll.perGroup();
    List<Pin> head = store.work(peer, PinIntent.HELD, poll.now(), limit, needed);
    takeAll(head, poll, selected);
    boolean truncated = head.size() >= limit;
    // If the last group that was read is blocked now, reading further would only find more of it.
    headChanged |=
        selected.size() >= poll.max()
            || (truncated && selected.size() > before && !isBlocked(head.getLast()));
    return truncated;
  }

  private boolean isBlocked(Pin pin) {
    Placement placement = pin.placements().get(peer);
    return placement != null && blocked.contains(WorkGroup.of(pin, placement));
  }

  private void takeAll(List<Pin> pins, Poll poll, List<Pin> selected) {
    for (Pin pin : pins) {
      Placement placement = pin.placements().get(peer);
      if (placement != null) {
        take(pin, WorkGroup.of(pin, placement), false, poll, selected);
      }
    }
  }

  private void take(Pin pin, WorkGroup group, boolean again, Poll poll, List<Pin> selected) {
    if (selected.size() < poll.max()
        && free(group, poll) > 0
        && poll.gates().admit(pin)
        && leases.take(peer, poll.turn(), pin, group, again, poll.now())) {
      selected.add(pin);
      if (leases.count(peer, group) >= poll.perGroup()) {
        blocked.add(group);
      }
    }
  }

  /// Returns the number of further leases that a group may get now.
  private int free(WorkGroup group, Poll poll) {
    if (blocked.contains(group) || (!poll.unpins() && group.equals(WorkGroup.UNPINS))) {
      return 0;
    }
    int free = poll.perGroup() - leases.count(peer, group);
    if (free <= 0) {
      // The agent has lowered the limit.
      blocked.add(group);
    }
    return Math.max(0, free);
  }

  private static boolean isDue(Placement placement, Instant now) {
    Instant due = placement.due();
    return due != null && !due.isAfter(now);
  }

  /// Continues the scan of the store's queue, and adds the work that it finds to [RecentWork].
  private void scan(Instant now) {
    if (!budget.isAvailable()) {
      return;
    }
    if (scan.hasEnded()) {
      changedSinceScan = false;
      scan.restart();
    }
    long start = System.nanoTime();
    do {
      for (Pin pin : scan.next()) {
        Placement placement = Objects.requireNonNull(pin.placements().get(peer));
        Instant due = placement.due();
        if (due == null || leases.has(peer, pin.cid())) {
          continue;
        }
        if (!due.isAfter(now)) {
          recent.addOldest(groupOfMostUrgentRequest(pin, placement), pin.cid());
        } else if (due.isBefore(nextDue) && !isBlocked(pin)) {
          nextDue = due;
        }
      }
    } while (!scan.hasEnded() && System.nanoTime() - start < ScanBudget.BURST_NANOS);
    budget.spend(System.nanoTime() - start);
  }

  private WorkGroup groupOfMostUrgentRequest(Pin pin, Placement placement) {
    if (pin.requests().size() < 2) {
      return WorkGroup.of(pin, placement);
    }
    return mostUrgent.apply(pin);
  }
}
