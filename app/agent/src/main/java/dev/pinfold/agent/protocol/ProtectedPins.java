package dev.pinfold.agent.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A page of the unavailable and unfinished pins, whose local blocks a collection must keep.
///
/// @param next the cursor for the next page, or null on the last page
public record ProtectedPins(List<Export.Root> pins, @Nullable String next) {

  public ProtectedPins {
    pins = List.copyOf(pins);
  }
}
