package dev.pinfold.pins.testkit.world;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.testkit.Invariants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks every change to a pin, and checks all pins after fault injection has ended.
final class Judge {

  /// A broken promise.
  static final class Broken extends AssertionError {
    private static final long serialVersionUID = 1L;
    final transient Rule rule;

    Broken(Rule rule, String message) {
      super(rule + ": " + message);
      this.rule = rule;
    }
  }

  private final World world;
  private final Map<Cid, Pin> known = new HashMap<>();

  Judge(World world) {
    this.world = world;
  }

  void check(Rule rule, boolean kept, Supplier<String> what) {
    if (!kept) {
      throw new Broken(rule, what.get() + "\n" + world);
    }
  }

  /// Looks at the pins that changed since the last call.
  void observe(Cause cause) {
    List<Pin> pins = world.store.page(null, 10_000);
    for (Pin pin : pins) {
      Pin before = known.put(pin.cid(), pin);
      if (before == null || before.version() != pin.version()) {
        world.story(() -> "  " + cause + ": " + world.describe(pin));
        Invariants.check(pin);
        changed(before, pin, cause);
      }
    }
    if (known.size() > pins.size()) {
      known.keySet().retainAll(pins.stream().map(Pin::cid).collect(Collectors.toSet()));
    }
  }

  private void changed(@Nullable Pin before, Pin after, Cause cause) {
    if (after.isReleased()) {
      return;
    }
    after
        .placements()
        .forEach(
            (peer, placement) -> {
              Placement old = before == null ? null : before.placements().get(peer);
              PinIntent had = old == null ? PinIntent.RELEASED : old.status().intent();
              PinIntent has = placement.status().intent();
              if (before != null && had == PinIntent.HELD && has == PinIntent.RELEASED) {
                unassigned(before, after, peer, cause);
              } else if (old == null && has == PinIntent.HELD) {
                // A cancelled unpin is not a choice: even a full peer keeps a copy that is needed.

                assigned(after, peer, cause);
              }
            });
    if (after.status() == PinStatus.PINNED) {
      world.served(after.cid());
    }
    if (before != null && !before.isReleased()) {
      statuses(before, after, cause);
    }
    check(
        Rule.NOBODY_HOLDS_UP,
        after.replicationMin() > 0 || holders(after) == 0 || after.status() == PinStatus.PINNED,
        () -> world.describe(after) + ", but it is served");
  }

  private void unassigned(Pin before, Pin pin, String peer, Cause cause) {
    boolean hasIt = world.peer(peer) != null && world.has(peer, pin.cid());
    if (hasIt) {
      world.peer(peer).unassigned(pin.cid());
    }
    check(
        Rule.COPIES_STAY,
        pin.replicationMin() > 0 || world.peer(peer) == null,
        () -> peer + " is to unpin what all should hold: " + world.describe(pin));
    check(
        Rule.COPIES_STAY,
        !hasIt || holders(pin) >= pin.replicationMax(),
        () -> peer + " is to unpin a copy that is needed: " + world.describe(pin));
    check(
        Rule.FIRST_CHOICES_KEEP,
        !hasIt
            || !world
                .server()
                .peers()
                .confirmations()
                .isConfirmed(peer, before.placements().get(peer))
            || cause == Cause.WISH
            || !pin.spec().userAllocations().isEmpty()
            || isLast(before, pin, peer),
        () -> peer + " is to unpin what others have taken over: " + world.describe(pin));
  }

  /// True if none of the peers that are left was chosen after this one. Lost peers do not count:
  /// they stay allocated for their return, and have taken nothing over.
  private boolean isLast(Pin before, Pin after, String peer) {
    Peers peers = world.server().peers();
    int place = before.allocations().indexOf(peer);
    return after.allocations().stream()
        .filter(other -> peers.find(other) != null && !peers.isLost(peers.find(other)))
        .noneMatch(other -> before.allocations().indexOf(other) > place);
  }

  /// The number of living peers that are known to hold a pin.
  private long holders(Pin pin) {
    Peers peers = world.server().peers();
    return pin.placements().entrySet().stream()
        .filter(entry -> entry.getValue().status() == PlacementStatus.PINNED)
        .map(entry -> peers.find(entry.getKey()))
        .filter(peer -> peer != null && peers.isAlive(peer))
        .count();
  }

  private void assigned(Pin pin, String chosen, Cause cause) {
    if (pin.replicationMin() < 0 || world.isNamedByImport(pin.cid(), chosen)) {
      return;
    }
    Peers peers = world.server().peers();
    Peer peer = peers.find(chosen);
    boolean able = peer != null && isAble(peers, peer);
    check(
        Rule.ROOM,
        able
            || peers.all().stream()
                .noneMatch(
                    other -> isAble(peers, other) && !pin.placements().containsKey(other.id())),
        () -> chosen + " cannot take it, others can: " + world.describe(pin) + " by " + cause);
  }

  static boolean isAble(Peers peers, Peer peer) {
    return peers.isAlive(peer) && peer.error().isEmpty() && peer.freeBytes() != 0;
  }

  private void statuses(Pin before, Pin after, Cause cause) {
    check(
        Rule.FAILED_IS_FINAL,
        before.status() != PinStatus.FAILED
            || after.status() == PinStatus.FAILED
            || cause != Cause.WORK
            || !wantedOn(before).containsAll(wantedOn(after)),
        () -> "it was failed, and is " + world.describe(after));
    check(
        Rule.PINNED_IS_FINAL,
        before.status() != PinStatus.PINNED
            || after.status() == PinStatus.PINNED
            || holders(after) == 0,
        () -> "it was pinned, and is " + world.describe(after));
  }

  /// The peers that are to hold a pin; not those that have yet to unpin it.
  private static List<String> wantedOn(Pin pin) {
    return pin.placements().entrySet().stream()
        .filter(entry -> entry.getValue().status().intent() == PinIntent.HELD)
        .map(Map.Entry::getKey)
        .toList();
  }

  // ---- when trouble has ended

  void settled() {
    for (Pin pin : world.store.page(null, 10_000)) {
      if (!pin.isReleased() && world.canBeFetched(pin.cid(), null)) {
        copies(pin);
      }
    }
  }

  private void copies(Pin pin) {
    int could = 0;
    int have = 0;
    for (SimulatedPeer peer : world.peers()) {
      boolean has = peer.data.contains(pin.cid());
      Placement placement = pin.placements().get(peer.id);
      if (peer.up && (peer.hasRoom() || (has && placement != null))) {
        could++;
      }
      if (peer.up && has && placement != null && placement.status() == PlacementStatus.PINNED) {
        have++;
      }
    }
    int copies = have;
    int possible = could;
    if (pin.replicationMin() < 0) {
      check(
          Rule.MAXIMUM_AGAIN,
          copies >= possible,
          () -> copies + " of " + possible + " hold " + world.describe(pin));
      return;
    }
    long away =
        pin.allocations().stream()
            .filter(
                id -> {
                  SimulatedPeer peer = world.peer(id);
                  return peer == null || !peer.up;
                })
            .count();
    int max = pin.replicationMax();
    int min = pin.replicationMin();
    long wanted = world.reallocates() ? Math.max(min, max - away) : max - away;
    check(
        Rule.MAXIMUM_AGAIN,
        copies >= Math.min(possible, wanted),
        () ->
            copies
                + " copies, "
                + possible
                + " possible, away "
                + away
                + ": "
                + world.describe(pin));
    check(
        Rule.MAXIMUM_AGAIN,
        copies <= max,
        () -> copies + " copies are too many: " + world.describe(pin));
  }
}
