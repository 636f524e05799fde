package dev.pinfold.gateway;

import dev.pinfold.model.Cid;
import java.util.List;

/// The head of a response with the CIDs that decide whether it may be served.
///
/// @param served the requested path, or the `index.html` that a directory has returned
/// @param roots the CIDs along that path
/// @param tags the [CacheTags] of those CIDs
record Resolved(ResponseHead head, Target served, List<Cid> roots, String tags) {

  static Resolved of(ResponseHead head, Target served, List<Cid> roots) {
    StringBuilder tags =
        new StringBuilder(CacheTags.ALL).append(' ').append(CacheTags.of(served.root()));
    for (Cid cid : roots) {
      if (!cid.equals(served.root())) {
        tags.append(' ').append(CacheTags.of(cid));
      }
    }
    return new Resolved(head, served, roots, tags.toString());
  }
}
