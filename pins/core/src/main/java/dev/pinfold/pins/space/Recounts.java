package dev.pinfold.pins.space;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.usage.PeerBytes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Corrects the [PeerBytes] of a store to which an older version has written.
///
/// It reads one peer's pins at a time, and records their difference from the counters. The counters
/// stay as they are, so several servers can do this at once. A result is approximate if the peer's
/// pins changed meanwhile; it is then repeated when the peer is idle.
///
/// Used by one thread.
final class Recounts {
  private static final String UNCOUNTED = "uncounted";
  private static final int PAGE = 1_000;
  private static final Duration REPEAT_AFTER = Duration.ofHours(1);

  private static final class Scan {
    final String peer;
    final PeerBytes before;
    final long uncounted;
    final Walk<Pin> walk;
    PeerBytes found = PeerBytes.NONE;

    Scan(String peer, PeerBytes before, long uncounted, Walk<Pin> walk) {
      this.walk = walk;
      this.peer = peer;
      this.before = before;
      this.uncounted = uncounted;
    }
  }

  /// The time of the last write by an older version.
  private record Uncounted(long at) {}

  /// The result of a peer's last recount.
  ///
  /// @param uncounted the last write by an older version that it includes
  /// @param exact false if the peer's pins changed meanwhile
  private record Recount(long at, long uncounted, @Nullable Boolean exact, List<Long> correction) {}

  private static final RecordTable<Uncounted> MARK =
      RecordTable.of(RecordKind.FLEET_SPACE, Uncounted.class);
  private static final RecordTable<Recount> RECOUNTS =
      RecordTable.of(RecordKind.PEER_RECOUNTS, Recount.class);

  private final PinStore store;
  private final Registry registry;
  private final Function<String, PeerSpace> spaces;
  private final Clock clock;

  /// The counters of the peers that seemed wrong at the last check.
  private final Map<String, PeerBytes> suspects = new HashMap<>();

  private final Set<String> due = new LinkedHashSet<>();
  private long uncounted;
  private @Nullable Scan scan;

  Recounts(PinStore store, Registry registry, Function<String, PeerSpace> spaces, Clock clock) {
    this.store = store;
    this.registry = registry;
    this.spaces = spaces;
    this.clock = clock;
  }

  /// Applies the recorded corrections, and finds the peers that need a recount.
  ///
  /// @param held selects the peers that this server recounts
  /// @param olderWrite the last write of an older version that this server has seen
  void check(List<String> peers, Predicate<String> held, Instant olderWrite) {
    uncounted = MARK.getOrDefault(registry, UNCOUNTED).at;
    if (olderWrite.toEpochMilli() > uncounted) {
      uncounted = olderWrite.toEpochMilli();
      MARK.put(registry, UNCOUNTED, new Uncounted(uncounted));
    }
    Map<String, Recount> records = new HashMap<>();
    RECOUNTS.forEach(registry, records::put);
    suspects.keySet().retainAll(Set.copyOf(peers));
    due.clear();
    for (String peer : peers) {
      if (needsRecount(peer, RECOUNTS.orDefault(records.get(peer))) && held.test(peer)) {
        due.add(peer);
      }
    }
  }

  private boolean needsRecount(String peer, Recount record) {
    PeerBytes correction =
        new PeerBytes(record.correction.stream().mapToLong(Long::longValue).toArray());
    PeerSpace space = spaces.apply(peer);
    space.correct(correction);
    PeerBytes stored = space.refresh(store, peer);
    if (record.uncounted < uncounted) {
      return true;
    }
    long replicas = store.placementCounts(peer).getOrDefault(PlacementStatus.PINNED, 0L);
    if (!Boolean.FALSE.equals(record.exact) && stored.plus(correction).replicas() == replicas) {
      suspects.remove(peer);
      return false;
    }
    // The two counters are not read atomically, so only those of an idle peer are comparable.
    return stored.equals(suspects.put(peer, stored))
        && Math.abs(clock.millis() - record.at) > REPEAT_AFTER.toMillis();
  }

  void cancel() {
    scan = null;
  }

  /// Reads one page, and returns whether there are more.
  boolean step() {
    if (scan == null) {
      if (due.isEmpty()) {
        return false;
      }
      String peer = due.iterator().next();
      scan =
          new Scan(
              peer,
              store.peerBytes(peer),
              uncounted,
              new Walk<>(store, Listing.placed(store, KeyRange.ALL, peer), PAGE, clock));
    }
    scan.found = scan.found.plus(PeerBytes.of(scan.peer, scan.walk.next()));
    if (scan.walk.hasEnded()) {
      finish(scan, scan.found);
      scan = null;
    }
    return true;
  }

  private void finish(Scan done, PeerBytes found) {
    PeerSpace space = spaces.apply(done.peer);
    PeerBytes stored = space.refresh(store, done.peer);
    PeerBytes correction = found.minus(stored);
    RECOUNTS.put(
        registry,
        done.peer,
        new Recount(
            clock.millis(),
            done.uncounted,
            stored.equals(done.before),
            Arrays.stream(correction.values()).boxed().toList()));
    space.correct(correction);
    due.remove(done.peer);
  }
}
