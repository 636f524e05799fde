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
import java.util.TreeMap;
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
  /// @param partitions as ScyllaDB estimates them; null on Cassandra, whose estimates are far off
  ///   for few or large ones
  /// @param bytes on Cassandra, on the disks of all nodes; on ScyllaDB, estimated for one replica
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
        sizes(session, situation.engine().product(), keyspace),
        List.of());
  }

  private static List<TableSize> sizes(
      CqlSession session, Engine.Product product, String keyspace) {
    Map<String, TableSize> sizes = new TreeMap<>();
    try {
      for (Node node : Situation.local(session)) {
        for (TableSize size : sizes(session, node, product, keyspace)) {
          sizes.merge(size.table(), size, TableSize::plus);
        }
      }
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STORE_DENIED)) {
        throw e;
      }
      // The checks report the missing permission.
      return List.of();
    }
    return List.copyOf(sizes.values());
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
      // With tablets, ScyllaDB keeps an internal table TABLE$paxos beside each of ours.
      if (keyspace.equals(row.getString("keyspace_name")) && !table.contains("$")) {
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
