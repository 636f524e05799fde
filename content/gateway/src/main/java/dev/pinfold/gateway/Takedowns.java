package dev.pinfold.gateway;

import dev.pinfold.model.Cid;

/// The content that the gateway must not serve. Implementations are thread-safe and do not block.
public interface Takedowns {

  /// Returns whether a path below a CID is denied, under any version or codec of that CID.
  ///
  /// @param subpath decoded, without a leading or trailing slash; empty for the CID itself
  boolean denies(Cid cid, String subpath);
}
