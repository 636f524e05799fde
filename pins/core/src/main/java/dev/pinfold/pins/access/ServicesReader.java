package dev.pinfold.pins.access;

import dev.pinfold.pins.service.Services;
import java.util.function.Function;

/// Read access to the local store, which on a cluster member is a replica that can close.
public interface ServicesReader {
  /// Runs a lookup while the store is open. Calls are never nested.
  <T> T read(Function<Services, T> lookup);

  /// Returns the reader of a store that stays open.
  static ServicesReader of(Services services) {
    return new ServicesReader() {
      @Override
      public <T> T read(Function<Services, T> lookup) {
        return lookup.apply(services);
      }
    };
  }
}
