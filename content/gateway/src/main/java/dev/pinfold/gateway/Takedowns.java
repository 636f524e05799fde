package dev.pinfold.gateway;

import dev.pinfold.model.Cid;

/// The content that the gateway must not serve, as of one version of the denylist. Implementations
/// are thread-safe and do not block.
public interface Takedowns {

  /// Returns whether a path below a CID is denied, under any version or codec of that CID.
  ///
  /// @param subpath decoded, without a leading or trailing slash; empty for the CID itself
  boolean denies(Cid cid, String subpath);

  /// Ends the request with status 410 if a path is denied.
  default void requireAllowed(Cid cid, String subpath) {
    if (denies(cid, subpath)) {
      throw new Rejection(410, "the content is on the gateway's denylist");
    }
  }
}
