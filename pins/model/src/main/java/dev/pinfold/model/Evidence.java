package dev.pinfold.model;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The stored facts about the blocks of one [Placement]. Times are those at which the server
/// received the peer's report.
///
/// @param hashed when all blocks last matched their hashes; null if no report has stated that
/// @param synced when all blocks were known to be on disk; null if no report has stated that
/// @param damaged whether the peer has found a damaged block and has not repaired the replica yet
/// @param root whether the daemon pins the root block although the placement is unfinished, which
///   satisfies direct requests. The times then refer to that block
public record Evidence(
    @Nullable Instant hashed, @Nullable Instant synced, boolean damaged, boolean root) {

  public static final Evidence NONE = new Evidence(null, null, false);

  public static final Evidence DAMAGED = new Evidence(null, null, true);

  public Evidence(@Nullable Instant hashed, @Nullable Instant synced, boolean damaged) {
    this(hashed, synced, damaged, false);
  }
}
