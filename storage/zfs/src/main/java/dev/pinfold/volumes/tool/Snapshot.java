package dev.pinfold.volumes.tool;

import java.time.Instant;

/// A snapshot or a bookmark.
///
/// @param guid the GUID, which unlike the name is the same on all replicas
/// @param createTxg the transaction group, which orders snapshots within one pool
/// @param creation the creation time, in whole seconds
/// @param used the bytes used only by this snapshot; 0 for a bookmark
/// @param holds the number of holds on it
public record Snapshot(
    SnapshotName name, String guid, long createTxg, Instant creation, long used, int holds) {}
