package dev.pinfold.cql.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Checked.Verdict;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Credentials;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Against a node where users may do only what they were granted.
@Tag("cassandra")
@Tag("nodes")
@Tag("scylladb")
class RightsTest {

  /// Cassandra caches permissions for two seconds, and each shard of ScyllaDB for up to ten.
  private static final Duration CACHES_EXPIRE =
      Duration.ofSeconds(Database.SCYLLADB.isSelected() ? 12 : 2);

  @TempDir private Path directory;

  private static CqlConfig as(String user, CqlConfig plain) {
    return new CqlConfig(
        plain.hosts(),
        plain.keyspace(),
        null,
        plain.consistency(),
        plain.serial(),
        plain.patience(),
        plain.load(),
        plain.breaking(),
        plain.slowness(),
        new Credentials(user, user),
        null);
  }

  private static List<Checked> worse(CqlConfig config) {
    try (DriverCql cql = CqlSessions.open(config, Observer.NONE)) {
      return new ClusterChecks(cql, Set.of(ClusterChecks.Risk.values()), Clock.systemUTC())
          .run().stream()
              .filter(one -> one.verdict() != Verdict.FINE)
              .filter(one -> !one.subject().equals("replicas"))
              .toList();
    }
  }

  @Test
  void whatIsMissingIsNamedWithItsGrant() throws Exception {
    try (Ring ring = Ring.start(1, directory, RingOptions.defaults().withAuthentication())) {
      CqlConfig plain = Configs.of(ring, "rights");
      CqlConfig root = as("cassandra", plain);
      CqlConfig app = as("app", plain);
      Schema.apply(root, new Replication(Map.of(ring.dataCentre(), 1)));
      try (CqlSession session = CqlSessions.administration(root)) {
        session.execute("CREATE ROLE app WITH PASSWORD = 'app' AND LOGIN = true");
        ProblemException denied =
            assertThrows(ProblemException.class, () -> new Schema(app, _ -> {}).status());
        assertEquals("store_denied", denied.problem().code());
        assertTrue(
            denied.getMessage().contains("GRANT SELECT ON KEYSPACE rights TO app"),
            denied::getMessage);
        List<Checked> found = worse(app);
        assertEquals(List.of("rights"), found.stream().map(Checked::subject).toList());
        assertEquals(Verdict.FAULT, found.getFirst().verdict());
        for (String grant : found.getFirst().advice().split("; ", -1)) {
          session.execute(grant);
        }
      }
      Pause.of(CACHES_EXPIRE);
      List<Checked> found = worse(app);
      while (found.getFirst().found().endsWith("the tables")) {
        Pause.of(Duration.ofMillis(200));
        found = worse(app);
      }
      if (Database.SCYLLADB.isSelected()) {
        assertEquals("GRANT SELECT ON system.versions TO app", found.getFirst().advice());
        try (CqlSession session = CqlSessions.administration(root)) {
          session.execute(found.getFirst().advice());
        }
        Pause.of(CACHES_EXPIRE);
        assertEquals(List.of(), worse(app));
        try (DriverCql cql = CqlSessions.open(app, Observer.NONE)) {
          assertEquals(CommitLog.LOSES_PLAIN_WRITES, CommitLog.of(cql.session()));
        }
        return;
      }

      assertEquals(List.of("settings"), found.stream().map(Checked::subject).toList());
      assertEquals(Verdict.WARNING, found.getFirst().verdict());
      assertTrue(
          found.getFirst().advice().contains("GRANT SELECT ON KEYSPACE system_views TO app"),
          found.toString());
    }
  }
}
