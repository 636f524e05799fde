package dev.pinfold.pins;

import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index beside the store, for queries that the store answers by walking all requests of an
/// owner. It answers null where the store is as good, and while it is not ready. Owner 0 stands for
/// all.
///
/// Safe for use by many threads.
public interface RequestIndex {
  /// Leaves everything to the store.
  RequestIndex NONE = (_, _, _) -> null;

  /// Requests that match, the newest first.
  ///
  /// @param behind null to begin with the newest
  @Nullable Found list(RequestQuery query, int max, @Nullable RequestId behind);

  /// A page.
  ///
  /// @param next the id to go on behind; null if there are no more
  record Found(List<PinRequest> requests, @Nullable RequestId next) {}

  /// Counts as [PinStore#count] does.
  default PinStore.@Nullable Tally count(RequestQuery query, int max) {
    return null;
  }
}
