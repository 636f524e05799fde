package dev.pinfold.volumes.watch.measure;

import java.util.List;

/// The parsed output of `zpool status`.
///
/// @param pool the pool name
/// @param health the state, such as `ONLINE`, `DEGRADED` or `SUSPENDED`
/// @param messageId the message id, such as `ZFS-8000-8A`, or empty
/// @param scan the last scrub or resilver
/// @param vdevs the vdev tree in preorder, starting with the pool
/// @param dataErrors the number of files and other objects with unreadable data
/// @param damaged the reported objects: a path, `DATASET@SNAPSHOT:/PATH`, or `<OBJSET>:<OBJECT>`
///     for an object without a name
/// @param unread the output that could not be parsed, and is missing from the other fields
public record PoolStatus(
    String pool,
    String health,
    String messageId,
    Scan scan,
    List<Vdev> vdevs,
    long dataErrors,
    List<String> damaged,
    List<String> unread) {

  static final String SUSPENDED = "SUSPENDED";

  /// The message of a pool with data that cannot be read.
  private static final String DAMAGED = "ZFS-8000-8A";

  public PoolStatus {
    vdevs = List.copyOf(vdevs);
    damaged = List.copyOf(damaged);
    unread = List.copyOf(unread);
  }

  /// How many files and the like are damaged at least, where no tool gives their number.
  static long damagedAtLeast(List<String> damaged, String messageId) {
    return Math.max(damaged.size(), messageId.equals(DAMAGED) ? 1 : 0);
  }

  /// Whether it waits for its devices.
  public boolean isSuspended() {
    return health.equals(SUSPENDED);
  }

  /// Errors of all devices.
  public long errors() {
    return vdevs.stream().filter(Vdev::isLeaf).mapToLong(Vdev::errors).sum();
  }
}
