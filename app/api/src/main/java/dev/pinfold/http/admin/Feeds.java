package dev.pinfold.http.admin;

import dev.pinfold.feeds.carrier.Feed;
import dev.pinfold.pins.RequestIndex;
import java.util.List;

/// The feeds of a server.
public interface Feeds {
  List<Feed> all();

  /// What answers searches; it may be some seconds behind the store.
  default RequestIndex search() {
    return RequestIndex.NONE;
  }
}
