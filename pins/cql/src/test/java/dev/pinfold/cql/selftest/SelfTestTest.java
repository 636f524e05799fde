package dev.pinfold.cql.selftest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cassandra.Database;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.schema.Checked;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.scylla.ScyllaProxy;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The self-test passes on a good cluster, fails on one that loses rows, and always cleans up.
@Tag("cassandra")
@Tag("contracts")
@Tag("scylladb")
class SelfTestTest {

  private final CqlConfig direct = Configs.of(Ring.scratch(), "unused");
  private final List<Checked> results = new ArrayList<>();

  private void assertDropped(SelfTest test) {
    assertFalse(new Schema(direct.withKeyspace(test.keyspace()), _ -> {}).status().exists());
  }

  @Test
  void passesWhenTheDatabaseBehavesLikeScylla() throws IOException {
    try (ScyllaProxy proxy = new ScyllaProxy(Ring.scratch().contactPoints().getFirst())) {
      CqlConfig config =
          Database.SCYLLADB.isSelected()
              ? direct
              : Configs.with(CqlConfig.of(List.of(proxy.contact()), "unused"), Configs.patient());
      SelfTest test = new SelfTest(config, results::add, () -> {});
      assertTrue(test.run(null), () -> results.getLast().toString());
      assertTrue(results.getFirst().found().contains("ScyllaDB"), results::toString);
      assertEquals("consistency", results.getLast().subject());
      assertDropped(test);
    }
  }

  @Test
  void failsWhenTheDatabaseLosesRows() {
    AtomicReference<SelfTest> test = new AtomicReference<>();
    test.set(
        new SelfTest(
            direct,
            results::add,
            () -> {
              CqlConfig scratch = direct.withKeyspace(test.get().keyspace());
              try (Cql cql = CqlSessions.open(scratch, Observer.NONE)) {
                Emptying.truncate(cql, "pins_by_peer");
              }
            }));
    assertFalse(test.get().run(null));
    assertEquals("work queues", results.getLast().subject());
    assertEquals(Checked.Verdict.FAULT, results.getLast().verdict());
    assertDropped(test.get());
  }

  @Test
  void dropsItsKeyspaceWhenItIsCancelled() {
    SelfTest test =
        new SelfTest(
            direct,
            results::add,
            () -> {
              throw new ProblemException(Problem.of(Problem.Kind.CANCELLED, "interrupted", "stop"));
            });
    assertThrows(ProblemException.class, () -> test.run(null));
    assertDropped(test);
  }
}
