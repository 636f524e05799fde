package dev.pinfold.shards.map;

import java.util.List;

/// A replicated database that stores the documents in one range of slots.
///
/// @param id the shard's id, which is never reused
/// @param slots the slots that it owns; empty before it receives its first and after it gives up
///     its last
/// @param region the region for its replicas, or empty for any region
/// @param tier the storage tier of its replicas
/// @param changed when it was last split, merged or moved, in milliseconds since 1970
public record Shard(
    int id, Slots slots, String region, String tier, Stage stage, List<Copy> copies, long changed) {
  /// The id of the directory. Its replicas are placed and moved like those of any shard.
  public static final int DIRECTORY = 0;

  /// The stages of creating a shard.
  public enum Stage {
    /// The first replica must create the database.
    NEW,
    /// The database exists, and the other replicas must join.
    FOUNDED,
    /// The shard can store documents.
    READY
  }

  public Shard {
    copies = List.copyOf(copies);
  }

  /// Returns whether a replica is joining or leaving.
  public boolean isMoving() {
    for (Copy copy : copies) {
      if (copy.role() != Copy.Role.VOTING) {
        return true;
      }
    }
    return false;
  }

  Shard with(List<Copy> others) {
    boolean joined =
        stage == Stage.FOUNDED
            && others.stream().noneMatch(copy -> copy.role() == Copy.Role.JOINING);
    return new Shard(id, slots, region, tier, joined ? Stage.READY : stage, others, changed);
  }

  Shard with(Slots others) {
    return new Shard(id, others, region, tier, stage, copies, changed);
  }

  Shard at(Stage next) {
    return new Shard(id, slots, region, tier, next, copies, changed);
  }

  Shard in(String other) {
    return new Shard(id, slots, other, tier, stage, copies, changed);
  }

  Shard changedAt(long now) {
    return new Shard(id, slots, region, tier, stage, copies, now);
  }
}
