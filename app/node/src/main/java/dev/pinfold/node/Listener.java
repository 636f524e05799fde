package dev.pinfold.node;

import java.net.InetSocketAddress;

/// Accepts network requests and passes them to an API.
public interface Listener extends AutoCloseable {

  /// Returns the API's name, for logs.
  String name();

  /// Starts listening.
  /// @throws dev.pinfold.base.ProblemException if the address cannot be bound
  void start();

  /// Returns the bound address, including the assigned port. Valid only after [#start].
  InetSocketAddress address();

  /// Reloads the TLS certificate if its files have changed.
  default void renew() {}

  /// Stops accepting requests and waits a limited time for those in flight. Agents' long polls,
  /// which last up to a minute, are ended early.
  @Override
  void close();
}
