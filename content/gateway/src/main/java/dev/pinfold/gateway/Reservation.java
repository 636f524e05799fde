package dev.pinfold.gateway;

import dev.pinfold.base.MemoryPool;

/// The memory of one request. It counts against its reader's share of the gateway's budget, and
/// against the pool of the process.
final class Reservation implements AutoCloseable {

  private static final String GATEWAY = "(gateway)";

  /// In the default heap, a large array occupies whole regions of this size.
  private static final long REGION_BYTES = 1 << 20;

  private final MemoryPool budget;
  private final String reader;
  private long held;
  private long used;
  private long largestBlock;

  /// @param reader the reader's IP address
  Reservation(MemoryPool budget, String reader) {
    this.budget = budget;
    this.reader = reader;
  }

  /// Uses more memory, or less if the number is negative. The peak stays reserved until the end.
  ///
  /// @throws Rejection 503
  void add(long bytes) {
    if (used + bytes > held) {
      grow(used + bytes - held);
    }
    used += bytes;
  }

  /// Reserves memory for a block that replaces the previous one.
  void addBlock(long length) {
    long bytes = length < REGION_BYTES / 2 ? length : (length / REGION_BYTES + 1) * REGION_BYTES;
    add(Math.max(0, bytes - largestBlock));
    largestBlock = Math.max(largestBlock, bytes);
  }

  private void grow(long bytes) {
    if (budget.tryReserve(reader, bytes)) {
      if (MemoryPool.ofProcess().tryReserve(GATEWAY, bytes)) {
        held += bytes;
        return;
      }
      budget.release(reader, bytes);
    }
    throw Rejection.unavailable("the gateway has too many responses in progress; retry later");
  }

  @Override
  public void close() {
    budget.release(reader, held);
    MemoryPool.ofProcess().release(GATEWAY, held);
    held = 0;
  }
}
