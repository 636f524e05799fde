package dev.pinfold.feeds;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a full scan.
///
/// @param next the cursor for the next page, or null on the last page
public record Page<T>(List<T> items, @Nullable String next) {
  /// Keys in their order, of which `max` were asked for.
  public static Page<String> ofKeys(List<String> keys, int max) {
    return new Page<>(keys, keys.size() < max ? null : keys.getLast());
  }
}
