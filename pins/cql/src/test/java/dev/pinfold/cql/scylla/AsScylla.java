package dev.pinfold.cql.scylla;

import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The [SharedKeyspace] with ScyllaDB's behavior. A Cassandra node of the tests is put behind a
/// [ScyllaProxy], which lasts as long as the JVM. ScyllaDB and a given cluster are used directly.
public final class AsScylla {

  static final @Nullable ScyllaProxy PROXY =
      Database.SCYLLADB.isSelected() || Ring.shared(1).nodes().isEmpty() ? null : start();

  private static final DriverCql CQL =
      CqlSessions.open(config(SharedKeyspace.config().keyspace()), Observer.NONE);

  private AsScylla() {}

  private static ScyllaProxy start() {
    try {
      return new ScyllaProxy(Ring.shared(1).contactPoints().getFirst());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the configuration of any keyspace.
  public static CqlConfig config(String keyspace) {
    return PROXY == null
        ? Configs.of(Ring.shared(1), keyspace)
        : Configs.with(CqlConfig.of(List.of(PROXY.contact()), keyspace), Configs.patient());
  }

  /// Returns the session; closing the result has no effect.
  public static Cql cql() {
    return SharedKeyspace.lend(CQL);
  }
}
