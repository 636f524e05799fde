package dev.pinfold.node.doctor;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.ClusterChecks;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.node.config.CqlStoreConfig;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/// Runs the server's startup checks against ScyllaDB or Cassandra.
final class CqlCheck {

  private static final String SUBJECT = "database";

  private CqlCheck() {}

  static List<Finding> examine(CqlStoreConfig config, Clock clock) {
    try (DriverCql cql = CqlSessions.open(config.session(), Observer.NONE)) {
      List<Finding> findings = new ArrayList<>();
      List<Checked> found = new ClusterChecks(cql, config.acceptedRisks(), clock).runWithUpkeep();
      found.forEach(checked -> findings.add(finding(checked)));
      if (!ClusterChecks.hasFault(found)) {
        Problem misplaced = CqlPinStore.misplaced(cql);
        if (misplaced != null) {
          findings.add(Finding.failed("pins", misplaced.code(), misplaced.message()));
        }
      }
      return List.copyOf(findings);
    } catch (ProblemException e) {
      Problem problem = e.problem();
      return List.of(
          Finding.failed(SUBJECT, problem.code() + ": " + problem.details(), problem.message()));
    }
  }

  private static Finding finding(Checked checked) {
    return switch (checked.verdict()) {
      case FINE -> Finding.ok(checked.subject(), checked.found());
      case WARNING -> Finding.warning(checked.subject(), checked.found(), checked.advice());
      case FAULT -> Finding.failed(checked.subject(), checked.found(), checked.advice());
    };
  }
}
