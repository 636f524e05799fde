package dev.pinfold.shards.map;

import java.util.List;

/// A replicated database with the documents of a range of slots.
///
/// @param id never given again
/// @param slots none while it gets its first, or has given away its last
/// @param region where its copies belong; empty for anywhere
/// @param tier the kind of storage that its copies lie on
/// @param changed when it was last split, merged or moved, in milliseconds since 1970
public record Shard(
    int id, Slots slots, String region, String tier, Stage stage, List<Copy> copies, long changed) {
  /// The id of the directory, whose copies are placed and moved as all others.
  public static final int DIRECTORY = 0;

  /// How far it has come to be.
  public enum Stage {
    /// Its first copy is to make the database.
    NEW,
    /// The others are to join.
    FOUNDED,
    /// It may be given documents.
    READY
  }

  public Shard {
    copies = List.copyOf(copies);
  }

  /// Whether a copy comes or goes.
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
