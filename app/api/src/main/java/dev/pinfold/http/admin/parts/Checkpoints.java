package dev.pinfold.http.admin.parts;

import java.time.Instant;
import java.util.List;

/// Checkpoints of the server's database, available if it is on a ZFS volume.
public interface Checkpoints {

  /// Creates a checkpoint.
  /// @throws dev.pinfold.base.ProblemException if that fails; the server keeps running
  View make();

  /// Returns all checkpoints, oldest first.
  List<View> list();

  /// A checkpoint.
  /// @param name the name for opening or restoring it
  /// @param sequence the number of its last commit
  /// @param state `made`, or the reason why it is unusable
  /// @param usedBytes the bytes used only by this checkpoint
  /// @param holds the number of ZFS holds on it
  record View(String name, Instant time, long sequence, String state, long usedBytes, int holds) {}
}
