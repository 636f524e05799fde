package dev.pinfold.pins.rules;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.Requests;
import dev.pinfold.model.Requirement;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.rules.PlacementRules.Retry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state machine of a pin, which computes the change for each command. All stores use these
/// rules and differ only in how they persist pins. This module's `DESIGN.md` has the diagram.
///
/// Each assignment has an epoch, and an acknowledgement for another epoch has no effect. The epoch
/// is the pin version that created the assignment, so it increases even if the pin is removed and
/// created again.
///
/// This class handles the commands on placements. [RequestRules] handles the commands on requests,
/// [PlacementRules] assigns peers, and [StatusRules] derives the status of each request.
///
/// The rules are pure functions, with no clock, randomness or I/O.
public final class PinRules {

  /// The most requests that one pin can have.
  public static final int REQUESTS_MAX = 10_000;

  /// The maximum number of requests per owner on one pin, which leaves capacity for other owners.
  public static final int OWN_REQUESTS_MAX = 1_000;

  /// The most characters that are kept of a peer's error.
  public static final int ERROR_CHARS_MAX = 1_000;

  /// The error of a placement whose content was denied while it was waiting. It is not retried.
  public static final String DENIED = "the content is on the server's denylist";

  /// The rejection of a command whose [precondition][Allocator#appliesTo] does not hold.
  public static final Problem PRECONDITION_FAILED =
      Problem.of(
          Problem.Kind.CONFLICT,
          ErrorCodes.VERSION_CONFLICT,
          "another server changed the pin during this request; retry the request");

  private final RetryPolicy retries;
  private final BooleanSupplier upgraded;

  public PinRules(RetryPolicy retries) {
    this(retries, () -> true);
  }

  private PinRules(RetryPolicy retries, BooleanSupplier upgraded) {
    this.retries = retries;
    this.upgraded = upgraded;
  }

  /// Returns rules that write only what release 1.0.0 can read until a store [is
  /// upgraded][dev.pinfold.pins.PinStore#isUpgraded]. All requests have the status of their pin
  /// until then.
  public PinRules forStore(BooleanSupplier isUpgraded) {
    return new PinRules(retries, isUpgraded);
  }

  /// Computes the change that `command` makes to `pin`.
  ///
  /// @param pin the current pin, or null if it does not exist
  /// @param requests looks up the pin's requests
  /// @param version greater than every earlier version of the pin, including removed ones
  /// @return the change to write; if the command is rejected, an empty change with the reason
  public Change apply(
      @Nullable Pin pin,
      Command command,
      Function<RequestId, @Nullable PinRequest> requests,
      Instant now,
      long version) {
    try {
      Change change =
          switch (command) {
            case Command.Want want ->
                RequestRules.want(pin, want, requests, upgraded.getAsBoolean(), now, version);
            case Command.Release release ->
                RequestRules.release(pin, release, requests, now, version);
            case Command.HandOver over -> RequestRules.handOver(pin, over, requests, now, version);
            case Command.Assign assign -> assign(require(pin), assign, now, version);
            case Command.Acknowledge acknowledge ->
                DirectRules.measured(
                    acknowledge(pin, acknowledge, now, version), acknowledge, now, version);
            case Command.Recover recover -> recover(require(pin), recover, now, version);
            case Command.Verify verify -> verify(pin, verify, now, version);
          };
      return complete(change, command, now, version);
    } catch (ProblemException e) {
      return Change.nothing(pin, new Outcome.Refused(e.problem()));
    }
  }

  /// Adds the effects that all commands have in common.
  private Change complete(Change direct, Command command, Instant now, long version) {
    boolean isUpgraded = upgraded.getAsBoolean();
    Change change = PlacementRules.releaseUnmeasurable(direct, now, version);
    change = DirectRules.complete(change, now, version);
    change = EvidenceRules.record(change, command, isUpgraded, now, version);
    Pin pin = change.after();
    // A sweep converts the pins of earlier releases with assignments that change nothing else.
    boolean reviews = command instanceof Command.Assign || command instanceof Command.Recover;
    if (pin != null && (change.changesPin() || reviews)) {
      Pin next = DirectRules.stored(pin, isUpgraded);
      if (isUpgraded) {
        next = withRequests(next, AdmissionRules.mark(change, next, command));
        next = withRequests(next, StatusRules.restate(change, next, command).paged());
      }
      if (!isSame(next, pin)) {
        change = change.with(next.with(next.placements(), next.status(), now, version));
      }
    }
    return MarkerRequests.complete(change);
  }

