package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.CqlSessions;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The state of a keyspace.
///
/// @param strategy the simple class name of the replication strategy
/// @param replicas the replicas by data centre, or the options of another strategy
/// @param versions the completed schema versions
/// @param hasVersionTable whether the schema version table exists
/// @param scope the serial consistency scope, or null if none is stored yet
/// @param isDurable whether writes go to the commit log
/// @param graces the `gc_grace_seconds` of each table
record KeyspaceState(
    String strategy,
    Map<String, Integer> replicas,
    boolean hasVersionTable,
    Set<Integer> versions,
    @Nullable ConditionalScope scope,
    boolean isDurable,
    Map<String, Integer> graces) {

  static final String TOPOLOGY_STRATEGY = "NetworkTopologyStrategy";

  KeyspaceState {
    replicas = Collections.unmodifiableMap(new TreeMap<>(replicas));
    versions = Collections.unmodifiableSet(new TreeSet<>(versions));
    graces = Map.copyOf(graces);
  }

  /// Reads a keyspace; null if it does not exist.
  static @Nullable KeyspaceState read(CqlSession session, String keyspace) {
    Row row =
        CqlSessions.execute(
                session,
                SimpleStatement.newInstance(
                    "SELECT replication, durable_writes FROM system_schema.keyspaces WHERE"
                        + " keyspace_name = ?",
                    keyspace))
            .one();
    if (row == null) {
      return null;
    }
    Map<String, String> replication =
        new TreeMap<>(Objects.requireNonNull(row.getMap(0, String.class, String.class)));
    String strategy = String.valueOf(replication.remove("class"));
    Map<String, Integer> replicas = new TreeMap<>();
    // Transient replication, in some versions of Cassandra, is written as "3/1".
    replication.forEach(
        (name, count) -> replicas.put(name, Integer.valueOf(count.split("/", 2)[0])));
    Map<String, Integer> tables = tables(session, keyspace);
    boolean hasVersionTable = tables.containsKey(SchemaClaims.TABLE);
    return new KeyspaceState(
        strategy.substring(strategy.lastIndexOf('.') + 1),
        replicas,
        hasVersionTable,
        hasVersionTable ? versions(session, keyspace) : Set.of(),
        tables.containsKey("facts") ? scope(session, keyspace) : null,
        row.getBoolean("durable_writes"),
        tables);
  }

  /// Returns one column of each ScyllaDB tablet of `pins`. It is empty without tablets.
  static List<Row> tablets(CqlSession session, String keyspace, String column) {
    String find =
        "SELECT id FROM system_schema.tables WHERE keyspace_name = ? AND table_name = 'pins'";
    Row table = CqlSessions.execute(session, SimpleStatement.newInstance(find, keyspace)).one();
    if (table == null) {
      return List.of();
    }
    String read = "SELECT " + column + " FROM system.tablets WHERE table_id = " + table.getUuid(0);
    try {
      return CqlSessions.execute(session, read).all();
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.STORE_STATEMENT_REFUSED)) {
        throw e;
      }
      // Without that table there are no tablets.
      return List.of();
    }
  }

  private static Map<String, Integer> tables(CqlSession session, String keyspace) {
    Map<String, Integer> tables = new TreeMap<>();
    CqlSessions.execute(
            session,
            SimpleStatement.newInstance(
                "SELECT table_name, gc_grace_seconds FROM system_schema.tables"
                    + " WHERE keyspace_name = ?",
                keyspace))
        .forEach(row -> tables.put(row.getString(0), row.getInt(1)));
    return tables;
  }

  private static Set<Integer> versions(CqlSession session, String keyspace) {
    Set<Integer> versions = new TreeSet<>();
    CqlSessions.execute(
            session,
            SimpleStatement.newInstance(
                "SELECT version, done FROM "
                    + keyspace
                    + "."
                    + SchemaClaims.TABLE
                    + " WHERE id = 0"))
        .forEach(row -> {
          if (!row.isNull("done")) {
            versions.add(row.getInt("version"));
          }
        });
    return versions;
  }

  private static @Nullable ConditionalScope scope(CqlSession session, String keyspace) {
    Row row =
        CqlSessions.execute(
                session,
                SimpleStatement.newInstance(
                    "SELECT value FROM " + keyspace + ".facts WHERE name = ?",
                    ConditionalScope.FACT))
            .one();
    return row == null || row.isNull(0)
        ? null
        : new ConditionalScope(
            StandardCharsets.UTF_8.decode(Objects.requireNonNull(row.getByteBuffer(0))).toString());
  }

  /// Returns the secondary-data tables whose `gc_grace_seconds` is shorter than the hint window. A
  /// node that was down could permanently miss their rows.
  List<String> hasty() {
    return SchemaVersion.early().stream()
        .filter(table ->
            graces.getOrDefault(table, SchemaVersion.GRACE_SECONDS) < SchemaVersion.GRACE_SECONDS)
        .toList();
  }

  /// Returns the highest completed schema version, or 0.
  int version() {
    return versions.stream().mapToInt(version -> version).max().orElse(0);
  }
}
