package dev.pinfold.pins.rules;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.Requirement;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Topology;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Decides whether a peer may unpin content that is still wanted. It may only if each storage class
/// of the pin has as many confirmed replicas on other peers as its maximum replication factor.
///
/// The rule applies to placements of every status, because a daemon can have content that it has
/// not reported. It is checked when an unpin is scheduled, and again when the unpin is handed out,
/// which can be days later.
public final class SurplusRule {

  /// The decision on a work item.
  public enum Verdict {
    /// The item is not a surplus replica, or enough other replicas are on disk.
    PROCEED,
    /// Enough other replicas are confirmed, but their peers have yet to hash or sync them.
    WAIT,
    /// The replica is needed again.
    KEEP
  }

  private SurplusRule() {}

  /// Returns whether a peer is scheduled to unpin content that other peers keep.
  public static boolean isLeaving(Pin pin, String peer) {
    Placement placement = pin.placements().get(peer);
    return placement != null
        && placement.status().intent() == PinIntent.RELEASED
        && !pin.isReleased()
        && !pin.isSharded()
        && !OverQuota.hasFailed(pin);
  }

  /// Decides whether a peer's work on a pin may be handed out now.
  public static Verdict judge(Pin pin, String peer, Confirmations confirmations, Instant now) {
    Placement own = pin.placements().get(peer);
    if (own == null || !isLeaving(pin, peer)) {
      return Verdict.PROCEED;
    }
    if (isNeeded(pin, peer, confirmations)) {
      return Verdict.KEEP;
    }
    List<String> durable =
        pin.placements().entrySet().stream()
            .filter(other -> confirmations.isConfirmed(other.getKey(), other.getValue()))
            .filter(
                other ->
                    confirmations.isDurable(other.getKey(), other.getValue(), own.assigned(), now))
            .map(Map.Entry::getKey)
            .toList();
    // A peer that is not live may share its daemon with one of the others.
    return suffice(durable, pin, peer, confirmations)
            && confirmations.isLive(peer)
            && toHash(pin, peer, confirmations, now).isEmpty()
        ? Verdict.PROCEED
        : Verdict.WAIT;
  }

  /// Returns the peers that must hash their replicas before `leaving` may unpin. A confirmation
  /// reads only roots, so the pin's minimum number of replicas are read completely.
  public static List<String> toHash(
      Pin pin, String leaving, Confirmations confirmations, Instant now) {
    Instant decided = Objects.requireNonNull(pin.placements().get(leaving)).assigned();
    return toHash(pin, leaving, confirmations, decided, now);
  }

  /// Returns the peers that must hash their replicas, if reports after `decided` count as hashed.
  public static List<String> toHash(
      Pin pin, String leaving, Confirmations confirmations, Instant decided, Instant now) {
    Set<String> peers = new LinkedHashSet<>();
    for (Requirement requirement : Requirement.of(pin)) {
      Topology.Pool pool = confirmations.topology().pool(requirement.storageClass());
      int lacking = requirement.min();
      List<String> unread = new ArrayList<>();
      for (Map.Entry<String, Placement> entry : pin.placements().entrySet()) {
        String peer = entry.getKey();
        if (canReplace(pool, peer, leaving) && confirmations.isConfirmed(peer, entry.getValue())) {
          if (confirmations.isFresh(peer, entry.getValue(), decided, now)) {
            lacking--;
          } else {
            unread.add(peer);
          }
        }
      }
      peers.addAll(unread.subList(0, Math.clamp(lacking, 0, unread.size())));
    }
    return List.copyOf(peers);
  }

  /// Returns whether any peer is scheduled to unpin a surplus replica.
  static boolean hasLeaving(Pin pin) {
    return pin.placements().keySet().stream().anyMatch(peer -> isLeaving(pin, peer));
  }

  /// Returns the number of replicas that can justify the release of the root that a request has
  /// replaced. Those that belong only to the classes of other requests cannot.
  public static long safeCopies(
      Pin pin, RequestId request, Confirmations confirmations, Instant now) {
    Pin own = confirmations.topology().view(pin, ref -> ref.id().equals(request));
    return isUnread(pin, request) ? 0 : safePeers(own, confirmations, now).size();
  }

  /// Returns whether no peer has read the whole DAG of a request. An agent can adopt an existing
  /// pin that lacks blocks, but it can measure only a complete one.
  private static boolean isUnread(Pin pin, RequestId request) {
    return pin.size() == 0
        && SizeRules.isMeasurable(pin.cid())
        && pin.requests().stream()
            .anyMatch(ref -> ref.id().equals(request) && ref.mode() == PinMode.RECURSIVE);
  }

  /// Returns whether each class of a pin has its minimum number of safe replicas, which justifies
  /// the release of an upload's temporary pin.
  public static boolean hasSafeMinimum(Pin pin, Confirmations confirmations, Instant now) {
    List<String> safe = safePeers(pin, confirmations, now);
    for (Requirement requirement : Requirement.of(pin)) {
      Topology.Pool pool = confirmations.topology().pool(requirement.storageClass());
      if (safe.stream().filter(pool::contains).count() < requirement.min()) {
        return false;
      }
    }
    return true;
  }