  private static Pin withRequests(Pin pin, Requests requests) {
    return isSame(requests, pin.requests()) ? pin : pin.withRequests(requests);
  }

  @SuppressWarnings("ReferenceEquality") // The rules return their argument if nothing changes.
  private static boolean isSame(Object one, Object other) {
    return one == other;
  }

  static Change assign(Pin pin, Command.Assign assign, Instant now, long version) {
    checkVersion(assign.expectedVersion(), pin.version());
    List<PinEvent> events = new ArrayList<>();
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<String> allocations = new ArrayList<>(pin.allocations());
    String removed = assign.without();
    String interrupted = assign.allocator().interruptedPeer();
    if (interrupted != null) {
      placements.computeIfPresent(interrupted, (_, old) -> interrupt(old, now, version));
      return changed(
          pin, pin.with(placements, PlacementRules.status(pin, placements), now, version), events);
    }
    Pin wanted = pin;
    if (OverQuota.hasFailed(pin)) {
      // Another peer would only fetch the same excess.
      if (removed == null || !placements.containsKey(removed)) {
        return unchanged(pin);
      }
      wanted = OverQuota.rejectFailed(pin, now, events);
    }
    if (removed != null) {
      allocations.remove(removed);
      Placement dropped = placements.remove(removed);
      if (dropped != null) {
        String details =
            dropped.status() == PlacementStatus.PINNED
                ? PinEvent.HOLDER_REMOVED
                : "the peer was removed";
        events.add(PinEvent.on(removed, PinEvent.Kind.UNASSIGNED, details, now));
      }
    }
    Pin after =
        PlacementRules.place(
            wanted.withAllocations(allocations).with(placements, pin.status(), now, version),
            assign.allocator(),
            null,
            Retry.NONE,
            now,
            version,
            events);
    return after.placements().equals(pin.placements())
            && after.allocations().equals(pin.allocations())
            && after.status() == pin.status()
            && after.spec().equals(pin.spec())
        ? unchanged(pin)
        : changed(pin, after, events);
  }

  /// A new epoch makes the agent cancel its running fetch. The cancelled attempt counts as failed.
  private static Placement interrupt(Placement old, Instant now, long version) {
    return new Placement(
        PlacementStatus.QUEUED, version, Math.max(1, old.attempts()), "", now, now, now);
  }

