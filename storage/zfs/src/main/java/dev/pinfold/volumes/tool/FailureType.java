package dev.pinfold.volumes.tool;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.Optional;

/// The classes of ZFS failure that call for different responses.
public enum FailureType {
  /// The pool has no free space.
  POOL_FULL(ErrorCodes.ZFS_POOL_FULL, Problem.Kind.LIMIT, true, "the pool is out of space"),
  /// A quota or reservation would be exceeded.
  INSUFFICIENT_SPACE(
      ErrorCodes.ZFS_INSUFFICIENT_SPACE,
      Problem.Kind.LIMIT,
      true,
      "a quota or reservation leaves too little space"),
  /// Blocks cannot be read, and no copy of them is good.
  DATASET_CORRUPTED(
      ErrorCodes.ZFS_DATASET_CORRUPTED,
      Problem.Kind.CORRUPT,
      false,
      "data is corrupt and cannot be read"),
  /// A stream, or a block, is not what its checksum says.
  CHECKSUM_MISMATCH(
      ErrorCodes.ZFS_CHECKSUM_MISMATCH,
      Problem.Kind.CORRUPT,
      true,
      "a checksum does not match, or a stream is incomplete"),
  /// A stream did not arrive.
  REPLICATION_FAILED(
      ErrorCodes.ZFS_REPLICATION_FAILED, Problem.Kind.UNAVAILABLE, true, "the replication failed"),
  /// The target has changes that the source does not know. Nothing is overwritten.
  REPLICA_DIVERGED(
      ErrorCodes.ZFS_REPLICA_DIVERGED,
      Problem.Kind.CONFLICT,
      false,
      "the replica has changed since it was received"),
  /// It works, but slower than it should. Found by measuring, never by an exit code.
  PERFORMANCE_DEGRADED(
      ErrorCodes.ZFS_PERFORMANCE_DEGRADED,
      Problem.Kind.UNAVAILABLE,
      true,
      "the pool is slower than usual"),
  /// The user may not do that.
  PERMISSION_DENIED(
      ErrorCodes.ZFS_PERMISSION_DENIED, Problem.Kind.UNAVAILABLE, false, "ZFS permission denied"),
  /// Something uses it.
  BUSY(ErrorCodes.ZFS_BUSY, Problem.Kind.BUSY, true, "the dataset is busy"),
  /// The pool or dataset does not exist.
  NOT_FOUND(
      ErrorCodes.ZFS_NOT_FOUND,
      Problem.Kind.NOT_FOUND,
      false,
      "the pool or dataset does not exist"),
  /// The name is already in use.
  EXISTS(ErrorCodes.ZFS_EXISTS, Problem.Kind.CONFLICT, false, "the name already exists"),
  /// Others depend on it: snapshots, clones, holds.
  HAS_DEPENDENTS(
      ErrorCodes.ZFS_HAS_DEPENDENTS,
      Problem.Kind.CONFLICT,
      false,
      "the dataset has dependent snapshots, clones or holds"),
  /// This version of ZFS, or this pool, cannot do that.
  FEATURE_MISSING(
      ErrorCodes.ZFS_FEATURE_MISSING,
      Problem.Kind.INVALID,
      false,
      "this ZFS version or pool does not support the operation"),
  /// The pool waits for its devices.
  POOL_SUSPENDED(
      ErrorCodes.ZFS_POOL_SUSPENDED,
      Problem.Kind.UNAVAILABLE,
      true,
      "the pool is suspended because of device errors"),
  /// The key of an encrypted dataset is not loaded, or is another.
  KEY_UNAVAILABLE(
      ErrorCodes.ZFS_KEY_UNAVAILABLE,
      Problem.Kind.UNAVAILABLE,
      false,
      "the key is wrong or not loaded"),
  /// A name or a value that ZFS refuses.
  REFUSED(ErrorCodes.ZFS_REFUSED, Problem.Kind.INVALID, false, "ZFS rejected a name or value"),
  /// The command timed out and may or may not have taken effect. Check the state, then retry.
  TIMEOUT(ErrorCodes.ZFS_TIMEOUT, Problem.Kind.UNAVAILABLE, true, "the ZFS command timed out"),
  /// There is no zfs, or no zpool.
  TOOL_MISSING(
      ErrorCodes.ZFS_TOOL_MISSING,
      Problem.Kind.UNAVAILABLE,
      false,
      "ZFS is not installed, or its kernel module is not loaded"),
  /// The other host is not reached.
  HOST_UNREACHABLE(
      ErrorCodes.ZFS_HOST_UNREACHABLE,
      Problem.Kind.UNAVAILABLE,
      true,
      "the remote host is unreachable"),
  /// Any other failure. The tool's message has the details.
  UNKNOWN(ErrorCodes.ZFS_FAILED, Problem.Kind.UNAVAILABLE, false, "the ZFS command failed");

  /// The detail that holds whether the same may succeed later.
  public static final String RECOVERABLE = "recoverable";

  private final String code;
  private final Problem.Kind kind;
  private final boolean recoverable;
  private final String message;

  FailureType(String code, Problem.Kind kind, boolean recoverable, String message) {
    this.code = code;
    this.kind = kind;
    this.recoverable = recoverable;
    this.message = message;
  }

  /// The code of its problem.
  public String code() {
    return code;
  }

  /// The problem.
  ///
  /// @param operation such as `snapshot`
  /// @param subject the pool or dataset
  /// @param said what the tool printed
  public ProblemException failure(String operation, String subject, String said) {
    Problem problem =
        Problem.of(kind, code, message)
            .with("operation", operation)
            .with("dataset", subject)
            .with(RECOVERABLE, recoverable);
    return new ProblemException(said.isBlank() ? problem : problem.with("said", said.strip()));
  }

  /// The type that a problem has; empty if it is none of ZFS.
  public static Optional<FailureType> of(Problem problem) {
    for (FailureType type : values()) {
      if (type.code.equals(problem.code())) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }
}