  private static List<String> safePeers(Pin pin, Confirmations confirmations, Instant now) {
    return pin.placements().entrySet().stream()
        .filter(entry -> isSafe(entry.getKey(), entry.getValue(), confirmations, now))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns whether a replica is confirmed and on disk.
  public static boolean isSafe(
      String peer, Placement placement, Confirmations confirmations, Instant now) {
    return confirmations.isConfirmed(peer, placement)
        && confirmations.isDurable(peer, placement, Instant.EPOCH, now);
  }

  /// Returns the live peers whose scheduled unpins have lost their justification.
  static List<String> reclaimed(Pin pin, Confirmations confirmations) {
    return pin.placements().keySet().stream()
        .filter(peer -> isLeaving(pin, peer) && confirmations.isLive(peer))
        .filter(peer -> isNeeded(pin, peer, confirmations))
        .toList();
  }

  /// Returns those of the `current` peers that must keep the pin although they were not chosen.
  static List<String> retained(
      Pin pin, List<String> current, List<String> chosen, Confirmations confirmations) {
    if (current.isEmpty()) {
      return current;
    }
    List<String> surplus = current.stream().filter(peer -> !chosen.contains(peer)).toList();
    if (surplus.isEmpty()) {
      return surplus;
    }
    List<String> keepers = confirmed(pin, current, confirmations);
    List<String> retained = new ArrayList<>();
    for (String peer : surplus.reversed()) {
      List<String> others = keepers.stream().filter(other -> !other.equals(peer)).toList();
      if (suffice(others, pin, peer, confirmations)) {
        keepers = others;
      } else {
        retained.addFirst(peer);
      }
    }
    return retained;
  }

  /// Returns those of `peers` that have a confirmed replica, in their order.
  static List<String> confirmed(Pin pin, List<String> peers, Confirmations confirmations) {
    return peers.stream()
        .filter(peer -> confirmations.isConfirmed(peer, pin.placements().get(peer)))
        .toList();
  }

  private static boolean isNeeded(Pin pin, String leaving, Confirmations confirmations) {
    List<String> keepers = confirmed(pin, List.copyOf(pin.placements().keySet()), confirmations);
    return !suffice(keepers, pin, leaving, confirmations);
  }

  /// Returns whether the replicas of `keepers` let every class of a pin do without a peer. A class
  /// that the configuration lacks releases nothing, because its peers are unknown.
  public static boolean suffice(
      List<String> keepers, Pin pin, String leaving, Confirmations confirmations) {
    for (Requirement requirement : Requirement.of(pin)) {
      Topology.Pool pool = confirmations.topology().pool(requirement.storageClass());
      boolean replaced =
          !requirement.isEverywhere()
              && keepers.stream().filter(peer -> canReplace(pool, peer, leaving)).count()
                  >= requirement.max();
      // A replica that leaves only because of a tier waits for the replicas in that tier.
      Topology.Pool successors =
          pool.allows(leaving) ? confirmations.topology().targets(requirement) : pool;
      boolean evacuated =
          (requirement.isEverywhere() || !pool.allows(leaving))
              && keepers.stream().filter(successors::allows).count()
                  >= attainable(pin, requirement, confirmations);
      if (!pool.isDefined() || !(replaced || evacuated)) {
        return false;
      }
    }
    return true;
  }

  /// A replica outside a class never replaces one inside it.
  private static boolean canReplace(Topology.Pool pool, String keeper, String leaving) {
    return pool.contains(keeper) || !pool.contains(leaving);
  }

  /// Returns the number of replicas that a class needs before a peer that has to leave is released.
  /// It is below the maximum if the class has fewer peers, but never below the minimum.
  private static long attainable(Pin pin, Requirement requirement, Confirmations confirmations) {
    Topology.Pool pool = confirmations.topology().targets(requirement);
    return Math.max(
        requirement.min(),
        requirement.isEverywhere()
            ? attainableOnAll(pin, pool, confirmations)
            : Math.min(requirement.max(), pool.tagged().size()));
  }

  /// A pin on all peers does not wait for the holders that are down, as long as they are a
  /// minority.
  private static long attainableOnAll(Pin pin, Topology.Pool pool, Confirmations confirmations) {
    long able = 0;
    long down = 0;
    for (String peer : pool.members()) {
      Placement placement = pin.placements().get(peer);
      if (canHold(pin, peer, confirmations)) {
        able++;
      } else if (placement != null && placement.status() == PlacementStatus.PINNED) {
        down++;
      }
    }
    return down < able ? able : able + down;
  }

  /// Returns whether a live peer has a pin or can be expected to get it.
  private static boolean canHold(Pin pin, String peer, Confirmations confirmations) {
    Placement placement = pin.placements().get(peer);
    Topology topology = confirmations.topology();
    return confirmations.isLive(peer)
        && ((placement != null && placement.due() == null)
            ? placement.status() == PlacementStatus.PINNED
            : topology.isActive(peer) && !topology.isFull(peer));
  }
}
