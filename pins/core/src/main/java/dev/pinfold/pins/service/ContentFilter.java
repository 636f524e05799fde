package dev.pinfold.pins.service;

import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import org.jspecify.annotations.Nullable;

/// Decides which content may be pinned. Implementations are thread-safe and do not block.
public interface ContentFilter {

  /// Returns why a CID may not be pinned, or null if it may.
  @Nullable Problem rejection(Cid cid);

  /// Returns why a path such as `/ipns/example.org/a` may not be resolved, or null if it may.
  @Nullable Problem rejection(String path);

  /// Returns whether a CID may not be pinned, for a check that rejects no client's request.
  default boolean denies(Cid cid) {
    return rejection(cid) != null;
  }
}
