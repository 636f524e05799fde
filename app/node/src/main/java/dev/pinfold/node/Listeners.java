package dev.pinfold.node;

import java.util.List;

/// Creates the listeners of a node.
@FunctionalInterface
public interface Listeners {

  /// Returns the listeners, not yet started, in start order.
  List<Listener> of(NodeParts parts);

  /// Returns a factory that creates no listeners.
  static Listeners none() {
    return _ -> List.of();
  }
}
