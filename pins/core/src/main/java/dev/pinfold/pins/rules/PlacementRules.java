package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestRef;
import dev.pinfold.model.Requirement;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Cause;
import dev.pinfold.pins.assessment.ReplicaState;
import dev.pinfold.pins.assessment.Replicas;
import dev.pinfold.pins.assessment.Standing;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Assigns a pin to the peers that its requests need and schedules an unpin on all other peers.
public final class PlacementRules {

  private static final String DRAINING = "the peer is draining and has found no source";

  private PlacementRules() {}

  /// Peers that have the pin already and are assigned it again.
  enum Retry {
    NONE,
    /// Peers that failed.
    FAILED,
    /// Peers that have not reported the pin.
    UNFINISHED,
    /// All peers, as what they are to pin has changed.
    ALL
  }

  /// Returns the pin as a [dev.pinfold.pins.Command.Assign] would leave it. If that changes
  /// nothing, the result equals `pin`.
  public static Pin preview(Pin pin, Allocator allocator) {
    Command.Assign assign = new Command.Assign(pin.cid(), allocator, null, null);
    return Objects.requireNonNullElse(
        PinRules.assign(pin, assign, pin.updated(), pin.version() + 1).after(), pin);
  }

  /// Returns whether a peer has unfinished work on a pin, but must not fetch any block for it. It
  /// is outside all classes of the pin, or it is draining and has found no source.
  public static boolean mustNotFetch(Pin pin, String peer, Topology topology) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && isFetching(placement)
        && (isOutside(pin, peer, topology) || endsWithDrain(pin, peer, topology));
  }

  private static boolean isOutside(Pin pin, String peer, Topology topology) {
    return pin.hasClasses() && topology.isOutside(Requirement.of(pin), peer);
  }

  private static boolean endsWithDrain(Pin pin, String peer, Topology topology) {
    return topology.isDraining(peer) && Replicas.isFruitless(pin, peer);
  }

  /// Returns whether a peer with unknown tags has work that only the peers of a class may do. A
  /// removed peer has no tags, but its last poll can still be waiting.
  public static boolean fetchesWithUnknownTags(Pin pin, String peer, Topology topology) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && !topology.nodes().containsKey(peer)
        && isFetching(placement)
        && Requirement.of(pin).stream().noneMatch(each -> each.storageClass().isEmpty());
  }

  private static boolean isFetching(Placement placement) {
    return ReplicaState.of(placement).isArriving();
  }

  /// The next version of a pin, with the placements that its requests ask for.
  ///
  /// @param request the spec of the request that is being added or changed, or null. Unless it has
  ///   a storage class, too few peers for its minimum are a problem
  /// @param events receives one for each assignment that is made or withdrawn
  /// @throws dev.pinfold.base.ProblemException what the allocator throws
  static Pin place(
      Pin pin,
      Allocator allocator,
      @Nullable PinSpec request,
      Retry retry,
      Instant now,
      long version,
      List<PinEvent> events) {
    Pin basis = retry == Retry.ALL ? requeued(pin, now, version) : pin;
    return apply(
        pin, allocate(basis, allocator, request, retry, true, now), retry, now, version, events);
  }

  private static Pin apply(
      Pin pin,
      Allocation allocation,
      Retry retry,
      Instant now,
      long version,
      List<PinEvent> events) {
    List<String> wanted = allocation.peers();
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    for (String peer : wanted) {
      Placement old = placements.get(peer);
      boolean outside = allocation.outside().test(peer);
      if (old == null || isAssignedAgain(old.status(), retry) || (isSuspended(old) && !outside)) {

        placements.put(peer, Placement.assigned(PlacementStatus.QUEUED, version, now));
        events.add(PinEvent.on(peer, PinEvent.Kind.ASSIGNED, "", now));
      }
    }
    dueNow(placements, now);
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      if (!wanted.contains(entry.getKey())
          && entry.getValue().status().intent() == PinIntent.HELD) {
        scheduleUnpin(entry, now, version, events);
      }
    }
    return PlacementNotes.withLeaving(pin, allocation.leaving())
        .withAllocations(allocation.listed())
        .with(placements, status(pin, placements), now, version);
  }

  private static void scheduleUnpin(
      Map.Entry<String, Placement> entry, Instant now, long version, List<PinEvent> events) {
    entry.setValue(Placement.assigned(PlacementStatus.UNPIN_QUEUED, version, now));
    events.add(PinEvent.on(entry.getKey(), PinEvent.Kind.UNASSIGNED, "", now));
  }

  /// Ends the work of a peer that [must not fetch][#mustNotFetch], after it has declined. It keeps
  /// its placement, without a due time, unless it has reported that it has nothing to unpin.
  ///
  /// @return null if the report is an ordinary one
  static @Nullable Change decline(Pin pin, Command.Acknowledge report, Instant now, long version) {
    String peer = report.peer();
    Cause cause = Cause.of(report.error());
    Confirmations fleet = report.allocator() == null ? null : report.allocator().confirmations();
    if (report.observation() != Command.Observation.FAILED
        || (cause != Cause.OUTSIDE && cause != Cause.OUTSIDE_AND_ABSENT)
        || fleet == null
        || !mustNotFetch(pin, peer, fleet.topology())) {
      return null;
    }
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<String> allocations = new ArrayList<>(pin.allocations());
    List<PinEvent> events = new ArrayList<>();
    Placement old = Objects.requireNonNull(placements.remove(peer));
    boolean outside = isOutside(pin, peer, fleet.topology());
    if (cause == Cause.OUTSIDE) {
      placements.put(
          peer,
          new Placement(
              PlacementStatus.QUEUED,
              old.epoch(),
              outside ? 1 : old.attempts(),
              outside ? Cause.OUTSIDE_ERROR : DRAINING,
              old.assigned(),
              now,
              null));
    } else {
      allocations.remove(peer);
      events.add(
          PinEvent.on(
              peer,
              PinEvent.Kind.UNASSIGNED,
              outside ? "outside the storage class" : DRAINING,
              now));
    }
    return PinRules.changed(
        pin,
        pin.withAllocations(allocations).with(placements, status(pin, placements), now, version),
        events);
  }

  /// Returns whether a peer gets no work for a placement, because it must not fetch.
  public static boolean isSuspended(Placement placement) {
    return ReplicaState.of(placement) == ReplicaState.SUSPENDED;
  }

  /// Schedules the unpins of the suspended and the damaged placements if the pin has failed on a
  /// quota. Other peers unpin such content after they measure it, which these peers cannot do.
  static Change releaseUnmeasurable(Change change, Instant now, long version) {
    Pin pin = change.after();
    if (pin == null || !change.changesPin() || !OverQuota.hasFailed(pin)) {
      return change;
    }
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    List<String> allocations = new ArrayList<>(pin.allocations());
    List<PinEvent> events = new ArrayList<>(change.events());
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      if (isSuspended(entry.getValue()) || isDamaged(entry.getValue())) {
        scheduleUnpin(entry, now, version, events);
        allocations.remove(entry.getKey());
      }
    }
    Pin after = pin.withAllocations(allocations).with(placements, pin.status(), now, version);
    return change.with(after, change.put(), change.removed(), events);
  }

  /// @param peers the chosen peers, followed by the surplus ones that cannot be released yet
  /// @param listed the value for [Pin#allocations]
  /// @param outside selects the peers that must not fetch the pin
  /// @param leaving the source of a directed move that is not complete, or null
  private record Allocation(
      List<String> peers,
      List<String> listed,
      Predicate<String> outside,
      @Nullable String leaving) {}

  private static Allocation allocate(
      Pin pin,
      Allocator allocator,
      @Nullable PinSpec request,
      Retry retry,
      boolean improving,
      Instant now) {
    if (pin.isSharded() || pin.isReleased()) {
      List<String> listed = pin.isSharded() ? nominalAllocations(pin, allocator) : List.of();
      return new Allocation(List.of(), listed, _ -> false, null);
    }
    List<Requirement> requirements = Requirement.of(pin);
    Confirmations confirmations = allocator.confirmations();
    Assessment assessment =
        confirmations == null || pin.placements().isEmpty()
            ? null
            : Assessment.of(pin, confirmations, now);
    List<String> current = assessment == null ? current(pin) : ranked(pin, assessment);
    String leaving =
        allocator.moveSource() == null ? PlacementNotes.leaving(pin) : allocator.moveSource();
    Set<String> pinned = peers(pin, PlacementRules::isPinned);
    // Content that exceeds its quota would exceed it on a substitute too.
    Set<String> failed = retry == Retry.NONE && !OverQuota.hasFailed(pin) ? failed(pin) : Set.of();
    PinSpec leading = PlacementNotes.hasPreference(pin) ? pin.spec() : null;
    int required = request == null ? 1 : Math.max(1, request.replicationMin());
    List<String> chosen = List.of();
    for (Requirement requirement : requirements) {
      String name = requirement.storageClass();
      List<String> preferred = union(preferred(leading, name), preferred(request, name));
      boolean strict = name.isEmpty() && request != null && PlacementNotes.label(request) == null;
      // A request is rejected only for its own minimum, and not for that of another request.
      boolean rejectable = strict && !requirement.isEverywhere();
      int min = rejectable ? Math.min(required, requirement.min()) : requirement.min();
      // The peers of the previous classes come first, so that overlapping classes share replicas.
      Allocator.Demand demand =
          new Allocator.Demand(
              union(chosen, current), pinned, failed, min, requirement.max(), preferred, strict);
      Allocator.Constraints constraints =
          new Allocator.Constraints(
              name,
              allocator.bytesOf(pin),
              List.of(),
              leaving,
              improving,
              excusedFailures(pin, requirements, requirement),
              tier(requirement, confirmations));
      chosen = union(chosen, allocator.allocate(demand, constraints));
    }
    List<String> retained =
        assessment == null ? List.of() : SurplusRule.retained(assessment, current, chosen);
    List<String> peers = union(chosen, retained);
    // A move ends once all chosen replicas are confirmed, even if its source has to stay.
    boolean moving =
        leaving != null
            && assessment != null
            && retained.contains(leaving)
            && !assessment.peers(Standing.CONFIRMED).containsAll(chosen);
    Requirement first = requirements.getFirst();
    return new Allocation(
        peers,
        first.storageClass().isEmpty() && first.isEverywhere() && first.tier() == null
            ? List.of()
            : peers,
        peer ->
            confirmations != null
                && (confirmations.topology().isOutside(requirements, peer)
                    || endsWithDrain(pin, peer, confirmations.topology())),
        moving ? leaving : null);
  }

  /// "All peers" is not limited to a tier that is too small for the factor of another request.
  private static @Nullable Tier tier(Requirement requirement, @Nullable Confirmations fleet) {
    Topology topology = fleet == null ? null : fleet.topology();
    boolean unlimited =
        topology != null
            && requirement.isEverywhere()
            && topology.targets(requirement).equals(topology.pool(requirement.storageClass()));
    return unlimited ? null : requirement.tier();
  }

  /// Returns the peers that need a substitute. While a replica is damaged, they include those that
  /// are retrying: two damaged replicas whose retries alternate must not count for each other.
  private static Set<String> failed(Pin pin) {
    boolean damaged = !peers(pin, PlacementRules::isDamaged).isEmpty();
    return peers(
        pin, each -> ReplicaState.of(each).needsSubstitute() || (damaged && isRetrying(each)));
  }

  /// Returns the number of failures that use up no substitute of one class. They are those of a
  /// full disk or a damaged replica, and those that the replicas of the other classes can have.
  private static int excusedFailures(Pin pin, List<Requirement> all, Requirement own) {
    int excused =
        peers(
                pin,
                each ->
                    each.status() == PlacementStatus.FAILED && Cause.of(each.error()).isPeerFault())
            .size();
    for (Requirement other : all) {
      if (!other.equals(own)) {
        excused += other.isEverywhere() ? pin.placements().size() : other.max();
      }
    }
    return excused;
  }

  /// Returns the assigned peers and those whose unpin must be cancelled. If they may be too many,
  /// the confirmed replicas come first.
  private static List<String> ranked(Pin pin, Assessment assessment) {
    List<String> current = union(current(pin), SurplusRule.reclaimed(assessment));
    if (current.size() <= pin.replicationMax()) {
      return current;
    }
    List<String> confirmed = assessment.peers(Standing.CONFIRMED);
    return union(current.stream().filter(confirmed::contains).toList(), current);
  }

  /// A request's preference has no effect on the replicas of other classes.
  private static List<String> preferred(@Nullable PinSpec spec, String storageClass) {
    return spec != null && PlacementNotes.className(spec).equals(storageClass)
        ? PlacementNotes.preferred(spec)
        : List.of();
  }

  private static List<String> union(List<String> first, List<String> second) {
    if (first.isEmpty()) {
      return second;
    }
    return second.isEmpty()
        ? first
        : Stream.concat(first.stream(), second.stream()).distinct().toList();
  }

  /// Returns the pin without replicas, for an allocation after its mode was widened.
  private static Pin requeued(Pin pin, Instant now, long version) {
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    placements.replaceAll(
        (_, old) -> isPinned(old) ? Placement.assigned(PlacementStatus.QUEUED, version, now) : old);
    return pin.with(placements, pin.status(), now, version);
  }

  /// Returns the allocations to show for the root of sharded content, which no peer stores. They
  /// are those that it was imported with, if any.
  private static List<String> nominalAllocations(Pin pin, Allocator allocator) {
    if (pin.version() != 0 || pin.replicationMin() < 0) {
      return pin.placements().isEmpty() ? pin.allocations() : List.of();
    }
    int max = Math.max(1, pin.replicationMax());
    return allocator.allocate(
        new Allocator.Demand(List.of(), Set.of(), Set.of(), 1, max, List.of(), false));
  }

  /// Makes due what waits for a time that a clock which was ahead has given it.
  ///
  /// @return whether there was anything
  static boolean dueNow(SortedMap<String, Placement> placements, Instant now) {
    boolean any = false;
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      if (entry.getValue().isAhead(now)) {
        entry.setValue(entry.getValue().dueNow(now));
        any = true;
      }
    }
    return any;
  }

  private static boolean isAssignedAgain(PlacementStatus status, Retry retry) {
    return status.intent() == PinIntent.RELEASED
        || switch (retry) {
          case NONE -> false;
          case FAILED -> status == PlacementStatus.FAILED;
          case UNFINISHED -> !status.isSettled();
          case ALL -> true;
        };
  }

  /// Reallocates a pin if a peer needs a substitute or the pin may have too many peers. It starts
  /// no move for a better spread, which would retry a peer that has just failed.
  static Pin settle(
      Pin pin, @Nullable Allocator allocator, Instant now, long version, List<PinEvent> events) {
    if (allocator == null || pin.isReleased() || !needsReview(pin, allocator.confirmations())) {
      return pin;
    }
    Allocation allocation = allocate(pin, allocator, null, Retry.NONE, false, now);
    return startsMove(pin, allocation)
        ? pin
        : apply(pin, allocation, Retry.NONE, now, version, events);
  }

  /// Returns whether an allocation adds a peer to a pin that has all its replicas. Only the
  /// reconciler does that, because it backs off after a target has failed.
  private static boolean startsMove(Pin pin, Allocation allocation) {
    Set<String> assigned = peers(pin, each -> each.status().intent() == PinIntent.HELD);
    return !assigned.containsAll(allocation.peers())
        && assigned.size() == pin.replicationMax()
        && assigned.equals(peers(pin, PlacementRules::isPinned));
  }

  private static boolean needsReview(Pin pin, @Nullable Confirmations confirmations) {
    Topology topology = confirmations == null ? Topology.NONE : confirmations.topology();
    return Assessment.of(Replicas.of(pin), _ -> true, topology).needsReallocation();
  }

  /// The peers of a pin, the first choice first. One that all peers should hold names none.
  private static List<String> current(Pin pin) {
    return pin.allocations().isEmpty() && !pin.placements().isEmpty()
        ? peers(pin, placement -> placement.status().intent() == PinIntent.HELD).stream()
            .sorted()
            .toList()
        : pin.allocations();
  }

  private static Set<String> peers(Pin pin, Predicate<Placement> condition) {
    if (pin.placements().isEmpty()) {
      return Set.of();
    }
    Set<String> peers = new HashSet<>();
    pin.placements()
        .forEach((peer, placement) -> {
          if (condition.test(placement)) {
            peers.add(peer);
          }
        });
    return Collections.unmodifiableSet(peers);
  }

  private static boolean isPinned(Placement placement) {
    return placement.status() == PlacementStatus.PINNED;
  }

  private static boolean isDamaged(Placement placement) {
    return placement.status() == PlacementStatus.FAILED && isDamage(placement.error());
  }

  /// Returns whether an error reports a replica with a block that could not be repaired.
  public static boolean isDamage(String error) {
    return Cause.of(error) == Cause.DAMAGED;
  }

  private static boolean isRetrying(Placement placement) {
    return placement.status() == PlacementStatus.PINNING && placement.attempts() > 0;
  }

  /// The status of a pin as a whole, with these placements. One that all peers should hold needs
  /// one of them: it is served by those that live. The root of sharded content needs no peer.
  static PinStatus status(Pin pin, SortedMap<String, Placement> placements) {
    if (pin.isSharded()) {
      return PinStatus.PINNED;
    }
    if (pin.lead() != null && pin.isReleased()) {
      return PinStatus.FAILED;
    }
    return OverQuota.status(placements.values(), needed(pin, placements), pin.status());
  }

  /// Returns the number of replicas with which a pin is pinned. A request with a class is accepted
  /// even if it has too few peers, and must not delay or fail the other requests then.
  private static int needed(Pin pin, SortedMap<String, Placement> placements) {
    int min = pin.replicationMin();
    if (pin.requests().size() > 1 && pin.hasClasses()) {
      long viable =
          placements.values().stream().filter(each -> isPinned(each) || isFetching(each)).count();
      min =
          pin.requests().kinds().stream()
              .filter(RequestRef::isActive)
              .mapToInt(RequestRef::replicationMin)
              .filter(own -> own <= viable)
              .max()
              .orElse(min);
    }
    return Math.max(1, min);
  }
}
