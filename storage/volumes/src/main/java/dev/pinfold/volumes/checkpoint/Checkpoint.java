package dev.pinfold.volumes.checkpoint;

import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.SnapshotName;
import java.time.Instant;
import java.util.List;

/// A checkpoint, as recorded in ZFS.
///
/// @param time the creation time, in whole seconds
/// @param sequence the number of its last commit
/// @param guid the snapshot GUID, which is the same on all replicas
/// @param createTxg the transaction group, which orders snapshots within one pool
/// @param database the database id, or empty if unknown
/// @param madeBy the host, process id and start time of the creator, or empty if unknown
/// @param used the bytes used only by this checkpoint
/// @param referenced the bytes it references, including shared ones
/// @param holds the number of ZFS holds on it
/// @param clones its clones
public record Checkpoint(
    SnapshotName snapshot,
    State state,
    Instant time,
    long sequence,
    String guid,
    long createTxg,
    String database,
    String madeBy,
    long used,
    long referenced,
    int holds,
    List<DatasetName> clones) {

  /// What is known of it.
  public enum State {
    /// It holds exactly the commits up to its sequence.
    MADE,
    /// It was begun, and nobody knows whether its sequence is right: the process that made it died
    /// or waited in vain. It is as good as a disk after a power failure.
    UNFINISHED,
    /// It has the name of one, and no or other properties: a copy without them, or somebody else's.
    UNMARKED
  }

  public Checkpoint {
    clones = List.copyOf(clones);
  }

  /// Its name without that of the dataset.
  public String name() {
    return snapshot.name();
  }
}
