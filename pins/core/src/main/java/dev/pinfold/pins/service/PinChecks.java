package dev.pinfold.pins.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.Interval;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Requests to agents to ask their daemons whether pins are still there.
///
/// Requests are stored in the registry, because the agent may be connected to another server. They
/// are delivered in the response to a heartbeat, and the agent reports the results as drift.
///
/// Thread-safe.
public final class PinChecks {

  /// More pending checks than this are replaced by a full verification.
  private static final int CIDS_MAX = 1_000;

  private static final Duration RETRY = Duration.ofSeconds(15);
  private static final int REMEMBERED_MAX = 100_000;

  /// The stored form of [Pending].
  ///
  /// @param cids the name of each CID's [PinMode]
  private record Stored(boolean all, Map<String, String> cids, Map<String, Boolean> hashed) {

    static Stored of(Pending pending) {
      Stored stored = new Stored(pending.all, new LinkedHashMap<>(), new LinkedHashMap<>());
      pending.cids.forEach((cid, mode) -> stored.cids.put(cid.toString(), mode.name()));
      pending.hashed.forEach(cid -> stored.hashed.put(cid.toString(), true));
      return stored;
    }

    Pending pending() {
      Pending pending = new Pending(all, new LinkedHashMap<>(), new LinkedHashSet<>());
      cids.forEach(
          (cid, mode) ->
              pending.add(Cid.parse(cid), PinMode.valueOf(mode), !hashed.containsKey(cid)));
      return pending;
    }
  }

  private static final RecordTable<Stored> CHECKS =
      RecordTable.of(RecordKind.PEER_CHECKS, Stored.class);

  /// The checks that one peer has to run.
  ///
  /// @param all whether to verify all of its pins
  /// @param hashed those of `cids` whose blocks need not be hashed again
  public record Pending(boolean all, Map<Cid, PinMode> cids, Set<Cid> hashed) {

    /// Creates checks that hash all blocks.
    public Pending(boolean all, Map<Cid, PinMode> cids) {
      this(all, cids, Set.of());
    }

    private static Pending none() {
      return new Pending(false, new LinkedHashMap<>(), new LinkedHashSet<>());
    }

    /// Adds a check. A deep one replaces a shallow one, but not the reverse.
    private void add(Cid cid, PinMode mode, boolean deep) {
      boolean first = cids.put(cid, mode) == null;
      if (deep) {
        hashed.remove(cid);
      } else if (first) {
        hashed.add(cid);
      }
    }
  }

  private record Check(String peer, Cid cid) {}

  private final Registry registry;
  private final Clock clock;
  private final Cache<Check, Interval> requested =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// The first requests of [#requestUnlessPending] to the peers that send heartbeats to this
  /// server.
  /// A write for each would cost more than the move that needs the check. Guarded by this object.
  private final Map<String, Pending> local = new HashMap<>();

  /// For each waiting caller, the checks without a result. Guarded by this object.
  private final Set<Set<Check>> awaited = Collections.newSetFromMap(new IdentityHashMap<>());

  PinChecks(Registry registry, Clock clock) {
    this.clock = clock;
    this.registry = registry;
  }

  /// Requests a check of one pin.
  void request(String peer, Cid cid, PinMode mode) {
    update(
        peer,
        pending -> {
          pending.add(cid, mode, true);
          return pending.cids.size() > CIDS_MAX ? new Pending(true, Map.of()) : pending;
        });
  }

  /// Requests checks for a caller that keeps asking until it has the results. Checks that were
  /// requested recently, or that exceed the limit, are skipped.
  void requestUnlessPending(ReplicaCheck check, List<Pin> pins) {
    String peer = check.peer();
    List<Pin> due = new ArrayList<>();
    for (Pin pin : pins) {
      Interval last = requested.getIfPresent(new Check(peer, pin.cid()));
      if (last == null ? !requestLocally(check, pin) : last.isDue()) {
        due.add(pin);
      }
    }
    if (!due.isEmpty()) {
      update(
          peer,
          pending -> {
            due.stream()
                .limit(Math.max(0, CIDS_MAX - pending.cids.size()))
                .forEach(pin -> pending.add(pin.cid(), pin.mode(), check.deep()));
            return pending;
          });
      due.forEach(pin -> requested.put(new Check(peer, pin.cid()), Interval.started(clock, RETRY)));
    }
  }

  /// Returns false if the peer has sent no heartbeat to this server, or has too many checks.
  private synchronized boolean requestLocally(ReplicaCheck check, Pin pin) {
    Pending pending = local.get(check.peer());
    if (pending == null || pending.cids().size() >= CIDS_MAX) {
      return false;
    }
    pending.add(pin.cid(), pin.mode(), check.deep());
    requested.put(new Check(check.peer(), pin.cid()), Interval.started(clock, RETRY));
    return true;
  }

  /// Drops the checks in memory for a peer that was removed or now uses another server.
  synchronized void forget(String peer) {
    Objects.requireNonNullElseGet(local.remove(peer), Pending::none)
        .cids()
        .keySet()
        .forEach(cid -> requested.invalidate(new Check(peer, cid)));
  }

  /// Requests a verification of all pins.
  void requestAll(String peer) {
    update(peer, pending -> new Pending(true, pending.cids, pending.hashed));
  }

  private void update(String peer, UnaryOperator<Pending> change) {
    CHECKS.edit(registry, peer, old -> Stored.of(change.apply(old.pending())));
  }

  /// Removes and returns the pending checks of a peer, or returns null if it has none.
  @Nullable Pending take(String peer) {
    Pending pending = Objects.requireNonNullElseGet(takeStored(peer), Pending::none);
    synchronized (this) {
      Pending own = local.computeIfAbsent(peer, _ -> Pending.none());
      for (Cid cid : List.copyOf(own.cids().keySet())) {
        if (pending.cids().size() < CIDS_MAX) {
          pending.add(
              cid, Objects.requireNonNull(own.cids().remove(cid)), !own.hashed().remove(cid));
        }
      }
    }
    return pending.all() || !pending.cids().isEmpty() ? pending : null;
  }

  private @Nullable Pending takeStored(String peer) {
    Stored stored = CHECKS.get(registry, peer);
    if (stored == null) {
      return null;
    }
    Stored[] taken = {stored};
    CHECKS.update(
        registry,
        peer,
        latest -> {
          taken[0] = latest == null ? stored : latest;
          return null;
        });
    return taken[0].pending();
  }

  /// Runs `request`, then waits until all of `peers` have reported on the CID, or until the
  /// timeout.
  @SuppressWarnings("ReferenceEquality") // Another caller may await an equal set.
  void await(List<String> peers, Cid cid, Duration timeout, Runnable request)
      throws InterruptedException {
    Set<Check> open = new HashSet<>();
    peers.forEach(peer -> open.add(new Check(peer, cid)));
    synchronized (this) {
      awaited.add(open);
    }
    try {
      request.run();
      long end = System.nanoTime() + timeout.toNanos();
      synchronized (this) {
        while (!open.isEmpty() && end - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
        }
      }
    } finally {
      synchronized (this) {
        awaited.remove(open);
      }
    }
  }

  /// Notifies the callers that wait for a peer's report on a CID.
  synchronized void reported(String peer, Cid cid) {
    requested.invalidate(new Check(peer, cid));
    for (Set<Check> open : awaited) {
      if (open.remove(new Check(peer, cid))) {
        notifyAll();
      }
    }
  }
}
