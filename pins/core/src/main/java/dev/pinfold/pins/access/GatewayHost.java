package dev.pinfold.pins.access;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.egress.GatewaySettings;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.service.Services;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
  /// that has a replica. Until a replacement has one, it is the root that was replaced. The
  /// requests of a tracked name stand for that name's current version.
  public static GatewayHost of(Services services, int owner, GatewaySettings settings) {
    PinStore store = services.store();
    NameRecords names = new NameRecords(services.registry());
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
        TrackedName name = names.find(TrackedName.idOf(version.id()));
        Site site =
            name != null && name.versions().lists(version.id())
                ? ofTracked(store, version, name.versions())
                : ofRequest(store, version);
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

  private static @Nullable Site ofRequest(PinStore store, PinRequest request) {
    Site site = served(store, request.owner(), request.cid());
    if (site != null) {
      return site;
    }
    return latestFirst(Retentions.of(store, request.cid(), request.id())).stream()
        .map(replaced -> served(store, request.owner(), replaced.cid()))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /// Returns the first complete version that has the site's name. An incomplete request stands for
  /// it only if it has replaced that version's request, so that it overtakes no other request.
  private static @Nullable Site ofTracked(PinStore store, PinRequest request, Versions versions) {
    boolean complete = versions.find(request.cid()) != null;
    for (Versions.Version version : versions.complete()) {
      PinRequest own = version.retained() ? null : store.request(version.request());
      Site site =
          own == null || own.spec().name().equals(request.spec().name())
              ? served(store, request.owner(), version.cid())
              : null;
      if (site != null) {
        return complete || own == null ? site : null;
      }
    }
    return null;
  }

  private static @Nullable Site served(PinStore store, int owner, Cid root) {
    RootPins pins = RootPins.of(store, root);
    return pins.hasReplica() && pins.isKeptBy(owner) ? new Site(root, pins) : null;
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
