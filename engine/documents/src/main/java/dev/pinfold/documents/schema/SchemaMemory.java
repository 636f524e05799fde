package dev.pinfold.documents.schema;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.util.concurrent.atomic.AtomicLong;

/// The heap that a group of schemas occupies. Schemas stay in memory until their collections are
/// dropped, so they are charged to the [MemoryPool] and may take at most half of it.
///
/// Thread-safe.
public final class SchemaMemory {

  private static final String CLIENT = "inferred schemas";

  /// A schema up to this size may use the last quarter of the limit, so that large schemas do not
  /// stop the other collections from gaining fields.
  private static final long SMALL_BYTES = 64 << 10;

  private final MemoryPool pool;
  private final AtomicLong used = new AtomicLong();

  public SchemaMemory(MemoryPool pool) {
    this.pool = pool;
  }

  /// Records nodes that were added, or removed if the number is negative.
  void add(long bytes) {
    used.addAndGet(bytes);
    if (bytes < 0) {
      pool.release(CLIENT, -bytes);
    } else {
      pool.charge(CLIENT, bytes);
    }
  }

  /// Checks that a schema of `size` bytes may grow by `growth` bytes.
  ///
  /// @throws ProblemException `schema_memory_exceeded`
  void check(String collection, long size, long growth) {
    long limit = pool.capacity() / 8 * (size + growth <= SMALL_BYTES ? 4 : 3);
    if (used.get() + growth > limit) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.SCHEMA_MEMORY_EXCEEDED,
                  "cannot add field paths, because the schemas of all collections have reached"
                      + " their memory limit; drop collections that have many distinct field names,"
                      + " or increase the heap")
              .with("collection", collection)
              .with("allowed", limit));
    }
  }
}
