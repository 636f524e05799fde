package dev.pinfold.pins.testkit;

import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.replication.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Runs the store contract on three members, with a failover in each test. The tests mostly wait
/// for elections, so they run in parallel.
@Tag("members")
@Execution(ExecutionMode.CONCURRENT)
class ReplicatedPinStoreTest extends PinStoreContract {

  private static final Random CHANCE = new Random(24);

  @TempDir Path directory;
  private TestCluster cluster;
  private PinStore store;

  @Override
  protected PinStore open(RetryPolicy policy, Clock clock) {
    cluster = new TestCluster(directory).startAll();
    store =
        new TroubledLeader<>(
                cluster,
                MovablePinStore.class,
                database -> new DocumentPinStore(database, new PinRules(policy), clock))
            .troubled(CHANCE);
    return store;
  }

  @Override
  protected PinStore reopen(PinStore closed) {
    cluster.heal();
    cluster.stopAll();
    cluster.startAll();
    return store;
  }

  @AfterEach
  void allHaveTheSame() throws IOException {
    try (TestCluster _ = cluster) {
      cluster.heal();
      cluster.assertSame();
    }
  }
}
