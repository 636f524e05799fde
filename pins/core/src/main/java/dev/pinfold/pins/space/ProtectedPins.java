package dev.pinfold.pins.space;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.health.HealthMonitor;
import dev.pinfold.pins.health.PinHealth;
import dev.pinfold.pins.rules.NoSpace;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Lists the pins whose local blocks a garbage collection must keep, although the daemon may have
/// no pin of them:
///
/// - the peer's unfinished fetches;
/// - all pending and unavailable pins, because any daemon may have the only copy of a block.
///
/// A pin that has failed is finished. A fetch that the peer has abandoned for lack of space is not
/// protected there, or content that never fits would fill the disk permanently. Neither exception
/// applies to an unavailable pin.
public record ProtectedPins(PinStore store, HealthMonitor health) {
  private static final int PAGE = 1_000;

  private static final Set<PlacementStatus> FETCHING =
      Set.of(PlacementStatus.QUEUED, PlacementStatus.PINNING, PlacementStatus.FAILED);

  /// A page may be empty without being the last, and a pin may be on several pages.
  ///
  /// @param next the cursor of the next page; null on the last page
  public record Page(List<Pin> pins, @Nullable String next) {}

  /// The parts of the list, in the order in which a pin can pass through them.
  private enum Section {
    FETCHES,
    PENDING,
    UNAVAILABLE,
    /// Replaces the two lists by health on a server that does not keep them.
    SCAN;

    String cursor(Object position) {
      return name() + ":" + position;
    }
  }

  /// Returns a page of the list.
  ///
  /// @param peer null for a daemon that belongs to no peer
  /// @param after the cursor of the previous page; null for the first page
  /// @throws ProblemException `health_not_ready`, `invalid_parameter`
  public Page page(@Nullable String peer, @Nullable String after) {
    String cursor = after == null ? Section.FETCHES.cursor("") : after;
    Section section =
        Arrays.stream(Section.values())
            .filter(each -> cursor.startsWith(each.cursor("")))
            .findAny()
            .orElseThrow(() -> invalid(cursor));
    String rest = cursor.substring(section.cursor("").length());
    String position = rest.isEmpty() ? null : rest;
    return switch (section) {
      case FETCHES -> fetches(peer, position);
      case PENDING -> listed(section, PinHealth.PENDING, peer, position);
      case UNAVAILABLE -> listed(section, PinHealth.UNAVAILABLE, peer, position);
      case SCAN -> scanned(peer, position);
    };
  }

  private Page fetches(@Nullable String peer, @Nullable String token) {
    String following = (health.isEnabled() ? Section.PENDING : Section.SCAN).cursor("");
    if (peer == null) {
      return new Page(List.of(), following);
    }
    PinStore.PinPage page = store.unsettled(peer, FETCHING, PAGE, token);
    String next = page.next();
    return new Page(
        page.pins().stream().filter(pin -> isFetching(pin.placements().get(peer))).toList(),
        next == null ? following : Section.FETCHES.cursor(next));
  }

  private static boolean isFetching(@Nullable Placement placement) {
    return placement != null
        && ReplicaState.of(placement).isArriving()
        && !NoSpace.hasFailed(placement);
  }

  private Page listed(
      Section section, PinHealth listed, @Nullable String peer, @Nullable String after) {
    HealthMonitor.Page page = health.list(listed, after == null ? null : Cid.parse(after), PAGE);
    if (!isCounted()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.HEALTH_NOT_READY,
              "the server is still counting unavailable pins; retry later"));
    }
    Cid next = page.next();
    String following = section == Section.PENDING ? Section.UNAVAILABLE.cursor("") : null;
    return new Page(
        PinBatches.existing(store, page.cids()).stream()
            .filter(pin -> isAtRisk(pin, listed, peer))
            .toList(),
        next == null ? following : section.cursor(next));
  }

  private Page scanned(@Nullable String peer, @Nullable String after) {
    List<Pin> pins = PinBatches.page(store, after == null ? null : Cid.parse(after), PAGE);
    return new Page(
        pins.stream().filter(pin -> isAtRisk(pin, health.of(pin), peer)).toList(),
        pins.isEmpty() ? null : Section.SCAN.cursor(pins.getLast().cid()));
  }

  private static boolean isAtRisk(Pin pin, PinHealth health, @Nullable String peer) {
    Placement own = peer == null ? null : pin.placements().get(peer);
    return health == PinHealth.UNAVAILABLE
        || (health == PinHealth.PENDING
            && pin.status() != PinStatus.FAILED
            && (own == null || !NoSpace.hasFailed(own)));
  }

  /// Returns whether the lists by health reflect every outage so far.
  boolean isCounted() {
    HealthMonitor.Counts counts = health.counts();
    return !health.isEnabled()
        || (!counts.pins().isEmpty() && counts.failure() == null && health.hasCountedPeers());
  }

  private static ProblemException invalid(String cursor) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.INVALID_PARAMETER,
                "the cursor must be the value of \"next\" in the previous page")
            .with("after", cursor));
  }
}
