package dev.pinfold.cql;

import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Observer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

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
      int replicas = Integer.getInteger("pinfold.cassandra.replicas", 1);
      Schema.apply(config, new Replication(Map.of(ring.dataCentre(), replicas)));
      if (ring.nodes().isEmpty()) {
        // A given cluster outlives the tests.
        Runtime.getRuntime().addShutdownHook(new Thread(Holder::drop, "drop test keyspace"));
      }
      return config;
    }

    private static void drop() {
      CQL.session()
          .execute(
              SimpleStatement.newInstance("DROP KEYSPACE " + CONFIG.keyspace())
                  .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE));
    }
  }

  private SharedKeyspace() {}

  /// How to reach it.
  public static CqlConfig config() {
    return Holder.CONFIG;
  }

  /// The session; closing this does not close it.
  public static Cql cql() {
    return new Lent(Holder.CQL);
  }

  private static final class Lent extends GuardedCql {
    Lent(Cql cql) {
      super(cql);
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
