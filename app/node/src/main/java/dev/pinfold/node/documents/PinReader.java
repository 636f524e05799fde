package dev.pinfold.node.documents;

import dev.pinfold.pins.service.Services;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Read access to this server's pin store, which on a cluster member is a replica that can close.
public interface PinReader {

  /// Runs a lookup while the store is open. On a replica, it may miss the last seconds of changes.
  /// @param lookup must not return a lazy result
  /// @throws dev.pinfold.base.ProblemException `no_leader`
  <T extends @Nullable Object> T read(Function<Services, T> lookup);

  /// Waits until lookups include all changes that were acknowledged before this call.
  /// @throws dev.pinfold.base.ProblemException `no_leader`
  void catchUp();

  /// Returns the reader of a standalone server's store.
  static PinReader of(Services services) {
    return new PinReader() {
      @Override
      public <T extends @Nullable Object> T read(Function<Services, T> lookup) {
        return lookup.apply(services);
      }

      @Override
      public void catchUp() {}
    };
  }
}
