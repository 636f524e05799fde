package dev.pinfold.pins.allocation;

import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Confirmations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adapts an allocator to the peers that already have the content.
public final class Allocators {

  private Allocators() {}

  /// Prefers the peers that already have some of the blocks, unless the owner prefers others or the
  /// pin already has peers.
  public static Allocator preferring(Allocator allocator, List<String> holders) {
    return new Allocator() {
      @Override
      public List<String> allocate(Demand demand) {
        return allocator.allocate(
            demand.preferred().isEmpty() && demand.current().isEmpty()
                ? demand.preferring(holders)
                : demand);
      }

      @Override
      public @Nullable Confirmations confirmations() {
        return allocator.confirmations();
      }

      @Override
      public List<String> everyone() {
        return allocator.everyone();
      }
    };
  }

  /// Takes the peers that a pin had elsewhere for its own if it has none here, also those that are
  /// not known yet.
  ///
  /// @param moving whether those peers also replace the ones that the pin has here
  public static Allocator importing(Allocator allocator, List<String> holders, boolean moving) {
    return new Allocator() {
      @Override
      public List<String> allocate(Demand demand) {
        Demand here = demand.lenient();
        boolean replaced = here.current().isEmpty() || (moving && !holders.isEmpty());
        return allocator.allocate(replaced ? here.on(holders) : here);
      }

      @Override
      public @Nullable Confirmations confirmations() {
        // The other system has already moved the content.
        return moving && !holders.isEmpty() ? null : allocator.confirmations();
      }

      @Override
      public List<String> everyone() {
        return allocator.everyone();
      }
    };
  }
}
