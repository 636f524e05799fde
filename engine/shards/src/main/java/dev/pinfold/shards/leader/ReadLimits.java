package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The limits of the reads that a shard runs for one view or transaction. A read stops when the
/// router closes its link, and reserves its memory from the node's pool.
///
/// Not thread-safe. Must be closed.
final class ReadLimits extends Operation implements AutoCloseable {

  /// A shard does not know the user behind a read, so all reads have one share of the pool.
  private static final String CLIENT = "shard reads";

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

  private final MemoryPool pool = MemoryPool.ofProcess();
  private final Link link;
  private long buffers;
  private long document;

  ReadLimits(Link link) {
    this.link = link;
  }

  @Override
  public @Nullable RuntimeException cancellation() {
    return link.isOpen()
        ? null
        : new ProblemException(
            Problem.of(
                Problem.Kind.CANCELLED, ErrorCodes.CANCELLED, "the router has abandoned the read"));
  }

  @Override
  public void reserveDocument(long bytes) {
    releaseDocument();
    await(bytes);
    document = bytes;
  }

  /// Releases the reservation of the last document, after its batch was built.
  void releaseDocument() {
    if (document > 0) {
      pool.release(CLIENT, document);
      document = 0;
    }
  }

  @Override
  public boolean tryReserve(long bytes) {
    boolean granted = pool.isModest(CLIENT) && pool.tryReserve(CLIENT, bytes);
    buffers += granted ? bytes : 0;
    return granted;
  }

  @Override
  public void reserve(long bytes) {
    await(bytes);
    buffers += bytes;
  }

  private void await(long bytes) {
    if (!pool.tryReserve(CLIENT, bytes, MEMORY_TIMEOUT)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.MEMORY_IN_USE,
              "a shard node has no memory available for this read; retry later, or increase its heap"));
    }
  }

  @Override
  public void release(long bytes) {
    buffers -= bytes;
    pool.release(CLIENT, bytes);
  }

  @Override
  public void close() {
    releaseDocument();
    release(buffers);
  }
}
