package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the placements that have failed on a quota by their cause: the server has ended their
/// retries in response to the first size of their pin.
final class QuotaStops {
  private record Assignment(String peer, Cid cid, long epoch) {}

  private final World world;
  private final Set<Assignment> measured = new HashSet<>();

  /// The reports whose content the denylist has rejected since, which fail for that reason.
  private final Set<Assignment> denied = new HashSet<>();

  private final Set<Assignment> stopped = new HashSet<>();

  /// The CIDs on which a placement, a request or a retention has ever failed on a quota.
  private final Set<Cid> exceeded = new HashSet<>();

  QuotaStops(World world) {
    this.world = world;
  }

  /// Records that a report with a size is on its way to the server.
  void sizeReported(String peer, Block root, long epoch) {
    measured.add(new Assignment(peer, root.cid(), epoch));
  }

  /// Records that the denylist has rejected a CID. The time of the rule does not suffice, because
  /// it can arrive before or after the server has checked a report.
  void rejected(Cid cid) {
    measured.stream().filter(report -> report.cid().equals(cid)).forEach(denied::add);
  }

  void committed(Command command, @Nullable Pin before, @Nullable Pin after) {
    if (before == null || after == null) {
      return;
    }
    boolean isFirstSize =
        command instanceof Command.Acknowledge report
            && measured.contains(new Assignment(report.peer(), report.cid(), report.epoch()))
            && before.size() == 0
            && (before.status() == PinStatus.PINNED
                || !denied.contains(new Assignment(report.peer(), report.cid(), report.epoch())));
    after
        .placements()
        .forEach((peer, placement) -> {
          if (isGivenUp(placement) && !isGivenUp(before.placements().get(peer))) {
            Assignment assignment = new Assignment(peer, after.cid(), placement.epoch());
            boolean _ = isFirstSize ? stopped.add(assignment) : stopped.remove(assignment);
          }
        });
    if (after.requests().stream().anyMatch(request -> after.hasRejectedOnQuota(request.id()))
        || stopped.stream().anyMatch(assignment -> assignment.cid().equals(after.cid()))) {
      exceeded.add(after.cid());
    }
  }

  /// Returns whether a quota has ever failed some content that may have exceeded it.
  boolean hasExceeded(Block root) {
    return exceeded.contains(root.cid()) && world.accounts.mayExceed(root);
  }

  /// Returns whether a placement has failed and is not retried.
  static boolean isGivenUp(@Nullable Placement placement) {
    return placement != null
        && placement.status() == PlacementStatus.FAILED
        && placement.due() == null;
  }

  boolean hasStopped(String peer, Block root) {
    Placement placement = world.servers.placement(peer, root);
    return isGivenUp(placement)
        && stopped.contains(new Assignment(peer, root.cid(), placement.epoch()));
  }

  boolean hasStoppedAnyPeer(Block root) {
    Pin pin = world.servers.store.pin(root.cid());
    return pin != null
        && pin.placements().keySet().stream().anyMatch(peer -> hasStopped(peer, root));
  }

  /// Returns whether the pin as a whole has failed on a quota.
  boolean hasFailed(Block root) {
    return hasStoppedAnyPeer(root)
        && world.servers.store.pin(root.cid()).status() == PinStatus.FAILED;
  }
}
