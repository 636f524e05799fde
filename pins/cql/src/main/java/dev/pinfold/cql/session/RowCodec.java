package dev.pinfold.cql.session;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.datastax.oss.protocol.internal.ProtocolConstants;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// Encodes the store's own write statements for a bulk load and the write journal.
///
/// ```
/// partition  statement:1 token:8 key      sorts as the partitions of an SSTable do
/// row        statement:1 value…           several rows are simply concatenated
/// value      0 (unset) | 1 (null) | length + 2, bytes | 255, length:4, bytes
/// ```
///
/// `SsTableWriter` decodes the same rows. Thread-safe.
public final class RowCodec {

  private static final int UNSET = 0;
  private static final int NULL = 1;
  private static final int SHORT = 2;
  private static final int LONG = 255;

  private final Cql cql;
  private final List<PreparedStatement> statements = new CopyOnWriteArrayList<>();

  /// @param known the result of [#statements] in an earlier attempt
  public RowCodec(Cql cql, List<String> known) {
    this.cql = cql;
    known.forEach(text -> statements.add(cql.prepare(text)));
  }

  /// Returns the statements used so far, by number.
  public List<String> statements() {
    return statements.stream().map(PreparedStatement::getQuery).toList();
  }

  /// Returns the statement of an encoded partition or row.
  public PreparedStatement statement(byte[] encoded) {
    return statements.get(encoded[0]);
  }

  /// Returns the table that a statement writes to.
  public TableMetadata table(PreparedStatement statement) {
    var column = statement.getVariableDefinitions().get(0);
    return cql.session()
        .getMetadata()
        .getKeyspace(column.getKeyspace())
        .flatMap(keyspace -> keyspace.getTable(column.getTable()))
        .orElseThrow();
  }

  private byte number(BoundStatement row) {
    int number = statements.indexOf(row.getPreparedStatement());
    return (byte) (number >= 0 ? number : register(row.getPreparedStatement()));
  }

  private synchronized int register(PreparedStatement statement) {
    if (!statements.contains(statement)) {
      statements.add(statement);
    }
    return statements.indexOf(statement);
  }

  public byte[] partition(BoundStatement row) {
    ByteBuffer key = Objects.requireNonNull(row.getRoutingKey());
    return ByteBuffer.allocate(1 + Long.BYTES + key.remaining())
        .put(number(row))
        .putLong(Tokens.of(key) ^ Long.MIN_VALUE)
        .put(key.duplicate())
        .array();
  }

  public byte[] encode(List<BoundStatement> rows) {
    int size = 0;
    for (BoundStatement row : rows) {
      size++;
      for (ByteBuffer value : row.getValues()) {
        int length = value == null ? 0 : value.remaining();
        size += 1 + length + (length < LONG - SHORT ? 0 : Integer.BYTES);
      }
    }
    ByteBuffer out = ByteBuffer.allocate(size);
    for (BoundStatement row : rows) {
      out.put(number(row));
      for (ByteBuffer value : row.getValues()) {
        put(value, out);
      }
    }
    return out.array();
  }

  @SuppressWarnings("ReferenceEquality") // The driver marks unset values by identity.
  private static void put(@Nullable ByteBuffer value, ByteBuffer out) {
    if (value == null) {
      out.put((byte) NULL);
    } else if (value == ProtocolConstants.UNSET_VALUE) {
      out.put((byte) UNSET);
    } else if (value.remaining() < LONG - SHORT) {
      out.put((byte) (SHORT + value.remaining())).put(value.duplicate());
    } else {
      out.put((byte) LONG).putInt(value.remaining()).put(value.duplicate());
    }
  }

  /// Decodes rows to execute them.
  public List<BoundStatement> decode(byte[] rows) {
    return decode(rows, false);
  }

  /// Decodes rows to read their values. Unset values are null, as in the result of a query.
  public List<BoundStatement> values(byte[] rows) {
    return decode(rows, true);
  }

  private List<BoundStatement> decode(byte[] rows, boolean unsetIsNull) {
    List<BoundStatement> decoded = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(rows);
    while (in.hasRemaining()) {
      BoundStatementBuilder row = statements.get(in.get()).boundStatementBuilder();
      for (int i = 0; i < row.size(); i++) {
        int tag = Byte.toUnsignedInt(in.get());
        if (tag == NULL || (tag == UNSET && unsetIsNull)) {
          row = row.setToNull(i);
        } else if (tag != UNSET) {
          int length = tag == LONG ? in.getInt() : tag - SHORT;
          row = row.setBytesUnsafe(i, in.slice(in.position(), length));
          in.position(in.position() + length);
        }
      }
      decoded.add(row.build());
    }
    return decoded;
  }
}
