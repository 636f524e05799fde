package dev.pinfold.agent.protocol;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The progress of a garbage collection that the server requested.
///
/// @param id the id that the server assigned
/// @param removed the number of blocks removed so far
/// @param freed the first removed CIDs; set from the end of the collection until the server has
///     received them
/// @param containing the pins that have kept a denied block, each with one such block; set for as
///     long as `freed`
/// @param error the reason for [State#FAILED]; otherwise null
public record GarbageCollection(
    String id,
    State state,
    long removed,
    List<String> freed,
    Map<String, String> containing,
    @Nullable String error) {

  public GarbageCollection {
    freed = List.copyOf(freed);
    containing = Map.copyOf(containing);
  }

  public GarbageCollection(
      String id, State state, long removed, List<String> freed, @Nullable String error) {
    this(id, state, removed, freed, Map.of(), error);
  }

  /// The state of a collection.
  public enum State {
    RUNNING,
    DONE,
    FAILED
  }
}
