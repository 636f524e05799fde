package dev.pinfold.cql.pins;

import dev.pinfold.base.Problem;
import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.changes.FeedPayload;
import dev.pinfold.cql.pins.changes.FeedSegment;
import dev.pinfold.cql.pins.lists.ListWrites;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.RequestEventRules;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The state of a proposal while it is being applied. Used by one thread.
final class Attempt {

  final Proposal proposal;
  final Cid cid;
  final @Nullable Operation operation;

  /// The time of the command.
  Instant now = Instant.EPOCH;

  /// Whether another node overtook the last change, although it was based on a read.
  boolean overtaken;

  /// The claim of the operation's id; null before it is made.
  Operations.Claimed.@Nullable Claim claim;

  /// Requests to read with the pin.
  private final Set<RequestId> wanted = new HashSet<>();

  PrimaryRowReader.Seen seen = new PrimaryRowReader.Seen(Stored.NOTHING, Map.of(), null);

  /// True if `seen` is a guess from [KnownPins] and was not read.
  boolean guessed;

  /// True if the pin must be read, as a guess is insufficient or was wrong.
  private boolean reads;

  /// The change to decide.
  @Nullable Planned planned;

  /// The columns of the marker that the change inserts beside the pin.
  Map<String, Object> marker = Map.of();

  /// The outcome, or null while it is undecided.
  @Nullable Outcome outcome;

  /// A change with its number.
  ///
  /// @param at when the change takes effect
  /// @param bytes encoded size of the pin, or of its largest request
  record Planned(
      Change change,
      Instant at,
      long number,
      long version,
      FeedSegment segment,
      long leadVersion,
      long bytes,
      ListWrites lists) {

    /// The pin after the change.
    Stored after() {
      return new Stored(change.after(), version, number, leadVersion);
    }
  }

  Attempt(Proposal proposal, @Nullable Operation operation) {
    this.proposal = proposal;
    this.cid = proposal.cid();
    this.operation = operation;
  }

  /// Uses the cached state of the pin, if possible.
  ///
  /// @return whether it suffices
  boolean guess(KnownPins known) {
    // The outcome of an operation that may have been done before must be read. If the id was
    // claimed now and the operation was done all the same, the condition of its outcome's row
    // refuses it.
    boolean done = operation != null && (claim == null || !claim.made());
    if (reads || done) {
      return false;
    }
    Stored stored = isRequest() && known.isProbablyNew(cid) ? Stored.NOTHING : known.guess(cid);
    if (stored != null) {
      seen = new PrimaryRowReader.Seen(stored, Map.of(), null);
      guessed = hasAll();
      return guessed;
    }
    return false;
  }

  /// Returns whether the proposal can create a pin.
  boolean isRequest() {
    return !proposal.makes(null).isEmpty();
  }

  /// Returns whether the pin had no row, as far as this attempt knows.
  boolean isNew() {
    return seen.stored().version() == 0;
  }

  /// Uses the state that was read.
  void see(PrimaryRowReader.Seen read) {
    seen = read;
    guessed = false;
  }

  /// Requires a read from now on.
  void haveRead() {
    reads = true;
  }

  /// Answers, if the answer rests on a read; otherwise requires a read and another attempt.
  void answer(Outcome answer) {
    if (guessed) {
      haveRead();
    } else {
      outcome = answer;
    }
  }

  /// Refuses the proposal, whatever the state of the pin.
  void refuse(Problem problem) {
    outcome = new Outcome.Refused(problem);
  }

  /// Returns whether this attempt continues.
  boolean goesOn() {
    return outcome == null && !(guessed && reads);
  }

  /// The rows to read, with the requests found necessary by the last read.
  PrimaryRowReader.Wanted wanted() {
    return new PrimaryRowReader.Wanted(cid, Set.copyOf(wanted), operation);
  }

  Planned plan() {
    return Objects.requireNonNull(planned);
  }

  /// The events to keep of the planned change.
  List<PinEvent> events() {
    return Events.kept(plan().change().events());
  }

  /// Returns the planned change as the feed stores it.
  ChangeLog.Intent intent() {
    Planned plan = plan();
    Pin after = plan.change().after();
    List<PinEvent> happened = events();
    return new ChangeLog.Intent(
        plan.number(),
        cid,
        after == null,
        plan.at(),
        operation == null
            ? new FeedPayload(happened, "", 0)
            : new FeedPayload(happened, operation.id(), operation.owner()),
        () ->
            proposal instanceof Installed
                ? IntStream.empty()
                : new RequestEventRules(plan.number(), plan.at(), cid, after, happened)
                    .eventsOf(RequestChange.between(plan.change().before(), after)).stream()
                        .mapToInt(event -> event.request().owner()));
  }

  /// Requires another request to be read.
  void want(RequestId id) {
    wanted.add(id);
  }

  /// Returns whether all requests needed by the proposal were read.
  boolean hasAll() {
    Pin pin = seen.stored().pin();
    if (pin == null) {
      return true;
    }
    wanted.addAll(proposal.needs(pin));
    for (RequestId id : wanted) {
      if (pin.requests().find(id) != null && seen.request(id) == null) {
        return false;
      }
    }
    return true;
  }

  /// The request on this pin before the change.
  @Nullable PinRequest before(RequestId id) {
    return seen.request(id);
  }
}
