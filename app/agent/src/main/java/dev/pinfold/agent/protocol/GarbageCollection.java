package dev.pinfold.agent.protocol;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The progress of a garbage collection that the server requested.
///
/// @param id the id that the server assigned
/// @param removed the number of blocks removed so far
/// @param freed the first removed CIDs; set from the end of the collection until the server has
///     received them
/// @param error the reason for [State#FAILED]; otherwise null
public record GarbageCollection(
    String id, State state, long removed, List<String> freed, @Nullable String error) {

  public GarbageCollection {
    freed = List.copyOf(freed);
  }

  /// The state of a collection.
  public enum State {
    RUNNING,
    DONE,
    FAILED
  }
}
