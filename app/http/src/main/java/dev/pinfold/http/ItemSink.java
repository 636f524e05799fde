package dev.pinfold.http;

/// Receives the items of a streamed response, in order. An isolated item is sent immediately, and
/// items in quick succession are sent together.
@FunctionalInterface
public interface ItemSink {

  /// Sends one item, including its line break. Blocks while the client is reading slowly.
  /// @throws dev.pinfold.base.ProblemException `Transport.CLIENT_GONE` if the producer should stop
  void item(byte[] bytes);
}
