package dev.pinfold.pins.hosts;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.usage.PeerBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The disk space of one peer, from its heartbeats and the store's counters. The values are live.
///
/// Only the peer's own reports make it [full][#isFull]. The sizes of pins come from other peers,
/// and reduce only its [#room].
///
/// Thread-safe.
public final class PeerSpace {
  /// The value of a size that the peer does not report.
  public static final long UNKNOWN = -1;

  /// Longer than the default backoff of a waiting pin.
  private static final Duration REJECTED_FOR = Duration.ofMinutes(70);

  /// How long the last sizes apply while a restarted agent has yet to measure its disk.
  private static final Duration UNMEASURED_FOR = Duration.ofMinutes(5);

  /// How long an agent's estimate applies. A garbage collection can remove the blocks that it
  /// found.
  private static final Duration ESTIMATED_FOR = Duration.ofSeconds(30);

  /// The most pins that wait for an estimate of one peer.
  public static final int UNESTIMATED_MAX = 1_000;

  private record Estimate(long absentBytes, Instant at) {}

  /// The details that an agent reports about its disk.
  ///
  /// @param storageMax the daemon's limit
  /// @param fileSystem whether the agent can measure the daemon's file system
  /// @param inodesPercent the used share of the inodes outside the reserve
  /// @param writeError why the disk rejects writes, or an empty string
  public record Disk(
      long storageMax,
      long reserveBytes,
      boolean fileSystem,
      int inodesPercent,
      String writeError) {}

  private volatile long free = UNKNOWN;
  private volatile long room = UNKNOWN;
  private volatile @Nullable PoolReport pool;
  private long used = UNKNOWN;
  private @Nullable Disk disk;

  private @Nullable Instant rejected;
  private @Nullable Instant unmeasuredSince;
  private PeerBytes correction = PeerBytes.NONE;
  private @Nullable PeerBytes counted;
  private long pinnedAtReport;
  private long reserved;
  private final Map<Cid, Estimate> estimates = new ConcurrentHashMap<>();
  private final Set<Cid> unestimated = new LinkedHashSet<>();

  /// Returns the size for which a pin needs room, or 0 if it is unknown. A size that none of the
  /// pin's peers could store is false or outdated, so the next peer has to measure it.
  public static long bytesOf(Pin pin, Function<String, PeerSpace> spaces) {
    if (pin.size() > 0) {
      for (String peer : pin.placements().keySet()) {
        long capacity = spaces.apply(peer).capacityBytes();
        if (capacity == UNKNOWN || pin.size() <= capacity) {
          return pin.size();
        }
      }
    }
    return 0;
  }

  /// Records the sizes in a heartbeat.
  public synchronized void report(
      long freeBytes, long repoBytes, @Nullable Disk details, Instant at) {
    estimates
        .values()
        .removeIf(one -> Duration.between(one.at(), at).abs().compareTo(ESTIMATED_FOR) > 0);
    if (freeBytes >= 0) {
      unmeasuredSince = null;
    } else if (free != UNKNOWN) {
      unmeasuredSince = unmeasuredSince == null ? at : unmeasuredSince;
      if (Duration.between(unmeasuredSince, at).abs().compareTo(UNMEASURED_FOR) < 0) {
        return;
      }
    }
    if (rejected != null
        && (repoBytes < used || Duration.between(rejected, at).abs().compareTo(REJECTED_FOR) > 0)) {
      rejected = null;
    }
    free = freeBytes;
    used = repoBytes;
    disk = details;
    pinnedAtReport = pinnedBytes();
    updateRoom();
  }

  /// Records that a pin did not fit into the free space.
  public synchronized void reject(Instant at) {
    rejected = at;
  }

  /// Returns the bytes that a new replica needs: those that the daemon lacks if its agent has just
  /// estimated them, and otherwise the whole size.
  public long neededBytes(@Nullable Cid cid, long size) {
    Estimate estimate = cid == null ? null : estimates.get(cid);
    return estimate == null ? size : Math.min(size, estimate.absentBytes());
  }

  /// Records how many bytes of a pin the daemon lacks.
  public void estimated(Cid cid, long absentBytes, Instant at) {
    estimates.put(cid, new Estimate(absentBytes, at));
  }

  /// Notes a pin that does not fit as a whole, unless it could not fit with shared blocks either.
  public synchronized void requestEstimate(Cid cid, long size) {
    if (free > 0 && size > 0 && size <= capacityBytes() && unestimated.size() <= UNESTIMATED_MAX) {
      unestimated.add(cid);
    }
  }

  /// Removes and returns the noted pins. More than [#UNESTIMATED_MAX] mean that some were dropped.
  public synchronized List<Cid> takeUnestimated() {
    List<Cid> cids = List.copyOf(unestimated);
    unestimated.clear();
    return cids;
  }