  private Change acknowledge(
      @Nullable Pin pin, Command.Acknowledge told, Instant now, long version) {
    checkPrecondition(pin, told.allocator());
    if (pin != null && SizeRules.isVerdict(told)) {
      return SizeRules.judged(pin, told, now, version);
    }
    String peer = told.peer();
    Placement placement = pin == null ? null : pin.placements().get(peer);
    if (pin == null || placement == null) {
      return Change.nothing(pin, new Outcome.Stale(PinIntent.RELEASED, 0));
    }
    if (told.epoch() == placement.epoch() && OverQuota.hasFailed(placement)) {
      // A peer that has completed the pin must remove it again. Epoch 0 means no action.
      boolean holds = told.observation() == Command.Observation.PINNED;
      return Change.nothing(pin, new Outcome.Stale(PinIntent.RELEASED, holds ? told.epoch() : 0));
    }
    PlacementStatus status = placement.status();
    boolean current =
        told.epoch() == placement.epoch()
            && switch (told.observation()) {
              case PINNING, PINNED -> status.intent() == PinIntent.HELD;
              case UNPINNING, UNPINNED -> status.intent() == PinIntent.RELEASED;
              case FAILED -> true;
            };
    if (!current) {
      return Change.nothing(pin, new Outcome.Stale(status.intent(), placement.epoch()));
    }
    Change declined = PlacementRules.decline(pin, told, now, version);
    if (declined != null) {
      return declined;
    }
    String error = Texts.kept(told.error(), ERROR_CHARS_MAX);
    if (OverQuota.isReported(told) && status.intent() == PinIntent.HELD) {
      if (pin.size() == 0) {
        return failOverQuota(pin, peer, placement, error, now, version);
      }
      // Another report has admitted the content since the quota was checked.
      error = OverQuota.OUTDATED;
    }
    boolean known =
        switch (told.observation()) {
          case PINNING ->
              status == PlacementStatus.PINNED
                  || (status == PlacementStatus.PINNING && error.equals(placement.error()));
          case PINNED, FAILED -> status == PlacementStatus.PINNED;
          case UNPINNING -> status == PlacementStatus.UNPINNING;
          case UNPINNED -> false;
        };
    if (known) {
      // Agents measure the size after they have reported the pin.
      return changedIfDifferent(pin, SizeRules.measured(pin, told, now, version));
    }
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<PinEvent> events = new ArrayList<>(1);
    switch (told.observation()) {
      case PINNING -> placements.put(peer, placement.pinning(error, now));
      case PINNED -> {
        placements.put(peer, placement.observed(PlacementStatus.PINNED, now, null));
        events.add(PinEvent.on(peer, PinEvent.Kind.PINNED, "", now));
      }
      case FAILED -> {
        placements.put(peer, failed(placement, error, now));
        events.add(PinEvent.on(peer, PinEvent.Kind.FAILED, error, now));
      }
      case UNPINNING ->
          placements.put(peer, placement.observed(PlacementStatus.UNPINNING, now, now));
      case UNPINNED -> {
        placements.remove(peer);
        events.add(PinEvent.on(peer, PinEvent.Kind.UNPINNED, "", now));
      }
    }
    Pin after = pin.with(placements, PlacementRules.status(pin, placements), now, version);
    after = SizeRules.measured(after, told, now, version);
    if (OverQuota.hasStopped(after)
        && (OverQuota.hasFailed(after) || !Cause.of(error).isPeerFault())) {
      // A substitute would only fetch the same excess. A full or damaged peer needs one, because
      // it may never send the second report.
      return changed(pin, after, events);
    }
    after = PlacementRules.settle(after, told.allocator(), now, version, events);
    return changed(
        pin, NoSpace.isError(error) ? NoSpace.failIfOversized(after, now, version) : after, events);
  }

  /// Fails one peer's placement without a retry. The other peers check the size themselves.
  private static Change failOverQuota(
      Pin pin, String peer, Placement placement, String error, Instant now, long version) {
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.put(peer, placement.failed(PlacementStatus.FAILED, error, now, null));
    return changed(
        pin,
        pin.with(placements, PlacementRules.status(pin, placements), now, version),
        List.of(PinEvent.on(peer, PinEvent.Kind.FAILED, error, now)));
  }

  private Placement failed(Placement placement, String error, Instant now) {
    PlacementStatus failed =
        placement.status().intent() == PinIntent.HELD
            ? PlacementStatus.FAILED
            : PlacementStatus.UNPIN_FAILED;
    Instant due = error.equals(DENIED) ? null : retries.next(now, placement.attempts() + 1);
    if (due == null && (Cause.of(error).awaitsDisk() || Cause.endsOnFullDisk(error))) {
      due = now.plus(retries.longest());
    }
    return placement.failed(failed, error, now, due);
  }

