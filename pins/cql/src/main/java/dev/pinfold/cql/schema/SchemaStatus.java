package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.UpgradeMark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The status of a keyspace.
///
/// @param version the schema version; 0 if the schema is missing or incomplete
/// @param known the schema version that this program uses on this keyspace
/// @param replicas the replication factor by data centre; empty without a keyspace
/// @param nodes the number of nodes by data centre
/// @param scope the serial consistency scope; null if none is stored
/// @param agreed whether all nodes have the same schema
/// @param engine the database product and version
/// @param tables the table sizes in the local data centre; empty without permission to read them
/// @param findings the results of [ClusterChecks] and [Upkeep], if they were run
public record SchemaStatus(
    String keyspace,
    boolean exists,
    int version,
    int known,
    Map<String, Integer> replicas,
    Map<String, Integer> nodes,
    @Nullable String scope,
    boolean agreed,
    String engine,
    List<TableSize> tables,
    List<Checked> findings) {

  public SchemaStatus {
    replicas = Collections.unmodifiableMap(new TreeMap<>(replicas));
    nodes = Collections.unmodifiableMap(new TreeMap<>(nodes));
    tables = List.copyOf(tables);
    findings = List.copyOf(findings);
  }

  /// The size of a table.
  ///
  /// @param partitions as ScyllaDB estimates them without tablets; otherwise null
  /// @param bytes on the disks of all nodes; on ScyllaDB without tablets, estimated for one replica
  public record TableSize(String table, @Nullable Long partitions, long bytes) {
    TableSize plus(TableSize other) {
      Long both =
          partitions == null || other.partitions == null ? null : partitions + other.partitions;
      return new TableSize(table, both, bytes + other.bytes);
    }
  }

  /// The same with what checks have found.
  public SchemaStatus with(List<Checked> checked) {
    return new SchemaStatus(
        keyspace, exists, version, known, replicas, nodes, scope, agreed, engine, tables, checked);
  }

  static SchemaStatus read(CqlSession session, String keyspace) {
    Situation situation = Situation.read(session, keyspace);
    KeyspaceState state = situation.keyspace();
    ConditionalScope scope = state == null ? null : state.scope();
    int version = state == null ? 0 : state.version();
    return new SchemaStatus(
        keyspace,
        state != null,
        version,
        Math.clamp(version, SchemaVersion.CURRENT, UpgradeMark.VERSION),
        state == null ? Map.of() : state.replicas(),
        situation.nodes(),
        scope == null ? null : scope.text(),
        Agreement.holds(session),
        situation.engine().toString(),
        sizes(session, situation.engine(), keyspace),
        List.of());
  }

  private static List<TableSize> sizes(CqlSession session, Engine engine, String keyspace) {
    Map<String, TableSize> sizes = new TreeMap<>();
    try {
      if (engine.prefersTablets()
          && !KeyspaceState.tablets(session, keyspace, "last_token").isEmpty()) {
        return sizesOfTablets(session, keyspace);
      }
      for (Node node : Situation.local(session)) {
        for (TableSize size : sizes(session, node, engine.product(), keyspace)) {
          sizes.merge(size.table(), size, TableSize::plus);
        }
      }
    } catch (ProblemException e) {
      if (!Set.of(ErrorCodes.STORE_DENIED, ErrorCodes.STORE_STATEMENT_REFUSED)
          .contains(e.problem().code())) {
        throw e;
      }
      // The user may not read the sizes, or this version lacks their table.
      return List.of();
    }
    return List.copyOf(sizes.values());
  }

  /// `system.size_estimates` repeats the size of a tablet for each token range that it overlaps.
  private static List<TableSize> sizesOfTablets(CqlSession session, String keyspace) {
    List<TableSize> sizes = new ArrayList<>();
    String tables = "SELECT table_name, id FROM system_schema.tables WHERE keyspace_name = ?";
    for (Row table : CqlSessions.execute(session, SimpleStatement.newInstance(tables, keyspace))) {
      String name = String.valueOf(table.getString(0));
      // Each table has an internal companion, TABLE$paxos.
      if (!name.contains("$")) {
        String tablets =
            "SELECT replicas FROM system.tablet_sizes WHERE table_id = " + table.getUuid(1);
        long bytes =
            CqlSessions.execute(session, tablets).all().stream()
                .flatMap(row ->
                    Objects.requireNonNull(row.getMap(0, UUID.class, Long.class)).values().stream())
                .mapToLong(Long::longValue)
                .sum();
        sizes.add(new TableSize(name, null, bytes));
      }
    }
    return sizes;
  }

  private static List<TableSize> sizes(
      CqlSession session, Node node, Engine.Product product, String keyspace) {
    List<TableSize> sizes = new ArrayList<>();
    String query =
        switch (product) {
          case CASSANDRA -> "SELECT * FROM system_views.disk_usage";
          case SCYLLA ->
              "SELECT keyspace_name, table_name, partitions_count, mean_partition_size"
                  + " FROM system.size_estimates WHERE keyspace_name = '"
                  + keyspace
                  + "'";
        };
    for (Row row : CqlSessions.execute(session, SimpleStatement.newInstance(query).setNode(node))) {
      String table = String.valueOf(row.getString("table_name"));
      if (keyspace.equals(row.getString("keyspace_name"))) {
        sizes.add(
            switch (product) {
              case CASSANDRA -> new TableSize(table, null, row.getLong("mebibytes") << 20);
              case SCYLLA -> {
                long partitions = row.getLong("partitions_count");
                yield new TableSize(
                    table, partitions, partitions * row.getLong("mean_partition_size"));
              }
            });
      }
    }
    return sizes;
  }
}
