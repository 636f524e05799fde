package dev.pinfold.cql;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.KeyspaceMetadata;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import dev.pinfold.cql.session.Cql;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Takes all rows out of tables: by deletions if there are few, as `TRUNCATE` takes a node a tenth
/// of a second and more for each table.
public final class Emptying {

  private static final Duration LONGEST = Duration.ofMinutes(1);

  /// Each deletion leaves a tombstone, over which every later look at the table goes.
  private static final int DELETED_MAX = 100;

  /// Which version the schema has, and the key by which pins are spread: as new as the keyspace.
  private static final Set<String> KEPT = Set.of("schema_version", "facts");

  private final Cql cql;

  private Emptying(Cql cql) {
    this.cql = cql;
  }

  /// Empties all tables of pins in the session's keyspace, or those that are named. What is written
  /// from then on is there if its timestamp is not of before.
  public static void empty(Cql cql, String... names) {
    empty(cql, Clock.systemUTC(), names);
  }

  /// Empties tables of a database whose clock is `clock`.
  public static void empty(Cql cql, Clock clock, String... names) {
    new Emptying(cql).empty(tables(cql, names), clock);
  }

  /// Empties tables for who writes with timestamps of long ago.
  public static void truncate(Cql cql, String... names) {
    Emptying emptying = new Emptying(cql);
    for (TableMetadata table : tables(cql, names)) {
      emptying.truncate(table);
    }
  }

  private static Collection<TableMetadata> tables(Cql cql, String... names) {
    CqlSession session = cql.session();
    KeyspaceMetadata keyspace =
        session
            .getKeyspace()
            .flatMap(name -> session.getMetadata().getKeyspace(name))
            .orElseThrow();
    return names.length == 0
        ? keyspace.getTables().values().stream()
            .filter(table -> !KEPT.contains(name(table)))
            // ScyllaDB's internal tables TABLE$paxos cannot be read.
            .filter(table -> !name(table).contains("$"))
            .toList()
        : Arrays.stream(names).map(name -> keyspace.getTable(name).orElseThrow()).toList();
  }

  private void empty(Collection<TableMetadata> tables, Clock clock) {
    List<TableMetadata> filled = new ArrayList<>();
    List<BoundStatement> deletions = new ArrayList<>();
    for (TableMetadata table : tables) {
      List<BoundStatement> own = new ArrayList<>();
      for (Row partition : cql.rows(partitions(table, DELETED_MAX + 1))) {
        own.add(deletion(table, partition));
      }
      if (own.size() > DELETED_MAX) {
        truncate(table);
      } else if (!own.isEmpty()) {
        filled.add(table);
        deletions.addAll(own);
      }
    }
    // Conditional writes have whole milliseconds: this is before the next one.
    long before = TimeUnit.MILLISECONDS.toMicros(clock.millis()) - 1;
    cql.write(deletions.stream().map(each -> each.setLong("before", before)).toList());
    for (TableMetadata table : filled) {
      if (cql.one(partitions(table, 1)) != null) {
        // Rows with timestamps of the future.
        truncate(table);
      }
    }
  }

  private void truncate(TableMetadata table) {
    cql.session()
        .execute(SimpleStatement.newInstance("TRUNCATE " + name(table)).setTimeout(LONGEST));
  }

  private static String name(TableMetadata table) {
    return table.getName().asCql(true);
  }

  private BoundStatement partitions(TableMetadata table, int max) {
    return cql.prepare(
            table.getPartitionKey().stream()
                .map(column -> column.getName().asCql(true))
                .collect(
                    Collectors.joining(
                        ", ", "SELECT DISTINCT ", " FROM " + name(table) + " LIMIT ?")))
        .bind(max);
  }

  private BoundStatement deletion(TableMetadata table, Row partition) {
    BoundStatementBuilder deletion =
        cql.prepare(
                table.getPartitionKey().stream()
                    .map(column -> column.getName().asCql(true) + " = ?")
                    .collect(
                        Collectors.joining(
                            " AND ",
                            "DELETE FROM " + name(table) + " USING TIMESTAMP :before WHERE ",
                            "")))
            .boundStatementBuilder();
    for (ColumnMetadata column : table.getPartitionKey()) {
      CqlIdentifier key = column.getName();
      deletion = deletion.setBytesUnsafe(key, partition.getBytesUnsafe(key));
    }
    return deletion.build();
  }
}
