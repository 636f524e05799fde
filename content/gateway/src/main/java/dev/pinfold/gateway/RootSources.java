package dev.pinfold.gateway;

import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the holders of one request's root.
final class RootSources {

  private final Supplier<Holders> fleet;
  private final Cid root;
  private final Supplier<@Nullable List<Pin>> refresh;
  private List<Pin> pins;

  /// @param refresh reads the root's pins again; it returns null if the reader has lost access
  RootSources(
      Supplier<Holders> fleet, Cid root, List<Pin> pins, Supplier<@Nullable List<Pin>> refresh) {
    this.fleet = fleet;
    this.root = root;
    this.pins = pins;
    this.refresh = refresh;
  }

  /// Returns the best holder of a block that has not been tried, or null.
  @Nullable Holder next(Cid block, Set<Holder> tried) {
    Holders holders = fleet.get();
    Holder placed = first(holders.of(pins), tried);
    // The replicas may have moved since the request began.
    List<Pin> current = placed == null && !pins.isEmpty() ? refresh.get() : null;
    if (current != null) {
      pins = current;
      placed = first(holders.of(pins), tried);
    }
    // Without a replica, the blocks can be on the daemon that has received their upload.
    return placed != null || hasReplica() ? placed : first(holders.search(block, tried), tried);
  }

  private static @Nullable Holder first(List<Holder> holders, Set<Holder> tried) {
    for (Holder holder : holders) {
      if (!tried.contains(holder)) {
        return holder;
      }
    }
    return null;
  }

  boolean hasReplica() {
    return hasPlacement(PlacementStatus.PINNED);
  }

  private boolean hasPlacement(PlacementStatus status) {
    for (Pin pin : pins) {
      for (Placement placement : pin.placements().values()) {
        if (placement.status() == status) {
          return true;
        }
      }
    }
    return false;
  }

  /// Returns whether a holder is known to store the root's whole DAG.
  boolean hasWhole(Holder holder) {
    // Under another codec, the same block can have other links.
    long codec = root.codec();
    return pins.stream().anyMatch(pin -> pin.cid().codec() == codec && holder.hasWhole(pin));
  }

  /// Has the holder's replica checked, after it has failed to deliver a block intact.
  void reportDamage(Holder holder, Cid block) {
    fleet.get().reportDamage(holder, pins, block);
  }

  /// Returns the response for a block that no holder has.
  Rejection absent() {
    if (hasReplica()) {
      return Rejection.unavailable(
          "no peer with a usable gateway has the content; the operator can run `pinfold doctor`");
    }
    return hasPlacement(PlacementStatus.QUEUED) || hasPlacement(PlacementStatus.PINNING)
        ? Rejection.unavailable("the peers are still fetching the content; retry later")
        : new Rejection(404, "no peer stores the content");
  }
}
