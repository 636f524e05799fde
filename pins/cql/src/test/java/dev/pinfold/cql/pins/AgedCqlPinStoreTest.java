package dev.pinfold.cql.pins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.cassandra.CommitLogSync;
import dev.pinfold.cassandra.Ring;
import dev.pinfold.cassandra.RingNode;
import dev.pinfold.cassandra.RingOptions;
import dev.pinfold.cql.Configs;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.pins.writers.LeaseTimes;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.schema.Replication;
import dev.pinfold.cql.schema.Schema;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.CqlConfig;
import dev.pinfold.cql.session.CqlSessions;
import dev.pinfold.cql.session.Observer;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.testkit.Invariants;
import dev.pinfold.pins.testkit.PinStoreContract;
import dev.pinfold.pins.testkit.ServiceContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Runs the contract on a node whose clock advances. Whenever a test reopens its store, the
/// invariants are checked four days later, and the test continues after eleven. By then, every row
/// with a TTL has expired.
@Tag("cassandra")
@Tag("long")
class AgedCqlPinStoreTest extends PinStoreContract {

  private static Ring ring;
  private static CqlConfig config;
  private static Cql session;
  private static Duration ahead = Duration.ZERO;

  private RetryPolicy retries;
  private Clock clock;
  private boolean needsFeed;

  @BeforeAll
  static void startNode(@TempDir Path directory) throws IOException, InterruptedException {
    ring =
        Ring.start(1, directory, RingOptions.defaults().withCommitLogSync(CommitLogSync.PERIODIC));
    config = Configs.of(ring, "aged");
    Schema.apply(config, new Replication(Map.of(ring.dataCentre(), 1)));
    session = CqlSessions.open(config, Observer.NONE);
  }

  @AfterAll
  static void stopNode() {
    session.close();
    ring.close();
  }

  /// The change feed expires within eleven days, so the tests that read it continue after four.
  @BeforeEach
  void identifyFeedTest(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName();
    needsFeed =
        name.equals("theFeedTellsEachChangeOnceInOrder") || name.startsWith("requestEvents_");
  }

  @Override
  protected PinStore open(RetryPolicy policy, Clock time) {
    retries = policy;
    clock = time;
    Emptying.empty(session, databaseClock());
    return openStore();
  }

  @Override
  protected PinStore reopen(PinStore store) {
    long pins = store.pinCount();
    store.close();
    advance(Duration.ofDays(4));
    try (PinStore aged = openStore()) {
      assertEquals(pins, aged.pinCount());
      Invariants.check(aged);
      Invariants.checkUsage(aged);
    }
    if (!needsFeed) {
      advance(Duration.ofDays(7));
    }
    return openStore();
  }

  private static Clock databaseClock() {
    return Clock.offset(Clock.systemUTC(), ahead);
  }

  private PinStore openStore() {
    Cql cql = SharedKeyspace.lend(session);
    Writers writers =
        new Writers(cql, "test", LeaseTimes.DEFAULT, databaseClock(), System::nanoTime);
    writers.start();
    writers.startUpgrade();
    return CqlPinStore.open(cql, new PinRules(retries), clock, writers, KnownPins.careful());
  }

  private static void advance(Duration time) {
    ahead = ahead.plus(time);
    session.close();
    RingNode node = ring.node(0);
    try {
      node.stop();
      node.setClockAhead(ahead);
      node.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while the node restarted", e);
    }
    session = CqlSessions.open(config, Observer.NONE);
  }

  @Nested
  class Services extends ServiceContract {
    Services() {
      super(AgedCqlPinStoreTest.this);
    }
  }
}
