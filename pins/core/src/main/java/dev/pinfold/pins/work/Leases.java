package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Leases on unfinished work that was handed to agents, so that no item is handed out twice. They
/// are kept in memory only: after a restart all work is handed out again, which is harmless.
///
/// Thread-safe.
public final class Leases {

  /// The maximum number of leases per peer.
  public static final int PEER_MAX = 10_000;

  private final Duration length;
  private final Map<String, PeerLeases> peers = new HashMap<>();

  private record Lease(long epoch, WorkGroup group, long turn, Instant until) {}

  private static final class PeerLeases {
    private String session = "";

    /// The number of the latest request for work.
    private long turn;

    /// In order of expiry.
    private final LinkedHashMap<Cid, Lease> leases = new LinkedHashMap<>();

    private final Map<WorkGroup, Integer> counts = new HashMap<>();

    void put(Cid cid, Lease lease) {
      remove(cid);
      leases.put(cid, lease);
      counts.merge(lease.group(), 1, Integer::sum);
    }

    void remove(Cid cid) {
      Lease lease = leases.remove(cid);
      if (lease != null) {
        counts.computeIfPresent(lease.group(), (_, count) -> count == 1 ? null : count - 1);
      }
    }

    void clear() {
      leases.clear();
      counts.clear();
    }
  }

  public Leases(Duration length) {
    this.length = length;
  }

  private PeerLeases of(String peer) {
    return peers.computeIfAbsent(peer, _ -> new PeerLeases());
  }

  /// Records the session of an agent. A new session ends all leases of the previous one.
  ///
  /// @return whether the session is new
  public synchronized boolean session(String peer, String session) {
    PeerLeases held = of(peer);
    if (held.session.equals(session)) {
      return false;
    }
    held.session = session;
    held.clear();
    held.turn++;
    return true;
  }

  /// Ends all leases.
  public synchronized void clear() {
    peers.values().forEach(PeerLeases::clear);
  }

  /// Starts a request for work. Earlier requests of the peer that still wait get nothing. An agent
  /// sends one request at a time, so an earlier one has lost its client, and work handed to it
  /// would be delayed until the lease expires.
  ///
  /// @return the turn to pass to [#take]
  public synchronized long turn(String peer) {
    return ++of(peer).turn;
  }

  /// Ends the leases of a peer's latest request for work, whose response has failed.
  public synchronized void cancelTurn(String peer) {
    PeerLeases held = of(peer);
    held.leases.entrySet().stream()
        .filter(lease -> lease.getValue().turn() == held.turn)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(held::remove);
  }

  public synchronized boolean isCurrent(String peer, long turn) {
    return of(peer).turn == turn;
  }

  /// Removes the expired leases of a peer, and returns the number that remain.
  public synchronized int count(String peer, Instant now) {
    PeerLeases held = of(peer);
    while (!held.leases.isEmpty() && held.leases.firstEntry().getValue().until().isBefore(now)) {
      held.remove(held.leases.firstEntry().getKey());
    }
    return held.leases.size();
  }

  public synchronized int count(String peer, WorkGroup group) {
    return of(peer).counts.getOrDefault(group, 0);
  }

  synchronized boolean has(String peer, Cid cid) {
    return of(peer).leases.containsKey(cid);
  }

  /// Returns whether a pin is leased at its current epoch.
  public synchronized boolean covers(String peer, Pin pin) {
    Lease lease = find(peer, pin.cid());
    Placement placement = pin.placements().get(peer);
    return lease != null && placement != null && lease.epoch() == placement.epoch();
  }

  /// Leases up to `max` of `pins`, skipping those that are leased at their current epoch.
  public synchronized List<Pin> take(String peer, long turn, List<Pin> pins, int max, Instant now) {
    List<Pin> taken = new ArrayList<>();
    for (Pin pin : pins) {
      Placement placement = pin.placements().get(peer);
      if (taken.size() < max
          && placement != null
          && take(peer, turn, pin, WorkGroup.of(pin, placement), false, now)) {
        taken.add(pin);
      }
    }
    return taken;
  }

  /// Leases one pin, and returns whether it is to be handed out.
  ///
  /// @param turn only the latest request of the peer gets a lease
  /// @param again whether to hand it out even if it is leased at its current epoch
  public synchronized boolean take(
      String peer, long turn, Pin pin, WorkGroup group, boolean again, Instant now) {
    PeerLeases held = of(peer);
    Placement placement = pin.placements().get(peer);
    if (placement == null || held.turn != turn || held.leases.size() >= PEER_MAX) {
      return false;
    }
    Lease lease = held.leases.get(pin.cid());
    if (!again
        && lease != null
        && lease.epoch() == placement.epoch()
        && !lease.until().isBefore(now)) {
      return false;
    }
    held.put(pin.cid(), new Lease(placement.epoch(), group, turn, now.plus(length)));
    return true;
  }

  /// Extends the lease on an item that is in progress.
  public synchronized void prolong(String peer, Cid cid, Instant now) {
    Lease lease = find(peer, cid);
    if (lease != null) {
      of(peer).put(cid, new Lease(lease.epoch(), lease.group(), lease.turn(), now.plus(length)));
    }
  }

  /// Ends the lease on a finished item, unless the lease is for a later epoch.
  ///
  /// @return whether the peer was at [#PEER_MAX], so that it can receive work again now
  public synchronized boolean end(String peer, Cid cid, long epoch) {
    Lease lease = find(peer, cid);
    if (lease == null || lease.epoch() > epoch) {
      return false;
    }
    of(peer).remove(cid);
    return of(peer).leases.size() == PEER_MAX - 1;
  }

  private @Nullable Lease find(String peer, Cid cid) {
    PeerLeases held = peers.get(peer);
    return held == null ? null : held.leases.get(cid);
  }
}
