package dev.pinfold.pins;

import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A secondary search index for queries that would make the store scan all requests of an owner.
/// Its methods return null if the store is as efficient or the index is not ready. Owner 0 means
/// all owners.
///
/// Thread-safe.
public interface RequestIndex {
  /// Leaves everything to the store.
  RequestIndex NONE = (_, _, _) -> null;

  /// Requests that match, the newest first.
  ///
  /// @param behind null to begin with the newest
  @Nullable Found list(RequestQuery query, int max, @Nullable RequestId behind);

  /// A page of results.
  ///
  /// @param next the id to resume after; null on the last page
  record Found(List<PinRequest> requests, @Nullable RequestId next) {}

  /// Counts as [PinStore#count] does.
  default PinStore.@Nullable Tally count(RequestQuery query, int max) {
    return null;
  }
}
