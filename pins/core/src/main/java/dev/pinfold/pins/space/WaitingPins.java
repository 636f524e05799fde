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
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.work.PinWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Requeues the placements that wait for their peer's disk when it has more space, or accepts
/// writes again. Without this, they would wait for their backoff. Used by one thread.
final class WaitingPins {
  private static final int PAGE = 500;

  /// The most disk space that an agent needs for the root block that declares a pin's size.
  private static final long ROOT_BYTES = 2 << 20;

  private final PinStore store;
  private final PinWriter writer;
  private final FleetSpace.Fleet fleet;

  /// The lowest free space of each peer since its placements were last requeued.
  private final Map<String, Long> lowest = new HashMap<>();

  private final Set<String> due = new LinkedHashSet<>();
  private @Nullable String token;

  WaitingPins(PinStore store, PinWriter writer, FleetSpace.Fleet fleet) {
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
        due.add(peer);
      }
      lowest.put(peer, gained ? free : Math.clamp(free, 0, low));
    }
  }

  /// Requeues one page. The caller's pace limits how many can fail again.
  void step() {
    if (due.isEmpty()) {
      return;
    }
    String peer = due.iterator().next();
    PeerSpace space = fleet.spaces().apply(peer);
    // After a failure the scan restarts, because the token may belong to another store.
    String from = token;
    token = null;
    PinStore.PinPage page = store.unsettled(peer, Set.of(PlacementStatus.FAILED), PAGE, from);
    List<Pin> waiting =
        page.pins().stream().filter(pin -> isWaiting(pin.placements().get(peer))).toList();
    List<Submission> retries =
        reserveSpace(waiting, space).stream()
            .map(pin -> Submission.of(new Command.Recover(pin.cid(), peer)))
            .toList();
    if (!retries.isEmpty()) {
      writer.apply(retries);
    }
    token = space.isFull() ? null : page.next();
    if (token == null) {
      due.remove(peer);
    }
  }

  /// Returns the pins that fit together. The others would waste space on their root blocks, and
  /// their pending bytes would make a rebalance move content away.
  private List<Pin> reserveSpace(List<Pin> waiting, PeerSpace space) {
    List<Pin> fitting = new ArrayList<>();
    List<Pin> unmeasured = new ArrayList<>();
    for (Pin pin : waiting) {
      long bytes = PeerSpace.bytesOf(pin, fleet.spaces());
      if (!space.fits(bytes) || hasSubstitutes(pin)) {
        continue;
      }
      if (bytes == 0) {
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

  /// Returns whether enough other peers have or are fetching a pin, so that a retry would only
  /// create garbage.
  private boolean hasSubstitutes(Pin pin) {
    return Assessment.of(Replicas.of(pin), fleet.available(), fleet.topology().get()).isSaturated();
  }

  private static boolean isWaiting(@Nullable Placement placement) {
    return placement != null && Cause.of(placement.error()).awaitsDisk() && placement.due() != null;
  }
}
