package dev.pinfold.pins.rules;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Submission;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/// Applies the commands of a bulk load, each as if its pin did not exist.
public final class LoadRules {

  private final PinRules rules;
  private final boolean pinned;

  /// @param pinned whether to assume that the peers of a pin already store it
  public LoadRules(PinRules rules, boolean pinned) {
    this.rules = rules;
    this.pinned = pinned;
  }

  /// Computes the new pin and its only request.
  ///
  /// @throws IllegalArgumentException unless it is a [Command.Want] without an operation
  public Change apply(Submission submission, Instant now, long version) {
    Change change = rules.apply(null, want(submission), _ -> null, now, version);
    if (submission.audited()) {
      change = ActorRules.apply(change, submission, Actor.current(), _ -> null);
    }
    Pin made = change.after();
    if (made == null || !pinned) {
      return change;
    }
    Pin pin = held(made, now, version);
    return new Change(
        null, pin, List.of(onlyRequest(pin)), List.of(), change.events(), change.outcome());
  }

  /// Returns whether a command replaces an existing request, instead of requiring its absence.
  public static boolean replaces(Submission submission) {
    return want(submission).expectedVersion() == null;
  }

  /// Returns the request of a pin that has exactly one.
  public static PinRequest onlyRequest(Pin pin) {
    RequestRef ref = pin.requests().getFirst();
    return new PinRequest(
        ref.id(),
        pin.cid(),
        ref.keyed(),
        pin.spec(),
        pin.created(),
        pin.statusOf(ref),
        pin.version());
  }

  private static Command.Want want(Submission submission) {
    if (!(submission.command() instanceof Command.Want want) || submission.operation() != null) {
      throw new IllegalArgumentException("a bulk load accepts only new requests: " + submission);
    }
    return want;
  }

  /// Confirms all placements. A pin with more peers than its maximum stays unconfirmed, because it
  /// would release replicas without any peer having reported one.
  private Pin held(Pin made, Instant now, long version) {
    Pin pin = made;
    if (made.allocations().size() <= made.replicationMax()) {
      for (String peer : made.allocations()) {
        Command found = new Command.Verify(pin.cid(), peer, true);
        pin = Objects.requireNonNull(rules.apply(pin, found, _ -> null, now, version).after());
      }
    }
    return pin;
  }
}
