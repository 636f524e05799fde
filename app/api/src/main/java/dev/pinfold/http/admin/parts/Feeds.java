package dev.pinfold.http.admin.parts;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.pins.RequestIndex;
import java.util.List;

/// The change feeds of a server.
public interface Feeds {
  List<Feed> all();

  /// Returns the search index, which may lag the store by a few seconds.
  default RequestIndex search() {
    return RequestIndex.NONE;
  }
}
