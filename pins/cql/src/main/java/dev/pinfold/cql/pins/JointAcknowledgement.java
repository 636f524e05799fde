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
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A proposal that applies several acknowledgements of one pin in sequence, as a single change.
/// Acknowledgements read no requests, but can add or remove the internal request of a root size.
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
    Map<RequestId, PinRequest> put = new LinkedHashMap<>();
    Map<RequestId, PinRequest> removed = new LinkedHashMap<>();
    Outcome last = new Outcome.Done(pin, null, false);
    for (Command.Acknowledge report : reports) {
      Change change = rules.apply(pin, report, requests, now, version);
      pin = change.after();
      events.addAll(change.events());
      change.put().forEach(request -> put.put(request.id(), request));
      change.removed().forEach(request -> removed.putIfAbsent(request.id(), request));
      outcomes.add(change.outcome());
      if (change.outcome() instanceof Outcome.Done) {
        last = change.outcome();
      }
    }
    Pin before = stored.pin();
    return new Change(
        before,
        pin,
        onlyOn(pin, put.values(), before),
        onlyOn(before, removed.values(), pin),
        events,
        last);
  }

  /// Returns those requests that `pin` has and `other` lacks, with their statuses in `pin`.
  private static List<PinRequest> onlyOn(
      @Nullable Pin pin, Collection<PinRequest> requests, @Nullable Pin other) {
    return pin == null
        ? List.of()
        : requests.stream()
            .filter(request -> pin.requests().find(request.id()) != null)
            .filter(request -> other == null || other.requests().find(request.id()) == null)
            .map(request -> request.with(pin.statusOf(request.id())))
            .toList();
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
