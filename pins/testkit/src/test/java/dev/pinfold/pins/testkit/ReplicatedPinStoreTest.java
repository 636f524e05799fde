package dev.pinfold.pins.testkit;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.replication.TestCluster;
import dev.pinfold.systems.Scale;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Runs the store contract on three members, which all tests share. The first test of each section
/// has a failover; in the soak run, every test has one.
@Tag("members")
@Tag("soak")
class ReplicatedPinStoreTest extends PinStoreContract {
  private static final int FAILOVERS_PER_SECTION = Scale.of(1, Integer.MAX_VALUE);
  private static final Set<String> MARKERS = Set.of("format-stage", "request-events");
  private static final Random CHANCE = new Random(24);
  private static final Map<Class<?>, Integer> TESTS_PER_SECTION = new HashMap<>();

  @AutoClose private static TestCluster cluster;

  private boolean failsOver;
  private PinStore store;

  @BeforeAll
  static void createCluster(@TempDir Path directory) {
    // An election that only a busy machine causes would leave the outcome of a call unknown.
    cluster = new TestCluster(directory).electionTimeout(Duration.ofMillis(1_500));
  }

  @BeforeEach
  void prepare(TestInfo test) {
    failsOver =
        TESTS_PER_SECTION.merge(test.getTestClass().orElseThrow(), 1, Integer::sum)
            <= FAILOVERS_PER_SECTION;
    cluster.startAll().write(ReplicatedPinStoreTest::clear);
  }

  /// Deletes all documents and counts. The indexes stay, because each takes several commits to
  /// create.
  private static void clear(Database database) {
    try (ReadView view = database.readView()) {
      database.transact(transaction -> {
        for (String collection : database.collections()) {
          try (DocumentCursor all = view.scan(collection, null)) {
            while (all.next()) {
              transaction.delete(collection, all.id());
            }
          }
        }
        view.counters(
            "", (name, value) -> transaction.add(name, MARKERS.contains(name) ? 0 : -value));
        view.counterArrays(
            "",
            (name, values) ->
                transaction.addToArray(name, Arrays.stream(values).map(value -> -value).toArray()));
        return true;
      });
    }
  }

  @Override
  protected PinStore open(RetryPolicy policy, Clock clock) {
    TroubledLeader<MovablePinStore> leader =
        new TroubledLeader<>(
            cluster,
            MovablePinStore.class,
            database -> new DocumentPinStore(database, new PinRules(policy), clock));
    store = failsOver ? leader.troubled(CHANCE) : leader.following();
    return store;
  }

  @Override
  protected PinStore reopen(PinStore closed) {
    cluster.heal();
    cluster.stopAll();
    cluster.startAll();
    return store;
  }

  @Override
  protected void subscribe(int owner) {
    cluster.write(database ->
        new DocumentRegistry(database)
            .put("webhooks", Integer.toString(owner), "{}".getBytes(StandardCharsets.UTF_8)));
  }

  @AfterEach
  void allHaveTheSame() {
    cluster.heal();
    cluster.startAll().assertSame();
  }

  @Nested
  @Tag("long")
  class Services extends ServiceContract {
    Services() {
      super(ReplicatedPinStoreTest.this);
    }
  }
}
