package dev.pinfold.gateway;

import dev.pinfold.gateway.holders.Holder;
import dev.pinfold.gateway.holders.Holders;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.access.AccessDecision.Grant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Chooses the holders of one request's root.
final class RootSources implements Retrieval.Sources {

  private final Gateway gateway;
  private final ReaderRequest request;
  private List<Pin> pins;

  RootSources(Gateway gateway, ReaderRequest request, Grant grant) {
    this.gateway = gateway;
    this.request = request;
    this.pins = grant.pins();
  }

  @Override
  public @Nullable Holder next(Set<Holder> tried) {
    Holders holders = gateway.fleet().holders();
    Holder placed = first(holders.of(pins), tried);
    // The replicas may have moved since the request began.
    if (placed == null
        && !pins.isEmpty()
        && request.decide(gateway.access, gateway.settings.proxies()) instanceof Grant current) {
      pins = current.pins();
      placed = first(holders.of(pins), tried);
    }
    if (placed != null || hasReplica()) {
      // Other hosts may not speak for a root that has replicas.
      return placed;
    }
    Cid root = request.target().root();
    if (root.multihash().code() == Multihash.IDENTITY) {
      return first(holders.any(), tried);
    }
    // The root of a sharded upload has no placements.
    boolean searched =
        gateway.settings.open() || pins.stream().allMatch(pin -> pin.placements().isEmpty());
    return searched ? first(holders.search(root, tried), tried) : null;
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
    for (Pin pin : pins) {
      for (Placement placement : pin.placements().values()) {
        if (placement.status() == PlacementStatus.PINNED) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public boolean hasWhole(Holder holder) {
    // Under another codec, the same block can have other links.
    long codec = request.target().root().codec();
    return pins.stream().anyMatch(pin -> pin.cid().codec() == codec && holder.hasWhole(pin));
  }

  @Override
  public Rejection absent() {
    return hasReplica()
        ? Rejection.unavailable(
            "no peer with a usable gateway has the content; the operator can run `pinfold doctor`")
        : new Rejection(404, "no peer stores the content");
  }
}
