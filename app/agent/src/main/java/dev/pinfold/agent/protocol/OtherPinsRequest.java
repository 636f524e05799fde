package dev.pinfold.agent.protocol;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An operator's request to list or to remove pins of the daemon that have no placement.
///
/// @param after the list starts after this CID; empty for the first page
/// @param remove the pins to remove; empty for a list
public record OtherPinsRequest(String id, String after, List<String> remove) {

  /// The agent's response.
  ///
  /// @param pins a page of the list, in the order of the CIDs
  /// @param more whether another page follows
  /// @param kept the reason for each pin that was not removed
  /// @param error null unless the whole request has failed
  public record Result(
      String id,
      List<Export.Root> pins,
      boolean more,
      Map<String, String> kept,
      @Nullable String error) {}
}
