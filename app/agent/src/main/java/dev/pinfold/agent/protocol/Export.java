package dev.pinfold.agent.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Pins that the agent is to send to the content backup in one request, in this order.
public record Export(String id, List<Root> pins) {
  public record Root(String cid, boolean recursive) {}

  /// The agent's most recent export.
  ///
  /// @param id null before the first export
  /// @param error the reason why the request failed, or null
  public record Report(@Nullable String id, @Nullable String error) {}
}
