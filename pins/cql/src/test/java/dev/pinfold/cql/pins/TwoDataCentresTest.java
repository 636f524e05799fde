package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Consistency;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.cql.session.SerialConsistency;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.Samples;
import dev.pinfold.pins.testkit.history.RandomClient;
import dev.pinfold.pins.testkit.history.Recorder;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node of Pinfold in each of two data centres, with two replicas in both: they are one store,
/// and any node of the database can be lost.
@Tag("cassandra")
@Tag("nodes")
@Tag("scylladb")
class TwoDataCentresTest {

  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
  private static final PinRules RULES = new PinRules(RetryPolicy.DEFAULT);
  private static final List<Cid> CIDS = List.of(Samples.v1(1), Samples.v1(2), Samples.v0(3));
  private static final int CHANGES = 60;

  @TempDir Path directory;

  private final Recorder recorder = new Recorder();

  private static CqlConfig config(Ring ring, String dataCentre) {
    CqlConfig all =
        Configs.with(Configs.of(ring, "far_apart"), Consistency.QUORUM, SerialConsistency.SERIAL);
    return new CqlConfig(
        all.hosts(),
        all.keyspace(),
        dataCentre,
        all.consistency(),
        all.serial(),
        all.patience(),
        all.load(),
        all.breaking(),
        all.slowness(),
        all.credentials(),
        all.tls());
  }

  /// Clients of both ask for changes of the same pins, at the same time.
  private void change(List<CqlPinStore> stores, long seed) throws Exception {
    long end = recorder.done() + CHANGES;
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        RandomClient client = new RandomClient((int) seed * 4 + i, seed * 4 + i, CIDS, NOW);
        CqlPinStore store = stores.get(i % stores.size());
        clients.add(
            threads.submit(() -> {
              while (recorder.done() < end) {
                client.ask(store, recorder);
              }
              return client;
            }));
      }
      for (Future<?> client : clients) {
        client.get();
      }
    }
  }

  @Test
  void theyAreOneStoreAndOneNodeMayBeLost() throws Exception {
    RingOptions options = RingOptions.defaults().withDataCentres("dc1", "dc1", "dc2", "dc2");
    try (Ring ring = Ring.start(4, directory, options)) {
      Schema.apply(config(ring, "dc1"), new Replication(Map.of("dc1", 2, "dc2", 2)));
      List<CqlPinStore> stores = new ArrayList<>();
      for (String dataCentre : List.of("dc1", "dc2")) {
        stores.add(
            CqlPinStore.open(
                CqlSessions.open(config(ring, dataCentre), Observer.NONE),
                RULES,
                CLOCK,
                "in " + dataCentre));
      }
      try {
        change(stores, 0);
        RingNode lost = ring.node(3);
        lost.kill();
        ring.awaitDown();
        change(stores, 1);
        ring.heal();
        change(stores, 2);
        for (CqlPinStore store : stores) {
          CIDS.forEach(cid -> recorder.read(12, store, cid));
        }
        recorder.assertLinearizable(RULES, NOW);
        stores.forEach(Invariants::check);
        List<Check.Finding> findings = new ArrayList<>();
        Check.Report report =
            stores.getFirst().check().run(0, 1_000_000, false, findings::add, _ -> {});
        assertEquals(List.of(), findings);
        assertTrue(report.counted(), "nobody wrote, so counts can be compared");
      } finally {
        stores.forEach(CqlPinStore::close);
      }
    }
  }
}
