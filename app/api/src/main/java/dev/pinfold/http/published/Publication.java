package dev.pinfold.http.published;

import dev.pinfold.model.RequestId;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.service.Services;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The definition of a published pinset. A CID is published if one request on it meets both
/// conditions, and its owner is not restricted.
///
/// @param owner the number of the request's owner, which is never reused; null for any owner
/// @param tag a tag that the request must have; null for any request
public record Publication(String name, @Nullable Integer owner, @Nullable String tag) {

  /// Returns false while the owner is restricted, and once its removal has begun. An empty listing
  /// would make followers unpin everything, and following a hand-over would publish the receiver's
  /// other pins.
  public boolean isActive(Services services) {
    return owner == null || (services.departures().stays(owner) && isPublic(owner, services));
  }

  /// Returns false while a scan could find only a part of the owner's pins.
  boolean isSettled(Services services) {
    return owner == null || (isActive(services) && !services.departures().isReceiving(owner));
  }

  /// Returns whether an owner's pins may be published. A retained root can outlast its owner, whose
  /// restriction is deleted with the owner.
  public static boolean isPublic(int owner, Services services) {
    return owner != RequestId.RETENTION_OWNER
        && !new OwnerGateways(services.registry()).of(owner).restricted()
        && services.owners().formerName(owner) == null;
  }

  boolean includesOwner(int number) {
    return owner == null || owner == number;
  }

  boolean includesTags(Set<String> tags) {
    return tag == null || tags.contains(tag);
  }
}