  private Change recover(Pin pin, Command.Recover recover, Instant now, long version) {
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<PinEvent> events = new ArrayList<>();
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      String peer = entry.getKey();
      PlacementStatus again =
          switch (entry.getValue().status()) {
            case FAILED -> PlacementStatus.QUEUED;
            case UNPIN_FAILED -> PlacementStatus.UNPIN_QUEUED;
            case QUEUED, PINNING, PINNED, UNPIN_QUEUED, UNPINNING -> null;
          };
      if (again != null && (recover.peer() == null || recover.peer().equals(peer))) {
        entry.setValue(Placement.assigned(again, version, now));
        events.add(PinEvent.on(peer, PinEvent.Kind.RECOVERED, "", now));
      }
    }
    if (!PlacementRules.dueNow(placements, now) && events.isEmpty()) {
      return unchanged(pin);
    }
    IntPredicate owners = recover.owners();
    Pin left = owners != null && upgraded.getAsBoolean() ? FailedRequests.detach(pin, owners) : pin;
    return changed(
        pin, left.with(placements, PlacementRules.status(left, placements), now, version), events);
  }

  private static Change verify(@Nullable Pin pin, Command.Verify found, Instant now, long version) {
    if (pin != null && pin.mode() == PinMode.RECURSIVE && found.findings().direct()) {
      // The pin has become recursive since the check was requested.
      return Change.nothing(pin, new Outcome.Stale(PinIntent.HELD, 0));
    }
    String peer = found.peer();
    Placement placement = pin == null ? null : pin.placements().get(peer);
    List<String> allocations = pin == null ? List.of() : pin.allocations();
    if (pin != null
        && placement == null
        && found.held()
        && isWantedOn(pin, peer, found.allocator())) {
      // A new peer that has the content already, verified before the sweep assigned it.
      placement = Placement.assigned(PlacementStatus.QUEUED, version, now);
      if (!pin.allocations().isEmpty()) {
        allocations = Stream.concat(allocations.stream(), Stream.of(peer)).toList();
      }
    }
    if (pin == null || placement == null) {
      return Change.nothing(pin, new Outcome.Stale(PinIntent.RELEASED, 0));
    }
    PlacementStatus status = placement.status();
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<PinEvent> events = new ArrayList<>(1);
    if (!found.held() && status == PlacementStatus.PINNED) {
      String error = "the item should be pinned but it is not";
      placements.put(peer, new Placement(PlacementStatus.QUEUED, version, 0, error, now, now, now));
      events.add(PinEvent.on(peer, PinEvent.Kind.DRIFTED, "", now));
    } else if (found.held()
        && status.intent() == PinIntent.HELD
        && status != PlacementStatus.PINNED
        && !DirectRules.isNarrowing(pin)) {
      placements.put(peer, placement.observed(PlacementStatus.PINNED, now, null));
      events.add(PinEvent.on(peer, PinEvent.Kind.PINNED, "", now));
    } else if (found.held() && status == PlacementStatus.PINNED && SurplusRule.hasLeaving(pin)) {
      // The unpin waits for this result; see Assessment.checksToUnpin.
      placements.put(peer, placement.observed(PlacementStatus.PINNED, now, null));
    } else {
      return unchanged(pin);
    }
    Pin after =
        pin.withAllocations(allocations)
            .with(placements, PlacementRules.status(pin, placements), now, version);
    return changed(
        pin, PlacementRules.settle(after, found.allocator(), now, version, events), events);
  }

  /// Returns whether a pin should be on all peers of a class that includes this one.
  private static boolean isWantedOn(Pin pin, String peer, @Nullable Allocator allocator) {
    Confirmations confirmations = allocator == null ? null : allocator.confirmations();
    Topology topology = confirmations == null ? Topology.NONE : confirmations.topology();
    return !pin.isSharded() && topology.isRequired(Requirement.of(pin), peer);
  }

  // ---- changes and refusals

  static Change unchanged(Pin pin) {
    return Change.nothing(pin, new Outcome.Done(pin, null, false));
  }

  private static Change changedIfDifferent(Pin before, Pin after) {
    return after.equals(before) ? unchanged(before) : changed(before, after, List.of());
  }

  static Change changed(Pin before, Pin after, List<PinEvent> events) {
    return new Change(
        before,
        unlessGone(after),
        List.of(),
        List.of(),
        events,
        new Outcome.Done(after, null, false));
  }

  /// The pin, or null if it has neither requests nor placements left.
  static @Nullable Pin unlessGone(Pin pin) {
    return pin.requests().isEmpty() && pin.placements().isEmpty() ? null : pin;
  }

  private static Pin require(@Nullable Pin pin) {
    if (pin == null) {
      throw notPinned();
    }
    return pin;
  }

  static ProblemException notPinned() {
    return new ProblemException(
        Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.NOT_PINNED, "pin is not part of the pinset"));
  }

  static void checkPrecondition(@Nullable Pin pin, @Nullable Allocator allocator) {
    if (pin != null && allocator != null && !allocator.appliesTo(pin)) {
      throw new ProblemException(PRECONDITION_FAILED);
    }
  }

  static void checkVersion(@Nullable Long expected, long found) {
    if (expected != null && expected != found) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.VERSION_CONFLICT,
                  "the current version differs from the expected version; read it again and retry")
              .with("expected", expected)
              .with("found", found));
    }
  }
}
