package dev.pinfold.cql.pins;

import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A proposal that applies several acknowledgements of one pin in sequence, as a single change.
/// Acknowledgements neither read nor write requests.
///
/// Used by one thread.
final class JointAcknowledgement implements Proposal {

  private final PinRules rules;
  private final List<Command.Acknowledge> reports;

  /// The outcomes of the reports in the change that was computed last.
  private final List<Outcome> outcomes = new ArrayList<>();

  JointAcknowledgement(PinRules rules, List<Command.Acknowledge> reports) {
    this.rules = rules;
    this.reports = reports;
  }

  @Override
  public Cid cid() {
    return reports.getFirst().cid();
  }

  @Override
  public Change change(
      Stored stored,
      Function<RequestId, @Nullable PinRequest> requests,
      Instant now,
      long version) {
    outcomes.clear();
    Pin pin = stored.pin();
    List<PinEvent> events = new ArrayList<>();
    Outcome last = new Outcome.Done(pin, null, false);
    for (Command.Acknowledge report : reports) {
      Change change = rules.apply(pin, report, requests, now, version);
      pin = change.after();
      events.addAll(change.events());
      outcomes.add(change.outcome());
      if (change.outcome() instanceof Outcome.Done) {
        last = change.outcome();
      }
    }
    return new Change(stored.pin(), pin, List.of(), List.of(), events, last);
  }

  /// Returns the outcome of one report. An accepted report gets the pin after all of them, because
  /// the states in between are never stored.
  ///
  /// @param joint the outcome of this proposal
  Outcome outcome(int report, Outcome joint) {
    return joint instanceof Outcome.Done && !(outcomes.get(report) instanceof Outcome.Done)
        ? outcomes.get(report)
        : joint;
  }

  @Override
  public Set<RequestId> needs(@Nullable Pin pin) {
    return Set.of();
  }

  @Override
  public Set<RequestId> makes(@Nullable Pin pin) {
    return Set.of();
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
