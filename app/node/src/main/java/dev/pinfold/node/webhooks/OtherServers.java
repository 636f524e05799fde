package dev.pinfold.node.webhooks;

import java.util.List;

/// The other servers of a store, which all need the same [KeyFile].
public interface OtherServers {
  /// Returns the names of the servers that are not known to have a key file with this digest.
  List<String> lacking(String digest);
}
