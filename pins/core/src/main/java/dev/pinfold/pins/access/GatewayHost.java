package dev.pinfold.pins.access;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.requests.Retentions;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The meaning of a request's host name: common to all owners, or one owner's, with or without a
/// site at its root.
public final class GatewayHost {
  /// Any host name that no owner has.
  public static final GatewayHost COMMON = new GatewayHost(0, null);

  /// How many of a site's newest versions are candidates.
  private static final int VERSIONS_MAX = 32;

  private record Site(Cid root, RootPins pins) {}

  private final int owner;
  private final @Nullable Site site;

  private GatewayHost(int owner, @Nullable Site site) {
    this.owner = owner;
    this.site = site;
  }

  /// Reads the current version of an owner's site. It is the newest request with the site's name
  /// that has a replica. Until a replacement has one, it is the root that was replaced.
  public static GatewayHost of(PinStore store, int owner, GatewaySettings settings) {
    if (settings.site().isEmpty()) {
      return new GatewayHost(owner, null);
    }
    RequestQuery named =
        RequestQuery.of(owner)
            .withName(
                new RequestQuery.NameMatch(
                    settings.site(), RequestQuery.NameMatch.Kind.WHOLE, false));
    for (RequestQuery query : List.of(named, named.withStatuses(Set.of(PinStatus.PINNED)))) {
      for (PinRequest version : latestFirst(store.requests(query, VERSIONS_MAX, null).requests())) {
        Site site = firstServed(store, owner, List.of(version));
        if (site == null) {
          site = firstServed(store, owner, Retentions.of(store, version.cid(), version.id()));
        }
        if (site != null) {
          return new GatewayHost(owner, site);
        }
      }
    }
    return new GatewayHost(owner, null);
  }

  /// Pinning a CID again updates the time of its request, but not its position in the store's list.
  private static List<PinRequest> latestFirst(List<PinRequest> versions) {
    return versions.stream().sorted(Comparator.comparing(PinRequest::created).reversed()).toList();
  }

  private static @Nullable Site firstServed(PinStore store, int owner, List<PinRequest> versions) {
    return latestFirst(versions).stream()
        .map(version -> new Site(version.cid(), RootPins.of(store, version.cid())))
        .filter(site -> site.pins().hasReplica() && site.pins().isKeptBy(owner))
        .findFirst()
        .orElse(null);
  }

  /// Returns the owner's number, or 0 for a common host name.
  public int owner() {
    return owner;
  }

  /// Returns the root to serve at `/`, or null.
  public @Nullable Cid site() {
    return site == null ? null : site.root();
  }

  /// Returns the pins that were read with the site if this is its root, so that a request during a
  /// replacement sees one consistent state.
  @Nullable RootPins pinsOf(Cid root) {
    return site != null && site.root().equals(root) ? site.pins() : null;
  }
}
