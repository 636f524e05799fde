package dev.pinfold.pins.testkit;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.replication.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/// Runs the registry contract on three members, with a failover in each test.
@Tag("members")
class ReplicatedRegistryTest extends RegistryContract {

  private static final Random CHANCE = new Random(24);

  @TempDir Path directory;
  private TestCluster cluster;
  private Registry store;

  @Override
  protected Registry open() {
    cluster = new TestCluster(directory).electionTimeout(Duration.ofSeconds(1)).startAll();
    store = new TroubledLeader<>(cluster, Registry.class, DocumentRegistry::new).troubled(CHANCE);
    return store;
  }

  @Override
  protected Registry reopen() {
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
