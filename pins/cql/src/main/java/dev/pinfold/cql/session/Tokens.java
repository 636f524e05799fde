package dev.pinfold.cql.session;

import com.datastax.oss.driver.internal.core.metadata.token.Murmur3Token;
import com.datastax.oss.driver.internal.core.metadata.token.Murmur3TokenFactory;
import java.nio.ByteBuffer;

/// Computes the order of partitions in scans and SSTables.
public final class Tokens {

  private static final Murmur3TokenFactory MURMUR3 = new Murmur3TokenFactory();

  private Tokens() {}

  /// Returns the token of a serialized partition key.
  public static long of(ByteBuffer partitionKey) {
    return ((Murmur3Token) MURMUR3.hash(partitionKey)).getValue();
  }

  /// Returns the token of a partition of `pins`.
  public static long ofSlot(int slot) {
    return of(ByteBuffer.allocate(Integer.BYTES).putInt(0, slot));
  }
}
