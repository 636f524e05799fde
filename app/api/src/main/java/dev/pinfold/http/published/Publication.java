package dev.pinfold.http.published;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The definition of a published pinset. A CID is published if one request on it meets both
/// conditions.
///
/// @param owner the number of the request's owner, which is never reused; null for any owner
/// @param tag a tag that the request must have; null for any request
public record Publication(String name, @Nullable Integer owner, @Nullable String tag) {

  boolean includesOwner(int number) {
    return owner == null || owner == number;
  }

  boolean includesTags(Set<String> tags) {
    return tag == null || tags.contains(tag);
  }
}
