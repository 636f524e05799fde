package dev.pinfold.contentbackup.archive;

import dev.pinfold.base.MemoryPool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/// The settings and resources of a [ContentArchive].
///
/// @param identity the cluster's id, which its restored copies share
/// @param server this server's name in the lease, which is the same after a restart
/// @param keep the retention period of content outside the coverage
/// @param verifyRate the bytes per second that are read back, or 0 for none
/// @param verifyEvery the least time between the starts of two rounds of those reads
/// @param segmentBytes the size limit for the blocks of one object; a larger block gets its own
///   object
/// @param scratch a directory for temporary files, which only large DAGs need
/// @param executor runs uploads and index writes, possibly in the calling thread
/// @param random the source of pack ids
public record ArchiveOptions(
    String identity,
    String server,
    Coverage coverage,
    Duration keep,
    long verifyRate,
    Duration verifyEvery,
    int segmentBytes,
    Path scratch,
    MemoryPool memory,
    Executor executor,
    RandomGenerator random) {

  /// Returns 8 MiB, or as little as 4 MiB on a heap below 256 MiB.
  public static int defaultSegmentBytes() {
    return (int) Math.min(8L << 20, 4 * MemoryPool.batchBytes());
  }
}
