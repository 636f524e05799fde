package dev.pinfold.feeds.search;

import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestIndex;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.RequestSearch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request ids that an index found, newest first.
///
/// @param next the id to resume after, or null if there are no more
public record Hits(List<RequestId> ids, @Nullable RequestId next) {
  private static final int READ_MAX = 64;

  /// The requests as they are in the store, which has the last word.
  public RequestIndex.Found verified(MovablePinStore store, RequestQuery query, int max) {
    List<PinRequest> found = new ArrayList<>();
    long length = 0;
    for (int at = 0; at < ids.size(); at += READ_MAX) {
      for (PinRequest request :
          store.requests(ids.subList(at, Math.min(ids.size(), at + READ_MAX)))) {
        if (request == null || !matches(query, request)) {
          continue;
        }
        if (found.size() == max || length >= PinStore.PAGE_BYTES) {
          return new RequestIndex.Found(found, found.getLast().id());
        }
        found.add(request);
        length += request.spec().textLength();
      }
    }
    return new RequestIndex.Found(found, next);
  }

  /// Whether a request matches a query that may be of all owners.
  public static boolean matches(RequestQuery query, PinRequest request) {
    return (query.owner() == RequestSearch.EVERYBODY ? query.withOwner(request.owner()) : query)
        .matches(request);
  }
}
