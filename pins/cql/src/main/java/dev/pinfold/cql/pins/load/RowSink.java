package dev.pinfold.cql.pins.load;

import java.io.Closeable;
import java.io.IOException;

/// Receives the rows of a load in the order of their partitions. Writing a row twice is harmless.
/// Not thread-safe.
interface RowSink extends Closeable {

  /// Writes rows of one partition, both encoded by [RowCodec]. Further rows of it may follow.
  void write(byte[] partition, byte[] rows) throws IOException;

  /// Returns whether enough was written for a [#flush].
  boolean isFull();

  /// Makes the written rows durable.
  void flush() throws IOException;
}
