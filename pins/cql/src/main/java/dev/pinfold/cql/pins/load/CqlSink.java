package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchableStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RowCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Sends rows as unlogged single-partition batches. It writes to all replicas, so that the first
/// conditional write of a pin finds the same row on each of them.
final class CqlSink implements RowSink {

  /// Keeps batches far below the size at which ScyllaDB warns, 128 KB.
  private static final int BATCH_BYTES = 16 << 10;

  /// The limits on the statements that are sent together.
  private static final int ROUND_STATEMENTS = 2_048;

  private static final int ROUND_BYTES = 1 << 20;

  private static final long FLUSH_BYTES = 8 << 20;

  private final Cql cql;
  private final RowCodec codec;
  private final List<BatchableStatement<?>> batch = new ArrayList<>();
  private final List<Statement<?>> round = new ArrayList<>();
  private byte[] current = {};
  private int batchBytes;
  private int roundBytes;
  private long bytes;

  CqlSink(Cql cql, RowCodec codec) {
    this.cql = cql;
    this.codec = codec;
  }

  @Override
  public void write(byte[] partition, byte[] rows) {
    if (!Arrays.equals(partition, current) || batchBytes + rows.length > BATCH_BYTES) {
      endBatch();
      current = partition;
      if (round.size() >= ROUND_STATEMENTS || roundBytes >= ROUND_BYTES) {
        send();
      }
    }
    batch.addAll(codec.decode(rows));
    batchBytes += rows.length;
    roundBytes += rows.length;
    bytes += rows.length;
  }

  private void endBatch() {
    if (!batch.isEmpty()) {
      Statement<?> statement =
          batch.size() == 1
              ? batch.getFirst()
              : BatchStatement.newInstance(DefaultBatchType.UNLOGGED, List.copyOf(batch));
      round.add(statement.setConsistencyLevel(ConsistencyLevel.ALL));
    }
    batch.clear();
    batchBytes = 0;
  }

  private void send() {
    cql.write(round);
    round.clear();
    roundBytes = 0;
  }

  @Override
  public boolean isFull() {
    return bytes >= FLUSH_BYTES;
  }

  @Override
  public void flush() {
    endBatch();
    send();
    bytes = 0;
  }

  @Override
  public void close() {}
}
