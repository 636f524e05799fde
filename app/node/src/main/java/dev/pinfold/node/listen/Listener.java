package dev.pinfold.node.listen;

import dev.pinfold.http.Api;
import dev.pinfold.node.lifecycle.Closing;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accepts network requests and passes them to an API.
public interface Listener extends AutoCloseable {

  /// Returns the API's name, for logs.
  String name();

  /// Returns the API that it serves, or null for the gateway.
  @Nullable Api api();

  /// Starts listening.
  ///
  /// @throws dev.pinfold.base.ProblemException if the address cannot be bound
  void start();

  /// Returns the bound address, including the assigned port. Valid only after [#start].
  InetSocketAddress address();

  /// Stops accepting requests and waits a limited time for those in flight. Agents' long polls,
  /// which last up to a minute, are ended early.
  @Override
  void close();

  /// Starts listeners in order, and registers each with `closing`.
  static void startAll(List<Listener> listeners, Closing closing) {
    for (Listener listener : listeners) {
      // Register before starting: a listener that fails after binding must still be closed.
      closing.add("listener " + listener.name(), listener::close);
      listener.start();
    }
  }
}
