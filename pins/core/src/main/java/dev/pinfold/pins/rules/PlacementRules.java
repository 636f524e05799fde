package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.PinEvent;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Assigns a pin to the peers that its requests need and schedules an unpin on all other peers.
final class PlacementRules {

  /// The start of the error of a failed repair. It is part of the agent protocol.
  private static final String DAMAGED = "the replica is damaged";

  private PlacementRules() {}

  /// Peers that have the pin already and are assigned it again.
  enum Retry {
    NONE,
    /// Peers that failed.
    FAILED,
    /// All peers, as what they are to pin has changed.
    ALL
  }

  /// The next version of a pin, with the placements that its requests ask for.
  ///
  /// @param preferred peers to allocate first
  /// @param strict whether too few peers are a problem
  /// @param events receives one for each assignment that is made or withdrawn
  /// @throws dev.pinfold.base.ProblemException what the allocator throws
  static Pin place(
      Pin pin,
      Allocator allocator,
      List<String> preferred,
      boolean strict,
      Retry retry,
      Instant now,
      long version,
      List<PinEvent> events) {
    Collection<String> reconfirmed = List.of();
    List<String> allocations = List.of();
    Collection<String> wanted = List.of();
    if (pin.isSharded()) {
      allocations = nominalAllocations(pin, allocator);
    } else if (!pin.isReleased()) {
      if (pin.replicationMin() < 0 || pin.replicationMax() < 0) {
        wanted = allocator.everyone();
      } else {
        Allocation allocation =
            allocate(
                retry == Retry.ALL ? requeued(pin, now, version) : pin,
                allocator,
                preferred,
                strict,
                retry);
        allocations = allocation.peers();
        reconfirmed = allocation.reconfirmed();
        wanted = allocations;
      }
    }
    SortedMap<String, Placement> placements = new TreeMap<>(pin.placements());
    for (String peer : wanted) {
      Placement old = placements.get(peer);
      if (old == null || isAssignedAgain(old.status(), retry) || reconfirmed.contains(peer)) {
        placements.put(peer, Placement.assigned(PlacementStatus.QUEUED, version, now));
        events.add(PinEvent.on(peer, PinEvent.Kind.ASSIGNED, "", now));
      }
    }
    dueNow(placements, now);
    for (Map.Entry<String, Placement> entry : placements.entrySet()) {
      String peer = entry.getKey();
      if (!wanted.contains(peer) && entry.getValue().status().intent() == PinIntent.HELD) {
        entry.setValue(Placement.assigned(PlacementStatus.UNPIN_QUEUED, version, now));
        events.add(PinEvent.on(peer, PinEvent.Kind.UNASSIGNED, "", now));
      }
    }
    return pin.withAllocations(allocations).with(placements, status(pin, placements), now, version);
  }

  /// @param peers the chosen peers, followed by the surplus ones that cannot be released yet
  /// @param reconfirmed see [SurplusRule#toReconfirm]
  private record Allocation(List<String> peers, List<String> reconfirmed) {}

  private static Allocation allocate(
      Pin pin, Allocator allocator, List<String> preferred, boolean strict, Retry retry) {
    Confirmations confirmations = pin.placements().isEmpty() ? null : allocator.confirmations();
    List<String> current = current(pin);
    int max = Math.max(1, pin.replicationMax());
    if (confirmations != null) {
      current = union(current, SurplusRule.reclaimed(pin, confirmations));
      if (current.size() > max) {
        current =
            union(
                SurplusRule.confirmed(
                    pin, SurplusRule.hashingFirst(current, confirmations), confirmations),
                current);
        preferred = SurplusRule.hashingFirst(preferred, confirmations);
      }
    }
    List<String> chosen =
        allocator.allocate(
            new Allocator.Demand(
                current,
                peers(pin, PlacementRules::isPinned),
                // Content that exceeds its quota would exceed it on a substitute too.
                retry == Retry.NONE && !OverQuota.hasFailed(pin)
                    ? peers(pin, PlacementRules::needsSubstitute)
                    : Set.of(),
                Math.max(1, pin.replicationMin()),
                max,
                preferred,
                strict));
    if (confirmations == null) {
      return new Allocation(chosen, List.of());
    }
    List<String> retained = SurplusRule.retained(pin, current, chosen, confirmations);
    return new Allocation(
        union(chosen, retained),
        retained.isEmpty() ? List.of() : SurplusRule.toReconfirm(pin, chosen, confirmations));
  }

  private static List<String> union(List<String> first, List<String> second) {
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
          case ALL -> true;
        };
  }

  /// Reallocates a pin if a peer needs a substitute or the pin has too many peers.
  static Pin settle(
      Pin pin, @Nullable Allocator allocator, Instant now, long version, List<PinEvent> events) {
    if (allocator == null
        || pin.isReleased()
        || pin.replicationMin() < 0
        || (pin.allocations().size() <= pin.replicationMax()
            && pin.placements().values().stream().noneMatch(PlacementRules::needsSubstitute))) {
      return pin;
    }
    List<String> preferred = pin.spec().userAllocations();
    return place(pin, allocator, preferred, false, Retry.NONE, now, version, events);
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
        .forEach(
            (peer, placement) -> {
              if (condition.test(placement)) {
                peers.add(peer);
              }
            });
    return peers;
  }

  private static boolean isPinned(Placement placement) {
    return placement.status() == PlacementStatus.PINNED;
  }

  /// Returns whether a peer has used up its attempts, or cannot repair its replica in place.
  private static boolean needsSubstitute(Placement placement) {
    return placement.status() == PlacementStatus.FAILED
        && (placement.due() == null
            || placement.error().startsWith(DAMAGED)
            || NoSpace.hasFailed(placement));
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
    return OverQuota.status(placements.values(), Math.max(1, pin.replicationMin()), pin.status());
  }
}
