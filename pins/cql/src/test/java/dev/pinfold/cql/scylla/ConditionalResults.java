package dev.pinfold.cql.scylla;

import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import com.datastax.oss.protocol.internal.response.result.DefaultRows;
import com.datastax.oss.protocol.internal.response.result.Rows;
import com.datastax.oss.protocol.internal.response.result.RowsMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/// Gives the result of a conditional write the shape that it has on ScyllaDB.
///
/// The columns do not depend on the outcome (`build_cas_result_set_metadata` in
/// `cql3/statements/modification_statement.cc` and `batch_statement.cc`). There is one row per
/// statement, in statement order, which is null except for `[applied]` if there was no old row
/// (`cql3/statements/cas_request.cc`).
///
/// Cassandra returns no old values with an applied write, so these stay null here.
final class ConditionalResults {

  /// A statement with its bound values.
  record Bound(Restrictions statement, List<ByteBuffer> values) {}

  private ConditionalResults() {}

  /// @param table all columns of the table
  /// @param isBatch whether the primary key is returned too
  static Rows reshape(Rows result, List<Bound> writes, List<ColumnSpec> table, boolean isBatch) {
    List<ColumnSpec> returned = result.getMetadata().columnSpecs;
    List<Map<String, ByteBuffer>> old = new ArrayList<>();
    for (List<ByteBuffer> row : result.getData()) {
      Map<String, ByteBuffer> byName = new HashMap<>();
      for (int i = 0; i < row.size(); i++) {
        byName.put(returned.get(i).name, row.get(i));
      }
      old.add(byName);
    }
    Restrictions.Keys keys = writes.getFirst().statement().keys();
    List<ColumnSpec> columns = new ArrayList<>(List.of(returned.getFirst()));
    for (ColumnSpec column : table) {
      boolean isKey =
          keys.partition().contains(column.name) || keys.clustering().contains(column.name);
      if ((isBatch && isKey)
          || writes.stream().anyMatch(write -> write.statement().conditionReads(column.name))) {
        columns.add(column);
      }
    }
    ByteBuffer applied = result.getData().element().getFirst();
    Queue<List<ByteBuffer>> rows = new ArrayDeque<>();
    for (Bound write : writes) {
      Map<String, ByteBuffer> own =
          old.stream().filter(row -> !isBatch || isOf(write, row)).findFirst().orElse(Map.of());
      List<ByteBuffer> row = new ArrayList<>(List.of(applied.duplicate()));
      columns.stream().skip(1).forEach(column -> row.add(own.get(column.name)));
      rows.add(row);
    }
    return new DefaultRows(new RowsMetadata(columns, null, null, null), rows);
  }

  private static boolean isOf(Bound write, Map<String, ByteBuffer> row) {
    return write.statement().keys().clustering().stream()
        .allMatch(
            column -> {
              int marker = write.statement().marker(column);
              return marker >= 0 && write.values().get(marker).equals(row.get(column));
            });
  }
}
