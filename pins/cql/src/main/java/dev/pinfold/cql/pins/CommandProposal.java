package dev.pinfold.cql.pins;

import dev.pinfold.base.access.Actor;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.ActorRules;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A proposal that applies a command through the pin rules.
record CommandProposal(PinRules rules, Submission submission, @Nullable Actor actor)
    implements Proposal {

  private Command command() {
    return submission.command();
  }

  @Override
  public Cid cid() {
    return command().cid();
  }

  @Override
  public Set<RequestId> needs(@Nullable Pin pin) {
    Set<RequestId> needs = new HashSet<>();
    if (pin == null) {
      return needs;
    }
    switch (command()) {
      case Command.Want want -> {
        if (pin.requests().find(want.id()) != null) {
          needs.add(want.id());
        }
        RequestRef keyed = want.keyed() ? pin.requests().keyed(want.id().owner()) : null;
        if (keyed != null) {
          needs.add(keyed.id());
        }
      }
      case Command.Release release -> {
        RequestId id = release.id();
        RequestRef ref =
            id == null ? pin.requests().keyed(release.owner()) : pin.requests().find(id);
        if (ref != null) {
          needs.add(ref.id());
          if (ref.id().equals(pin.lead())) {
            addLeadWithout(ref, pin, needs);
          }
        }
      }
      case Command.HandOver over -> {
        RequestRef old = pin.requests().find(over.id());
        if (old != null) {
          needs.add(old.id());
          addLeadWithout(old, pin, needs);
        }
      }
      case Command.Assign _, Command.Acknowledge _, Command.Recover _, Command.Verify _ -> {}
    }
    return needs;
  }

  /// Adds the request that leads if one goes.
  private static void addLeadWithout(RequestRef gone, Pin pin, Set<RequestId> needs) {
    RequestId next = RequestRef.leading(pin.requests().without(gone.id()).kinds());
    if (next != null) {
      needs.add(next);
    }
  }

  @Override
  public Set<RequestId> makes(@Nullable Pin pin) {
    RequestId made =
        switch (command()) {
          case Command.Want want -> want.id();
          case Command.HandOver over -> over.id().of(over.to());
          case Command.Release _,
              Command.Assign _,
              Command.Acknowledge _,
              Command.Recover _,
              Command.Verify _ ->
              null;
        };
    return made == null || (pin != null && pin.requests().find(made) != null)
        ? Set.of()
        : Set.of(made);
  }

  @Override
  public Change change(
      Stored stored,
      Function<RequestId, @Nullable PinRequest> requests,
      Instant now,
      long version) {
    Change change = rules.apply(stored.pin(), command(), requests, now, version);
    return ActorRules.apply(change, submission, actor, requests);
  }

  @Override
  public long version(long version) {
    return version;
  }

  @Override
  public boolean replacesEvents() {
    return false;
  }
}
