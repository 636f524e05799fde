package dev.pinfold.cql.selftest;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.Checked.Verdict;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.schema.Wanted;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Creates a temporary keyspace, runs the [Scenarios] on two stores in it, and drops it.
///
/// Not thread-safe.
public final class SelfTest {

  private final CqlConfig config;
  private final Consumer<Checked> results;
  private final Runnable betweenSteps;

  /// @param cluster the connection settings; their keyspace is not touched
  /// @param results receives the result of each step, and the cluster checks that did not pass
  /// @param betweenSteps may throw to cancel the test
  public SelfTest(CqlConfig cluster, Consumer<Checked> results, Runnable betweenSteps) {
    this.config =
        cluster.withKeyspace(
            "pinfold_selftest_" + HexFormat.of().toHexDigits(new SecureRandom().nextInt()));
    this.results = results;
    this.betweenSteps = betweenSteps;
  }

  /// Returns the name of the temporary keyspace.
  public String keyspace() {
    return config.keyspace();
  }

  /// Runs the steps until one fails.
  ///
  /// @param replication null for up to three replicas in the local data centre
  /// @return whether all steps passed
  /// @throws ProblemException if the keyspace cannot be created or dropped
  public boolean run(@Nullable Replication replication) {
    Schema schema = new Schema(config, _ -> {});
    Replication replicas = replication == null ? schema.localReplication() : replication;
    try (Dropping _ = schema::drop) {
      schema.apply(new Wanted(replicas, true, false));
      pass("schema", "created on " + schema.status().engine() + " with replication " + replicas);
      try (DriverCql cql = CqlSessions.open(config, Observer.NONE)) {
        List<Checked> found =
            new ClusterChecks(cql, Set.of(ClusterChecks.Risk.values()), Clock.systemUTC()).run();
        found.stream().filter(one -> one.verdict() != Verdict.FINE).forEach(results);
        return !ClusterChecks.hasFault(found) && scenarios(cql);
      }
    }
  }

  private interface Dropping extends AutoCloseable {
    @Override
    void close();
  }

  private boolean scenarios(Cql cql) {
    String subject = "startup";
    try (CqlPinStore one = open();
        CqlPinStore other = open()) {
      pass(subject, "two servers prepared their statements and acquired writer ids");
      for (Scenarios.Step step : new Scenarios(cql, one, other).steps()) {
        betweenSteps.run();
        subject = step.subject();
        step.action().run();
        pass(subject, step.claim());
      }
      return true;
    } catch (ProblemException e) {
      if (e.problem().kind() == Problem.Kind.CANCELLED) {
        throw e;
      }
      results.accept(
          new Checked(
              subject,
              Verdict.FAULT,
              e.problem().message() + " " + e.problem().details(),
              "do not store pins on this cluster until the test passes"));
      return false;
    }
  }

  private CqlPinStore open() {
    Cql cql = CqlSessions.open(config, Observer.NONE);
    try {
      return CqlPinStore.open(
          cql, new PinRules(RetryPolicy.DEFAULT), Clock.systemUTC(), "pinfold cql selftest");
    } catch (RuntimeException e) {
      cql.close();
      throw e;
    }
  }

  private void pass(String subject, String found) {
    results.accept(new Checked(subject, Verdict.FINE, found, ""));
  }
}
