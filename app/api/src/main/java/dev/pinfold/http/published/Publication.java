package dev.pinfold.http.published;

import dev.pinfold.pins.service.Departures;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The definition of a published pinset. A CID is published if one request on it meets both
/// conditions.
///
/// @param owner the number of the request's owner, which is never reused; null for any owner
/// @param tag a tag that the request must have; null for any request
public record Publication(String name, @Nullable Integer owner, @Nullable String tag) {

  /// Returns false once the owner's removal has begun. An empty listing would make followers unpin
  /// everything, and following a hand-over would publish the receiver's other pins.
  public boolean isActive(Departures departures) {
    return owner == null || departures.stays(owner);
  }

  /// Returns false while a scan could find only a part of the owner's pins.
  boolean isSettled(Departures departures) {
    return owner == null || (departures.stays(owner) && !departures.isReceiving(owner));
  }

  boolean includesOwner(int number) {
    return owner == null || owner == number;
  }

  boolean includesTags(Set<String> tags) {
    return tag == null || tags.contains(tag);
  }
}
