package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Notifies the waiting requests of agents about new work. Work for one peer wakes no other.
///
/// Thread-safe.
public final class Arrivals {

  private static final Duration SYNC_REQUEST_INTERVAL = Duration.ofMillis(900);
  private static final Duration SYNC_REQUEST_INTERVAL_MAX = Duration.ofSeconds(10);

  /// Limits the early heartbeats of a large fleet to 20 per second.
  private static final Duration SYNC_REQUEST_SPACING = Duration.ofMillis(50);

  private final Map<String, Mailbox> peers = new ConcurrentHashMap<>();
  private volatile boolean ended;

  /// The notifications of one peer. Guarded by its own monitor.
  private static final class Mailbox {
    private long count;
    private boolean heartbeatWanted;
    private Instant syncRequested = Instant.EPOCH;

    /// Null until the peer's agent has asked this server for fairly queued work.
    private volatile @Nullable RecentWork recent;

    synchronized void wake() {
      count++;
      notifyAll();
    }
  }

  private Mailbox of(String peer) {
    return peers.computeIfAbsent(peer, _ -> new Mailbox());
  }

  /// Starts recording the recent work of a peer.
  public RecentWork subscribe(String peer) {
    RecentWork recent = new RecentWork();
    of(peer).recent = recent;
    return recent;
  }

  public boolean isSubscribed(String peer) {
    return of(peer).recent != null;
  }

  /// Records new work for a peer, without waking it yet.
  ///
  /// @param changed see [RecentWork.Hint#changed]
  public void record(String peer, WorkGroup group, Cid cid, boolean changed) {
    RecentWork recent = of(peer).recent;
    if (recent != null) {
      recent.addNewest(group, cid, changed);
    }
  }

  /// Returns the number of notifications for the peer so far.
  public long count(String peer) {
    Mailbox mailbox = of(peer);
    synchronized (mailbox) {
      return mailbox.count;
    }
  }

  /// Wakes the waiting requests of these peers.
  public void arrive(Iterable<String> woken) {
    woken.forEach(peer -> of(peer).wake());
  }

  /// Wakes the waiting requests of all peers.
  public void arriveForAll() {
    peers.values().forEach(Mailbox::wake);
  }

  /// Ends the peer's waiting request with an empty response, after which its agent sends a
  /// heartbeat immediately.
  public void requestHeartbeat(String peer) {
    Mailbox mailbox = of(peer);
    synchronized (mailbox) {
      mailbox.heartbeatWanted = true;
      mailbox.wake();
    }
  }

  /// Requests a heartbeat, which reports the peer's last sync. The rate is limited, because peers
  /// that wait for each other would otherwise wake each other continuously.
  public void requestSync(String peer, Instant now) {
    Mailbox mailbox = of(peer);
    synchronized (mailbox) {
      if (Duration.between(mailbox.syncRequested, now).abs().compareTo(syncInterval()) >= 0) {
        mailbox.syncRequested = now;
        requestHeartbeat(peer);
      }
    }
  }

  /// Returns the minimum time between two requests for one peer's sync.
  Duration syncInterval() {
    return Duration.ofMillis(
        Math.clamp(
            SYNC_REQUEST_SPACING.toMillis() * peers.size(),
            SYNC_REQUEST_INTERVAL.toMillis(),
            SYNC_REQUEST_INTERVAL_MAX.toMillis()));
  }

  /// Returns and clears the flag that [#requestHeartbeat] sets.
  public boolean takeHeartbeatRequest(String peer) {
    Mailbox mailbox = of(peer);
    synchronized (mailbox) {
      boolean wanted = mailbox.heartbeatWanted;
      mailbox.heartbeatWanted = false;
      return wanted;
    }
  }

  /// Ends all current and future waits.
  public void end() {
    ended = true;
    arriveForAll();
  }

  public boolean ended() {
    return ended;
  }

  /// Waits until the number of notifications exceeds `seen`, or until the timeout.
  public void await(String peer, long seen, Duration timeout) throws InterruptedException {
    Mailbox mailbox = of(peer);
    long end = System.nanoTime() + timeout.toNanos();
    synchronized (mailbox) {
      while (mailbox.count == seen && end - System.nanoTime() > 0 && !ended) {
        TimeUnit.NANOSECONDS.timedWait(mailbox, end - System.nanoTime());
      }
    }
  }
}
