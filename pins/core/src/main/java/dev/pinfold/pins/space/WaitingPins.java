package dev.pinfold.pins.space;

import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

/// Requeues the placements that wait for their peer's disk when it has more space, or accepts
/// writes again. Without this, they would wait for their backoff. Used by one thread.
final class WaitingPins {

  /// The most disk space that an agent needs for the root block that declares a pin's size.
  private static final long ROOT_BYTES = 2 << 20;

  private final PinStore store;
  private final PinWriter writer;
  private final FleetSpace.Fleet fleet;
  private final Clock clock;

  /// The lowest free space of each peer since its placements were last requeued.
  private final Map<String, Long> lowest = new HashMap<>();

  /// The peers whose placements are being requeued, in order.
  private final SequencedMap<String, Walk<Pin>> due = new LinkedHashMap<>();

  WaitingPins(PinStore store, PinWriter writer, FleetSpace.Fleet fleet, Clock clock) {
    this.clock = clock;
    this.store = store;
    this.writer = writer;
    this.fleet = fleet;
  }

  /// Finds the peers that have gained a hundredth of their capacity.
  void check(List<String> peers) {
    lowest.keySet().retainAll(Set.copyOf(peers));
    for (String peer : peers) {
      PeerSpace space = fleet.spaces().apply(peer);
      long free = space.writeError().isEmpty() ? space.freeBytes() : 0;
      long low = lowest.getOrDefault(peer, 0L);
      boolean gained = free - low > space.capacityBytes() / 100;
      if (gained && store.placementCounts(peer).getOrDefault(PlacementStatus.FAILED, 0L) > 0) {
        Listing<Pin> failed = Listing.unsettled(store, peer, Set.of(PlacementStatus.FAILED));
        due.putIfAbsent(peer, new Walk<>(store, failed, Walk.PAGE, clock));
      }
      lowest.put(peer, gained ? free : Math.clamp(free, 0, low));
    }
  }

  /// Requeues one page. The caller's pace limits how many can fail again.
  void step() {
    if (due.isEmpty()) {
      return;
    }
    String peer = due.firstEntry().getKey();
    Walk<Pin> walk = due.firstEntry().getValue();
    PeerSpace space = fleet.spaces().apply(peer);
    walk.step(page -> requeue(peer, space, page));
    if (walk.hasEnded() || space.isFull()) {
      due.remove(peer);
    }
  }

  private void requeue(String peer, PeerSpace space, List<Pin> page) {
    List<Pin> waiting = page.stream().filter(pin -> isWaiting(pin, peer, fleet)).toList();
    List<Submission> retries =
        reserveSpace(waiting, space).stream()
            .map(pin -> Submission.of(new Command.Recover(pin.cid(), peer)))
            .toList();
    if (!retries.isEmpty()) {
      writer.apply(retries);
    }
  }

  /// Returns the pins that fit together. The others would waste space on their root blocks, and
  /// their pending bytes would make a rebalance move content away.
  private List<Pin> reserveSpace(List<Pin> waiting, PeerSpace space) {
    List<Pin> fitting = new ArrayList<>();
    List<Pin> unmeasured = new ArrayList<>();
    for (Pin pin : waiting) {
      long bytes = PeerSpace.bytesOf(pin, fleet.spaces());
      if (!space.fits(bytes)) {
        space.requestEstimate(pin.cid(), bytes);
      } else if (bytes == 0) {
        unmeasured.add(pin);
      } else {
        space.reserve(bytes);
        fitting.add(pin);
      }
    }
    // Root blocks must not take the space of a pin that is known to fit.
    long bytesEach = fitting.isEmpty() ? 0 : ROOT_BYTES;
    for (int i = 0; i < unmeasured.size() && space.fits((i + 1) * bytesEach); i++) {
      fitting.add(unmeasured.get(i));
    }
    return fitting;
  }

  /// Returns whether a placement waits for its peer's disk, and is still needed. If enough other
  /// peers have or are fetching the pin, a retry would only create garbage.
  static boolean isWaiting(Pin pin, String peer, FleetSpace.Fleet fleet) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && placement.status() == PlacementStatus.FAILED
        && Cause.of(placement.error()).awaitsDisk()
        && placement.due() != null
        && !Assessment.of(Replicas.of(pin), fleet.available(), fleet.topology().get())
            .isSaturated();
  }
}
