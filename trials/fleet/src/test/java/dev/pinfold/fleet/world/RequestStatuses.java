package dev.pinfold.fleet.world;

import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import org.jspecify.annotations.Nullable;

/// Judges whether each request has its own status.
record RequestStatuses(World world) {

  /// Checks the requests of a pin after a commit.
  void committed(Command command, @Nullable Pin before, @Nullable Pin after) {
    if (before == null || after == null) {
      return;
    }
    for (RequestRef request : after.requests()) {
      RequestRef old =
          before
              .requests()
              .find(
                  command instanceof Command.HandOver over
                          && over.id().of(over.to()).equals(request.id())
                      ? over.id()
                      : request.id());
      if (request.isDetached()
          && old != null
          && old.isActive()
          && (before.statusOf(old) != PinStatus.FAILED || reported(before, old) > 0)) {
        fail(after, old, "was detached, although it had a replica or had not failed");
      }
      if (!request.isActive() || request.id().isRetention()) {
        continue;
      }
      PinStatus had = old == null ? null : before.statusOf(old);
      PinStatus has = after.statusOf(request);
      if (had != has
          && (had == PinStatus.PINNED || had == PinStatus.FAILED)
          && isByOtherOwner(command, request)) {
        fail(after, request, "went from " + had + " to " + has + " by another owner's request");
      }
      if (had != has
          && has == PinStatus.PINNED
          && reported(after, request) < Math.max(1, request.replicationMin())) {
        fail(after, request, "became pinned without its minimum in its class");
      }
    }
  }

  private static boolean isByOtherOwner(Command command, RequestRef request) {
    return switch (command) {
      case Command.Want want -> want.id().payer() != request.owner();
      case Command.Release release -> release.owner() != request.owner();
      default -> false;
    };
  }

  /// Counts the hosts of a request's class that have reported the content, or its root.
  private long reported(Pin pin, RequestRef request) {
    return pin.placementsFor(request.mode()).entrySet().stream()
        .filter(each -> each.getValue().status() == PlacementStatus.PINNED)
        .filter(each ->
            world
                .allHosts()
                .anyMatch(host ->
                    (host.name.equals(each.getKey()) || host.secondPeer().equals(each.getKey()))
                        && host.location.isIn(request.className())))
        .count();
  }

  /// Requires that a request is pinned once the disks of its assigned hosts have its minimum of
  /// copies.
  void checkFinished() {
    for (Clients.Accepted request : world.clients.requests()) {
      PinRequest stored = world.servers.store.request(request.id());
      long copies =
          world.hosts.values().stream()
              .filter(host ->
                  host.location.isIn(world.classes.of(request))
                      && host.daemon.disk.hasCopy(request.root()))
              .filter(host -> isAssigned(world.servers.placement(host.name, request.root())))
              .count();
      if (stored != null
          && stored.status() != PinStatus.PINNED
          && copies >= request.minimum()
          && !world.clients.isOverQuota(request)) {
        throw new Violation(
            "own-status",
            "%s of %s has %d copies, but is %s. %s"
                .formatted(
                    request.root(),
                    request.owner(),
                    copies,
                    stored.status(),
                    world.describe(request.root())));
      }
    }
  }

  private static boolean isAssigned(@Nullable Placement placement) {
    return placement != null && placement.status().intent() == PinIntent.HELD;
  }

  /// An exception would end as an internal error of the server that is committing.
  private void fail(Pin pin, RequestRef request, String problem) {
    Block root = Contents.of(pin.cid());
    world.scheduler.fail(
        new Violation(
            "own-status",
            "a %s request for %s %s. %s"
                .formatted(request.mode(), root, problem, world.describe(root))));
  }
}