  /// Returns whether a pin was recently [rejected][#reject], and no space has been freed since.
  public synchronized boolean hasRejected() {
    return rejected != null;
  }

  /// Records that a write has failed for lack of space. The peer is full until its next report.
  public synchronized void exhaust() {
    free = 0;
    updateRoom();
  }

  /// Reads the store's counters, which replace the earlier [reservations][#reserve].
  ///
  /// @return the counters without their [correction][#correct]
  public PeerBytes refresh(PinStore store, String peer) {
    long before;
    synchronized (this) {
      before = reserved;
    }
    PeerBytes stored = store.peerBytes(peer);
    synchronized (this) {
      boolean first = counted == null;
      counted = stored.plus(correction);
      pinnedAtReport = first ? pinnedBytes() : Math.min(pinnedAtReport, pinnedBytes());
      reserved = Math.max(0, reserved - before);
      updateRoom();
    }
    return stored;
  }

  /// Sets the difference between the peer's placements and the store's counters.
  public synchronized void correct(PeerBytes difference) {
    if (counted != null && !difference.equals(correction)) {
      counted = counted.minus(correction).plus(difference);
      pinnedAtReport = pinnedBytes();
    }
    correction = difference;
    updateRoom();
  }

  /// Counts a new assignment until the next [#refresh].
  public void reserve(long bytes) {
    if (bytes > 0) {
      synchronized (this) {
        reserved += bytes;
        updateRoom();
      }
    }
  }

  private void updateRoom() {
    room = free < 0 ? UNKNOWN : Math.max(0, unusedBytes() - pendingBytes());
  }

  /// Returns the free space outside the reserve, or [#UNKNOWN].
  public long freeBytes() {
    return free;
  }

  /// Returns the free space less the bytes that are assigned and not yet reported, or [#UNKNOWN].
  public long room() {
    return room;
  }

  /// Returns the free space less the pins that were completed since it was reported, or [#UNKNOWN].
  public synchronized long unusedBytes() {
    return free < 0 ? UNKNOWN : Math.max(0, free - (pinnedBytes() - pinnedAtReport));
  }

  public boolean isFull() {
    return free == 0;
  }

  /// Returns whether the peer can accept a pin. A size of 0 fits unless the peer is full.
  public boolean fits(long bytes) {
    long left = room;
    return !isFull() && (left == UNKNOWN || bytes <= left);
  }

  /// Returns the size of the repository, or [#UNKNOWN].
  public synchronized long usedBytes() {
    return used;
  }

  /// Returns the sum of the used and the free space, or [#UNKNOWN].
  public synchronized long capacityBytes() {
    return free < 0 ? UNKNOWN : free + Math.clamp(used, 0, Long.MAX_VALUE - free);
  }

  /// Returns the used share of the bytes or of the inodes, whichever is higher; 0 if unknown.
  public synchronized int usedPercent() {
    if (free <= 0) {
      return isFull() ? 100 : 0;
    }
    return Math.max(
        (int) (100.0 * Math.max(0, used) / capacityBytes()),
        disk == null ? 0 : disk.inodesPercent());
  }

  /// Returns the size of the pinned placements. Blocks that pins share count once per pin.
  public synchronized long pinnedBytes() {
    return counted == null ? 0 : counted.pinned();
  }

  /// Returns the known size of the queued and running placements.
  public synchronized long pendingBytes() {
    return reserved
        + (counted == null ? 0 : counted.pending(free < 0 ? Long.MAX_VALUE : capacityBytes()));
  }

  /// Returns the sum of the pinned and the pending bytes.
  public synchronized long allocatedBytes() {
    return pinnedBytes() + pendingBytes();
  }

  /// Returns null until the agent has measured its disk.
  public synchronized @Nullable Disk disk() {
    return disk;
  }

  /// Records the pool in a heartbeat.
  public void reportPool(@Nullable PoolReport report) {
    pool = report;
  }

  /// Returns null if the agent reports no ZFS pool.
  public @Nullable PoolReport pool() {
    return pool;
  }

  /// Returns why the peer's disk rejects writes, or an empty string.
  public synchronized String writeError() {
    return disk == null ? "" : disk.writeError();
  }

  /// Returns the health of the peer's storage, which is that of its ZFS pool if it has one. A disk
  /// that rejects writes is degraded: its replicas are readable, but at risk.
  public PoolReport.Health health() {
    PoolReport report = pool;
    PoolReport.Health health = report == null ? PoolReport.Health.ONLINE : report.health();
    return health == PoolReport.Health.FAULTED || writeError().isEmpty()
        ? health
        : PoolReport.Health.DEGRADED;
  }
}
