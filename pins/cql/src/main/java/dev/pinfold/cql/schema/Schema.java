package dev.pinfold.cql.schema;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.Node;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Observer;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// Creates and upgrades the keyspace of a store and its tables.
///
/// Safe to run concurrently, and to repeat after an interruption: a version of the schema is
/// claimed before it is applied ([SchemaClaims]), all changes go through one node, and each
/// statement is idempotent.
public final class Schema {

  private final CqlConfig config;
  private final Clock clock;
  private final Duration lease;
  private final Consumer<String> progress;

  /// @param progress receives messages for people
  public Schema(CqlConfig config, Consumer<String> progress) {
    this(config, Clock.systemUTC(), SchemaClaims.LEASE, progress);
  }

  Schema(CqlConfig config, Clock clock, Duration lease, Consumer<String> progress) {
    this.config = config;
    this.clock = clock;
    this.lease = lease;
    this.progress = progress;
  }

  /// Creates the keyspace and the missing tables, with any number of replicas: for development.
  public static void apply(CqlConfig config, Replication replication) {
    new Schema(config, _ -> {}).apply(new Wanted(replication, true, false));
  }

  /// Plans the changes without applying them.
  ///
  /// @throws ProblemException the obstacle, with its remedy
  public SchemaPlan plan(Wanted wanted) {
    try (CqlSession session = CqlSessions.administration(config)) {
      return SchemaPlan.of(config, wanted, Situation.read(session, config.keyspace()));
    }
  }

  /// The current state.
  public SchemaStatus status() {
    try (CqlSession session = CqlSessions.administration(config)) {
      try {
        return SchemaStatus.read(session, config.keyspace());
      } catch (ProblemException e) {
        throw new Rights(session, config).explained(e);
      }
    }
  }

  /// Returns a replication for tests: up to three replicas in the local data centre.
  public Replication localReplication() {
    try (CqlSession session = CqlSessions.administration(config)) {
      Situation situation = Situation.read(session, config.keyspace());
      String local = situation.localDataCentre();
      int nodes = situation.nodes().getOrDefault(local, 1);
      return new Replication(Map.of(local, Math.min(nodes, SchemaPlan.REPLICAS_SAFE)));
    }
  }

  /// Deletes the keyspace with all its data, if it exists.
  public void drop() {
    try (CqlSession session = CqlSessions.administration(config)) {
      if (KeyspaceState.read(session, config.keyspace()) != null) {
        execute(session, "DROP KEYSPACE IF EXISTS " + config.keyspace());
      }
    }
  }

  /// Applies the changes.
  ///
  /// @return the applied plan
  /// @throws ProblemException the obstacle, with its remedy; `schema_disagreement`
  public SchemaPlan apply(Wanted wanted) {
    SchemaPlan plan;
    try (CqlSession session = CqlSessions.administration(config)) {
      plan = SchemaPlan.of(config, wanted, Situation.read(session, config.keyspace()));
      if (plan.steps().isEmpty()) {
        return plan;
      }
      Agreement.await(session);
      for (SchemaPlan.Step step : plan.steps()) {
        if (step.kind() == SchemaPlan.Kind.KEYSPACE) {
          run(session, step);
        }
      }
    }
    try (Cql cql = CqlSessions.open(config, Observer.NONE)) {
      // Nothing is routed here, and reloading the schema after each change takes longer than the
      // change.
      cql.session().setSchemaMetadataEnabled(false);
      for (SchemaPlan.Step step : plan.steps()) {
        switch (step.kind()) {
          case KEYSPACE -> {}
          case VERSION_TABLE, OPTIONS -> run(cql.session(), step);
          case VERSION -> version(cql, step);
          case SCOPE -> scope(cql, step);
        }
      }
    }
    return plan;
  }

  private void version(Cql cql, SchemaPlan.Step step) {
    SchemaClaims claims = new SchemaClaims(cql, UUID.randomUUID(), clock, lease, progress);
    if (!claims.claim(step.version())) {
      progress.accept(step.what() + " was already applied by another process");
      return;
    }
    progress.accept(step.what());
    for (String statement : step.statements()) {
      claims.renew(step.version());
      execute(cql.session(), statement);
    }
    claims.done(step.version());
  }

  private void scope(Cql cql, SchemaPlan.Step step) {
    progress.accept(step.what());
    for (String statement : step.statements()) {
      // If it is refused, the checks at the start of a node report the stored scope.
      Decision decision = cql.decide(SimpleStatement.newInstance(statement));
      // Concurrent processes can time each other out, and the statement is idempotent.
      for (int i = 1; i < SchemaClaims.TRIES_MAX && decision instanceof Decision.Unknown; i++) {
        decision = cql.decide(SimpleStatement.newInstance(statement));
      }
      progress.accept(
          switch (decision) {
            case Decision.Applied _ -> "recorded";
            case Decision.Refused _ -> "another process recorded it first";
            case Decision.Unknown(Problem problem) -> throw new ProblemException(problem);
          });
    }
  }

  private void run(CqlSession session, SchemaPlan.Step step) {
    progress.accept(step.what());
    for (String statement : step.statements()) {
      execute(session, statement);
    }
  }

  private static void execute(CqlSession session, String statement) {
    Node leader = Situation.leader(session);
    CqlSessions.execute(
        session,
        SimpleStatement.newInstance(statement)
            .setNode(leader)
            .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE));
    Agreement.await(session);
  }
}
