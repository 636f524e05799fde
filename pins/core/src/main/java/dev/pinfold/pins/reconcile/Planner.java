package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.allocation.BalancedAllocator;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.rules.SizeRules;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the commands for one pin, from the same rules and allocator that the store applies.
final class Planner {

  /// An assignment does not depend on the retry policy.
  private static final PinRules RULES = new PinRules(RetryPolicy.DEFAULT);

  /// @param copies the new peers that count towards the transfer limits
  /// @param awaited the busy peers that the pin also needs
  record Plan(Command.Assign command, boolean writes, List<String> copies, Set<String> awaited) {

    boolean deferred() {
      return !awaited.isEmpty();
    }
  }

  private Planner() {}

  /// Plans an assignment. If it is to be written, its disk space is reserved.
  ///
  /// @param removed a peer whose placement is dropped, or null
  static Plan plan(
      Pin pin,
      @Nullable String removed,
      Predicate<String> busy,
      Candidates candidates,
      Instant now) {
    BalancedAllocator trial = new BalancedAllocator(candidates, busy, true);
    Pin after = preview(pin, new Command.Assign(pin.cid(), trial, removed, null), now);
    List<String> added =
        after == null
            ? List.of()
            : after.placements().keySet().stream()
                .filter(peer -> isAssigned(after, peer) && !isAssigned(pin, peer))
                .toList();
    Set<String> awaited = trial.deferred();
    // A removed peer's placement is the only way to find the pin again, so it is dropped last.
    boolean writes = awaited.isEmpty() ? !pin.equals(after) : removed == null && !added.isEmpty();
    Command.Assign command =
        new Command.Assign(
            pin.cid(),
            new BalancedAllocator(candidates, peer -> !added.contains(peer), false),
            removed,
            pin.version());
    if (writes && !added.isEmpty()) {
      preview(pin, command, now);
    }
    return new Plan(command, writes, isLimited(pin) ? added : List.of(), awaited);
  }

  /// Plans the cancellation of a peer's running fetch.
  static Plan interruption(Pin pin, String peer, Candidates candidates) {
    Allocator allocator = Allocators.interrupting(new BalancedAllocator(candidates), peer);
    return new Plan(
        new Command.Assign(pin.cid(), allocator, null, pin.version()), true, List.of(), Set.of());
  }

  /// Returns the command that moves one replica, and reserves its disk space.
  static Command move(Pin pin, String from, String to, FleetState state) {
    Command.Assign command =
        new Command.Assign(
            pin.cid(),
            Allocators.moving(new BalancedAllocator(state.candidates()), from, to),
            null,
            pin.version());
    preview(pin, command, state.now());
    return command;
  }

  private static @Nullable Pin preview(Pin pin, Command.Assign command, Instant now) {
    return RULES.apply(pin, command, _ -> null, now, pin.version() + 1).after();
  }

  private static boolean isAssigned(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return placement != null && placement.status().intent() == PinIntent.HELD;
  }

  static boolean hasHolder(Pin pin) {
    return pin.placements().values().stream()
        .anyMatch(each -> each.status() == PlacementStatus.PINNED);
  }

  /// Returns whether the transfer limits apply. They do not to a new pin, or to a pin on all peers
  /// without a tier, whose placements also wait on peers that are down or full.
  static boolean isLimited(Pin pin) {
    return canMove(pin) && hasHolder(pin);
  }

  static boolean canMove(Pin pin) {
    return pin.replicationMax() > 0 || Tier.hottest(pin) != null;
  }

  /// Returns whether a sweep compares a pin with its policy.
  static boolean concerns(SweepId sweep, Pin pin) {
    if (sweep.reason() == SweepId.Reason.CLOCK) {
      Instant now = Instant.parse(sweep.subject());
      return pin.placements().values().stream().anyMatch(each -> each.isAhead(now));
    }
    return sweep.reason() == SweepId.Reason.REMOVED
        || (!pin.isReleased() && !sweep.equals(SweepId.DIRECT));
  }

  /// Returns the command that a sweep applies before the assignment, or null.
  static @Nullable Command correction(SweepId sweep, Pin pin, PinStore store, FleetState state) {
    if (sweep.reason() == SweepId.Reason.SHORT && hasRegainedSource(pin, state)) {
      return new Command.Recover(pin.cid(), null);
    }
    if (sweep.reason() != SweepId.Reason.RULES) {
      return null;
    }
    // A rollback from release 1.0.0 has removed block sizes, so the upgrade checks them again.
    if (DirectRules.lacksBlockSize(pin)) {
      return SizeRules.measure(pin.cid(), PinMode.DIRECT, 0);
    }
    if (sweep.equals(SweepId.STATUSES)) {
      return null;
    }
    // A conversion that was handed out while unpins were held has no effect.
    return DirectRules.isNarrowing(pin)
            || (sweep.equals(SweepId.DIRECT) && DirectRules.mayHaveExceededQuota(pin))
            || DirectRules.mayHaveBeenRecursive(
                pin, () -> store.events(pin.cid(), PinImage.EVENTS_MAX))
        ? SizeRules.narrow(pin.cid())
        : null;
  }

  /// Returns whether a fetch of a pin failed before any of its live holders had returned.
  private static boolean hasRegainedSource(Pin pin, FleetState state) {
    return pin.placements().values().stream()
        .filter(each -> each.status() == PlacementStatus.FAILED)
        .anyMatch(failed ->
            state.sources(pin).stream()
                .flatMap(peer -> Stream.ofNullable(state.find(peer)))
                .map(holder -> holder.host().since())
                .min(Instant::compareTo)
                .filter(failed.observed()::isBefore)
                .isPresent());
  }
}
