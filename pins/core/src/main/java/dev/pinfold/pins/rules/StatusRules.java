package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requests;
import dev.pinfold.model.Requirement;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Derives the status of each request from the replicas that satisfy its mode and class.
///
/// - A request becomes `pinned` with its own minimum of such replicas, and stays so while any peer
///   holds the content in its mode.
/// - Adding, changing or removing a request leaves every other `pinned` or `failed` request as it
///   is.
/// - A request that is `failed` beside running attempts stays so until it is pinned, repeated or
///   recovered.
/// - An [unchecked][RequestRef#unchecked] request is `pinning` in place of `pinned`.
///
/// A request stores its status only if it can differ from that of the pin.
final class StatusRules {

  private final Pin before;
  private final Pin after;
  private final Command command;
  private final @Nullable Topology topology;

  private StatusRules(Pin before, Pin after, Command command) {
    this.before = before;
    this.after = after;
    this.command = command;
    this.topology = topology(command);
  }

  /// Returns the requests of the pin that a command has produced, with their new statuses.
  static Requests restate(Change change, Pin after, Command command) {
    Pin before = change.before();
    // A repeated request has lost its stored status.
    if (hasOneStatus(after)
        && (before == null || !(command instanceof Command.Want) || hasOneStatus(before))) {
      return after.requests();
    }
    StatusRules rules = new StatusRules(Objects.requireNonNullElse(before, after), after, command);
    if (command instanceof Command.Recover) {
      // The effect of a recovery depends on the owner, and so can differ within a kind.
      Requests recovered = after.requests().map(ref -> ref.withStatus(rules.ofExisting(ref)));
      return recovered.equals(after.requests()) ? after.requests() : recovered;
    }
    Requests requests = after.requests().withStatuses(rules::ofExisting);

    RequestRef wanted =
        command instanceof Command.Want ? requests.find(change.put().getFirst().id()) : null;
    if (wanted == null || wanted.id().isRetention()) {
      return requests;
    }
    RequestRef old = before == null ? null : before.requests().find(wanted.id());
    boolean wasPinned =
        old != null && old.mode() == wanted.mode() && rules.previous(old) == PinStatus.PINNED;
    PinStatus status = rules.derive(wanted, wasPinned);
    return requests.with(wanted.withStatus(rules.stored(wanted.withStatus(null), status)));
  }

  /// Returns whether the pin's own status is that of its only request, as it is for most pins.
  private static boolean hasOneStatus(Pin pin) {
    if (pin.requests().size() != 1) {
      return pin.requests().isEmpty();
    }
    RequestRef only = pin.requests().getFirst();
    return only.status() == null
        && only.label() == null
        && (only.mode() == PinMode.RECURSIVE
            || pin.placements().values().stream().noneMatch(each -> each.evidence().root()));
  }

  private static @Nullable Topology topology(Command command) {
    Allocator allocator =
        switch (command) {
          case Command.Want want -> want.allocator();
          case Command.Release release -> release.allocator();
          case Command.Assign assign -> assign.allocator();
          case Command.Acknowledge report -> report.allocator();
          case Command.Verify report -> report.allocator();
          case Command.HandOver _, Command.Recover _ -> null;
        };
    Confirmations fleet = allocator == null ? null : allocator.confirmations();
    return fleet == null ? null : fleet.topology();
  }

  private @Nullable PinStatus ofExisting(RequestRef request) {
    if (!request.isActive() || request.id().isRetention()) {
      return null;
    }
    PinStatus previous = previous(request);
    PinStatus derived = derive(request, previous == PinStatus.PINNED);
    boolean kept =
        switch (command) {
          case Command.Want _, Command.Release _, Command.HandOver _ ->
              previous == PinStatus.PINNED || previous == PinStatus.FAILED;
          case Command.Recover(_, _, IntPredicate owners) ->
              owners != null
                  && !owners.test(request.owner())
                  && previous == PinStatus.FAILED
                  && derived != PinStatus.PINNED;
          case Command.Assign _, Command.Acknowledge _, Command.Verify _ ->
              request.status() == PinStatus.FAILED && derived != PinStatus.PINNED;
        };
    return stored(request, kept ? previous : derived);
  }

  /// Release 1.0.0 stored `pinned` for a request even if only other classes had replicas.
  private PinStatus previous(RequestRef request) {
    PinStatus status = before.statusOf(request);
    return status == PinStatus.PINNED
            && request.status() == null
            && topology != null
            && sharesWithOtherClass(before, request)
            && !before.isSharded()
            && !hasReplica(replicas(before, request))
        ? PinStatus.QUEUED
        : status;
  }

  private PinStatus derive(RequestRef request, boolean wasPinned) {
    if (after.isSharded()) {
      return after.status();
    }
    if (wasPinned
        && !request.unchecked()
        && hasReplica(after.placementsFor(request.mode()).values())) {
      return PinStatus.PINNED;
    }
    PinStatus status =
        PinStatus.of(
            replicas(after, request), Math.max(1, request.replicationMin()), PinStatus.QUEUED);
    if (status == PinStatus.PINNED) {
      return request.unchecked() || !hasMinimumInClass(request) ? PinStatus.PINNING : status;
    }
    // The pin decides whether the reports of an exceeded quota are enough.
    if (OverQuota.hasFailed(after)) {
      return PinStatus.FAILED;
    }
    return status == PinStatus.FAILED
            && OverQuota.hasStopped(after)
            && after.status() != PinStatus.PINNED
        ? PinStatus.PINNING
        : status;
  }

  /// A peer whose tags this server does not know yet proves nothing. The sweep after its first
  /// heartbeat decides again.
  private boolean hasMinimumInClass(RequestRef request) {
    Topology known = topology;
    if (request.label() == null || known == null) {
      return request.label() == null || isOnlyClassPinned();
    }
    Topology.Pool pool = known.pool(request.className());
    return after.placementsFor(request.mode()).entrySet().stream()
            .filter(each -> each.getValue().status().isSettled())
            .map(Map.Entry::getKey)
            .filter(peer -> known.nodes().containsKey(peer) && pool.contains(peer))
            .count()
        >= Math.max(1, request.replicationMin());
  }

  /// Without the peers' tags, only the pin's status shows that a class has its replicas.
  private boolean isOnlyClassPinned() {
    return after.status() == PinStatus.PINNED
        && (before.status() != PinStatus.PINNED || command instanceof Command.Want)
        && Requirement.of(after).size() == 1;
  }

  private Collection<Placement> replicas(Pin pin, RequestRef request) {
    Map<String, Placement> placements = pin.placementsFor(request.mode());
    if (topology == null || request.label() == null) {
      return placements.values();
    }
    Topology.Pool pool = topology.pool(request.className());
    return placements.entrySet().stream()
        .filter(each -> pool.contains(each.getKey()))
        .map(Map.Entry::getValue)
        .toList();
  }

  private static boolean hasReplica(Collection<Placement> placements) {
    return placements.stream().anyMatch(each -> each.status().isSettled());
  }

  private static boolean sharesWithOtherClass(Pin pin, RequestRef request) {
    return request.label() != null
        && pin.requests().kinds().stream()
            .anyMatch(other -> other.isActive() && !other.className().equals(request.className()));
  }

  /// Returns the value for [RequestRef#status]. Clearing it would rewrite pages without need.
  private @Nullable PinStatus stored(RequestRef request, PinStatus status) {
    boolean follows =
        status == after.status()
            && !sharesWithOtherClass(after, request)
            && (request.status() == null || after.requests().pages().isEmpty());
    return follows ? null : status;
  }
}
