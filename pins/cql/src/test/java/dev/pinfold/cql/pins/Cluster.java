package dev.pinfold.cql.pins;

import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.scylla.AsScylla;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.cql.session.Patience;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/// A keyspace on real nodes: the one that all tests share, or one of its own on three, with each
/// row on all of them.
final class Cluster {

  private static final int NODES = 3;

  /// However slow the machine is that has all the nodes.
  private static final Patience PATIENT =
      new Patience(
          Duration.ofMinutes(1),
          Duration.ofMinutes(2),
          Duration.ofSeconds(30),
          5,
          Duration.ofMillis(20),
          Duration.ofSeconds(1),
          Duration.ZERO);

  /// For nodes that do not answer.
  static final Patience IMPATIENT =
      new Patience(
          Duration.ofSeconds(30),
          Duration.ofSeconds(8),
          Duration.ofSeconds(3),
          5,
          Duration.ofMillis(20),
          Duration.ofSeconds(1),
          Duration.ofMillis(500));

  private final Cql shared;
  private final Supplier<Cql> sessions;

  private Cluster(Cql shared, Supplier<Cql> sessions) {
    this.shared = shared;
    this.sessions = sessions;
  }

  /// The node, keyspace and session that quick tests share.
  static Cluster one() {
    Cql cql = SharedKeyspace.cql();
    return new Cluster(cql, () -> cql);
  }

  /// The same keyspace, with the behaviour of ScyllaDB.
  static Cluster asScylla() {
    Cql cql = AsScylla.cql();
    return new Cluster(cql, () -> cql);
  }

  /// A keyspace of that name, made if need be.
  static Cluster of(String keyspace) {
    return of(keyspace, PATIENT);
  }

  /// Likewise, with other times to wait.
  static Cluster of(String keyspace, Patience patience) {
    Ring ring = Ring.shared(NODES);
    CqlConfig config = Configs.with(CqlConfig.of(Configs.contacts(ring), keyspace), patience);
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), NODES)));
    Supplier<Cql> sessions = () -> CqlSessions.open(config, Observer.NONE);
    return new Cluster(sessions.get(), sessions);
  }

  /// Takes all out of all tables.
  void clear() {
    Emptying.empty(shared);
  }

  /// The session of who does not close it.
  Cql shared() {
    return shared;
  }

  /// One for who closes it.
  Cql cql() {
    return sessions.get();
  }

  CqlPinStore open(RetryPolicy retries, Clock clock) {
    return CqlPinStore.open(cql(), new PinRules(retries), clock, "test");
  }
}
