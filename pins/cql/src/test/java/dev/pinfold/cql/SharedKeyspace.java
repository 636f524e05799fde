package dev.pinfold.cql;

import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.schema.ColumnMetadata;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.scylla.Restrictions;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Observer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/// A keyspace on the node of the build that the test classes of this JVM have one after the other,
/// over one session: tables and sessions take longer to make than most tests.
public final class SharedKeyspace {

  /// Made at first use.
  private static final class Holder {
    static final CqlConfig CONFIG = make();
    static final Cql CQL = CqlSessions.open(CONFIG, Observer.NONE);

    private static CqlConfig make() {
      Ring ring = Ring.shared(1);
      CqlConfig config = Configs.of(ring, "tests_" + ProcessHandle.current().pid());
      Replication replication = new Replication(Map.of(ring.dataCentre(), 1));
      if (ring.nodes().isEmpty()) {
        replication = new Schema(config, _ -> {}).localReplication();
        // A given cluster outlives the tests.
        Runtime.getRuntime()
            .addShutdownHook(new Thread(new Schema(config, _ -> {})::drop, "drop test keyspace"));
      }
      Schema.apply(config, replication);
      return config;
    }
  }

  private static final Set<String> ACCEPTED = ConcurrentHashMap.newKeySet();

  private SharedKeyspace() {}

  /// How to reach it.
  public static CqlConfig config() {
    return Holder.CONFIG;
  }

  /// The session; closing this does not close it.
  public static Cql cql() {
    return lend(Holder.CQL);
  }

  /// Wraps a session so that it cannot be closed.
  public static Cql lend(Cql cql) {
    return new Lent(cql);
  }

  private static final class Lent extends GuardedCql {
    Lent(Cql cql) {
      super(cql);
    }

    /// Every statement that a test prepares must also be valid on ScyllaDB.
    @Override
    public PreparedStatement prepare(String text) {
      PreparedStatement prepared = cql.prepare(text);
      if (ACCEPTED.add(text)) {
        String refusal = Restrictions.of(text, this::keys).refusal();
        if (refusal != null) {
          ACCEPTED.remove(text);
          throw new AssertionError("ScyllaDB would reject \"" + text + "\": " + refusal);
        }
      }
      return prepared;
    }

    private Restrictions.Keys keys(String table) {
      return cql.session()
          .getKeyspace()
          .flatMap(cql.session().getMetadata()::getKeyspace)
          .flatMap(keyspace -> keyspace.getTable(CqlIdentifier.fromInternal(table)))
          .map(
              found ->
                  new Restrictions.Keys(
                      names(found.getPartitionKey()), names(found.getClusteringColumns().keySet())))
          .orElse(Restrictions.Keys.NONE);
    }

    private static List<String> names(Collection<ColumnMetadata> columns) {
      return columns.stream().map(column -> column.getName().asInternal()).toList();
    }

    @Override
    protected void pass() {}

    @Override
    public void write(List<? extends Statement<?>> statements) {
      cql.write(statements);
    }

    @Override
    public Decision decide(Statement<?> statement) {
      return cql.decide(statement);
    }

    @Override
    public CompletionStage<Decision> decideAsync(Statement<?> statement) {
      return cql.decideAsync(statement);
    }

    @Override
    public void close() {}
  }
}
