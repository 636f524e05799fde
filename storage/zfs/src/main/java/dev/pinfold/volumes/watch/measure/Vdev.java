package dev.pinfold.volumes.watch.measure;

/// A node in a pool's vdev tree: the pool itself, a mirror or a disk.
///
/// @param name a name such as `mirror-0`, or a device path
/// @param state the state, such as `ONLINE`
/// @param readErrors the read errors since the pool was imported or cleared
/// @param writeErrors the write errors in the same period
/// @param checksumErrors the checksum errors in the same period
/// @param isLeaf whether it is a device
/// @param blockBytes the configured sector size, or 0 if it matches the device's
/// @param nativeBytes the device's native sector size, or 0 if it matches the configured one
public record Vdev(
    String name,
    String state,
    long readErrors,
    long writeErrors,
    long checksumErrors,
    boolean isLeaf,
    long blockBytes,
    long nativeBytes) {

  /// Errors of all kinds.
  public long errors() {
    return readErrors + writeErrors + checksumErrors;
  }
}
