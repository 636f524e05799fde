package dev.pinfold.cql.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Checked.Verdict;
import dev.pinfold.cql.schema.ClusterChecks.Risk;
import dev.pinfold.cql.session.Consistency;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.DriverCql;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.cql.session.SerialConsistency;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Against a real ring.
@Tag("cassandra")
@Tag("nodes")
@Tag("scylladb")
class ClusterChecksTest {

  private static final Ring RING = Ring.shared(3);
  private static final boolean SCYLLA = Database.SCYLLADB.isSelected();
  private static final CqlConfig GOOD = Configs.of(RING, "checks_good");

  /// The shared rings sync their commit logs periodically.
  private static final Set<Risk> PERIODIC = Set.of(Risk.PERIODIC_COMMIT_LOG);

  @BeforeAll
  static void make() {
    drop(GOOD);
    new Schema(GOOD, _ -> {}).apply(Wanted.with(new Replication(Map.of(RING.dataCentre(), 3))));
  }

  private static void drop(CqlConfig config) {
    administer(
        config,
        session ->
            session.execute(
                SimpleStatement.newInstance("DROP KEYSPACE IF EXISTS " + config.keyspace())
                    .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE)));
  }

  private static void administer(CqlConfig config, Consumer<CqlSession> work) {
    try (CqlSession session = CqlSessions.administration(config)) {
      work.accept(session);
      Agreement.await(session);
    }
  }

  private static List<Checked> run(CqlConfig config, boolean development, Clock clock) {
    try (DriverCql cql = CqlSessions.open(config, Observer.NONE)) {
      return new ClusterChecks(cql, development ? Set.of(Risk.values()) : PERIODIC, clock).run();
    }
  }

  private static List<Checked> run(CqlConfig config) {
    return run(config, false, Clock.systemUTC());
  }

  private static List<String> faults(List<Checked> found) {
    return found.stream()
        .filter(one -> one.verdict() == Verdict.FAULT)
        .map(Checked::subject)
        .toList();
  }

  @Test
  void aRingWithItsTablesHasNoFault() {
    List<Checked> found = run(GOOD);
    assertEquals(List.of(), faults(found), found.toString());
    ClusterChecks.require(found);
    assertEquals(3, found.stream().filter(one -> one.subject().startsWith("clock of")).count());
    assertEquals(
        SCYLLA ? 0 : 3,
        found.stream()
            .filter(one -> one.subject().startsWith("commit log of"))
            .filter(one -> one.verdict() == Verdict.WARNING)
            .count(),
        "this ring syncs periodically");
    for (Checked one : found) {
      assertEquals(one.verdict() == Verdict.FINE, one.advice().isEmpty(), one.toString());
    }
  }

  @Test
  void require_periodicCommitLogIsNotAccepted_rejectsOnlyCassandra() {
    try (DriverCql cql = CqlSessions.open(GOOD, Observer.NONE)) {
      List<Checked> found = new ClusterChecks(cql, Set.of(), Clock.systemUTC()).run();
      if (SCYLLA) {
        assertEquals(List.of(), faults(found));
        return;
      }
      Problem problem =
          assertThrows(ProblemException.class, () -> ClusterChecks.require(found)).problem();

      assertEquals(3, faults(found).size(), found.toString());
      assertTrue(problem.toString().contains("commitlog_sync is periodic"), problem::toString);
      assertTrue(problem.toString().contains("cql.accept-periodic-commit-log"), problem::toString);
    }
  }

  @Test
  void run_whileAnotherKeyspaceChanges_findsNoFault() throws Exception {
    CqlConfig other = Configs.of(RING, "checks_other");
    String create =
        "CREATE KEYSPACE checks_other WITH replication = "
            + new Replication(Map.of(RING.dataCentre(), 3)).cql();
    FutureTask<Boolean> changes =
        new FutureTask<>(
            () -> {
              for (int round = 0; round < 4; round++) {
                drop(other);
                administer(
                    other,
                    session ->
                        session.execute(
                            SimpleStatement.newInstance(create)
                                .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE)));
              }
            },
            true);
    try (DriverCql cql = CqlSessions.open(GOOD, Observer.NONE)) {
      ClusterChecks checks = new ClusterChecks(cql, PERIODIC, Clock.systemUTC());
      Thread.startVirtualThread(changes);
      do {
        assertEquals(List.of(), faults(checks.run()));
      } while (!changes.isDone());
    } finally {
      changes.get();
    }
  }

  @Test
  void aClockThatIsWrongIsAFault() {
    for (Duration wrong : List.of(Duration.ofSeconds(40), Duration.ofSeconds(-40))) {
      List<Checked> found = run(GOOD, false, Clock.offset(Clock.systemUTC(), wrong));
      assertEquals(
          3,
          faults(found).stream().filter(subject -> subject.startsWith("clock of")).count(),
          found.toString());
      ProblemException refused =
          assertThrows(ProblemException.class, () -> ClusterChecks.require(found));
      assertEquals("store_unsuitable", refused.problem().code());
      assertEquals(3, refused.problem().details().size());
    }
  }

  @Test
  void aKeyspaceWithoutTablesIsAFaultThatNamesTheCommand() {
    CqlConfig empty = Configs.of(RING, "checks_empty");
    drop(empty);
    administer(
        empty,
        session ->
            session.execute(
                SimpleStatement.newInstance(
                        "CREATE KEYSPACE checks_empty WITH replication = "
                            + new Replication(Map.of(RING.dataCentre(), 3)).cql())
                    .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE)));
    List<Checked> found = run(empty);
    assertEquals(List.of("schema", "conditional writes"), faults(found));
    for (Checked one : found) {
      if (one.verdict() == Verdict.FAULT) {
        assertTrue(one.advice().contains("pinfold cql apply"), one.toString());
      }
    }
  }

  @Test
  void oneReplicaWillDoForDevelopmentOnly() {
    CqlConfig single = Configs.of(RING, "checks_single");
    drop(single);
    Schema.apply(single, new Replication(Map.of(RING.dataCentre(), 1)));
    assertEquals(List.of("replicas"), faults(run(single)));
    assertEquals(List.of(), faults(run(single, true, Clock.systemUTC())));
  }

  @Test
  void otherReplicaStrategiesAreAFault() {
    CqlConfig simple = Configs.of(RING, "checks_simple");
    drop(simple);
    administer(
        simple,
        session ->
            session.execute(
                SimpleStatement.newInstance(
                        "CREATE KEYSPACE checks_simple WITH replication = {'class':"
                            + " 'SimpleStrategy', 'replication_factor': 3}")
                    .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE)));
    assertTrue(faults(run(simple)).contains("replicas"));
  }

  private static Checked of(List<Checked> found, String subject) {
    return found.stream()
        .filter(one -> one.subject().equals(subject))
        .findFirst()
        .orElseThrow(() -> new AssertionError(subject + " is not in " + found));
  }

  @Test
  void aNodeThatIsDownIsNamed() throws Exception {
    RING.node(2).kill();
    try {
      RING.awaitDown();
      List<Checked> found = run(GOOD);
      assertEquals(List.of(), faults(found), found.toString());
      String address = RING.node(2).address().getAddress().getHostAddress() + ":9042";
      assertEquals(Verdict.WARNING, of(found, "node " + address).verdict());
    } finally {
      RING.heal();
    }
  }

  @Test
  void optionsThatWereOthersAreToldAndSet() {
    administer(
        GOOD,
        session -> {
          for (String change :
              List.of(
                  "ALTER KEYSPACE checks_good WITH durable_writes = false",
                  "ALTER TABLE checks_good.pins_by_peer WITH gc_grace_seconds = 3600")) {
            session.execute(
                SimpleStatement.newInstance(change)
                    .setExecutionProfileName(CqlSessions.SCHEMA_PROFILE));
            // ALTER TABLE on a node with the old schema would restore the keyspace options.
            Agreement.await(session);
          }
        });
    assertEquals(Verdict.WARNING, of(run(GOOD), "durable writes").verdict());
    assertTrue(of(upkeep(), "deleted rows").found().contains("pins_by_peer"));
    new Schema(GOOD, _ -> {}).apply(Wanted.asItIs(false));
    assertEquals(Verdict.FINE, of(run(GOOD), "durable writes").verdict());
    assertEquals(Verdict.FINE, of(upkeep(), "deleted rows").verdict());
    assertEquals(SCYLLA ? "for 10800000ms" : "for 3h", of(upkeep(), "hints").found());
  }

  @Test
  void aRepairIsAskedForUntilThereWasOne() throws Exception {
    if (SCYLLA && !Database.hasTablets()) {
      assertEquals(
          List.of("deleted rows", "hints"), upkeep().stream().map(Checked::subject).toList());
      return;
    }
    Checked before = of(upkeep(), "last repair");
    assertEquals(Verdict.WARNING, before.verdict());
    String command = SCYLLA ? "cluster repair checks_good" : "repair -full checks_good pins";
    assertTrue(before.advice().contains("nodetool " + command), before.advice());
    RING.node(0).nodetool(command.split(" "));
    assertEquals(Verdict.FINE, of(upkeep(), "last repair").verdict());
  }

  private static List<Checked> upkeep() {
    try (DriverCql cql = CqlSessions.open(GOOD, Observer.NONE)) {
      return new Upkeep(cql, Clock.systemUTC()).run();
    }
  }

  @Test
  void whoDecidesAmongOthersThanTheRestIsRefused() {
    CqlConfig other = Configs.with(GOOD, Consistency.QUORUM, SerialConsistency.SERIAL);
    assertEquals(List.of("conditional writes"), faults(run(other)));
  }
}
