package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Pin;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.allocation.Candidates;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.Standing;
import dev.pinfold.pins.hosts.HostState;
import dev.pinfold.pins.hosts.PeerMode;
import dev.pinfold.pins.hosts.PeerModes;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of the peers, with the decision whether reallocation is suspended.
public final class FleetState {

  /// Fewer peers are never a large part of the fleet.
  private static final int SUSPENDING_MIN = 3;

  /// One peer.
  ///
  /// @param room the bytes that it can still accept, or -1 if that is unknown
  public record Member(
      String id, Map<String, String> tags, long room, PeerModes.Setting setting, HostState host) {}

  private final Map<String, Member> members = new LinkedHashMap<>();
  private final Candidates candidates;
  private final Instant now;
  private final Set<String> suspended = new TreeSet<>();

  /// @param peers all peers, by id
  /// @param suspendPercent see [RepairLimits]
  public FleetState(List<Member> peers, Candidates candidates, int suspendPercent, Instant now) {
    this.candidates = candidates;
    this.now = now;
    long expected = 0;
    for (Member peer : peers) {
      members.put(peer.id(), peer);
      if (isLive(peer.id())) {
        expected++;
      } else if (!isExcused(peer)) {
        expected++;
        suspended.add(peer.id());
      }
    }
    if (suspended.size() < SUSPENDING_MIN || 100L * suspended.size() <= suspendPercent * expected) {
      suspended.clear();
    }
  }

  /// Returns whether the operator has accounted for a peer's outage.
  private boolean isExcused(Member peer) {
    PeerMode mode = peer.setting().at(now);
    return mode == PeerMode.DRAINING
        || mode == PeerMode.MAINTENANCE
        || peer.setting().writtenOff().equals(peer.host().since());
  }

  Collection<Member> members() {
    return members.values();
  }

  @Nullable Member find(String peer) {
    return members.get(peer);
  }

  Confirmations confirmations() {
    return candidates.confirmations();
  }

  Candidates candidates() {
    return candidates;
  }

  Instant now() {
    return now;
  }

  /// Returns the peers whose outage suspends reallocation, or an empty set.
  Set<String> suspended() {
    return suspended;
  }

  boolean isLive(String peer) {
    return confirmations().isLive(peer);
  }

  /// Returns whether a live peer is full, or has recently rejected a pin for lack of space.
  boolean isShortOfSpace() {
    return members.keySet().stream()
        .filter(this::isLive)
        .map(candidates::space)
        .anyMatch(space -> space.isFull() || space.hasRejected());
  }

  PeerModes.Setting setting(String peer) {
    Member member = members.get(peer);
    return member == null ? PeerModes.Setting.ACTIVE : member.setting();
  }

  boolean isLost(String peer) {
    return members.containsKey(peer) && !candidates.isKept(peer);
  }

  boolean isDraining(String peer) {
    return setting(peer).base() == PeerMode.DRAINING;
  }

  Assessment assess(Pin pin) {
    return Assessment.of(pin, confirmations(), now);
  }

  /// Returns the live peers with a pinned placement.
  List<String> sources(Pin pin) {
    return assess(pin).peers(Standing.LIVE);
  }

  /// Returns a hash of everything that can remove an [Obstacle]. It is the same on every server.
  /// Free space counts in powers of two.
  int fingerprint() {
    int hash = suspended.hashCode();
    for (Member peer : members.values()) {
      hash =
          Objects.hash(
              hash,
              peer.id(),
              peer.tags(),
              isLost(peer.id()),
              isLive(peer.id()),
              peer.setting().at(now).word(),
              confirmations().topology().isActive(peer.id()),
              Long.numberOfLeadingZeros(peer.room()));
    }
    return hash;
  }

  /// Returns a hash of the confirmations on which a drain can rely.
  int keepers() {
    int hash = 1;
    for (Member peer : members.values()) {
      if (isLive(peer.id()) && !isDraining(peer.id()) && peer.host().confirmed() != null) {
        hash = Objects.hash(hash, peer.id(), peer.host().since().toEpochMilli());
      }
    }
    return hash;
  }
}
