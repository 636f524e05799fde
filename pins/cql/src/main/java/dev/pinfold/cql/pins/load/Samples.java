package dev.pinfold.cql.pins.load;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RowCodec;
import java.util.List;
import java.util.stream.Collectors;

/// Reads sampled rows of a load back from the keyspace.
record Samples(Cql cql, RowCodec codec) {

  /// Requires that the given rows exist.
  ///
  /// @throws ProblemException `load_not_imported`
  void require(List<BoundStatement> rows) {
    List<List<Row>> found = cql.all(rows.stream().map(this::read).toList());
    for (int i = 0; i < rows.size(); i++) {
      if (found.get(i).isEmpty()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.LOAD_NOT_IMPORTED,
                    "rows of the bulk load are missing from the keyspace; import the SSTables of"
                        + " every table, then run the command again")
                .with("table", table(rows.get(i)).getName().asInternal()));
      }
    }
  }

  private TableMetadata table(BoundStatement row) {
    return codec.table(row.getPreparedStatement());
  }

  /// Selects by the leading key columns that the statement binds under their own names.
  private BoundStatement read(BoundStatement row) {
    TableMetadata table = table(row);
    List<String> key =
        table.getPrimaryKey().stream()
            .map(ColumnMetadata::getName)
            .takeWhile(row.getPreparedStatement().getVariableDefinitions()::contains)
            .map(name -> name.asCql(true))
            .toList();
    BoundStatement read =
        cql.prepare(
                "SELECT %s FROM %s WHERE %s LIMIT 1"
                    .formatted(
                        key.getFirst(),
                        table.getName().asCql(true),
                        key.stream()
                            .map(name -> name + " = ?")
                            .collect(Collectors.joining(" AND "))))
            .bind();
    for (String name : key) {
      read = read.setBytesUnsafe(name, row.getBytesUnsafe(name));
    }
    return read.setConsistencyLevel(ConsistencyLevel.ALL);
  }
}
