package dev.pinfold.volumes.watch.heal;

import dev.pinfold.base.Backoff;
import dev.pinfold.volumes.tool.FailureType;
import java.time.Duration;

/// The repair policy for one type of failure.
///
/// No policy rolls back, destroys retained checkpoints, or changes a vdev. A rollback loses
/// acknowledged writes, and adding a vdev is irreversible.
///
/// @param cure the repair action
/// @param automatic whether a server runs it automatically
/// @param tries the maximum number of attempts
/// @param firstWait the backoff before the second attempt; it doubles after each attempt
/// @param waitMax the maximum backoff
public record Recovery(
    RepairAction cure, boolean automatic, int tries, Duration firstWait, Duration waitMax) {

  /// What is done about a failure.
  public static Recovery of(FailureType type) {
    return switch (type) {
      case POOL_SUSPENDED ->
          new Recovery(
              new RepairAction.ClearPool(), true, 5, Duration.ofSeconds(10), Duration.ofMinutes(5));
      case REPLICATION_FAILED, CHECKSUM_MISMATCH, HOST_UNREACHABLE ->
          new Recovery(
              new RepairAction.ResumeSend(),
              true,
              8,
              Duration.ofSeconds(15),
              Duration.ofMinutes(10));
      case POOL_FULL, INSUFFICIENT_SPACE ->
          new Recovery(
              new RepairAction.Prune(), true, 2, Duration.ofMinutes(1), Duration.ofMinutes(1));
      case DATASET_CORRUPTED ->
          new Recovery(new RepairAction.ReplaceFiles(), false, 1, Duration.ZERO, Duration.ZERO);
      case BUSY, TIMEOUT ->
          new Recovery(
              new RepairAction.Wait(), true, 5, Duration.ofSeconds(5), Duration.ofMinutes(2));
      case PERFORMANCE_DEGRADED ->
          advice(
              "check for a running scrub or resilver, for devices that are slower than the others"
                  + " in their vdev (zpool iostat -vl), and for low or fragmented free space; then run"
                  + " \"pinfold zfs tune\"");
      case REPLICA_DIVERGED ->
          advice(
              "the replica was modified. Decide which side is correct: preserve the replica's own"
                  + " changes in a clone, then replicate into a new dataset. Nothing is overwritten");
      case PERMISSION_DENIED ->
          advice("run \"pinfold zfs plan\" to see which permissions the user lacks");
      case NOT_FOUND -> advice("import the pool, or create the dataset: see \"pinfold zfs plan\"");
      case EXISTS ->
          advice("the name is already in use: find out what uses it before renaming anything");
      case HAS_DEPENDENTS ->
          advice("release the holds or destroy the clones first, if they are no longer needed");
      case FEATURE_MISSING ->
          advice(
              "upgrade OpenZFS, or run \"zpool upgrade\", after which older versions cannot import the pool");
      case KEY_UNAVAILABLE ->
          advice("load the key from its file or command, or restore it from its escrow file");
      case REFUSED -> advice("ZFS rejected the value: correct the volumes file");
      case TOOL_MISSING -> advice("install OpenZFS and load its kernel module");
      case UNKNOWN -> advice("see the tool's error message, and run \"pinfold zfs status\"");
    };
  }

  private static Recovery advice(String text) {
    return new Recovery(new RepairAction.Advise(text), false, 0, Duration.ZERO, Duration.ZERO);
  }

  /// How long to wait before a try.
  ///
  /// @param attempt 1 for the first, before which there is no wait
  Duration waitBefore(int attempt) {
    return attempt <= 1 ? Duration.ZERO : Backoff.delay(firstWait, waitMax, attempt - 2);
  }
}
