package dev.pinfold.cql.scylla;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import com.datastax.oss.protocol.internal.response.result.DefaultRows;
import com.datastax.oss.protocol.internal.response.result.Rows;
import com.datastax.oss.protocol.internal.response.result.RowsMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.random.RandomGenerator;

/// Cuts one page of a read at a random row, or returns it empty.
///
/// ScyllaDB ends a page at `query_page_size_in_bytes` or `query_tombstone_page_limit`
/// (`db/config.cc`), even before its first row. It never cuts an unpaged read
/// (`query/query-result-writer.hh`, `service/pager/query_pagers.cc`).
///
/// @param options the options to send to the node
/// @param empty whether the page's rows are withheld until the next request
record Pages(QueryOptions options, boolean empty) {

  /// Plans the page. Sizes are distributed logarithmically, so short results are cut too.
  ///
  /// Cassandra ignores the paging state if the page size reaches the `LIMIT`, so all pages of a
  /// read must have one size. The client's paging state is that size, followed by Cassandra's
  /// state.
  static Pages cut(QueryOptions asked, RandomGenerator random) {
    if (asked.pageSize <= 0) {
      return new Pages(asked, false);
    }
    ByteBuffer state = asked.pagingState == null ? null : asked.pagingState.duplicate();
    int size =
        state == null
            ? Math.min(asked.pageSize, random.nextInt(1, 1 + (1 << random.nextInt(9))))
            : state.getInt();
    return new Pages(
        new QueryOptions(
            asked.consistency,
            asked.positionalValues,
            asked.namedValues,
            asked.skipMetadata,
            size,
            state != null && state.hasRemaining() ? state.slice() : null,
            asked.serialConsistency,
            asked.defaultTimestamp,
            asked.keyspace,
            asked.nowInSeconds),
        random.nextInt(5) == 0);
  }

  Message answer(Message fromNode) {
    if (!(fromNode instanceof Rows rows) || (!empty && rows.getMetadata().pagingState == null)) {
      return fromNode;
    }
    RowsMetadata columns = rows.getMetadata();
    ByteBuffer next = empty ? options.pagingState : columns.pagingState;
    ByteBuffer state = ByteBuffer.allocate(Integer.BYTES + (next == null ? 0 : next.remaining()));
    state.putInt(options.pageSize);
    if (next != null) {
      state.put(next.duplicate());
    }
    return new DefaultRows(
        columns.columnSpecs.isEmpty()
            ? new RowsMetadata(columns.columnCount, state.flip(), null, null)
            : new RowsMetadata(columns.columnSpecs, state.flip(), null, null),
        empty ? new ArrayDeque<>() : rows.getData());
  }
}
